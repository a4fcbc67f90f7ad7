// The intake of CSV and TSV files.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "intake.hpp"

namespace mqb::formats {

std::unique_ptr<intake> make_csv_intake(const format_options& chosen, const intake_source& source);

// The number of bytes before the first row of a file that starts with `bytes`; none if they do not contain the whole header.
std::optional<std::size_t> csv_header_size(const format_options& chosen, const intake_source& source, std::string_view bytes);

}  // namespace mqb::formats
