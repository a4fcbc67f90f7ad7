// Notices that a captured truncate and the other changes of its table arrive out of order, as they do from a partitioned topic.
#pragma once

#include <mqb/sdk/context.hpp>

#include <charconv>

namespace mqb::sqlx {

// A truncate locks its table, so its WAL position is above those of all earlier changes and below those of all later ones.
// Positions are the text of `postgres.lsn`; any other text is ignored. Threads: one.
class truncate_guard {
public:
    explicit truncate_guard(sdk::host_ref host) : host_(host) {}

    // Throws rejected if it would delete newer rows. A truncate that is repeated is followed by those rows again.
    void admit_truncate(std::string_view text) {
        const std::uint64_t position = parse(text);
        if (position <= truncated_at_) return;
        if (position < newest_change_) throw sdk::rejected("the truncate arrived behind later changes, whose rows it would delete", advice);
        truncated_at_ = position;
        has_warned_ = false;
    }

    // True: it is the first one that has arrived behind a later truncate.
    bool note_change(std::string_view text) {
        const std::uint64_t position = parse(text);
        newest_change_ = std::max(newest_change_, position);
        if (position == 0 || position >= truncated_at_ || std::exchange(has_warned_, true)) return false;
        host_.warn(sdk::join("the change at ", text,
                             " arrived behind a later truncate, so a deleted row returns unless the truncate is repeated too", advice));
        return true;
    }

private:
    static constexpr std::string_view advice = "; send the changes of a table through one partition, and copy the table again";

    static std::uint64_t parse(std::string_view text) {
        const std::size_t slash = text.find('/');
        if (slash == std::string_view::npos) return 0;
        std::uint32_t high = 0, low = 0;
        if (std::from_chars(text.data(), text.data() + slash, high, 16).ec != std::errc{}) return 0;
        if (std::from_chars(text.data() + slash + 1, text.data() + text.size(), low, 16).ec != std::errc{}) return 0;
        return std::uint64_t{high} << 32U | low;
    }

    sdk::host_ref host_;
    std::uint64_t truncated_at_ = 0, newest_change_ = 0;
    bool has_warned_ = false;
};

}  // namespace mqb::sqlx
