// Intake: takes records out of what was read and puts them into a batch as messages; one kind for each group of formats.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <mqb/sdk/batch.hpp>

#include "formats/batch_limits.hpp"
#include "formats/format_options.hpp"
#include "formats/line_splitter.hpp"

namespace mqb::formats {

// One file from its beginning; one thread at a time.
class intake {
public:
    virtual ~intake() = default;

    // The messages that follow go into this batch and lane. `ends`: where the end of each of their records in `unread` is put.
    virtual void begin(sdk::batch&, std::uint64_t lane, std::vector<std::uint64_t>* ends) {
        lane_ = lane;
        ends_ = ends;
    }

    // The next record is not the first of the file, which begins with these bytes. False: they are not enough to tell how to read it.
    virtual bool resume(std::string_view) { return true; }

    // After resume(): whether the rest of the text before the next record must be passed too, as for a log with `#Fields` directives.
    virtual bool needs_earlier_text() const { return false; }
    virtual void pass_earlier_text(std::string_view) {}
    // A short text that can be passed in place of all that was taken so far; empty if there is none.
    virtual std::string summary_of_earlier_text() const { return {}; }

    // A skipped CSV line, such as a repeated header, is a record without a message. `places` gets the size of the batch at each
    // one. With `adds`, it becomes an empty message instead, for a caller that only counts records.
    void track_skipped_rows(std::vector<std::uint32_t>* places, bool adds) noexcept {
        skipped_rows_ = places;
        adds_skipped_rows_ = adds;
    }

    // While it is set, a record of several lines does not wait for the start of the next one.
    virtual void set_idle(bool) {}

    // Whether a format that can carry any bytes reports a record that is not UTF-8 as wrong_type. The others always do.
    void require_utf8(bool is_required) noexcept { requires_utf8_ = is_required; }

    // Replaces max_record_bytes for the following calls of take().
    virtual void set_longest(std::size_t) {}

    // Not 0: the header in this line is not UTF-8, so every row is wrong_type.
    virtual std::uint64_t invalid_header_line() const { return 0; }

    // Whether a record can be told from what the file begins with: a CSV header.
    virtual bool knows_columns() const { return true; }

    // After wrong_type: whether the start of the next record cannot be found.
    virtual bool has_lost_boundaries() const { return false; }
    // After wrong_type: what is wrong with the record, for people.
    virtual std::string why_wrong() const { return {}; }
    // After wrong_type: the offset of the fault in its record.
    virtual std::size_t wrong_at() const { return 0; }
    // After take(): whether the bytes that it took may contain lines other than one for each message.
    virtual bool took_extra_lines() { return true; }
    // The byte by which lines are counted.
    virtual char line_end() const { return '\n'; }

    // Takes records until the batch is full (found::record), or tells what else stopped it. `begin` and `taken` of the answer are
    // offsets into all of `unread`, which has chunk_padding readable bytes behind it.
    virtual look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) = 0;

    struct notice {
        std::string text;
        const char* at = nullptr;  // the record that it concerns, in `unread` of the last take()
        bool is_warning = true;
    };
    // What an operator should hear, each once for a file.
    std::vector<notice> take_notices() { return std::exchange(notices_, {}); }
    // The number of messages since the last call from which cells were dropped.
    std::int64_t take_lossy_rows() noexcept { return std::exchange(lossy_rows_, 0); }

protected:
    bool is_new(unsigned what) noexcept { return (warned_ & what) == 0; }
    void warn_once(unsigned what, std::string text, const char* at = nullptr);

    // Looks for records one after the other, from `taken` on. take_one puts the next of `rest` into the batch if it fits.
    template <class TakeOne>
    look take_all(std::string_view unread, std::size_t taken, const sdk::batch& to, const batch_limits& limits, TakeOne take_one) {
        while (limits.admits(to)) {
            look seen = take_one(unread.substr(taken));
            seen.begin += taken;
            taken += seen.taken;
            if (seen.what == found::no_room) break;
            seen.taken = taken;
            if (seen.what != found::record) return seen;
            if (ends_ != nullptr) ends_->push_back(taken);
        }
        return {found::record, 0, 0, taken};
    }
    static constexpr look full{found::no_room, 0, 0, 0};
    static constexpr look as_wrong(const look& record) noexcept { return {found::wrong_type, record.begin, record.size, record.taken}; }

    std::uint64_t lane_ = 0;
    std::vector<notice> notices_;
    std::int64_t lossy_rows_ = 0;
    std::vector<std::uint32_t>* skipped_rows_ = nullptr;
    bool adds_skipped_rows_ = false;
    bool requires_utf8_ = false;

private:
    std::vector<std::uint64_t>* ends_ = nullptr;
    unsigned warned_ = 0;
};

std::unique_ptr<intake> make_intake(const format_options&, const intake_source&);

}  // namespace mqb::formats
