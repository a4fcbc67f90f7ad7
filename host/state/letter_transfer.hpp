// Copies dead letters between a state directory and a state server, and gives them to a renamed route. No host may run meanwhile.
#pragma once

#include "host/state/letter_archive.hpp"
#include "host/state/stored_letter.hpp"

namespace mqb::state {

// A copy keeps edits, and keeps each id unless another dead letter has it at the destination. A letter that is there already under its
// id is not copied again. The source stays unchanged, and a missing file counts as empty. All return the number of dead letters.
[[nodiscard]] core::result<std::uint64_t> copy_letters_to_server(const std::filesystem::path& file, state_server& server);
[[nodiscard]] core::result<std::uint64_t> copy_letters_from_server(state_server& server, const std::filesystem::path& file);
[[nodiscard]] core::result<std::uint64_t> rename_letters(const letter_location& location, const std::string& from, const std::string& to);

// Stores all or none, also beside a running host, and whatever max_bytes is. The id 0 is replaced by a new one.
[[nodiscard]] core::result<void> add_letters(const letter_location& location, std::vector<stored_letter> letters);

}  // namespace mqb::state
