// The stamps of captured changes, for exactly-once delivery.
#pragma once

#include <mqb/sdk/log_source.hpp>

namespace mqb::sqlx {

// The part of an incarnation that stands for the options which decide how many messages a transaction has.
inline std::string numbering_signature(std::string_view options) {
    return std::to_string(mqb_get_le(sdk::stamp_hash_of(options).data(), 4));
}

// A message ends at (the transaction's number, its own number in the transaction, from 1). Messages outside a transaction, such as
// snapshot rows, get no stamp, so the output rejects them. Threads: one.
class transaction_stamps {
public:
    // `has_no_gap`: no transaction of this log can have a number between the previous one and this one.
    void begin(std::string_view log, std::string_view incarnation, std::uint64_t number, bool has_no_gap) {
        const bool continues = has_no_gap && log == log_ && incarnation == incarnation_ && number > end_.high;
        log_ = log;
        incarnation_ = incarnation;
        end_ = {number, 0};
        if (!continues) previous_end_ = end_;
        floor_ = {};
        time_ = 0;
        is_open_ = true;
    }
    // The start of the log's name, if the rest names its reader.
    void set_source(std::string_view source) noexcept { flags_ = sdk::reader_flags(source); }
    void declare_aliases() noexcept { flags_ |= sdk::alias_flag; }
    void end() noexcept { is_open_ = false; }
    // Applies to the rest of the transaction.
    void set_floor(sdk::log_position floor) noexcept { floor_ = floor; }
    // Likewise. The time is also the fingerprint, because a payload depends on options.
    void set_time(std::uint64_t time) noexcept { time_ = time; }
    [[nodiscard]] std::uint64_t transaction() const noexcept { return end_.high; }

    // The encoded stamp of the next message, valid until the next call. Empty outside a transaction.
    std::string_view next() {
        if (!is_open_) return {};
        end_ = end_.next();
        const sdk::log_position start = std::exchange(previous_end_, end_);
        sdk::stamp stamp = sdk::position_stamp(log_, incarnation_, start, end_, std::min(floor_, start), time_, time_);
        stamp.flags = flags_;
        return writer_.encode(stamp);
    }

private:
    std::string log_, incarnation_;
    sdk::log_position previous_end_, end_, floor_;
    std::uint64_t time_ = 0;
    std::uint16_t flags_ = 0;
    sdk::stamp_writer writer_;
    bool is_open_ = false;
};

}  // namespace mqb::sqlx
