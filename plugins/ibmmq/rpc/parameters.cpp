#include "parameters.hpp"

#include "record.hpp"
#include "xml.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::ibmmq::rpc {

std::string body_of(const sdk::json_value& parameters, const config& with) {
    if (with.payload == payload_kind::xml)
        return xml_of(parameters, with.xml_root.value_or("message"), charset_of(with.ccsid.value_or(ccsid_utf8)));
    if (!with.fields.empty()) return record_of(parameters, with);
    if (!parameters.is(sdk::json_kind::text))
        throw sdk::rejected("parameters must be a string, unless the server has `fields` or `payload: xml`");
    if (with.payload == payload_kind::text) return parameters.text;
    std::string bytes;
    if (!broker::decode_base64(parameters.text, bytes))
        throw sdk::rejected("parameters must be base64, because the server has `payload: bytes`");
    return bytes;
}

std::string parameters_of(encoded_text body, std::string_view format, const config& options) {
    std::string json;
    if (options.payload == payload_kind::bytes) {
        sdk::append_base64(json = "\"", body.bytes);
        return json + '"';
    }
    const bool is_xml = options.payload == payload_kind::xml;
    if (format == "MQSTR")
        body = without_utf16_mark(body);
    else
        body = unformatted_text(body, format.empty() ? options.unformatted_ccsid : std::nullopt, is_xml);
    if (options.counts_bytes()) return json_of_record(body, options);
    converter tables;
    const std::string_view text = to_utf8(body, options, tables);
    if (is_xml) return json_of_xml(text);
    if (!options.fields.empty()) return json_of_record({text}, options);
    sdk::append_json_text(json, text);
    return json;
}

}  // namespace mqb::ibmmq::rpc
