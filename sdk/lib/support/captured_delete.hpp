// Recognizes a delete from a database capture by its metadata, for outputs that do not read changes.
#pragma once

#include <mqb/base/operation_keys.hpp>
#include <mqb/sdk/message.hpp>

namespace mqb::support {

inline bool is_captured_delete(sdk::message_view message) {
    const sdk::metadata_view metadata = message.metadata();
    const auto text_of = [&metadata](std::string_view key) {
        const auto entry = metadata.get(key);
        return entry ? entry->value() : std::string_view{};
    };
    return base::find_operation({reinterpret_cast<const char*>(metadata.raw().data), metadata.raw().size}, text_of).is_delete();
}

}  // namespace mqb::support
