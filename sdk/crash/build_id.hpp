// Reads the GNU build id of an ELF file.
#pragma once

#include <span>
#include <string>

namespace mqb::crash {

// In lower-case hex. Empty if the notes of this segment have none.
[[nodiscard]] std::string build_id_in(std::span<const unsigned char> notes);

}  // namespace mqb::crash
