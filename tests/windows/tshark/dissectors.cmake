# Included by epan/dissectors/CMakeLists.txt: the dissectors that Kafka's captures and the plugin need.
set(DISSECTOR_FILES
    frame data eth ethertype vlan sll null raw arp ip ipv6 icmp icmpv6 tcp udp dns exported_pdu gre vxlan geneve
    tls tls-utils dtls http http2 http-urlencoded text-media media media-type json xml protobuf proxy kafka gssapi spnego
    ber x509af x509ce x509if x509sat pkix1explicit pkix1implicit pkcs1 ocsp kerberos pkinit cms)
list(TRANSFORM DISSECTOR_FILES REPLACE "(.+)" "${CMAKE_CURRENT_SOURCE_DIR}/packet-\\1.c")
list(APPEND DISSECTOR_FILES ${CMAKE_CURRENT_SOURCE_DIR}/file-file.c)
set(ALL_DISSECTOR_SRC ${DISSECTOR_FILES})
set(DISSECTOR_SUPPORT_SRC "")

# What they refer to in the dissectors that are left out becomes functions that return 0, and empty tables.
set(stubs dissect_isl dissect_802_3 lowpan_context_insert dvbci_set_addrs dissect_e212_mcc_mnc
    quic_add_stateless_reset_token quic_add_connection quic_add_loss_bits quic_proto_tree_add_version
    dissect_gquic_tags quic_add_grease_quic_bit quic_add_multipath srtp_add_address register_dcerpc_auth_subdissector
    dissect_p1_ORAddress dissect_dap_ServiceControlOptions dissect_dap_SearchControlOptions
    dissect_dap_HierarchySelections dissect_dap_FamilyGrouping dissect_dap_FamilyReturn
    dissect_p1_G3FacsimileNonBasicParameters decode_dcerpc_reset_all radius_integer radius_string radius_octets
    radius_ipaddr radius_ipv6addr radius_ipv6prefix radius_ipxnet radius_date radius_abinary radius_ether radius_ifid
    radius_signed radius_combo_ip radius_tlv free_radius_attr_info PBE_decrypt_data dissect_ndr_pointer dissect_nt_sid
    dissect_nttime free_ndr_pointer_list init_ndr_pointer_list netbios_name_type_descr process_netbios_name
    netlogon_dissect_PAC_DEVICE_INFO netlogon_dissect_PAC_LOGON_INFO netlogon_dissect_PAC_S4U_DELEGATION_INFO)
list(TRANSFORM stubs REPLACE ".+" "STUB(\\0)\n")
list(JOIN stubs "" stubs)
file(CONFIGURE OUTPUT stubs.c CONTENT "#define STUB(name) long long name(void) { return 0; }\n${stubs}
const void *const dvbci_event[3] = { 0 }, *const service_id_vals[3] = { 0 }, *const quic_version_vals[3] = { 0 };
const void *NT_errors_ext[8];
int hf_dcerpc_drep_byteorder;")
set_property(TARGET dissectors-corba PROPERTY SOURCES ${CMAKE_CURRENT_BINARY_DIR}/stubs.c)
