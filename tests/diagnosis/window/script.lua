-- A script that its author edits between reloads. KAFKASHARK_SCRIPT says what it does at present.
--
-- SPDX-License-Identifier: GPL-2.0-or-later

local mode = os.getenv("KAFKASHARK_SCRIPT")
if mode == "deleted" then return end

local mine = Proto("mine", "My protocol")
local types = DissectorTable.get("media_type")
local earlier = mode == "chained" and types:get_dissector("application/json")

function mine.dissector(tvb, pinfo, tree)
    tree:add(mine, tvb())
    if earlier then earlier:call(tvb, pinfo, tree) end
end

if mode == "chained" or mode == "bodies" then
    types:add("application/json", mine)
    types:add("application/octet-stream", mine)
elseif mode == "port" then
    DissectorTable.get("tcp.port"):add(9093, mine)
elseif mode == "default port" then
    DissectorTable.get("tcp.port"):add(9092, mine)
elseif mode == "values" then
    DissectorTable.get("kafka.topic"):add("orders", mine)
elseif mode == "namesake" then
    mine.fields = { ProtoField.string("kafka.topic_name", "Topic") }
elseif mode == "postdissector" then
    register_postdissector(mine)
end
