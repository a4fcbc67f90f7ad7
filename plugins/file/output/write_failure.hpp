// How an output reports a write that has failed.
#pragma once

#include <cerrno>

#include <mqb/sdk/send_call.hpp>

namespace mqb::file {

// Another publisher has the file open. `kind` names the files that allow only one, such as "a JSON array".
struct locked_target : sdk::failure {
    explicit locked_target(std::string_view path) : failure(sdk::retry_later("file target '", path, "' is open in another publisher")) {}
    locked_target(std::string_view path, std::string_view kind)
        : failure(sdk::retry_later(locked_target(path).what(), "; ", kind, " allows one at a time")) {}

    // The host stops a replay that counts it, because the paused route would hold the lock forever.
    static constexpr std::string_view counter = "lock_waits";
};

// A full or failing disk is not the fault of the message, so it does not count as a delivery attempt. EFBIG does count: it concerns one
// file, and the output's other files can still be written.
inline void mark_unwritten(const sdk::send_call& call, std::uint32_t index, int error, std::string_view reason) noexcept {
    call.again(index, reason);
    if (error != EFBIG) call.unsent(index);
}

}  // namespace mqb::file
