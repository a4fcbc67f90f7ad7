// Csv reader: turns the rows of RFC 4180 text into JSON objects whose values are all strings, keys in the order of the columns.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <mqb/base/byte_order_mark.hpp>

#include "csv_dialect.hpp"
#include "csv_header.hpp"
#include "csv_row_end.hpp"
#include "formats/line_splitter.hpp"

namespace mqb::formats {

// The free part of a slab. `end` has chunk_padding writable bytes behind it; `at` moves over what was written.
struct output_room {
    char* at;
    char* end;
    std::size_t left() const noexcept { return static_cast<std::size_t>(end - at); }
};

// Things about a row that an operator should hear of once.
enum csv_oddity : unsigned {
    short_row = 1,
    long_row = 2,     // with data in a surplus field
    skipped_row = 4,  // a row of separators or a repeated header
    repeated_column = 8,
    unknown_type = 16,
    padded_name = 32,
    empty_parts = 64,      // a row of separators only, or a column without a name
    literal_quotes = 128,  // text after a closing quote, or a quoted TSV field that contains whole rows
    unnamed_data = 256,    // in a column that `drop_empty` drops
    other_titles = 512,    // the header is repeated without the titles that it first had
    changed_title = 1024,  // a row was skipped as the title above a repeated header
};

// Those that do not matter if the row is skipped.
inline constexpr unsigned oddities_of_cells = short_row | long_row | unnamed_data | literal_quotes;

class csv_reader {
public:
    csv_reader(csv_dialect dialect, std::size_t longest);

    // Converts the next row of `unread`, which has chunk_padding readable bytes behind it. record: the JSON text is what was
    // written at out.at; begin and size tell of the row. A line that is skipped, such as a comment or a repeated header, is a record
    // without text. Anything else: nothing was written. The header is taken on the way.
    look next(std::string_view unread, bool at_end, output_room& out) {
        return is_ordinary_row(unread) ? next_row(unread, at_end, out) : next_unusual(unread, at_end, out);
    }

    // Lines above the header, which are skipped like the header where they appear again.
    void skip_repeats_of(const std::vector<std::string>& lines);
    // The last row was a title after all, and is no message.
    void note_title() noexcept {
        lacks_titles_ = false;
        has_extra_lines_ = true;
    }
    // The last row may be a title or data, and is rejected.
    void note_doubtful_title() {
        lacks_titles_ = false;
        note_wrong(
            "the row stands above a repeated header, and has the form of the file's titles. If it is data, set `csv.keep_all_rows: true`",
            0);
    }
    // As it is written; empty if there is none.
    const std::string& header() const noexcept { return header_; }
    // Whether a row, with its line end, repeats the header in another order.
    bool is_reordered_header(std::string_view row) const {
        constexpr std::size_t mark_and_line_end = 5;
        return starts_name_[static_cast<unsigned char>(row.front())] && row.size() - header_.size() <= mark_and_line_end &&
               reorders_header(base::without_byte_order_mark(without_line_end(row)), header_, separator());
    }
    // For the following rows.
    void set_columns(std::vector<std::string> names);
    void set_longest(std::size_t longest) noexcept { longest_ = longest; }

    // False: each record since the last call was one line, and no other line was passed.
    bool take_extra_lines() noexcept { return std::exchange(has_extra_lines_, false); }

    // For rows that do not follow the header at once: takes it from the beginning of the file. The size of all before the first row;
    // none: its end is not in there.
    std::optional<std::size_t> take_header_of(std::string_view start);

    // False: the header is still to come, or the first record that tells the separator.
    bool knows_columns() const noexcept { return !wants_header_; }

    // Whether a column name is not text. Every row is then wrong_type.
    bool has_invalid_header() const noexcept { return has_invalid_header_; }

    // What was odd about the rows since the last call.
    unsigned take_oddities() noexcept { return std::exchange(oddities_, 0U); }

    // The most room that a row of this size can need.
    std::size_t most_room(std::size_t row) const noexcept;

    const std::vector<std::string>& columns() const noexcept { return dialect_.columns; }
    // After wrong_type: what is wrong, for people.
    const std::string& why_wrong() const noexcept { return why_wrong_; }
    // After wrong_type: the offset of the fault in its row.
    std::size_t wrong_at() const noexcept { return wrong_at_; }
    // The first column that `types` names and the file does not have; empty: there is none.
    std::string_view unknown_column() const noexcept;

private:
    enum class step { whole, cut, full, wrong };
    enum class quoting { regular, doubtful, merged_rows };
    enum class row_kind { data, blank, empty, repeated, repeated_or_data };
    struct progress {
        step ended;
        const char* at;  // behind the row and its line end
    };

    template <class Plain, class Quoted>
    progress convert(const char* from, const char* end, bool at_end, output_room& out, const Plain& plain, const Quoted& quoted);
    const char* convert_regular(std::string_view row, output_room& out);
    progress convert(std::string_view row, bool at_end, output_room& out);
    look next_row(std::string_view unread, bool at_end, output_room& out);
    look next_unusual(std::string_view unread, bool at_end, output_room& out);
    std::optional<look> next_comment(std::string_view unread, bool at_end);
    row_kind kind_of(std::string_view row);
    std::string_view without_line_end(std::string_view row) const noexcept;
    row_kind note_repetition(bool is_header);
    void keep_header(std::string_view row);
    // IIS writes a quote as it is, and other writers of such logs put quotes around a value with spaces.
    bool has_stray_quotes() const noexcept { return dialect_.has_directives && separator() == ' '; }
    [[gnu::cold]] bool encloses_field(std::string_view rest) const noexcept;
    void classify_first_bytes();
    // Where every cell is quoted, only the byte behind the quote tells a row from the header.
    bool is_ordinary_row(std::string_view row) const noexcept {
        const auto is_ordinary = [&](std::size_t at) {
            return at < row.size() && starts_ordinary_row_[static_cast<unsigned char>(row[at])];
        };
        return is_ordinary(0) || (is_ordinary(1) && row.front() == dialect_.quote && dialect_.comment.empty());
    }
    char* typed(char* cell, char* end, std::size_t column) const noexcept;
    [[gnu::cold]] quoting check_quoted(std::string_view quoted, std::string_view rest, std::size_t column, std::size_t at);
    [[gnu::cold]] void note_mismatch(std::size_t fields);
    [[gnu::cold]] void note_wrong_type(std::string_view cell, std::size_t column);
    void note_wrong(std::string why, std::size_t at);
    bool is_line_end(char byte) const noexcept { return byte == dialect_.delimiter || (dialect_.any_line_end && byte == '\n'); }
    look next_by_its_end(std::string_view unread, std::size_t begin, bool at_end, output_room& out);
    void take_header(std::string_view row);
    csv_row_end row_end() const noexcept;
    char separator() const noexcept { return dialect_.separator.value_or(','); }

    csv_dialect dialect_;
    std::size_t longest_;
    bool wants_header_;
    bool has_invalid_header_ = false;
    std::array<bool, 256> starts_ordinary_row_{};  // by its first byte: the row is certainly not skipped
    std::vector<std::string> titles_;              // the lines above the header, as they are written
    std::string header_;
    std::array<bool, 256> starts_name_{};  // by its first byte: the row may be a reordered header
    bool lacks_titles_ = false;            // the header has titles, and none was repeated since its last occurrence
    csv_keys keys_{csv_dialect{}};
    csv_row_end end_of_cut_row_;
    bool cut_ = false;         // the unread bytes begin with a row that was not whole
    std::size_t skipped_ = 0;  // so many bytes of a row that is too long have been taken already
    unsigned oddities_ = 0;
    bool has_extra_lines_ = false;
    bool was_ragged_ = false;              // the last row had too few or too many fields, so the next one is probably not regular
    std::vector<std::string> null_cells_;  // null_values, escaped as cells are
    std::string why_wrong_;
    std::size_t wrong_at_ = 0;
};

}  // namespace mqb::formats
