/* Stands in for c-ares: it never starts, so this tshark asks no name server. */
#ifdef _WIN32
#include <winsock2.h>
#include <ws2tcpip.h>
#else /* for the linter */
#include <netinet/in.h>
#endif

typedef void *ares_channel;
struct ares_addr_port_node {
    struct ares_addr_port_node *next;
    int family;
    union {
        struct in_addr addr4;
        struct in6_addr addr6;
    } addr;
    int udp_port, tcp_port;
};
#define ARES_SUCCESS                0
#define ares_init_options(...)      1
#define ares_fds(...)               0
#define ares_timeout(...)           NULL
#define ares_version(...)           "(stub)"
#define ares_cancel(...)            ((void)0)
#define ares_destroy(...)           ((void)0)
#define ares_gethostbyaddr(...)     ((void)0)
#define ares_gethostbyname(...)     ((void)0)
#define ares_process(...)           ((void)0)
#define ares_set_servers_ports(...) ((void)0)
