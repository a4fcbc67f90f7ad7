// Recognizes a file's encoding and format.
#include "definition.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/text_decoding.hpp>

#include <algorithm>

#include <boost/locale/encoding_utf.hpp>

namespace mqb::connect_import {
namespace {

enum class file_syntax { yaml, json, properties };

file_syntax syntax_of(const std::string& file, std::string_view text) {
    const auto name = base::lower_case(file);
    const auto content = trim(text);
    const bool has_api_version = ("\n" + content).contains("\napiVersion:") || content.contains("\rapiVersion:");
    if (name.ends_with(".yaml") || name.ends_with(".yml") || has_api_version) return file_syntax::yaml;
    const bool is_json = name.ends_with(".json") || content.starts_with('{') || content.starts_with('[');
    return is_json ? file_syntax::json : file_syntax::properties;
}

definitions read_text(const std::string& file, const std::string& text, bool is_latin1) {
    const file_syntax syntax = syntax_of(file, text);
    if (syntax == file_syntax::yaml) return read_yaml(file, text);
    if (syntax == file_syntax::json) return read_json(file, text);
    auto settings = read_java_properties(file, text, is_latin1);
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
    // Java specifies ISO 8859-1 for a properties file.
    const bool is_latin1 = !base::find_byte_order_mark(bytes) && syntax_of(file, bytes) == file_syntax::properties;
    const auto text = base::decode_text(bytes, is_latin1 ? "ISO-8859-1" : "UTF-8");
    if (!text) throw bad_file(file + ":" + std::to_string(text.error().line) + ": " + text.error().problem);
    auto result = read_text(file, replace_all(replace_all(*text, "\r\n", "\n"), "\r", "\n"), is_latin1);
    if (result.empty()) throw bad_file(file + ": has no connector.class, MirrorMaker clusters, worker settings or Strimzi resource");
    return result;
}

}  // namespace mqb::connect_import
