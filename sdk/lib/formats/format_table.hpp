// The names and properties of the built-in formats.
#pragma once

#include <array>
#include <string_view>

#include "record_format.hpp"

namespace mqb::formats {

// What an endpoint may ask about a format, built in or not.
struct format_info {
    std::string_view name;
    std::string_view extension;  // of new files, with its dot
    std::string_view media_type;
    std::string_view extensions{};  // those that identify the format, separated by spaces
    bool is_appendable = true;      // records can follow the end of a finished file
    bool compresses_itself = false;
    bool needs_ranged_reads = false;
    bool is_plugin = false;
};

struct built_in_format {
    record_format kind;
    format_info info;
    std::string_view alias = "", second_alias = "";
};

inline constexpr std::array<built_in_format, 10> built_in_formats{{
    {record_format::envelope, {"envelope", ".jsonl", "application/x-ndjson"}},
    {record_format::envelope_json, {"envelope_json", ".jsonl", "application/x-ndjson"}},
    {record_format::envelope_text, {"envelope_text", ".jsonl", "application/x-ndjson"}},
    {record_format::raw, {"raw", ".bin", "application/octet-stream"}, "lines", "payload"},
    {record_format::csv, {"csv", ".csv", "text/csv", ".csv"}},
    {record_format::tsv, {"tsv", ".tsv", "text/tab-separated-values", ".tsv"}},
    {record_format::jsonl, {"jsonl", ".jsonl", "application/x-ndjson", ".jsonl .ndjson"}},
    {record_format::json_array, {"json_array", ".json", "application/json", ".json", false}},
    {record_format::fixed, {"fixed", ".bin", "application/octet-stream"}},
    {record_format::rdw, {"rdw", ".bin", "application/octet-stream"}},
}};

// By name or alias. Null for any other name.
constexpr const built_in_format* find_built_in(std::string_view name) noexcept {
    if (name.empty()) return nullptr;
    for (const built_in_format& entry : built_in_formats)
        if (entry.info.name == name || entry.alias == name || entry.second_alias == name) return &entry;
    return nullptr;
}

// Removes the first of the words, which spaces separate, and returns it.
constexpr std::string_view take_word(std::string_view& words) noexcept {
    std::size_t length = 0;
    while (length < words.size() && words[length] != ' ') ++length;
    const std::string_view word = words.substr(0, length);
    words.remove_prefix(length < words.size() ? length + 1 : length);
    return word;
}

}  // namespace mqb::formats
