// Recognizes a file's encoding and format.
#include "definition.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

#include <boost/locale/encoding_utf.hpp>

namespace mqb::connect_import {
namespace {

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";

std::string decode_utf16(const std::string& file, std::string_view bytes) {
    if (bytes.size() % 2 != 0) throw bad_file(file + ": ends inside a UTF-16 character");
    const std::size_t high = bytes.front() == '\xFE' ? 0 : 1;
    std::u16string units;
    for (std::size_t index = 0; index < bytes.size(); index += 2) {
        const auto high_byte = static_cast<unsigned char>(bytes[index + high]);
        const auto low_byte = static_cast<unsigned char>(bytes[index + 1 - high]);
        units += static_cast<char16_t>(high_byte * 256 + low_byte);
    }
    return utf8_of(file, units);
}

void require_utf8(const std::string& file, const std::string& text) {
    if (boost::locale::conv::utf_to_utf<char>(text) != text) throw bad_file(file + ": is not valid UTF-8; save it in that encoding");
}

definitions read_text(const std::string& file, const std::string& text, bool has_mark) {
    const auto name = base::lower_case(file);
    const auto content = trim(text);
    const bool is_yaml = name.ends_with(".yaml") || name.ends_with(".yml") || ("\n" + content).find("\napiVersion:") != std::string::npos;
    const bool is_json = name.ends_with(".json") || content.starts_with('{') || content.starts_with('[');
    if (is_yaml || is_json || has_mark) require_utf8(file, text);
    if (is_yaml) return read_yaml(file, text);
    if (is_json) return read_json(file, text);
    auto settings = read_java_properties(file, text, has_mark);
    if (settings.entries.contains("connector.class")) return {settings};
    if (settings.entries.contains("clusters")) return mirror_flows(settings);
    const names worker_keys = {"bootstrap.servers", "key.converter", "value.converter"};
    const bool has_worker_key = std::ranges::any_of(worker_keys, [&](std::string_view key) { return settings.entries.contains(key); });
    if (!has_worker_key || settings.entries.contains("name")) return {};
    settings.is_worker = true;
    return {settings};
}

}  // namespace

std::string definition::value(std::string_view key, std::string_view fallback) const {
    const auto entry = entries.find(key);
    return entry == entries.end() ? std::string(fallback) : trim(entry->second.value);
}

void definition::set(const std::string& key, std::string text) {
    entries[key] = property{std::move(text), file};
    if (entries.size() > max_properties) throw bad_file(file + ": has more than 2,000 properties in one configuration");
}

void definition::set_from(const std::string& key, const properties::table::value_type& origin) {
    property& entry = entries[key];
    entry = origin.second;
    if (entry.spelling.empty()) entry.spelling = origin.first;
}

std::string utf8_of(const std::string& place, std::u16string_view units) {
    namespace conv = boost::locale::conv;
    try {
        return conv::utf_to_utf<char>(units.data(), units.data() + units.size(), conv::stop);
    } catch (const conv::conversion_error&) { throw bad_file(place + ": has an unpaired UTF-16 surrogate"); }
}

definitions read_definitions(const std::string& file, std::string_view bytes) {
    if (bytes.size() > max_file_bytes) throw bad_file(file + ": is larger than 1 MiB; split it");
    const bool is_utf16 = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
    auto text = is_utf16 ? decode_utf16(file, bytes) : std::string(bytes);
    const bool has_mark = text.starts_with(utf8_mark);
    if (has_mark) text.erase(0, utf8_mark.size());
    if (text.find('\0') != std::string::npos) throw bad_file(file + ": contains a zero byte; save it as UTF-8 text");
    auto result = read_text(file, replace_all(replace_all(text, "\r\n", "\n"), "\r", "\n"), has_mark);
    if (result.empty()) throw bad_file(file + ": has no connector.class, MirrorMaker clusters, worker settings or Strimzi resource");
    return result;
}

}  // namespace mqb::connect_import
