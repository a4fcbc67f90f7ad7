#include "record_decoder.hpp"

#include <mqb/sdk/utf8.hpp>

#include "file_start.hpp"
#include "line_counter.hpp"

namespace mqb::formats {
namespace {

void drop_line_end(std::string& record, char delimiter) {
    if (!record.ends_with(delimiter)) return;
    record.pop_back();
    if (delimiter == '\n' && record.ends_with('\r')) record.pop_back();
}

file_start readable_start(std::string_view bytes, bool is_end_reached, const format_options& options) {
    file_start start = look_at_start(bytes, is_end_reached, options.format, options.encoding_kind());
    if (!start.problem.empty()) throw undecodable("it " + start.problem);
    return start;
}

}  // namespace

void record_decoder::start(std::string subject, const intake_source& source, std::uint64_t origin) {
    subject_ = std::move(subject);
    intake_ = make_intake(options_, source);
    converter_ = text_decoder();
    text_.clear();
    malformed_ = {};
    supplied_ = origin;
    unconverted_size_ = resumed_at_ = records_ = lines_ = 0;
    is_start_known_ = intake_knows_batch_ = false;
}

std::uint64_t record_decoder::resume(std::uint64_t position, std::string_view first_bytes) {
    if (is_binary(options_.format)) {
        // The position may have been saved with another format or record length.
        const std::uint64_t header = options_.header_bytes;
        position -= position < header ? position : (position - header) % options_.record_bytes.value_or(1);
        if (position > 0) intake_->resume({});
        resumed_at_ = position;
    } else {
        const file_start start = readable_start(first_bytes, true, options_);
        converter_ = options_.decoder(start.encoding);
        std::string text;
        options_.decoder(start.encoding).append(first_bytes.substr(start.skip), text);
        resumed_at_ = position;
        // The end of a file is found by its last line feed, which is the first byte of a UTF-16LE character.
        if (converter_.is_utf16() && position % 2 != 0) {
            if (position == first_bytes.size()) text += options_.delimiter_byte();
            ++position;
        }
        if (!intake_->resume(text)) throw undecodable(sdk::join("it has no CSV header in its first ", first_bytes.size(), " bytes"));
    }
    is_start_known_ = true;
    supplied_ += position;
    return position;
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

void record_decoder::filled(std::span<const char> bytes) {
    supplied_ += bytes.size();
    if (converter_.converts())
        append_converted({bytes.data(), bytes.size()});
    else
        text_.filled(bytes.size());
}

// `bytes` may lie in the free part of the buffer.
void record_decoder::append_converted(std::string_view bytes) {
    converted_.clear();
    converter_.append(bytes, converted_);
    if (converter_.take_first_invalid()) warn(invalid_bytes_warning);
    text_.append(converted_);
    unconverted_size_ += bytes.size();
}

void record_decoder::check_last_character() {
    if (converter_.held_back() == 0) return;
    const std::string_view kind = converter_.is_utf16() ? "UTF-16" : "multibyte";
    log_(sdk::join(subject_, " ends inside a ", kind, " character; the file looks truncated"), true);
}

void record_decoder::drop(std::size_t size) {
    if (converter_.converts()) unconverted_size_ -= converter_.source_size(unread().substr(0, size));
    converter_.drop(size);
    text_.drop(size);
}

void record_decoder::trim() {
    text_.trim();
    std::string().swap(converted_);
}

bool record_decoder::knows_start(bool is_end_reached) {
    if (is_start_known_) return true;
    const file_start start = readable_start(unread(), is_end_reached, options_);
    if (!start.known) return false;
    if (start.is_undecoded_utf16)
        warn("it starts with a UTF-16 byte order mark, but `raw` splits it as bytes; set `encoding: utf-16` to read its lines");
    text_.drop(start.skip);
    converter_ = options_.decoder(start.encoding);
    if (converter_.converts()) {
        const std::string_view bytes = unread();
        text_.clear();
        append_converted(bytes);
    }
    is_start_known_ = true;
    return true;
}

void record_decoder::begin_batch(std::uint64_t lane, std::vector<std::uint64_t>* ends, bool is_repeat) noexcept {
    lane_ = lane;
    ends_ = ends;
    is_repeat_ = is_repeat;
    intake_knows_batch_ = false;
}

bool record_decoder::take(sdk::batch& batch, const batch_limits& limits, data_end end) {
    if (!knows_start(end.is_reached)) return true;
    if (!std::exchange(intake_knows_batch_, true)) intake_->begin(batch, lane_, ends_);
    intake_->set_idle(end.is_idle);
    const std::uint32_t size_before = batch.size();
    const look result = intake_->take(unread(), end.ends_record, batch, limits);
    const std::uint32_t count = batch.size() - size_before;
    records_ += count;
    if (ends_ != nullptr) convert_ends(ends_->size() - count);
    report_notices();
    if (result.what == found::too_much || is_broken(result.what)) keep_malformed(result);
    const bool has_only_messages = !intake_->took_extra_lines() && (result.what == found::record || result.what == found::more);
    lines_ = has_only_messages ? lines_ + count : line_of(result.taken) - 1;
    drop(result.taken);
    return result.what != found::record;
}

// The intake has given indexes into the buffer.
void record_decoder::convert_ends(std::size_t first) {
    const std::span<std::uint64_t> ends = std::span(*ends_).subspan(first);
    std::uint64_t offset = buffer_offset();
    if (!converter_.converts()) {
        for (std::uint64_t& end : ends) end += offset;
        return;
    }
    std::uint64_t index = 0;
    for (std::uint64_t& end : ends) {
        offset += converter_.source_size(unread().substr(index, end - index), index);
        index = std::exchange(end, offset);
    }
}

// From 1. It is 0 in a format whose lines are not counted.
std::uint64_t record_decoder::line_of(std::size_t index) const {
    if (options_.format == record_format::raw || is_binary(options_.format)) return 0;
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

// An oversized record comes in several parts.
void record_decoder::keep_malformed(const look& record) {
    if (record.earlier == 0) {
        malformed_.begin = offset_of(record.begin);
        malformed_.line = line_of(record.begin + (record.what == found::wrong_type ? intake_->wrong_at() : 0));
    }
    const std::size_t free = options_.max_record_bytes - malformed_.bytes.size();
    malformed_.bytes.append(unread().substr(record.begin, std::min(free, record.size - record.earlier)));
    malformed_.size = record.size;
    malformed_.end = offset_of(record.taken);
    if (is_broken(record.what)) malformed_.kind = record.what;
}

std::string record_decoder::describe_malformed() const {
    const std::string line = malformed_.line > 0 ? sdk::join("line ", malformed_.line, ", ") : "";
    const std::string start = resumed_at_ > 0 ? sdk::join(" since byte ", resumed_at_) : "";
    const std::string place = sdk::join(line, "record ", records_ + 1, start, ", at byte ", malformed_.begin);
    if (malformed_.kind == found::wrong_type) return sdk::join(place, ": ", intake_->why_wrong());
    if (malformed_.kind == found::too_long)
        return sdk::join(place, ", has ", malformed_.size, " bytes, more than max_message_bytes (", options_.max_record_bytes, ')');
    const std::string_view container = is_table(options_.format) ? "quoted field" : "JSON document";
    return sdk::join("it ends inside a ", container, " (", place, "); the file looks truncated");
}

bool record_decoder::add_malformed(sdk::batch& batch, const batch_limits& limits) {
    std::string problem = describe_malformed();
    if (intake_->has_lost_boundaries()) throw undecodable(problem);
    if (!intake_->knows_columns()) throw undecodable(problem + "; this record defines the columns, so the file cannot be read");
    if (!limits.admits(batch, malformed_.bytes.size())) return false;
    if (malformed_.bytes.size() < malformed_.size) problem += sdk::join("; only its first ", malformed_.bytes.size(), " bytes are kept");
    if (malformed_.kind == found::wrong_type && !is_binary(options_.format)) drop_line_end(malformed_.bytes, intake_->line_end());
    std::string reason;
    sdk::append_as_utf8(with_subject(subject_, problem), reason);
    batch.add_broken(malformed_.bytes, reason).lane(lane_);
    if (ends_ != nullptr) ends_->push_back(malformed_.end);
    if (!is_repeat_) host_.count(refused_records_counter, 1);
    ++records_;
    malformed_ = {};
    return true;
}

}  // namespace mqb::formats
