// The writes that apply changes to a collection.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

struct change_write {
    document filter;
    std::optional<document> replacement = {};  // which is upserted; without it, the matches are deleted
    std::uint64_t ticket = 0;
};

struct write_outcome {
    std::size_t applied = 0;
    std::optional<server_error> error;  // of the write after those
};

// Stops at the first write that fails. Throws disconnected or bad_config if the outcome is unknown.
write_outcome write_in_order(const client& server, const std::string& collection, std::span<const change_write> writes);

}  // namespace mqb::mongodb
