// Writes the bodies of the option `batch_format`. Their white space differs from that of the file formats, and receivers may rely on it.
#pragma once

#include "config.hpp"
#include "formats/writer.hpp"

namespace mqb::http {

std::string_view media_type_of(batch_format format) noexcept;
// The writer appends to `body`, and needs at least one record.
std::unique_ptr<formats::writer> open_batch_writer(const config& settings, std::string& body);

}  // namespace mqb::http
