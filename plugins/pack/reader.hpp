// Reader: the messages of a packed payload, one after the other.
#pragma once

#include "form.hpp"

#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/metadata_writer.hpp>

#include <optional>
#include <string>

namespace mqb::packing {

// One message as it stands there; borrows from the payload.
struct member {
    std::optional<sdk::message_id> id;
    std::string_view payload;
    std::string_view metadata;  // as written
    std::uint64_t entries = 0;  // in that
    std::uint64_t bytes() const noexcept { return payload.size() + metadata.size(); }
    bool is_null() const;  // a tombstone
    // As a message has them.
    void add_metadata(sdk::metadata_block& to) const;
};

// A place in one payload; may be copied. Allocates nothing that the payload announces.
class reader {
public:
    reader() = default;
    // Looks at all of it before anything of it is given. What is wrong; empty: nothing. most: messages that may be there.
    [[nodiscard]] std::string open(form format, std::string_view payload, std::uint64_t most);

    std::uint64_t left() const noexcept { return left_; }
    // Of a payload with which nothing is wrong, while any is left.
    [[nodiscard]] member next();
    [[nodiscard]] member peek() const { return reader{*this}.next(); }

private:
    void begin(std::uint64_t most);
    void begin_mqb();
    [[nodiscard]] std::uint64_t smallest() const noexcept;

    form format_ = form::mqb;
    std::uint16_t flags_ = 0;
    std::uint64_t left_ = 0;
    std::string_view rest_;
};

}  // namespace mqb::packing
