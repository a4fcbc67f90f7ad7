// `format: whole`, in which a file or an object is one message. It has no writer, because an output stores the payload itself.
#pragma once

#include "format.hpp"

namespace mqb::formats {

// The metadata with the name of the file, relative to the input's directory. Unlike `mqb.src.…`, it crosses a broker.
inline constexpr std::string_view file_name_key = "filename";

std::unique_ptr<format> make_whole_format(const format_options& settings);
// Throws bad_config for options that would change the bytes.
void check_whole_format(const format_options& settings);
// Throws bad_config if the option is set.
void refuse_with_whole(bool is_set, std::string_view option);
void add_file_name(sdk::added_message message, std::string_view name);

}  // namespace mqb::formats
