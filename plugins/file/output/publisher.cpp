#include "publisher.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "formats/csv/csv_file_header.hpp"
#include "formats/csv/csv_layout.hpp"
#include "formats/intake/file_start.hpp"
#include "formats/intake/json_intake.hpp"
#include "formats/json/json_check.hpp"
#include "packed/packed_input.hpp"
#include "small_file.hpp"
#include "write_failure.hpp"

namespace mqb::file {
namespace {

// Of the batch that a sealed file begins with, which is opened as a whole for its header.
constexpr std::uint64_t longest_first_record = 1 << 30;

// Where the next element goes in a file that starts with `[`; 0 if the array is empty. None: appending could give invalid JSON.
std::optional<std::uint64_t> end_of_elements(int file, std::uint64_t size) {
    constexpr std::uint64_t piece = 64 << 10;
    constexpr std::string_view white = " \t\r\n";
    const std::uint64_t tail_at = size - std::min(size, piece);
    const std::string tail = bytes_at(file, tail_at, size - tail_at);
    const std::size_t last = tail.find_last_not_of(white);
    if (last == std::string::npos) return std::nullopt;
    if (tail_at == 0 && (tail == "[\n" || (tail[last] == ']' && tail.find_first_not_of(white, 1) == last))) return 0;
    const std::string start = bytes_at(file, 0, 3);
    if (!start.starts_with("[\n") || start == "[\n]") return std::nullopt;
    const std::size_t line = tail.rfind('\n', last) + 1;
    if (line == last && line > 0 && tail[last] == ']') return tail_at + last;
    if (!tail.ends_with('\n')) return std::nullopt;
    // The closing bracket is missing. Unless the last line is one that this writer produces, the whole file is validated.
    if (line > 0 && tail[line] == ',' && is_json(std::string_view(tail).substr(line + 1))) return size;
    std::uint64_t next = 1;
    const auto next_piece = [&] {
        const std::uint64_t at = std::exchange(next, next + piece);
        return at < size ? bytes_at(file, at, piece) : std::string();
    };
    return is_json_list(next_piece) ? std::optional(size) : std::nullopt;
}

// A payload is usually in the cache of the core that produced it.
[[gnu::always_inline]] inline void prefetch(std::string_view payload) noexcept {
    for (std::size_t at = 0; at < std::min<std::size_t>(payload.size(), 256); at += 64) __builtin_prefetch(payload.data() + at);
}

constexpr std::size_t envelope_start_bytes = 64;

// As this output writes one.
bool starts_with_envelope(std::string_view text) {
    constexpr std::string_view id_key = R"({"message_id":")";
    constexpr std::size_t id_end = id_key.size() + 36;
    return text.starts_with(id_key) && text.size() > id_end && text.substr(id_end).starts_with(R"(","payload)");
}

}  // namespace

publisher::publisher(const sdk::context& made, config chosen, output_syncs& syncs)
    : sdk::publisher(made), config_(normalized(std::move(chosen), MQB_SIDE_PUBLISHER)),
      output_(config_.path, config_.packed(), config_.frame()), syncs_(syncs), delimiter_(config_.delimiter_text()),
      records_(config_, config_.path) {
    if (config_.is_parts()) parts_.emplace(host(), config_, records_);
    if (config_.rolls()) rolling_.emplace(config_.rolling, config_.path);
    if (!config_.packed().is_plain()) packer_ = std::make_unique<batch_packer>(config_);
}

// A template closes files to make room for others, and a sync for each would take far longer than the writes.
publisher::~publisher() {
    if (has_siblings_ && !syncs_when_opened()) syncs_.shared.defer(output_);
    close();
}

// One send at a time, taken back as a whole when it fails: nothing of it is in the file when it is sent again.
sdk::promises publisher::promise(const config& chosen) {
    sdk::promises kept = sdk::promises{}.ordered().ordered_retry();
    return chosen.is_parts() ? kept.idempotent() : kept;
}

void publisher::connect() {
    if (parts_ && config_.fsync == fsync_mode::at_end) syncs_.shared.add_missing_parents(config_.path + '/');
    if (parts_)
        parts_->open();
    else if (was_open_)
        open_again();
    else
        open();
}

// What was written of it goes to the disk first.
void publisher::close() {
    if (std::exchange(array_is_open_, false) && output_.is_open()) close_array();
    syncs_.shared.release(output_);
    const int error = is_periodic() && output_.is_open() ? syncs_.periodic.finish(output_.descriptor()) : 0;
    if (error != 0 && !told_unsynced_) host().error(unsynced_text(error));
    told_unsynced_ = false;
    output_.close();
}

// What is not open as it should be is not written.
void publisher::open() {
    close();
    if (is_periodic()) syncs_.periodic.start();
    try {
        open_file();
    } catch (...) {
        output_.close();
        throw;
    }
    was_open_ = true;
    if (shares_sync() && !syncs_when_opened()) syncs_.shared.add_name(config_.path);
}

bool publisher::shares_sync() const noexcept {
    return (config_.fsync == fsync_mode::batch || config_.fsync == fsync_mode::at_end) && output_.is_synced();
}

// Whether the file's name and its claim go to the disk before anything is written. That is two syncs for each file of a template, so
// those do without, unless a partial record that no claim covers would make the file unreadable.
bool publisher::syncs_when_opened() const {
    if (config_.fsync == fsync_mode::batch) return !has_siblings_ || packer_ || is_binary(config_.format) || config_.is_array();
    return config_.fsync == fsync_mode::periodic;
}

void publisher::open_file() {
    const output_file::opened is = output_.open(delimiter_, syncs_when_opened(), records_.row_end());
    if (packer_) check_packed(is);
    mend_ = is.unended;
    starts_ = false;
    if (!packer_ && config_.path != standard_output && !is_binary(config_.format)) check_text();
    if (config_.is_array()) reopen_array(is);
    if (rolling_) rolling_->opened(is.modified_ms);
    if (is.cut != 0) host().warning("file target '", config_.path, "': ", is.cut, " bytes of a partial record were removed from its end");
    if (is.unclaimed == EWOULDBLOCK)
        host().warning("file target '", config_.path, "' is open in another publisher; partial records will not be repaired after a crash");
    else if (is.unclaimed != 0)
        host().warning("file target '", config_.path, "': partial records will not be repaired after a crash, because '", config_.path,
                       ".writing' cannot be written: ", std::generic_category().message(is.unclaimed));
    if (mend_) host().warning("file target '", config_.path, "' does not end with the delimiter; one is added after the last record");
    follow_start();
    follows_envelopes_ = (config_.format == record_format::raw || config_.format == record_format::jsonl) && holds_envelopes();
}

// Appending does not depend on a readable beginning.
bool publisher::holds_envelopes() try {
    if (output_.is_empty() || config_.path == standard_output) return false;
    return starts_with_envelope(start_of_text(envelope_start_bytes).value_or(""));
} catch (const sdk::failure&) { return false; }

// A route that copies the lines of another file of envelopes mixes nothing.
bool publisher::would_mix_records(const sdk::send_call& call) {
    mqb_message first;
    mqb_message_copy(&call.raw().messages, 0, &first);
    follows_envelopes_ = !starts_with_envelope(sdk::view(first.payload));
    return follows_envelopes_;
}

// Behind half a member or block nothing can be read: none may stay, and none may be left that the next publisher does not know of.
void publisher::check_packed(const output_file::opened& is) {
    const int error = is.uncut != 0 ? is.uncut : is.unclaimed;
    if (error == 0) return;
    if (error == EWOULDBLOCK && is.uncut == 0) throw locked_target(config_.path, "a compressed or encrypted file");
    const std::string why = std::generic_category().message(error);
    throw sdk::failure(files::may_pass(error) ? sdk::status::retry : sdk::status::bad_config,
                       is.uncut != 0
                           ? sdk::join("file target '", config_.path, "': a partial batch from an earlier run cannot be removed: ", why)
                           : sdk::join("file target '", config_.path, "': '", config_.path, ".writing' cannot be written: ", why,
                                       "; a compressed or encrypted file needs it to be repaired after a crash"));
}

// UTF-8 records that end with a line feed cannot be appended to text in UTF-16 or with CR line endings.
void publisher::check_text() {
    std::string text = output_.start(mend_ ? longest_csv_header : 4).value_or("");
    const bool is_marked = look_at_start(text, true, record_format::raw).encoding.needs_conversion();
    if (is_marked && records_.is_plain() && !mend_)  // the payloads may be UTF-16 too, or binary
        host().warning("file target '", config_.path,
                       "' starts with a UTF-16 byte order mark, but payloads are appended without conversion");
    else if (is_marked || (!records_.is_plain() && delimiter_ == "\n" && !apparent_wide_encoding(text).empty()))
        throw sdk::bad_config("file target '", config_.path,
                              "' is UTF-16, so nothing can be appended; convert it to UTF-8 or use another path");
    if (!config_.detects_line_ends()) return;
    text.erase(text.find_last_not_of('\r') + 1);  // the added line feed makes this CR LF
    text.erase(0, look_at_start(text, true, config_.format).skip);
    if (is_table(config_.format) ? records_.wants_start() && text.find('\n') == std::string::npos &&
                                       detect_layout(text, true, config_.dialect(), {true, false, true, 0}).cr_line_ends
                                 : has_cr_json_lines(text))
        throw sdk::bad_config("file target '", config_.path,
                              "' has CR line endings; set `delimiter: \"0x0d\"` to append to it, or use another path");
}

// Elements are appended to an array whose brackets have their own lines. After a crash the closing bracket is missing.
void publisher::reopen_array(const output_file::opened& is) {
    if (is.unclaimed == EWOULDBLOCK) throw locked_target(config_.path, "a JSON array");
    starts_ = config_.path == standard_output;
    if (!starts_ && !output_.is_empty()) {
        const bool is_array = output_.start(1) == "[";
        const std::optional<std::uint64_t> end = is_array ? end_of_elements(output_.descriptor(), output_.position()) : std::nullopt;
        if (!end)
            throw sdk::bad_config(
                "file target '", config_.path,
                "' is not a JSON array with its brackets on their own lines, so nothing can be appended; use another path");
        if (*end < output_.position()) output_.truncate(*end);
        mend_ = false;
    }
    array_is_open_ = true;
}

void publisher::close_array() {
    if (output_.begin_batch() == output_file::fate::removed) return;
    int error = output_.write(starts_ || output_.is_empty() ? "[\n]\n" : "]\n");
    if (error == 0 && config_.syncs()) error = output_.sync();
    if (error != 0)
        host().error("file target '", config_.path, "': cannot write the closing bracket: ", std::generic_category().message(error));
}

void publisher::follow_start() {
    if (!records_.wants_start() || output_.is_empty() || config_.path == standard_output) return;
    const auto start = start_of_text(longest_csv_header);
    if (!start)
        throw sdk::bad_config("file target '", config_.path,
                              "' has a CSV header that cannot be read: ", std::generic_category().message(errno));
    starts_ = !records_.follow(*start, start->size() < longest_csv_header);
    tell_warnings();
}

// Of the text that is in the file; none: it cannot be read.
std::optional<std::string> publisher::start_of_text(std::size_t max_bytes) {
    if (!packer_) return output_.start(max_bytes);
    input_file file(config_.path);
    config reading = config_;
    reading.max_record_bytes = longest_first_record;
    try {
        file.open(true);
        packed_input unpacked(file, reading, config_.packed().compression);
        return unpacked.first_text(max_bytes);
    } catch (const std::runtime_error& failed) {
        throw sdk::bad_config("file target '", config_.path, "' has a CSV header that cannot be read: ", failed.what());
    }
}

void publisher::tell_warnings() {
    for (const std::string& text : records_.take_warnings()) host().warning("file target '", config_.path, "': ", text);
    if (const std::int64_t rows = records_.take_lossy_rows(); rows > 0) host().count(lossy_rows_counter, rows);
    const formats::escaped_formulas formulas = records_.take_escaped_formulas();
    if (formulas.count > 0) host().count(formats::escaped_formulas::counter, formulas.count);
    if (!formulas.notice.empty()) host().info("file target '", config_.path, "': ", formulas.notice);
}

sdk::status publisher::send(sdk::send_call& call) {
    // After a sync that failed, no other says anything about what was written before it: the file is given up and opened again.
    if (const std::string why = unsynced(); !why.empty()) return call.fail(sdk::status::disconnected, why);
    if (parts_ && !call.flushes()) {
        if (config_.fsync == fsync_mode::at_end) syncs_.shared.add_name(config_.path + "/part-");
        const sdk::status answer = parts_->send(call);
        tell_warnings();
        return answer;
    }
    cannot_roll_ = false;
    runs_ = 0;
    for (std::uint32_t first = 0; first < call.size();) {
        if (!begin()) return call.fail(sdk::status::disconnected, sdk::join("file target '", config_.path, "' was removed"));
        if (follows_envelopes_ && would_mix_records(call))
            return call.fail(sdk::status::bad_config,
                             sdk::join("file target '", config_.path, "' holds envelopes, but the route writes plain payloads; ",
                                       "set `format: envelope` to continue it, or use another path"));
        std::uint32_t end = first;
        ++runs_;
        mend_before_ = mend_;
        starts_before_ = starts_;
        if (shares_sync()) syncs_.shared.add(output_);
        const int error = write_run(call, first, end);
        tell_warnings();
        if (error != 0) return fail(call, first, error);
        if (output_.written() > 0) {
            schedule_sync();
            mend_ = starts_ = false;
            if (rolling_) rolling_->wrote(now_ms());
        }
        answer(call, first, end);
        first = end;
        if (first < call.size()) roll();
    }
    return sdk::status::done;
}

std::string publisher::unsynced() {
    const int error = is_periodic() && output_.is_open() ? syncs_.periodic.error(output_.descriptor()) : 0;
    if (error != 0) told_unsynced_ = true;
    return error != 0 ? unsynced_text(error) : std::string{};
}

bool publisher::take_back() {
    if (runs_ == 0) return true;
    if (runs_ > 1 || !output_.take_back()) return false;
    mend_ = mend_before_;
    starts_ = starts_before_;
    runs_ = 0;
    return true;
}

// What has worked once will again: a folder that is moved away is made anew by whoever does that.
void publisher::open_again() {
    try {
        open();
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::retry) throw;  // keeps the type of a locked_target
        throw sdk::retry_later(std::string_view(failed.what()));
    }
}

bool publisher::begin() {
    if (!output_.is_open()) open_again();
    auto found = output_.begin_batch();
    if (found == output_file::fate::moved) {
        host().info("file target '", config_.path, "' was moved away; starting a new file");
        open_again();
        found = output_.begin_batch();
    }
    if (found != output_file::fate::here) return false;
    if (rolling_ && !cannot_roll_ && rolling_->is_over(now_ms())) {
        roll();
        return output_.begin_batch() == output_file::fate::here;
    }
    return true;
}

// Between two records, all of which are whole: a kill finds the old file, the renamed one, or that and the new one.
void publisher::roll() {
    int error = mend_ ? output_.write(delimiter_) : 0;
    if (error == 0) {
        mend_ = false;
        error = rolling_->roll(now_ms());
    }
    if (error != 0) {
        host().warning("file target '", config_.path,
                       "' cannot be renamed, so writing continues in it: ", std::generic_category().message(error));
        cannot_roll_ = true;
        return;
    }
    open_again();
    if (const int left = rolling_->remove_old(); left != 0)
        host().warning("file target '", config_.path, "': an old file cannot be removed: ", std::generic_category().message(left));
}

bool publisher::is_too_long(const sdk::message_view& message) const {
    return config_.max_message_bytes && message.payload().size() > *config_.max_message_bytes;
}

void publisher::refuse(const sdk::message_view& message, std::string_view why) {
    refused_.push_back({message.index(), sdk::join("file target '", config_.path, "': ", why)});
}

void publisher::answer(const sdk::send_call& call, std::uint32_t first, std::uint32_t end) const {
    if (refused_.empty() && first == 0 && end == call.size()) return call.all_done();
    auto refused = refused_.begin();
    for (std::uint32_t i = first; i < end; ++i) {
        if (refused != refused_.end() && refused->index == i)
            call.refused(i, refused++->why);
        else
            call.done(i);
    }
}

int publisher::write_run(const sdk::send_call& call, std::uint32_t first, std::uint32_t& end) {
    buffer_.clear(2 * piece);
    ends_.clear();
    refused_.clear();
    run_begin_ = output_.position();
    run_text_ = 0;
    if (packer_) packer_->begin();
    for (end = first; end < call.size(); ++end) {
        if (end + 8 < call.size()) prefetch(call[end + 8].text());
        const int error = append(call[end]);
        if (error == not_written) break;
        if (error != 0) return error;
    }
    const int error = flush(true);
    buffer_.trim(2 * std::min<std::size_t>(run_text_, piece));
    return error;
}

// A file is never without a record for want of room.
bool publisher::has_room_until(std::uint64_t end, std::uint64_t begin) const {
    return !rolling_ || cannot_roll_ || begin == 0 || rolling_->has_room_until(end);
}

int publisher::append(const sdk::message_view& message) {
    const std::uint64_t begin = end_of_run();
    const bool begins_run = run_text_ + buffer_.size() == 0;
    if (is_too_long(message)) {
        refuse(message, sdk::join("a payload of ", message.payload().size(), " bytes is longer than max_message_bytes, ",
                                  *config_.max_message_bytes));
    } else if (records_.is_plain() && message.payload().size() >= piece) {
        if (const std::string_view why = records_.why_not_plain(message.text(), begins_run && output_.is_empty()); !why.empty())
            refuse(message, why);
        else if (!has_room_until(end_of_run(message.payload().size() + delimiter_.size()), begin))
            return not_written;
        else if (const int error = append_large(message); error != 0)
            return error;
    } else {
        const std::size_t before = buffer_.size();
        if (mend_ && begins_run) buffer_.append(delimiter_);
        const std::string_view why = records_.append(message, begins_run && (output_.is_empty() || starts_), buffer_);
        const bool fits = has_room_until(end_of_run(), begin);
        if (!why.empty() || !fits) buffer_.cut(before);
        if (!why.empty())
            refuse(message, why);
        else if (!fits)
            return not_written;
    }
    ends_.push_back(output_.written() + buffer_.size());
    return buffer_.size() < piece ? 0 : flush();
}

// Not copied.
int publisher::append_large(const sdk::message_view& message) {
    if (mend_ && run_text_ + buffer_.size() == 0) buffer_.append(delimiter_);
    if (const int error = flush(); error != 0) return error;
    if (const int error = write_out(message.text(), false); error != 0) return error;
    buffer_.append(delimiter_);
    return 0;
}

int publisher::write_out(std::string_view text, bool last) {
    run_text_ += text.size();
    return packer_ ? packer_->write(text, last, output_) : output_.write(text);
}

int publisher::flush(bool last) {
    const int error = write_out(buffer_.text(), last);
    buffer_.clear(2 * piece);
    return error;
}

// The sync at the end of a run has to fit into the shutdown timeout, so most of the data is on its way by then.
void publisher::schedule_sync() {
    constexpr std::uint64_t writeback_bytes = 32 << 20;
    if (is_periodic()) syncs_.periodic.wrote(output_.descriptor());
    if (config_.fsync != fsync_mode::at_end || !output_.is_synced()) return;
    bytes_since_writeback_ += output_.written();
    if (bytes_since_writeback_ < writeback_bytes) return;
    bytes_since_writeback_ = 0;
    output_.start_writeback();
}

std::string publisher::unsynced_text(int error) const {
    return sdk::join("file target '", config_.path, "': acknowledged data from the last ", config_.fsync_interval_ms,
                     " ms may not be on the disk: it cannot be synchronised: ", std::generic_category().message(error));
}

// Of a file everything is taken back, so that all was not sent. Where that cannot be done, what is whole in there is done, when it is
// synchronised as anything that is done.
sdk::status publisher::fail(const sdk::send_call& call, std::uint32_t first, int error) {
    // Only a pipe or a socket has a reader, and only standard output can be one. No other reader ever comes.
    const bool has_no_reader = error == EPIPE || error == ECONNRESET;
    const std::string why =
        sdk::join("cannot write to file target '", config_.path,
                  "': ", has_no_reader ? "standard output was closed by its reader" : std::generic_category().message(error));
    const bool taken_back = output_.take_back();
    if (!taken_back) {
        schedule_sync();
        const auto whole = std::ranges::find_if(ends_, [this](std::uint64_t end) { return end > output_.written(); }) - ends_.begin();
        // Of a packed batch that is not whole nothing can be read.
        const std::uint32_t next = packer_ ? first : first + static_cast<std::uint32_t>(whole);
        answer(call, first, next);
        if (next < call.size()) call.uncertain(next, why + "; a part of the record may be in the file");
        mend_ = !packer_ && !is_binary(config_.format);
    } else {
        mark_unwritten(call, first, error, why + "; the batch was rolled back");
        if (!has_siblings_) call.unsent(first);  // if the only file cannot grow, the destination is full
    }
    // No binary record can follow a partial one. Opening a file again removes it, but a stream cannot be repaired.
    if (!taken_back && is_binary(config_.format))
        return call.fail(config_.path == standard_output ? sdk::status::bad_config : sdk::status::disconnected, why);
    if (has_no_reader) return call.fail(sdk::status::bad_config, why);
    const bool is_wait = files::needs_wait(error);
    // A packed file that keeps a part of a batch is opened again, which cuts it.
    return call.fail(is_wait && (taken_back || !packer_) ? sdk::status::retry : sdk::status::disconnected, why);
}

}  // namespace mqb::file
