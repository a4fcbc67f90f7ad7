#include "record_writer.hpp"

#include <iterator>

#include "excerpt.hpp"
#include "formats/csv/csv_file_header.hpp"
#include "formats/framing/text_splitter.hpp"
#include "formats/intake/file_start.hpp"
#include "formats/json/json_check.hpp"
#include "formats/json/json_delimiter.hpp"
#include "json/text.hpp"

#include <mqb/base/json_scanner.hpp>

namespace mqb::formats {

namespace {

// Returns whether the text contains `wanted`. One pass is measurably faster than memcpy and memchr for short lines.
bool copy_and_find(std::string_view text, char wanted, char* to) noexcept {
    if (text.size() < 16) return text.copy(to, text.size()) > 0 && text.find(wanted) != std::string_view::npos;
    const chunk16 pattern = chunk16::filled(wanted);
    chunk16 found = chunk16::none();
    const auto copy_chunk = [&](std::size_t at) {
        const chunk16 bytes = chunk16::load(text.data() + at);
        bytes.store(to + at);
        found = found | bytes.equal(pattern);
    };
    const std::size_t last = text.size() - 16;
    for (std::size_t at = 0; at < last; at += 16) copy_chunk(at);
    copy_chunk(last);
    return found.high() != 0;
}

}  // namespace

record_writer::record_writer(const format_options& of, std::string path)
    : format_(of.format), path_(std::move(path)), dialect_(of.dialect()), strict_(dialect_.refuse_mismatch),
      is_verbatim_(of.verbatim.value_or(false)), frame_(of.frame()), delimiter_(of.delimiter_text()) {
    if (is_table(of.format))
        csv_.emplace(dialect_, of.csv.nested == "flatten", strict_);
    else if (is_envelope(of.format))
        envelope_.emplace(of.format, dialect_.delimiter);
}

std::string_view record_writer::append(const sdk::message_view& message, bool is_first, text_buffer& to) {
    if (csv_) return csv_->append(message.text(), is_first && dialect_.header, to);
    if (is_plain()) return append_plain(message.text(), is_first, to);
    if (frame_) return append_binary(message.text(), is_first, to);
    if (!envelope_) return append_json(message.text(), is_first, to);
    envelope_->append(message.raw(), to);
    return {};
}

std::string_view record_writer::append_plain(std::string_view payload, bool is_first, text_buffer& to) {
    char* const record = to.room(payload.size() + delimiter_.size());
    const bool may_be_divided = copy_and_find(payload, dialect_.delimiter, record) || delimiter_.size() > 1;
    if (may_be_divided || payload.size() <= 1 || is_first) [[unlikely]] {
        if (const std::string_view why = why_not_plain(payload, is_first); !why.empty()) return why;
        delimiter_.copy(record + payload.size(), delimiter_.size());
    } else {
        record[payload.size()] = dialect_.delimiter;
    }
    to.written(record + payload.size() + delimiter_.size());
    return {};
}

std::string_view record_writer::why_not_plain(std::string_view payload, bool is_first) {
    if (is_verbatim_) return {};
    constexpr std::string_view advice = "; use another `format`, such as `jsonl` for JSON, or set `verbatim: true` to write it anyway";
    if (is_divided_by(payload, delimiter_))
        return why_ = sdk::join("the payload contains the delimiter, so it would be read back as several records", advice);
    if (payload.empty() || (payload == "\r" && delimiter_ == "\n"))
        return why_ = sdk::join("the payload is an empty line, which an input skips", advice);
    return is_first ? why_not_first(payload) : std::string_view();
}

std::string_view record_writer::append_binary(std::string_view payload, bool is_first, text_buffer& to) {
    const std::size_t begin = to.size();
    why_ = frame_->append(payload, to);
    if (why_.empty() && is_first && !is_verbatim_ && !why_not_first(to.from(begin)).empty()) to.cut(begin);
    return why_;
}

// An input interprets the first bytes of a file.
std::string_view record_writer::why_not_first(std::string_view record) {
    const file_start start = look_at_start(record, true, format_);
    if (start.skip == 0 && start.problem.empty()) return {};
    const std::string_view kind = start.skip > 0 ? "a byte order mark" : "the signature of another kind of file";
    return why_ = sdk::join("the first record of a file starts with ", kind,
                            ", so it would not be read back unchanged; use another `format`, or set `verbatim: true` to write it anyway");
}

// In an array, each element has its own line and the comma comes first, so that a line is complete when it is written.
std::string_view record_writer::append_json(std::string_view original, bool is_first, text_buffer& to) {
    const std::string_view payload = base::without_byte_order_mark(original);
    if (!is_json(payload))
        return why_ = sdk::join("the payload `", excerpt(payload), "` is not valid JSON: ", why_not_json(original),
                                payload.empty()
                                    ? "; for tombstones, use `format: envelope` or `on_tombstone` of a `transform` step"
                                    : "; to write text, use `format: lines`, or wrap it with the step `transform: \"{message: $text}\"`");
    if (format_ == record_format::json_array) to.append(is_first ? "[\n " : ",");
    const std::size_t begin = to.size();
    if (payload.find('\n') == std::string_view::npos && payload.find('\r') == std::string_view::npos)
        to.append(payload);
    else
        to.written(json::put_compact(to.room(payload.size()), payload));
    if (dialect_.delimiter != '\n') free_of_delimiter(to, begin, dialect_.delimiter);
    to.append(dialect_.delimiter);
    return {};
}

std::optional<csv_row_end> record_writer::row_end() const {
    if (!csv_ || !dialect_.quote) return std::nullopt;
    return csv_row_end(std::string_view(&*dialect_.separator, 1), dialect_.quote, dialect_.delimiter);
}

bool record_writer::follow(std::string_view start, bool is_all) {
    csv_file_header header = read_csv_header(start, is_all, dialect_);
    if (!header.why_not.empty()) throw sdk::bad_config("file target '", path_, "' has no CSV header: ", header.why_not);
    if (header.columns.empty()) return false;
    csv_->unescape(header.columns);
    if (!dialect_.columns.empty()) {
        const std::string other = difference(header.columns, dialect_.columns);
        if (!other.empty() && strict_) throw sdk::bad_config("file target '", path_, "' has other columns than `csv.columns`: it ", other);
        if (!other.empty())
            warnings_.push_back(
                sdk::join("it has other columns than `csv.columns`: it ", other, "; rows are written with the columns of the file"));
    }
    csv_->follow(std::move(header.columns), std::move(header.line));
    return true;
}

std::vector<std::string> record_writer::take_warnings() {
    std::vector<std::string> all = std::exchange(warnings_, {});
    if (csv_) {
        auto of_rows = csv_->take_warnings();
        std::move(of_rows.begin(), of_rows.end(), std::back_inserter(all));
    }
    return all;
}

}  // namespace mqb::formats
