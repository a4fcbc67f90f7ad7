#include "config.hpp"

#include "../code_page.hpp"
#include "xml.hpp"

#include <set>

namespace mqb::ibmmq::rpc {

void config::check(std::uint32_t side) const {
    check_settings(side);
    if (!input_queue && !output_queue) throw sdk::bad_config("needs input_queue, output_queue or both");
    for (const auto& [option, name] : {std::pair{"input_queue", input_queue}, {"output_queue", output_queue}})
        if (name && !is_object_name(*name))
            throw sdk::bad_config(option, ": ", broker::quoted(*name), " is not a valid IBM MQ name: 1 to 48 of A-Z a-z 0-9 . _ / %");
    if (!fields.empty() && payload != payload_kind::text) throw sdk::bad_config("fields: needs payload: text");
    if (xml_root && payload != payload_kind::xml) throw sdk::bad_config("xml_root: needs payload: xml");
    if (xml_root && !is_xml_name(*xml_root)) throw sdk::bad_config("xml_root: ", broker::quoted(*xml_root), " is not an XML name");
    if (ccsid && payload == payload_kind::bytes) throw sdk::bad_config("ccsid: needs payload: text or xml");
    if (unformatted_ccsid && payload == payload_kind::bytes) throw sdk::bad_config("unformatted_ccsid: needs payload: text or xml");
    if (unformatted_ccsid && !is_known_ccsid(*unformatted_ccsid))
        throw sdk::bad_config("unformatted_ccsid: the code page ", *unformatted_ccsid, " is not known");
    if ((newline || byte_order_mark) && payload == payload_kind::bytes)
        throw sdk::bad_config("ebcdic_newline and byte_order_mark: need payload: text or xml");
    if (byte_order_mark == mark_handling::keep && counts_bytes())
        throw sdk::bad_config("byte_order_mark: keep cannot be combined with length_unit: bytes");
    if (unit && fields.empty()) throw sdk::bad_config("length_unit: needs fields");
    for (const std::string_view pattern : reply_queues) {
        const std::string_view name = pattern.ends_with('*') ? pattern.substr(0, pattern.size() - 1) : pattern;
        if (pattern != "*" && !is_object_name(name))
            throw sdk::bad_config("reply_queues: ", broker::quoted(pattern), " is neither a queue name nor a prefix that ends with *");
    }
    const std::size_t blank_size =
        counts_bytes() ? converter().convert(" ", ccsid_utf8, ccsid.value_or(ccsid_utf8)).value_or(" ").size() : 1;
    std::set<std::string_view> names;
    std::int64_t width = 0;
    for (const text_field& field : fields) {
        if (!names.insert(field.name).second) throw sdk::bad_config("fields: ", broker::quoted(field.name), " is listed twice");
        if (field.length % blank_size != 0)
            throw sdk::bad_config("fields: with this ccsid, the length of ", broker::quoted(field.name), " must be a multiple of ",
                                  blank_size);
        width += field.length;
    }
    if (width > max_message_bytes) throw sdk::bad_config("fields: their total length exceeds max_message_bytes");
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    out.queue = input_queue ? *input_queue : output_queue.value_or("");
    static_cast<ibmmq::config&>(out) = out.ibmmq::config::in_route(made);
    out.parse_rfh2 = true;
    out.convert = payload != payload_kind::bytes && !counts_bytes();  // such a record is split before it is converted
    out.format = payload == payload_kind::bytes ? "" : "MQSTR";
    return out;
}

}  // namespace mqb::ibmmq::rpc
