// Stops an input that gives stamps when its log has new messages at old positions, which the output would skip as duplicates.
#pragma once

#include "backlog.hpp"

#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <system_error>

namespace mqb::redis_streams {

// An entry has no time, so the output notices a restore only at one of its samples. The input can ask the server before anything is
// skipped. The guard remembers the last message that this host has read, and takes as evidence:
//   - another message at that position;
//   - a message before it that lies beyond a point at which the log has ended since.
// The evidence may not come again, so the verdict is stored too. It lasts until the incarnation changes or the file is removed.
// The file is not synced: an older version only guards fewer positions. Threads: one. Errors: bad_config.
class reuse_guard {
public:
    // Without a directory nothing is stored.
    reuse_guard(sdk::host_ref host, std::string_view directory, std::string log)
        : host_(host), directory_(directory), log_(std::move(log)) {
        if (!directory.empty()) path_ = sdk::join(directory, "/stamped-", broker::hex_of(sdk::id_from_text(log_).data()));
    }

    [[nodiscard]] const std::string& log() const noexcept { return log_; }
    [[nodiscard]] sdk::log_position last() const noexcept { return state_.last; }

    // Call it at each connect.
    void attach(std::string_view incarnation) {
        if (!path_.empty() && !has_failed_to_save_) load();
        const sdk::stamp_hash hash = sdk::stamp_hash_of(incarnation);
        if (state_.incarnation != hash) state_ = {.incarnation = hash};
        if (state_.is_reused) refuse();
    }

    void note_end_of_log(sdk::log_position end) {
        if (end >= state_.intact_to) return;
        state_.intact_to = end;
        is_saved_ = false;
        save();
    }

    // `fingerprint` is the same at each delivery.
    void admit(sdk::log_position end, std::uint64_t fingerprint) {
        if (end > state_.last) {
            state_.last = state_.intact_to = end;
            state_.fingerprint = fingerprint;
            is_saved_ = false;
            return;
        }
        const bool replaces_last = end == state_.last && fingerprint != state_.fingerprint;
        if (!replaces_last && end <= state_.intact_to) return;
        state_.is_reused = true;
        is_saved_ = false;
        save();
        refuse();
    }

    // Call it before the admitted messages are given to the route.
    void save() {
        if (std::exchange(is_saved_, true) || path_.empty()) return;
        std::string bytes(sdk::view_of_hash(state_.incarnation));
        sdk::detail::append_position(bytes, state_.last);
        sdk::detail::append_position(bytes, state_.intact_to);
        sdk::detail::append_le(bytes, state_.fingerprint, 8);
        sdk::detail::append_le(bytes, state_.is_reused ? 1 : 0, 1);
        const sdk::unique_fd file(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
        if (file && ::write(file.get(), bytes.data(), bytes.size()) == std::ssize(bytes)) return;
        const std::string reason = std::generic_category().message(errno);
        if (!std::exchange(has_failed_to_save_, true))
            host_.warning("cannot write '", path_, "': ", reason, "; the next run may not notice if ", log_, " is restored");
    }

private:
    struct state {
        sdk::stamp_hash incarnation{};
        sdk::log_position last{};
        sdk::log_position intact_to{};
        std::uint64_t fingerprint = 0;
        bool is_reused = false;
    };

    // A file that a power failure has left empty or zeroed matches no incarnation.
    void load() {
        state_ = {};
        const sdk::unique_fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
        if (!file && errno == ENOENT) return;
        std::array<char, 128> bytes{};
        const ssize_t size = file ? ::read(file.get(), bytes.data(), bytes.size()) : -1;
        if (size < 0) throw sdk::bad_config("cannot read '", path_, "': ", std::generic_category().message(errno));
        sdk::detail::stamp_fields fields({bytes.data(), static_cast<std::size_t>(size)});
        state_ = {fields.hash(), fields.position(), fields.position(), fields.number(8), fields.number(1) != 0};
        if (size != 0 && fields.is_truncated()) throw sdk::bad_config("the record of ", log_, " is damaged; remove '", path_, '\'');
    }

    [[noreturn]] void refuse() const {
        throw sdk::bad_config(log_, " was restored or truncated and has new messages at old positions, which exactly_once would skip; ",
                              "to continue, give the output a new exactly_once_scope",
                              path_.empty() ? "" : sdk::join(" and remove the files stamped-* in '", directory_, '\''));
    }

    sdk::host_ref host_;
    std::string directory_;
    std::string log_;
    std::string path_;
    state state_;
    bool is_saved_ = true;
    bool has_failed_to_save_ = false;
};

}  // namespace mqb::redis_streams
