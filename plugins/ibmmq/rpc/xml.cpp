#include "xml.hpp"

#include "xml/json_mapper.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::ibmmq::rpc {

bool is_xml_name(std::string_view name) {
    const auto starts = [](unsigned char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80; };
    const auto continues = [&](unsigned char c) { return starts(c) || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == ':'; };
    return !name.empty() && starts(static_cast<unsigned char>(name.front())) && std::ranges::all_of(name, continues);
}

std::string xml_of(const sdk::json_value& parameters, const std::string& root, const std::string& charset) {
    const xml::write_options options{
        .key_noun = "parameter", .accepts_name = is_xml_name, .accepts_content_list = false, .escapes_line_feeds = false};
    std::string document = xml::declaration_for(charset);
    xml::append_document(document, root, parameters, options);
    return document;
}

std::string json_of_xml(std::string_view document, bool is_utf8) {
    pugi::xml_document parsed;
    const auto result =
        parsed.load_buffer(document.data(), document.size(), pugi::parse_default | pugi::parse_doctype | pugi::parse_ws_pcdata_single,
                           is_utf8 ? pugi::encoding_utf8 : pugi::encoding_auto);
    if (!result) throw sdk::rejected("the message is not well-formed XML: ", result.description(), " at byte ", result.offset);
    if (parsed.first_child().type() != pugi::node_element || parsed.first_child() != parsed.last_child())
        throw sdk::rejected("the XML document must have one root element and no DOCTYPE; entities are never expanded");
    std::string json;
    xml::json_mapper({.arrays = {}, .drops_indentation = false, .max_depth = 60}).append_root(json, parsed.first_child());
    if (!sdk::is_utf8(json)) throw sdk::rejected("the XML document is not valid in its encoding");
    return json;
}

}  // namespace mqb::ibmmq::rpc
