// A row of the table mqb_messages.
#pragma once

#include "checksum.hpp"

#include <mqb/sdk/message.hpp>
#include <mqb/sdk/message_id.hpp>

#include <optional>

namespace mqb::sqlite {

// Borrows its bytes.
struct stored_message {
    std::uint64_t number = 0;
    std::string_view tree;
    std::string_view id;
    std::string_view metadata;
    bool is_null = false;
    std::string_view payload;
    std::optional<std::uint64_t> stored_checksum;  // rows of release 0.4.0 and earlier have none

    // Has 31 bits, which SQLite stores in four bytes.
    [[nodiscard]] std::uint64_t computed_checksum() const noexcept {
        checksum sum;
        sum.add(number);
        sum.add(tree);
        sum.add(id);
        sum.add(metadata);
        sum.add(is_null ? 1U : 0U);
        sum.add(payload);
        return sum.value() >> 33U;
    }

    [[nodiscard]] bool is_intact() const noexcept {
        if (id.size() != sizeof(sdk::message_id)) return false;
        if (stored_checksum) return *stored_checksum == computed_checksum();
        return sdk::metadata_view(sdk::borrowed(metadata)).is_valid();
    }
};

}  // namespace mqb::sqlite
