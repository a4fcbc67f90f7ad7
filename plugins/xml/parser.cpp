#include "parser.hpp"

#include "xml/syntax.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <sys/mman.h>

#include <algorithm>

namespace mqb::xml {

namespace {

constexpr std::size_t not_found = std::string_view::npos;

// pugixml would keep an unknown reference as text, end a value at "&#0;", and skip text outside the root element.
constexpr unsigned parse_flags = (pugi::parse_full | pugi::parse_ws_pcdata | pugi::parse_fragment) & ~pugi::parse_escapes;

// Takes the text between "&" and ";". Returns 0 if it is unknown.
char32_t referenced_character(std::string_view name) {
    if (name == "amp") return '&';
    if (name == "lt") return '<';
    if (name == "gt") return '>';
    if (name == "quot") return '"';
    if (name == "apos") return '\'';
    if (name.starts_with("#x")) return sdk::broker::number_in<std::uint32_t>(name.substr(2), 16).value_or(0);
    if (name.starts_with('#')) return sdk::broker::number_in<std::uint32_t>(name.substr(1)).value_or(0);
    return 0;
}

std::string reference_problem(std::string_view name) {
    const std::string reference = sdk::broker::quoted(sdk::join('&', name, ';'));
    if (name.starts_with('#')) return reference + " is not a character that XML 1.0 allows";
    if (is_name(name)) return reference + " is not one of XML's five predefined entities, and no other is expanded";
    return R"("&" must be written as "&amp;")";
}

// Estimates the memory of pugixml's tree from the tags and the texts between them.
std::size_t tree_bytes_of(std::string_view text) noexcept {
    constexpr std::size_t node_bytes = 64, attribute_bytes = 40;
    std::size_t bytes = 0;
    for (std::size_t i = 1; i < text.size(); ++i) {
        const bool starts_node = (text[i - 1] == '<' && text[i] != '/') || (text[i - 1] == '>' && text[i] != '<');
        if (starts_node) bytes += node_bytes;
        if (text[i - 1] == '=' && (text[i] == '"' || text[i] == '\'')) bytes += attribute_bytes;
    }
    return bytes;
}

// The tree grows in small steps, so it would leave no memory to other threads before it fails.
void require_memory(std::string_view text) {
    constexpr std::size_t max_unchecked_bytes = 1 << 20, reserve_bytes = 64 << 20;
    const std::size_t needed = text.size() > max_unchecked_bytes ? tree_bytes_of(text) : 0;
    if (needed == 0) return;
    const std::size_t probe_bytes = needed + std::min(needed, reserve_bytes);
    void* const probe = ::mmap(nullptr, probe_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (probe == MAP_FAILED) throw std::bad_alloc();
    ::munmap(probe, probe_bytes);
}

}  // namespace

pugi::xml_node parser::parse(std::string_view text, std::optional<text_place> origin) {
    origin_ = origin.value_or(text_place());
    text_ = text;
    if (const std::size_t offset = find_invalid_character(text); offset != not_found) {
        if (sdk::utf8_character(text.substr(offset)) < 0) throw error_at(offset, "the text is not UTF-8; set `encoding`");
        throw error_at(offset, "XML 1.0 does not allow this character");
    }
    buffer_.reserve(text.size() + 1);
    buffer_ = text;
    buffer_ += '\0';  // pugixml overwrites the last byte
    require_memory(text);
    const pugi::xml_parse_result result = document_.load_buffer_inplace(buffer_.data(), buffer_.size(), parse_flags, pugi::encoding_utf8);
    if (result.status == pugi::status_out_of_memory) throw std::bad_alloc();
    if (result.status == pugi::status_end_element_mismatch)
        throw error_at(static_cast<std::size_t>(result.offset),
                       sdk::join("an end tag is missing or wrong", origin ? "" : "; a message must be one whole document"));
    if (!result) throw error_at(static_cast<std::size_t>(result.offset), sdk::join("the XML is not well-formed: ", result.description()));
    return find_root();
}

pugi::xml_node parser::find_root() {
    pugi::xml_node root;
    for (pugi::xml_node node = document_.first_child(); !node.empty(); node = node.next_sibling()) {
        const auto error = [&](std::string_view problem) { return error_at(static_cast<std::size_t>(node.offset_debug()), problem); };
        const pugi::xml_node_type type = node.type();
        if (type == pugi::node_cdata || (type == pugi::node_pcdata && !is_blank(node.value())))
            throw error("there is text outside the root element");
        if (type == pugi::node_doctype && !ignores_doctype_)
            throw error("the document has a DOCTYPE, which is never processed; set `ignore_doctype: true` to skip it");
        if (type == pugi::node_element) {
            if (!root.empty()) throw error("there is a second root element; a message must be one document");
            root = node;
        }
        check_node(node, 1);
    }
    if (root.empty()) throw error_at(text_.size(), "the document has no root element");
    return root;
}

void parser::check_declaration(pugi::xml_node declaration) const {
    const std::size_t offset = offset_of(declaration.name()) - std::string_view("<?").size();
    if (!is_blank(text_.substr(0, offset))) throw error_at(offset, "the XML declaration is not at the start of the document");
    pugi::xml_attribute attribute = declaration.first_attribute();
    const bool has_version = std::string_view(attribute.name()) == "version";
    for (const std::string_view name : {"version", "encoding", "standalone"}) {
        if (name == attribute.name()) attribute = attribute.next_attribute();
    }
    const bool has_more = !attribute.empty() || !declaration.first_child().empty();
    if (!text_.substr(offset).starts_with(declaration_start) || !has_version || has_more)
        throw error_at(offset, "the XML declaration is malformed");
}

void parser::check_node(pugi::xml_node node, int depth) {
    const pugi::xml_node_type type = node.type();
    if (type == pugi::node_element) return check_element(node, depth);
    if (type == pugi::node_declaration) return check_declaration(node);
    if (type == pugi::node_pi) return check_name(node.name());
    const std::string_view value = node.value();
    if (type == pugi::node_comment && (value.find("--") != not_found || value.ends_with('-')))
        throw error_at(offset_of(value.data()), R"(a comment contains "--")");
    if (type != pugi::node_pcdata) return;
    if (value.find("]]>") != not_found) throw error_at(offset_of(value.data()), R"(text contains "]]>" outside a CDATA section)");
    if (value.find('&') == not_found) return;
    resolve_references(value);
    // An empty CDATA section marks escaped whitespace as content. Serializers also escape the CR of a line end, which is not content.
    const bool is_escaped_space = is_blank(node.value()) && resolved_.find('\r') == not_found;
    if (is_escaped_space && node.parent().insert_child_before(pugi::node_cdata, node).empty()) throw std::bad_alloc();
}

void parser::check_element(pugi::xml_node element, int depth) {
    if (depth > max_depth_)
        throw error_at(offset_of(element.name()), sdk::join("the element is nested deeper than max_depth (", max_depth_, ")"));
    check_name(element.name());
    for (pugi::xml_attribute attribute = element.first_attribute(); !attribute.empty(); attribute = attribute.next_attribute()) {
        check_name(attribute.name());
        const std::string_view value = attribute.value();
        if (value.find('<') != not_found) throw error_at(offset_of(value.data()), R"(an attribute value must have "<" as "&lt;")");
        resolve_references(value);
    }
    for (pugi::xml_node node = element.first_child(); !node.empty(); node = node.next_sibling()) check_node(node, depth + 1);
}

void parser::check_name(const char* name) const {
    if (!is_name(name)) throw error_at(offset_of(name), sdk::broker::quoted(name) + " is not an XML name");
}

// Rewrites the value in the buffer. A character is never longer than its reference.
void parser::resolve_references(std::string_view value) {
    std::size_t ampersand = value.find('&');
    if (ampersand == not_found) return;
    const std::size_t start = offset_of(value.data());
    resolved_.clear();
    for (; ampersand != not_found; ampersand = value.find('&')) {
        resolved_ += value.substr(0, ampersand);
        value.remove_prefix(ampersand);
        const std::size_t semicolon = value.find(';');
        const std::string_view name = semicolon == not_found ? std::string_view() : value.substr(1, semicolon - 1);
        const char32_t code = referenced_character(name);
        if (!is_character(code)) throw error_at(offset_of(value.data()), reference_problem(name));
        const wchar_t character[] = {static_cast<wchar_t>(code), 0};
        resolved_ += pugi::as_utf8(character);
        value.remove_prefix(semicolon + 1);
    }
    resolved_ += value;
    resolved_ += '\0';
    resolved_.copy(&buffer_[start], resolved_.size());
}

sdk::failure parser::error_at(std::size_t offset, std::string_view problem) const {
    text_place place = origin_;
    place.advance(text_.substr(0, offset));
    return sdk::rejected(place.name(), ": ", problem);
}

}  // namespace mqb::xml
