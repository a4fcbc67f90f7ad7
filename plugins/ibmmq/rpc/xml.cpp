#include "xml.hpp"

#include "xml/json_mapper.hpp"
#include "xml/syntax.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::ibmmq::rpc {

namespace {

// Padding consists of spaces, control characters or punctuation.
bool is_padding(std::string_view text) {
    return std::ranges::none_of(text, [](unsigned char byte) {
        const bool starts_non_ascii_letter = byte >= 0xc3 && byte <= 0xf4;
        return (byte >= '0' && byte <= '9') || (byte >= 'A' && byte <= 'Z') || (byte >= 'a' && byte <= 'z') || starts_non_ascii_letter;
    });
}

// The size of the "&#0;" or "&#x00;" at the start of the text, or 0.
std::size_t null_reference_size(std::string_view text) {
    if (!text.starts_with("&#0") && !text.starts_with("&#x0")) return 0;
    const std::size_t end = text.find_first_not_of('0', 3);
    return end != std::string_view::npos && text[end] == ';' ? end + 1 : 0;
}

void check_null_references(std::string_view name, std::string_view value) {
    bool has_ended = false;
    while (!value.empty()) {
        const std::size_t size = null_reference_size(value);
        if (size != 0)
            has_ended = true;
        else if (has_ended && !xml::is_blank(value.substr(0, 1)))
            throw sdk::rejected("the value of ", sdk::broker::quoted(name), " continues after &#0;, which XML does not allow");
        value.remove_prefix(std::max<std::size_t>(size, 1));
    }
}

// pugixml normally skips text outside the root element, and ends a value at "&#0;". Only padding may be dropped in this way.
void check_dropped_text(std::string_view document) {
    pugi::xml_document verbatim;
    if (verbatim.load_buffer(document.data(), document.size(), pugi::parse_fragment, pugi::encoding_utf8).status ==
        pugi::status_out_of_memory)
        throw std::bad_alloc();
    verbatim.find_node([](pugi::xml_node node) {
        if (node.parent().type() == pugi::node_document && !is_padding(node.value()))
            throw sdk::rejected("the XML document has text outside its root element");
        check_null_references(node.parent().name(), node.value());
        for (const pugi::xml_attribute attribute : node.attributes()) check_null_references(attribute.name(), attribute.value());
        return false;
    });
}

}  // namespace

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

std::string json_of_xml(std::string_view document) {
    pugi::xml_document parsed;
    const auto result = parsed.load_buffer(document.data(), document.size(),
                                           pugi::parse_default | pugi::parse_doctype | pugi::parse_ws_pcdata_single, pugi::encoding_utf8);
    if (!result) throw sdk::rejected("the message is not well-formed XML: ", result.description(), " at byte ", result.offset);
    if (parsed.first_child().type() != pugi::node_element || parsed.first_child() != parsed.last_child())
        throw sdk::rejected("the XML document must have one root element and no DOCTYPE; entities are never expanded");
    std::string json;
    xml::json_mapper({.arrays = {}, .drops_indentation = false, .max_depth = 60}).append_root(json, parsed.first_child());
    if (!sdk::is_utf8(json)) throw sdk::rejected("the XML document is not valid in its encoding");
    check_dropped_text(document);
    return json;
}

}  // namespace mqb::ibmmq::rpc
