#include "rfh2.hpp"

#include "code_page.hpp"

#include <mqb/base/hex.hpp>

#include <pugixml.hpp>

namespace mqb::ibmmq {

namespace {

constexpr std::size_t max_folder_size = 16 << 20, max_properties = MQB_META_MAX_ENTRIES, max_group_depth = 32;
constexpr std::string_view ebcdic_structure_id = "\xd9\xc6\xc8\x40";
constexpr int ccsid_ebcdic = 500;

template <class... Parts>
[[noreturn]] void reject_header(const Parts&... parts) {
    throw sdk::rejected("malformed MQRFH2 header: ", parts..., "; set parse_rfh2: false to read the body unchanged");
}

MQLONG integer_at(std::string_view bytes, std::size_t offset, bool is_little_endian) {
    std::uint32_t number = 0;
    if (offset + sizeof number > bytes.size()) reject_header("it is truncated");
    std::memcpy(&number, bytes.data() + offset, sizeof number);
    return static_cast<MQLONG>(is_little_endian ? number : __builtin_bswap32(number));
}

template <class Number>
std::optional<std::string> packed_number(std::string_view text) {
    Number number{};
    if (text.starts_with('+')) text.remove_prefix(1);
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return {};
    return std::string(reinterpret_cast<const char*>(&number), sizeof number);
}

std::optional<std::string> packed_boolean(std::string_view text) {
    return text == "1" || text == "true"    ? packed_number<MQLONG>("1")
           : text == "0" || text == "false" ? packed_number<MQLONG>("0")
                                            : std::nullopt;
}

// A value of an unknown type, or one that is not valid for its type, is kept as a string.
property property_in(std::string name, const pugi::xml_node& element) {
    struct data_type {
        std::string_view name;
        MQLONG type;
        std::optional<std::string> (*pack)(std::string_view);
    };
    static constexpr data_type types[] = {
        {"boolean", MQTYPE_BOOLEAN, packed_boolean},        {"bin.hex", MQTYPE_BYTE_STRING, base::from_hex},
        {"i1", MQTYPE_INT8, packed_number<std::int8_t>},    {"i2", MQTYPE_INT16, packed_number<std::int16_t>},
        {"i4", MQTYPE_INT32, packed_number<std::int32_t>},  {"i8", MQTYPE_INT64, packed_number<std::int64_t>},
        {"int", MQTYPE_INT64, packed_number<std::int64_t>}, {"r4", MQTYPE_FLOAT32, packed_number<float>},
        {"r8", MQTYPE_FLOAT64, packed_number<double>}};
    if (element.attribute("xsi:nil").as_bool()) return {std::move(name), MQTYPE_NULL, {}};
    std::string text;
    for (const pugi::xml_node& part : element.children()) text += part.value();
    const auto* const type = std::ranges::find(types, std::string_view(element.attribute("dt").value()), &data_type::name);
    if (const auto packed = type == std::end(types) ? std::nullopt : type->pack(text)) return {std::move(name), type->type, *packed};
    return {std::move(name), MQTYPE_STRING, std::move(text)};
}

bool is_element(const pugi::xml_node& node) { return node.type() == pugi::node_element; }

void add_group(const pugi::xml_node& group, const std::string& prefix, std::size_t depth, std::vector<property>& to) {
    if (depth > max_group_depth) reject_header("its groups are nested more than ", max_group_depth, " levels deep");
    for (const pugi::xml_node& element : group.children()) {
        if (!is_element(element)) continue;
        const std::string name = prefix + element.name();
        if (name.size() > MQ_MAX_PROPERTY_NAME_LENGTH) reject_header("the name of a property is too long");
        if (to.size() == max_properties) reject_header("it has more than ", max_properties, " properties");
        if (element.find_child(is_element))
            add_group(element, name + '.', depth + 1, to);
        else
            to.push_back(property_in(name, element));
    }
}

// pugixml expands only the predefined entities and character references.
void add_folder(std::string_view text, std::vector<property>& to) {
    text = text.substr(0, text.find('\0'));
    if (text.find_first_not_of(' ') == std::string_view::npos) return;
    pugi::xml_document document;
    const auto parsed = document.load_buffer(text.data(), text.size(),
                                             pugi::parse_cdata | pugi::parse_escapes | pugi::parse_ws_pcdata_single, pugi::encoding_utf8);
    if (!parsed) reject_header("a folder is not well-formed XML (", parsed.description(), " at byte ", parsed.offset, ')');
    for (const pugi::xml_node& folder : document.children())
        add_group(folder, folder.name() == std::string_view("usr") ? "" : sdk::join(folder.name(), '.'), 0, to);
}

void take_header(MQMD& descriptor, std::string_view& body, std::vector<property>& to) {
    const bool is_little_endian = (descriptor.Encoding & MQENC_INTEGER_MASK) == MQENC_INTEGER_REVERSED;
    const auto integer = [&](std::size_t offset) { return integer_at(body, offset, is_little_endian); };
    const bool is_ebcdic = body.starts_with(ebcdic_structure_id);
    if (!is_ebcdic && !body.starts_with("RFH ")) reject_header("its StrucId is not \"RFH \"");
    if (integer(offsetof(MQRFH2, Version)) != 2) reject_header("its Version is not 2 in the byte order of the message's Encoding");
    const auto size = static_cast<std::size_t>(integer(offsetof(MQRFH2, StrucLength)));
    if (size < sizeof(MQRFH2) || size > body.size()) reject_header("its StrucLength does not fit the message");
    const MQLONG folder_ccsid = integer(offsetof(MQRFH2, NameValueCCSID));
    converter code_pages;
    for (std::string_view folders = body.substr(sizeof(MQRFH2), size - sizeof(MQRFH2)); !folders.empty();) {
        const auto length = static_cast<std::size_t>(integer_at(folders, 0, is_little_endian));
        folders.remove_prefix(sizeof(MQLONG));
        if (length > std::min(folders.size(), max_folder_size)) reject_header("a NameValueLength exceeds the header, or 16 MiB");
        const std::string_view encoded = folders.substr(0, length);
        const auto text = folder_ccsid == ccsid_utf8 ? encoded : code_pages.convert(encoded, folder_ccsid, ccsid_utf8, is_little_endian);
        if (!text) reject_header("a folder is not valid in its NameValueCCSID ", folder_ccsid);
        add_folder(*text, to);
        folders.remove_prefix(length);
    }
    const std::string_view format = body.substr(offsetof(MQRFH2, Format), sizeof(MQRFH2::Format));
    const auto name = is_ebcdic ? code_pages.convert(format, ccsid_ebcdic, ccsid_utf8) : format;
    if (!name || !fill(descriptor.Format, *name)) reject_header("its Format is not a format name");
    descriptor.Encoding = integer(offsetof(MQRFH2, Encoding));
    if (const MQLONG ccsid = integer(offsetof(MQRFH2, CodedCharSetId)); ccsid > 0) descriptor.CodedCharSetId = ccsid;
    body.remove_prefix(size);
}

}  // namespace

std::vector<property> take_rfh2(MQMD& descriptor, std::string_view& body) {
    std::vector<property> all;
    if (text_in(descriptor.Format) != "MQHRF2") return all;
    MQMD described = descriptor;
    std::string_view rest = body;
    while (text_in(described.Format) == "MQHRF2") take_header(described, rest, all);
    descriptor = described;
    body = rest;
    return all;
}

}  // namespace mqb::ibmmq
