#include "record_decoder.hpp"

#include <mqb/base/utf8.hpp>

#include "line_counter.hpp"

namespace mqb::formats {
namespace {

// A longer record waits in a long_record until its size is known, which costs a copy. So messages of 10 MB, a common limit, stay below it.
constexpr std::uint64_t max_buffered_record = 10 << 20;

std::string_view without_line_end(std::string_view record, char delimiter) {
    if (!record.ends_with(delimiter)) return record;
    record.remove_suffix(delimiter == '\n' && record.ends_with("\r\n") ? 2 : 1);
    return record;
}

file_start readable_start(std::string_view bytes, bool is_end_reached, const format_options& options) {
    file_start start = look_at_start(bytes, is_end_reached, options.format, options.encoding);
    if (!start.problem.empty()) throw undecodable("it " + start.problem);
    return start;
}

}  // namespace

void record_decoder::start(std::string subject, const intake_source& source, std::uint64_t origin) {
    remember_earlier_text();
    earlier_text_.reset();
    missing_earlier_bytes_ = 0;
    subject_ = std::move(subject);
    intake_ = make_intake(options_, source);
    text_.start(origin);
    malformed_ = {};
    long_record_end_ = resumed_at_ = records_ = lines_ = 0;
    may_use_file_ = source.may_be_copied && !options_.encryption;
    source_keeps_records_ = source.may_be_copied && !source.deletes_records;
    intake_knows_batch_ = false;
}

std::uint64_t record_decoder::resume(std::uint64_t position, std::string_view first_bytes) {
    const std::uint64_t origin = text_.end_offset();
    if (is_binary(options_.format)) {
        // The position may have been saved with another format or record length.
        const std::uint64_t header = options_.header_bytes;
        position -= position < header ? position : (position - header) % options_.record_bytes.value_or(1);
        if (position > 0) intake_->resume({});
        resumed_at_ = position;
        text_.set_encoding({}, 0);
    } else {
        const file_start start = readable_start(first_bytes, true, options_);
        text_.append(first_bytes);
        set_encoding(start);
        std::string text(unread());
        resumed_at_ = position;
        // The end of a file is found by its last line feed, which is the first byte of a little-endian code unit.
        const std::size_t unit = start.encoding.unit_size();
        if (position % unit != 0) {
            if (position == first_bytes.size()) text += options_.delimiter_byte();
            position += unit - position % unit;
        }
        if (!intake_->resume(text)) throw undecodable(sdk::join("it has no CSV header in its first ", first_bytes.size(), " bytes"));
        if (intake_->needs_earlier_text() && resumed_at_ > first_bytes.size())
            ask_for_earlier_bytes(start, first_bytes, resumed_at_, origin);
    }
    text_.go_to(origin + position);
    return position;
}

void record_decoder::remember_earlier_text() {
    constexpr std::size_t max_files = 256, max_summary_bytes = 16 << 10;
    std::string text = intake_ ? intake_->summary_of_earlier_text() : "";
    if (text.empty() || text.size() > max_summary_bytes) return;
    if (summaries_.size() >= max_files) summaries_.clear();
    summaries_[subject_] = {offset(), std::move(text)};
}

void record_decoder::ask_for_earlier_bytes(const file_start& start, std::string_view first_bytes, std::uint64_t position,
                                           std::uint64_t origin) {
    const auto known = summaries_.find(subject_);
    if (known != summaries_.end() && known->second.offset == origin + position) {
        intake_->pass_earlier_text(known->second.text);
        return;
    }
    earlier_text_.emplace();
    earlier_text_->append(first_bytes);
    earlier_text_->set_encoding(start.encoding, start.skip);
    earlier_text_->drop(earlier_text_->unread().size());
    missing_earlier_bytes_ = position - first_bytes.size();
}

void record_decoder::pass_earlier_bytes(std::string_view bytes) {
    bytes = bytes.substr(0, missing_earlier_bytes_);
    if (bytes.empty()) throw undecodable("it has become shorter than its saved position");
    earlier_text_->append(bytes);
    intake_->pass_earlier_text(earlier_text_->unread());
    earlier_text_->drop(earlier_text_->unread().size());
    missing_earlier_bytes_ -= bytes.size();
    if (missing_earlier_bytes_ > 0) return;
    intake_->pass_earlier_text(std::string(1, intake_->line_end()));  // the position can be inside that character
    earlier_text_.reset();
}

void record_decoder::check_size(std::uint64_t size, bool may_refuse) {
    const std::optional<record_frame> frame = options_.frame();
    const std::string problem = frame && options_.record_bytes ? frame->size_problem(size) : "";
    if (problem.empty()) return;
    if (may_refuse) throw undecodable(problem);
    warn(problem);
}

// A buffer that has grown for a long record is not filled with the next ones: what was never written takes no memory.
std::span<char> record_decoder::room() {
    constexpr std::size_t max_piece = 1 << 20;
    const std::span<char> free = text_.room();
    return free.first(std::min(free.size(), max_piece));
}

bool record_decoder::knows_start(bool is_end_reached) {
    if (text_.knows_encoding()) return true;
    const file_start start = readable_start(unread(), is_end_reached, options_);
    if (start.known) set_encoding(start);
    return start.known;
}

void record_decoder::set_encoding(const file_start& start) {
    text_.set_encoding(start.encoding, start.skip);
    intake_->require_utf8(start.encoding.is_stated());
}

void record_decoder::begin_batch(std::uint64_t lane, std::vector<std::uint64_t>* ends, bool is_repeat) noexcept {
    lane_ = lane;
    ends_ = ends;
    is_repeat_ = is_repeat;
    intake_knows_batch_ = false;
}

bool record_decoder::take(sdk::batch& batch, const batch_limits& limits, data_end end) {
    if (missing_earlier_bytes_ > 0) throw std::logic_error("the text before the position was not passed to the decoder");
    if (!knows_start(end.is_reached)) return true;
    if (!std::exchange(intake_knows_batch_, true)) intake_->begin(batch, lane_, ends_);
    intake_->set_idle(end.is_idle);
    for (;;) {
        if (end.ends_record) text_.finish();
        const look result = take_records(batch, limits, end.ends_record);
        if (!has_malformed() || !malformed_.copy) return result.what != found::record;
        restore_long_record();
    }
}

look record_decoder::take_records(sdk::batch& batch, const batch_limits& limits, bool ends_record) {
    const bool has_long_record = text_.offset() < long_record_end_;
    intake_->set_longest(has_long_record ? options_.max_record_bytes : std::min(options_.max_record_bytes, max_buffered_record));
    const std::uint32_t size_before = batch.size();
    const look result = intake_->take(unread(), ends_record, batch, limits);
    // A file that was read to its end before needs no columns.
    if (resumed_at_ == 0 && records_ == 0) check_header();
    const std::uint32_t count = batch.size() - size_before;
    records_ += count;
    const std::optional<std::size_t> whole_lines_end = line_key_.empty() ? std::nullopt : add_lines(batch, count);
    if (ends_ != nullptr) convert_ends(ends_->size() - count);
    report_notices();
    if (result.what == found::too_much || is_broken(result.what)) keep_malformed(result);
    const bool has_only_messages = !intake_->took_extra_lines() && (result.what == found::record || result.what == found::more);
    const bool is_line_each = line_key_.empty() ? has_only_messages : whole_lines_end == result.taken;
    lines_ = is_line_each ? lines_ + count : line_of(result.taken) - 1;
    text_.drop(result.taken);
    return result;
}

// To the last `count` messages, whose ends are still indexes into the buffer. Returns the last end if each message is one whole line.
std::optional<std::size_t> record_decoder::add_lines(sdk::batch& batch, std::uint32_t count) const {
    if (count == 0) return std::nullopt;
    const std::string_view text = unread();
    const char line_end = intake_->line_end();
    const std::span<const std::uint64_t> ends = std::span(*ends_).last(count);
    // Counting all the text at once is much faster than counting each record.
    const bool is_line_each = std::ranges::all_of(ends, [&](std::uint64_t end) { return text[end - 1] == line_end; }) &&
                              count_lines(text.substr(0, ends.back()), line_end) == count;
    std::uint64_t line = earlier_lines_ + lines_ + (is_line_each ? 0 : 1);
    std::size_t counted = 0;
    for (std::uint32_t index = 0; index < count; ++index) {
        const std::size_t last_byte = ends[index] - 1;
        line += is_line_each ? 1 : count_lines(text.substr(counted, last_byte - counted), line_end);
        counted = last_byte;
        sdk::added_message(batch, batch.size() - count + index).number(line_key_, static_cast<std::int64_t>(line));
    }
    return is_line_each ? std::optional<std::size_t>(ends.back()) : std::nullopt;
}

// The intake has given indexes into the buffer.
void record_decoder::convert_ends(std::size_t first) {
    const std::span<std::uint64_t> ends = std::span(*ends_).subspan(first);
    if (text_.is_converted()) {
        for (std::uint64_t& end : ends) end = text_.offset_of(end);
        return;
    }
    const std::uint64_t offset = text_.offset();
    for (std::uint64_t& end : ends) end += offset;
}

// From 1. It is 0 if the records are bytes, whose lines are not counted.
std::uint64_t record_decoder::line_of(std::size_t index) const {
    if (is_binary(options_.format) || (options_.format == record_format::raw && !text_.encoding().is_stated() && line_key_.empty()))
        return 0;
    return 1 + lines_ + count_lines(unread().substr(0, index), intake_->line_end());
}

void record_decoder::report_notices() {
    for (const intake::notice& notice : intake_->take_notices()) {
        std::string place;
        if (notice.at != nullptr) {
            const std::uint64_t line = line_of(static_cast<std::size_t>(notice.at - unread().data()));
            place = sdk::join("line ", line, resumed_at_ > 0 ? sdk::join(" after byte ", resumed_at_) : "", ": ");
        }
        log_(sdk::join(subject_, ": ", place, notice.text), notice.is_warning);
    }
    const std::int64_t rows = intake_->take_lossy_rows();
    if (rows > 0 && !is_repeat_) host_.count(lossy_rows_counter, rows);
}

void record_decoder::keep_malformed(const look& record) {
    if (record.earlier == 0) {
        malformed_.begin = text_.offset_of(record.begin);
        malformed_.line = line_of(record.begin);
    }
    malformed_.size = record.size;
    if (is_broken(record.what)) malformed_.kind = record.what;
    if (record.earlier > 0 || record.what == found::too_much || record.what == found::too_long || record.size > options_.max_record_bytes) {
        keep_long_part(record);
    } else {
        std::string_view text = unread().substr(record.begin, record.size);
        const bool is_bytes = is_binary(options_.format);
        if (record.what == found::wrong_type && !is_bytes && options_.format != record_format::raw)
            text = without_line_end(text, intake_->line_end());
        const std::size_t valid_size = is_bytes ? text.size() : base::valid_utf8_prefix(text);
        malformed_.is_invalid_text = valid_size < text.size();
        malformed_.bytes = malformed_.is_invalid_text ? text_.original_bytes(record.begin, text.size()) : text;
        if (malformed_.is_invalid_text || record.what == found::wrong_type)
            malformed_.line = line_of(record.begin + (malformed_.is_invalid_text ? valid_size : intake_->wrong_at()));
    }
    malformed_.end = text_.offset_of(record.taken);
}

// A record that is longer than the intake's limit comes in several parts.
void record_decoder::keep_long_part(const look& part) {
    const std::size_t free = options_.kept_bytes() - malformed_.bytes.size();
    malformed_.bytes.append(unread().substr(part.begin, std::min(free, part.size - part.earlier)));
    // A quote that is never closed makes the rest of the file one record, which is of no more use in a dead letter than in the file.
    malformed_.is_cut = part.size > options_.max_record_bytes || (part.what == found::open_quote && source_keeps_records_);
    if (malformed_.is_cut) {
        malformed_.copy.reset();
        return;
    }
    if (!malformed_.copy) malformed_.copy.emplace(may_use_file_);
    malformed_.copy->append(text_.original_bytes(part.begin, part.taken - part.begin));
}

// The record is within max_record_bytes after all, so the intake sees it again, with that limit.
void record_decoder::restore_long_record() {
    malformed_record record = std::exchange(malformed_, {});
    const std::string following(text_.unread_bytes());
    text_.go_to(record.begin);
    lines_ = record.line - 1;
    long_record_end_ = record.end;
    for (std::string piece; !(piece = record.copy.value().take_piece()).empty();) text_.append(piece);
    text_.append(following);
}

// Records that were delivered before are only counted, even if an earlier release guessed their encoding.
void record_decoder::check_header() const {
    const std::uint64_t line = intake_->invalid_header_line();
    if (line > 0 && !is_repeat_) throw undecodable(sdk::join("line ", line, ", the header: ", text_.encoding().why_invalid()));
}

std::string record_decoder::describe_malformed() const {
    const std::string line = malformed_.line > 0 ? sdk::join("line ", earlier_lines_ + malformed_.line) : "";
    const std::string record = sdk::join("record ", records_ + 1);
    std::string place = line.empty() ? record : sdk::join(line, ", ", record);
    // Both count from the position at which reading has resumed, unless the earlier lines are known.
    if (resumed_at_ > 0) place = earlier_lines_ > 0 ? line : sdk::join(line.empty() ? record : line, " after byte ", resumed_at_);
    place += sdk::join(", at byte ", malformed_.begin);
    if (malformed_.is_invalid_text) return sdk::join(place, ": ", text_.encoding().why_invalid());
    if (malformed_.size > options_.max_record_bytes && malformed_.kind != found::wrong_type)
        return sdk::join(place, ", ", describe_oversized());
    if (malformed_.kind == found::wrong_type) return sdk::join(place, ": ", intake_->why_wrong());
    if (is_table(options_.format))
        return sdk::join("it ends inside a quoted field (", place, "); the quote is stray, or the file is truncated");
    return sdk::join("it ends inside a JSON document (", place, "); the file looks truncated");
}

std::string record_decoder::describe_oversized() const {
    constexpr std::uint64_t max_plausible_lines = 100;
    std::string text = sdk::join("has ", malformed_.size, " bytes, more than max_message_bytes (", options_.max_record_bytes, ')');
    const bool is_open = malformed_.kind == found::open_quote;
    constexpr std::string_view advice = "; correct the quote, or set `csv.quote: none`";
    if (is_open && !is_table(options_.format))
        text += ", because a bracket or a quote in it is never closed";
    else if (is_open)
        text += sdk::join(", because a quote in it is never closed", advice);
    else if (is_table(options_.format) && lines_ > malformed_.line + max_plausible_lines)
        text += sdk::join(", because quotes join the following lines to it, up to line ", lines_, advice);
    return text;
}

bool record_decoder::add_malformed(sdk::batch& batch, const batch_limits& limits) {
    check_header();
    std::string problem = describe_malformed();
    if (intake_->has_lost_boundaries()) throw undecodable(problem);
    if (!intake_->knows_columns()) throw undecodable(problem + "; this record defines the columns, so the file cannot be read");
    // CSV is often exported in a legacy encoding. Rejecting would divide the file by the letters that its rows happen to have.
    if (malformed_.is_invalid_text && is_table(options_.format) && !text_.encoding().is_stated() && !is_repeat_) throw undecodable(problem);
    if (!limits.admits(batch, malformed_.bytes.size())) return false;
    if (malformed_.is_cut) problem += sdk::join("; only its first ", malformed_.bytes.size(), " bytes are kept");
    std::string reason;
    base::append_as_utf8(with_subject(subject_, problem), reason);
    batch.add_broken(malformed_.bytes, reason).lane(lane_);
    if (!line_key_.empty())
        sdk::added_message(batch, batch.size() - 1).number(line_key_, static_cast<std::int64_t>(earlier_lines_ + malformed_.line));
    if (ends_ != nullptr) ends_->push_back(malformed_.end);
    if (!is_repeat_) host_.count(refused_records_counter, 1);
    ++records_;
    malformed_ = {};
    return true;
}

}  // namespace mqb::formats
