// Bound metadata: what of the metadata of a message is authenticated together with its payload.
//
//   bound := entry*                        one for each key of `authenticate_metadata`, in the order of that list
//   entry := size:u32 key present:u8 [size:u32 value]      numbers big-endian; present: 0 or 1
//
// A value is the last one of its key in its text form, as transports that know only texts carry it.
#pragma once

#include <mqb/message.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::encrypting {

// One thread at a time; used again and again.
class bound_metadata {
public:
    explicit bound_metadata(std::vector<std::string> keys) : keys_(std::move(keys)) {}

    // None: there is no list, and nothing is bound. Valid until the next call.
    std::optional<std::string_view> of(const mqb_message& message);

private:
    const std::vector<std::string> keys_;
    std::string bound_, value_;
};

}  // namespace mqb::encrypting
