#include "csv_intake.hpp"

#include <algorithm>

#include "decoded_text.hpp"
#include "file_start.hpp"
#include "formats/csv/csv_layout.hpp"
#include "formats/csv/csv_reader.hpp"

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
        detect({}, false, false);
        return !is_settled() || knows_columns() || layout_.skip >= start.size();
    }
    bool knows_columns() const override { return reader_ && reader_->knows_columns(); }
    std::string why_wrong() const override { return reader_->why_wrong(); }
    std::size_t wrong_at() const override { return reader_->wrong_at(); }
    bool took_extra_lines() override { return !reader_ || std::exchange(is_new_reader_, false) || reader_->take_extra_lines(); }
    char line_end() const override { return layout_.cr_line_ends ? '\r' : dialect_.delimiter; }

    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        if (!is_settled() && !detect(unread, at_end, limits.drains)) return {};
        const look stopped = take_all(unread, std::exchange(to_skip_, 0), to, limits,
                                      [&](std::string_view rest) { return take_row(rest, at_end, to, limits); });
        if (!is_settled()) consumed_.append(unread.substr(0, stopped.taken));
        report(reader_->take_oddities(), nullptr);
        return stopped;
    }

private:
    bool is_settled() const noexcept { return layout_.state == csv_layout::certainty::settled; }

    // False: more text is needed before a row can be read. A drain can wait for a settled layout; a growing file cannot.
    bool detect(std::string_view unread, bool at_end, bool waits) {
        const std::size_t size = consumed_.size() + unread.size();
        if (std::exchange(examined_, size) != size || at_end) {
            const csv_layout before = layout_;
            layout_ = detect_layout(consumed_ + std::string(unread.substr(0, layout_window + 1)), at_end, dialect_, detection_);
            if (layout_.skip != before.skip || layout_.separator != before.separator || layout_.cr_line_ends != before.cr_line_ends)
                reader_.reset();
        }
        if (layout_.state == csv_layout::certainty::pending || (waits && !is_settled())) return false;
        if (!reader_) {
            reader_.emplace(with_layout(dialect_, layout_), longest_);
            is_new_reader_ = true;
            to_skip_ = layout_.skip - std::min(layout_.skip, consumed_.size());
            if (layout_.skip < consumed_.size()) reader_->take_header_of(std::string_view(consumed_).substr(layout_.skip));
            if (!layout_.info.empty()) notices_.push_back({layout_.info, nullptr, false});
        }
        if (!layout_.warning.empty() && std::exchange(layout_warning_, layout_.warning) != layout_.warning)
            notices_.push_back({layout_.warning});
        if (is_settled()) consumed_ = std::string();
        return true;
    }

    look take_row(std::string_view rest, bool at_end, sdk::batch& to, const batch_limits& limits) {
        // The header is not parsed again with the row after it.
        for (std::size_t passed = 0;;) {
            auto* const start = reinterpret_cast<char*>(to.prepare(2 * chunk_padding));
            output_room out{start, start + to.room() - chunk_padding};
            look seen = reader_->next(rest.substr(passed), at_end, out);
            seen.begin += passed;
            seen.taken += passed;
            const unsigned odd = reader_->take_oddities();
            if (odd != 0) report(odd, rest.data() + seen.begin);
            if (seen.what == found::no_room) {
                if (to.size() > 0 && to.payload_bytes() >= enough_for_a_batch) return seen;
                passed = seen.taken;
                to.prepare(2 * to.room());  // more than there is, so the slab at least doubles
                continue;
            }
            if (seen.what != found::record) return seen;
            const auto size = static_cast<std::size_t>(out.at - start);
            if (!limits.admits(to, size)) return {found::no_room, 0, 0, seen.begin};
            to.add_part(to.keep(size), size).lane(lane_);
            if ((odd & (long_row | unnamed_data)) != 0) ++lossy_rows_;
            return seen;
        }
    }

    void report(unsigned odd, const char* row) {
        const auto warn = [&](unsigned what, const char* at, const auto&... text) {
            if ((odd & what) != 0 && is_new(what)) warn_once(what, sdk::join(text...), at);
        };
        warn(repeated_column, nullptr, "the CSV header repeats column names: the later ones get a suffix _2, _3 …");
        warn(padded_name, nullptr,
             "a CSV column name starts or ends with a space; set `csv.trim: true` to remove spaces around names and cells");
        if ((odd & unknown_type) != 0) warn(unknown_type, nullptr, "csv.types: the file has no column '", reader_->unknown_column(), "'");
        warn(empty_parts, nullptr,
             "the file has empty rows or unnamed columns, which are delivered; set `csv.drop_empty: true` to drop them");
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
        warn(not_utf8, row,
             dialect_.assume_windows
                 ? "this row or the header is not UTF-8: such cells are read as Windows-1252. Set `encoding` to confirm or change that"
                 : "a CSV row is not UTF-8: invalid bytes become U+FFFD. Check `encoding`");
    }

    csv_dialect dialect_;
    csv_detection detection_;
    std::size_t longest_;
    csv_layout layout_;
    std::optional<csv_reader> reader_;
    std::string consumed_;  // the text before `unread`, until the layout is settled
    std::string layout_warning_;
    std::size_t examined_ = 0;
    std::size_t to_skip_ = 0;
    bool is_new_reader_ = false;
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
