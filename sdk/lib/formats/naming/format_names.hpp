// The text format that the name of a file or an object selects.
#pragma once

#include <mqb/base/text.hpp>

#include <algorithm>

#include "formats/reader.hpp"

namespace mqb::formats {

inline constexpr std::pair<std::string_view, std::string_view> formats_by_extension[] = {
    {".csv", "csv"},         {".tsv", "tsv"},   {".jsonl", "jsonl"}, {".ndjson", "jsonl"},
    {".json", "json_array"}, {".log", "lines"}, {".txt", "lines"}};

// The name without the number or date that a rotation has appended.
inline std::string_view without_addition(std::string_view name) {
    const std::size_t start = name.find_first_of(".-_", name.find_last_not_of("0123456789.-_:TZ") + 1);
    const bool has_digit = name.find_first_of("0123456789", start) != std::string_view::npos;
    return has_digit ? name.substr(0, start) : name;
}

// Ignores the extensions of compression and encryption, and the number or date of a rotation. Throws undecodable.
inline std::string_view format_of_name(std::string_view name) {
    if (name.ends_with(".enc")) name.remove_suffix(4);
    if (codec::compression_of_name(name) != codec::compression::none) name = name.substr(0, name.rfind('.'));
    const std::string stem = base::lower_case(without_addition(name));
    const auto entry = std::ranges::find_if(formats_by_extension, [&](const auto& known) { return stem.ends_with(known.first); });
    if (entry == std::ranges::end(formats_by_extension))
        throw undecodable("it has no extension of a text format; set `format`, or add the file to `exclude`");
    return entry->second;
}

}  // namespace mqb::formats
