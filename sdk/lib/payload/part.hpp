// Part: the messages of one inner batch that are given at once, and the rest of it.
#pragma once

#include "payload/byte_block.hpp"

#include <mqb/message.h>

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::payload {

// A batch of the inner side.
struct source_batch {
    source_batch(void* of, const mqb_list& all) noexcept : batch(of), messages(all) {}
    virtual ~source_batch() = default;
    [[nodiscard]] bool is_over() const noexcept { return next >= messages.count && parts == 0; }
    // Before it is looked at; and back to there, where that ended with an exception.
    virtual void mark() noexcept { marked_ = next; }
    virtual void go_back() noexcept { next = marked_; }

    void* const batch;
    const mqb_list messages;
    std::uint32_t next = 0;   // the first that has not been looked at, or not to its end
    std::uint32_t parts = 0;  // given and not freed

private:
    std::uint32_t marked_ = 0;
};

// What the caller gets of it as a batch.
struct part {
    source_batch* of = nullptr;
    std::vector<mqb_message> messages;
    std::vector<std::uint32_t> index;  // of each in the inner batch
    std::vector<byte_block> bytes;     // what the messages point to, beside that of the inner batch
};

// A message of the inner batch that goes no further.
struct left_out {
    std::uint32_t index;
    std::int32_t disposition;
    std::string reason;
    std::string told;  // to people, the first time
};

}  // namespace mqb::payload
