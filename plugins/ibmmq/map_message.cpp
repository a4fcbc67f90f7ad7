#include "map_message.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/utf8.hpp>

#include <pugixml.hpp>

#include <algorithm>
#include <set>

namespace mqb::ibmmq {

namespace {

// JMS writes U+0000 unescaped, where pugixml would stop. This byte, which UTF-8 never uses, replaces it during parsing.
constexpr char nul_substitute = '\xff';
// Tags and attributes, for each of which the parser allocates a node.
constexpr std::ptrdiff_t max_map_markup = 1 << 20;

template <class... Parts>
[[noreturn]] void reject_map(const Parts&... parts) {
    throw sdk::rejected("malformed JMS MapMessage: ", parts..., "; set map_messages: xml to read the body unchanged");
}

std::string restored_text(std::string text) {
    std::ranges::replace(text, nul_substitute, '\0');
    if (!sdk::is_utf8(text)) reject_map("it has an invalid character reference");
    return text;
}

bool append_map_bytes(std::string& json, std::string_view hex) {
    const std::optional<std::string> bytes = base::from_hex(hex);
    if (!bytes) return false;
    json += '"';
    sdk::append_base64(json, *bytes);
    json += '"';
    return true;
}

bool append_map_real(std::string& json, std::string_view text) {
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return false;
    if (!std::isfinite(number)) {
        sdk::append_json_text(json, text);
        return true;
    }
    const std::size_t start = json.size();
    sdk::append_double(json, number);
    if (json.find_first_of(".e", start) == std::string::npos) json += ".0";
    return true;
}

// Returns false if the type is unknown or the text is not valid for it.
bool append_map_value(std::string& json, std::string_view type, std::string_view text) {
    if (type.empty() || type == "string" || type == "char") {
        sdk::append_json_text(json, text);
        return true;
    }
    if (type == "boolean") {
        const bool is_true = text == "1" || text == "true";
        json += is_true ? "true" : "false";
        return is_true || text == "0" || text == "false";
    }
    if (type == "bin.hex") return append_map_bytes(json, text);
    if (type == "r4" || type == "r8") return append_map_real(json, text);
    const bool is_integer = type == "i1" || type == "i2" || type == "i4" || type == "i8" || type == "int";
    const auto number = sdk::broker::number_in<std::int64_t>(text);
    if (!is_integer || !number) return false;
    json += std::to_string(*number);
    return true;
}

void append_map_entry(std::string& json, std::string_view name, const pugi::xml_node& element) {
    sdk::append_json_text(json, name);
    json += ':';
    if (element.attribute("xsi:nil").as_bool()) {
        json += "null";
        return;
    }
    std::string text;
    for (const pugi::xml_node& part : element.children()) {
        if (part.type() == pugi::node_element) reject_map("the entry ", sdk::broker::quoted(name), " contains an element");
        text += part.value();
    }
    const std::string_view type = element.attribute("dt").value();
    if (!append_map_value(json, type, restored_text(std::move(text))))
        reject_map("the entry ", sdk::broker::quoted(name), " is not a valid ", sdk::broker::quoted(type));
}

}  // namespace

std::string map_message_to_json(std::string_view xml) {
    if (xml.empty()) return "{}";
    if (!sdk::is_utf8(xml)) reject_map("it is not valid text");
    if (std::ranges::count(xml, '<') + std::ranges::count(xml, '=') > max_map_markup)
        reject_map("it has more than ", max_map_markup, " tags and attributes");
    std::string buffer(xml);
    std::ranges::replace(buffer, '\0', nul_substitute);
    pugi::xml_document document;
    constexpr unsigned options = pugi::parse_cdata | pugi::parse_escapes | pugi::parse_ws_pcdata_single;
    const auto result = document.load_buffer_inplace(buffer.data(), buffer.size(), options, pugi::encoding_utf8);
    if (!result) reject_map("it is not well-formed XML (", result.description(), " at byte ", result.offset, ')');
    const pugi::xml_node root = document.document_element();
    if (root.name() != std::string_view("map") || !root.next_sibling().empty()) reject_map("it is not a single <map> element");

    std::string json = "{";
    std::set<std::string> names;
    for (const pugi::xml_node& element : root.children()) {
        if (element.type() != pugi::node_element) continue;
        // With MAPNAMESTYLE(COMPATIBLE), the tag is the name.
        const std::string name = restored_text(element.attribute("name").as_string(element.name()));
        if (!names.empty()) json += ',';
        if (!names.insert(name).second) reject_map("the entry ", sdk::broker::quoted(name), " occurs twice");
        append_map_entry(json, name, element);
    }
    json += '}';
    return json;
}

}  // namespace mqb::ibmmq
