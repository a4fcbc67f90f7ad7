#include "csv_intake.hpp"

#include <algorithm>

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/utf8.hpp>

#include "decoded_text.hpp"
#include "file_start.hpp"
#include "formats/csv/csv_directive.hpp"
#include "formats/csv/csv_layout.hpp"
#include "formats/csv/csv_reader.hpp"
#include "formats/csv/csv_titles.hpp"
#include "formats/excerpt.hpp"
#include "formats/reader.hpp"
#include "line_counter.hpp"

namespace mqb::formats {
namespace {

// A slab that already holds this much is not grown for one more message.
constexpr std::size_t enough_for_a_batch = 1 << 20;

csv_detection detection_of(const format_options& c, const intake_source& source) {
    return {!c.delimiter, !c.csv.separator, source.deletes_records, c.csv.skip_rows};
}

class csv_intake : public intake {
public:
    csv_intake(const format_options& c, const intake_source& source)
        : dialect_(c.dialect()), detection_(detection_of(c, source)), longest_(c.max_record_bytes) {}

    bool resume(std::string_view start) override {
        consumed_ = start;
        return !find_layout({}, false) || !reader_ || knows_columns() || layout_.skip >= start.size();
    }
    bool needs_earlier_text() const override { return earlier_directives_.has_value(); }
    void pass_earlier_text(std::string_view text) override { earlier_directives_->append(text); }
    std::string summary_of_earlier_text() const override {
        if (earlier_directives_ || directive_.empty() || !problem_.empty()) return {};
        return line_end() + directive_ + line_end();
    }

    bool knows_columns() const override { return reader_ && reader_->knows_columns(); }
    std::uint64_t invalid_header_line() const override { return reader_ && reader_->has_invalid_header() ? header_line_ : 0; }
    std::string why_wrong() const override { return reader_->why_wrong(); }
    std::size_t wrong_at() const override { return reader_->wrong_at(); }
    bool took_extra_lines() override { return !reader_ || std::exchange(is_new_reader_, false) || reader_->take_extra_lines(); }
    char line_end() const override { return layout_.cr_line_ends ? '\r' : dialect_.delimiter; }
    void set_longest(std::size_t longest) override {
        longest_ = longest;
        if (reader_) reader_->set_longest(longest);
    }

    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        if (!layout_.is_known && !find_layout(unread, at_end)) return wait_for_layout(unread, limits.drains);
        if (earlier_directives_) follow_earlier_directive();
        if (!problem_.empty()) {
            if (unread.empty()) return {};
            throw undecodable(problem_);
        }
        const std::uint32_t size_before = to.size();
        const look stopped = take_all(unread, std::exchange(to_skip_, 0), to, limits,
                                      [&](std::string_view rest) { return take_row(rest, at_end, to, limits); });
        if (!problem_.empty() && to.size() == size_before) throw undecodable(problem_);
        report(reader_->take_oddities(), nullptr);
        return stopped;
    }

private:
    // False: more text is needed before a row can be read.
    bool find_layout(std::string_view unread, bool at_end) {
        const std::size_t size = consumed_.size() + unread.size();
        if (std::exchange(examined_, size) == size && !at_end) return false;
        const std::string text = consumed_ + std::string(unread.substr(0, layout_window + 1));
        layout_ = detect_layout(text, at_end, dialect_, detection_);
        if (!layout_.is_known) return false;
        problem_ = layout_.problem;
        if (problem_.empty()) start_reader(text);
        consumed_ = std::string();
        return true;
    }

    // The lines that cannot be rows are taken, so that a file with only a header has no unfinished record.
    look wait_for_layout(std::string_view unread, bool drains) {
        if (layout_.holds_lines && !drains && !std::exchange(has_reported_waiting_, true))
            notices_.push_back(
                {"its first lines may be titles, so they wait for the lines that decide this. Set `csv.skip_rows: 0` if "
                 "line 1 is the header"});
        const std::size_t taken = layout_.preamble - std::min(layout_.preamble, consumed_.size());
        consumed_ += unread.substr(0, taken);
        return {found::more, 0, 0, taken};
    }

    void start_reader(std::string_view text) {
        const csv_dialect dialect = with_layout(dialect_, layout_);
        reader_.emplace(dialect, longest_);
        reader_->skip_repeats_of(layout_.titles);
        if (dialect.header && !dialect.keep_all_rows && !layout_.titles.empty()) later_titles_.emplace(layout_.titles, dialect);
        is_new_reader_ = true;
        header_line_ = 1 + count_lines(text.substr(0, text.find_first_not_of("\r\n", layout_.skip)), line_end());
        to_skip_ = layout_.skip - std::min(layout_.skip, consumed_.size());
        if (layout_.skip < consumed_.size()) reader_->take_header_of(std::string_view(consumed_).substr(layout_.skip));
        if (!layout_.info.empty()) notices_.push_back({layout_.info, nullptr, false});
        if (!layout_.warning.empty()) notices_.push_back({layout_.warning});
        if (layout_.directive.empty()) return;
        follow_directive(layout_.directive);
        earlier_directives_.emplace(line_end());
        earlier_directives_->append(consumed_);
    }

    void follow_earlier_directive() {
        const std::string last = std::exchange(earlier_directives_, {})->last();
        if (!last.empty()) follow_directive(last);
    }

    // Sets problem_ if the rows below the directive cannot be read.
    void follow_directive(std::string_view line) {
        std::vector<std::string> names = fields_of_directive(line, layout_.separator);
        const bool is_change = !fields_.empty() && names != fields_;
        if (names.empty())
            problem_ = "a `#Fields` directive names no column";
        else if (!base::is_utf8(line))
            problem_ = "a `#Fields` directive is not valid text; set `encoding` to that of the file";
        else if (is_change && !dialect_.columns.empty())
            problem_ = "a `#Fields` directive changes the columns, so `csv.columns` no longer fits; remove that option";
        else if (is_change && detection_.header_only)
            problem_ = "a `#Fields` directive changes the columns, and `delete` would remove it from the file; use `resume: true` instead";
        if (!problem_.empty()) return;
        directive_ = line;
        fields_ = std::move(names);
        if (dialect_.columns.empty()) reader_->set_columns(fields_);
    }

    look take_row(std::string_view rest, bool at_end, sdk::batch& to, const batch_limits& limits) {
        // The header is not parsed again with the row after it.
        for (std::size_t passed = 0;;) {
            auto* const start = reinterpret_cast<char*>(to.prepare(2 * chunk_padding));
            output_room out{start, start + to.room() - chunk_padding};
            look seen = reader_->next(rest.substr(passed), at_end, out);
            seen.begin += passed;
            seen.taken += passed;
            unsigned odd = reader_->take_oddities();
            if (later_titles_ && (seen.what == found::wrong_type || out.at != start)) [[unlikely]] {
                const std::string_view row = rest.substr(seen.begin, seen.size);
                const later_titles::verdict verdict = later_titles_->judge(row, rest.substr(seen.taken), at_end, reader_->header());
                const bool fits_table = (odd & (short_row | long_row)) == 0 && seen.what == found::record;
                if (verdict != later_titles::verdict::row) odd &= ~oddities_of_cells;
                if (verdict == later_titles::verdict::needs_more_text) seen = {found::more, 0, 0, seen.begin};
                if (verdict == later_titles::verdict::title && fits_table && !later_titles_->shares_word(row)) {
                    reader_->note_doubtful_title();
                    seen.what = found::wrong_type;
                } else if (verdict == later_titles::verdict::title) {
                    reader_->note_title();
                    odd |= changed_title;
                    seen.what = found::record;
                    out.at = start;
                }
            }
            if (odd != 0) report(odd, rest.data() + seen.begin);
            if (seen.what == found::no_room) {
                if (to.size() > 0 && to.payload_bytes() >= enough_for_a_batch) return seen;
                passed = seen.taken;
                to.prepare(2 * to.room());  // more than there is, so the slab at least doubles
                continue;
            }
            if (seen.what != found::record && seen.what != found::wrong_type) return seen;
            if (const std::string_view row(rest.data() + seen.begin, seen.size); reader_->is_reordered_header(row)) [[unlikely]]
                return stop_at_reordered_header(row, seen.begin);
            if (seen.what == found::wrong_type) return seen;
            const auto size = static_cast<std::size_t>(out.at - start);
            if (size == 0) [[unlikely]] {
                if (!skip_line(rest.substr(seen.begin, seen.size), to)) return {found::no_room, 0, 0, seen.begin};
                if (adds_skipped_rows_) return seen;
                passed = seen.taken;
                continue;
            }
            if (!limits.admits(to, size)) return {found::no_room, 0, 0, seen.begin};
            to.add_part(to.keep(size), size).lane(lane_);
            if ((odd & (long_row | unnamed_data)) != 0) ++lossy_rows_;
            return seen;
        }
    }

    [[gnu::cold]] look stop_at_reordered_header(std::string_view row, std::size_t begin) {
        problem_ = sdk::join("the line `", excerpt(row.substr(0, row.find_first_of("\r\n"))),
                             "` repeats the CSV header in another order, so the rows below it would get the wrong names. Split the file "
                             "there, or set `csv.keep_all_rows: true` if it is a row");
        return {found::no_room, 0, 0, begin};
    }

    // False: reading stops before this line.
    [[gnu::cold]] bool skip_line(std::string_view line, sdk::batch& to) {
        line = base::without_byte_order_mark(line);
        if (line.ends_with(line_end())) line.remove_suffix(1);
        if (!directive_.empty() && is_fields_directive(line)) follow_directive(line);
        if (!problem_.empty()) return false;
        if (adds_skipped_rows_)
            to.add(std::string_view()).lane(lane_);
        else if (skipped_rows_ != nullptr)
            skipped_rows_->push_back(to.size());
        return true;
    }

    void report(unsigned odd, const char* row) {
        const auto warn = [&](unsigned what, const char* at, const auto&... text) {
            if ((odd & what) != 0 && is_new(what)) warn_once(what, sdk::join(text...), at);
        };
        warn(repeated_column, nullptr, "the CSV header repeats column names: the later ones get a suffix _2, _3 …");
        warn(padded_name, nullptr,
             "a CSV column name starts or ends with a space; set `csv.trim: true` to remove spaces around names and cells");
        if ((odd & unknown_type) != 0) warn(unknown_type, nullptr, "csv.types: the file has no column '", reader_->unknown_column(), "'");
        warn(empty_parts, nullptr, "the file has ", dialect_.keep_all_rows ? "empty rows" : "rows of spaces",
             " or unnamed columns, which are delivered; set `csv.drop_empty: true` to drop them");
        warn(other_titles, row,
             "the CSV header is repeated without its first titles. If a title of another form is above it, that was read as a row; read "
             "such exports as separate files");
        warn(changed_title, row,
             "skipped a line above a repeated CSV header, because it has the form of the file's first titles. Set `csv.keep_all_rows: "
             "true` if it is a row");
        warn(literal_quotes, row,
             "a field starts with a quote that may be data, so quotes may have been removed or rows merged. Set `csv.quote: none` if the "
             "file does not use quoting");
        warn(short_row, row, "a CSV row has fewer fields than there are columns: the missing ones are empty. Check `csv.separator`");
        warn(long_row, row,
             "a CSV row has more fields than there are columns: the extra ones are dropped. Set `on_unknown_field: reject` to reject such "
             "rows",
             reader_->columns().size() > 2 ? "" : ". If line 1 is a title and not the header, set `csv.skip_rows`");
        warn(unnamed_data, row,
             "`csv.drop_empty` drops data in a column that has no name. Name it with `csv.columns`, or unset the option");
        if ((odd & skipped_row) != 0 && !std::exchange(has_reported_skipping_, true))
            notices_.push_back(
                {"rows without values and repeated headers are skipped (set `csv.keep_all_rows: true` to deliver them)", row, false});
    }

    const csv_dialect dialect_;  // as configured
    const csv_detection detection_;
    std::size_t longest_;
    csv_layout layout_;
    std::optional<csv_reader> reader_;          // once the layout is known, unless it has a problem
    std::optional<later_titles> later_titles_;  // if the file starts with titles
    std::string problem_;                       // why no further row can be read
    std::string consumed_;                      // the text before `unread`, until the layout is known
    std::size_t examined_ = 0;                  // the size of the text in which the layout was last looked for
    std::size_t to_skip_ = 0;
    std::uint64_t header_line_ = 0;
    std::string directive_;                               // the `#Fields` line in force
    std::vector<std::string> fields_;                     // its names
    std::optional<directive_finder> earlier_directives_;  // until the first row after the start or after resume()
    bool is_new_reader_ = false, has_reported_waiting_ = false, has_reported_skipping_ = false;
};

}  // namespace

std::unique_ptr<intake> make_csv_intake(const format_options& chosen, const intake_source& source) {
    return std::make_unique<csv_intake>(chosen, source);
}

std::optional<std::size_t> csv_header_size(const format_options& chosen, const intake_source& source, std::string_view bytes) {
    const file_start start = look_at_start(bytes, true, chosen.format, chosen.encoding);
    decoded_text decoded;
    decoded.append(bytes);
    decoded.set_encoding(start.encoding, start.skip);
    const std::string_view text = decoded.unread();
    const csv_layout layout = detect_layout(text, true, chosen.dialect(), detection_of(chosen, source));
    csv_reader reader(with_layout(chosen.dialect(), layout), chosen.max_record_bytes);
    const std::optional<std::size_t> header = reader.take_header_of(std::string_view(text).substr(layout.skip));
    if (!header) return std::nullopt;
    return decoded.offset_of(layout.skip + *header);
}

}  // namespace mqb::formats
