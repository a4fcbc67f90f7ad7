// Csv writer: one message, whose payload is a JSON object, as one row; the reverse of csv_reader.
//
// A value is in the cell of the column that has its key: texts as they are, numbers as written, true and false, arrays as JSON, and
// nothing for null, as for a column that the object lacks. An object in the object is JSON too, or has its members in columns of
// their own, named `parent.child`.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "csv_cell.hpp"
#include "csv_columns.hpp"
#include "csv_dialect.hpp"
#include "formats/json/json_leaves.hpp"

namespace mqb::formats {

// The cells to which `escape_formulas` has added a prefix.
struct escaped_formulas {
    static constexpr std::string_view counter = "formulas_escaped";
    std::int64_t count = 0;
    std::string notice;  // for the log; empty unless they include the writer's first one
};

class csv_writer {
public:
    // Of `dialect.columns` there may be none: then the first record names them.
    // strict: a record whose keys are not the columns is refused, and not only told. Keys that `dialect.columns` leaves out are
    // left out on purpose.
    csv_writer(csv_dialect dialect, bool flatten, bool strict);

    // The columns that the file has: every row is in their order, whatever was configured. `header` is its line as written.
    void follow(std::vector<std::string> columns, std::string header = {});
    // Removes what `escape_formulas` added to the names in an existing header.
    void unescape(std::vector<std::string>& header) const;

    // Appends the row and its delimiter, and before it the header where with_header. Nothing: done; else why this can never be a row
    // of this file, valid until the next call, and nothing was appended. A payload may be as large as it likes.
    std::string_view append(std::string_view payload, bool with_header, text_buffer& to);

    // What an operator should hear, each once: texts since the last call.
    std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

    // The number of rows since the last call from which values were dropped.
    std::int64_t take_lossy_rows() noexcept { return std::exchange(lossy_rows_, 0); }
    // Those since the last call.
    escaped_formulas take_escaped_formulas() { return std::exchange(formulas_, {}); }

private:
    struct cell {
        std::string_view value;  // the JSON text
        std::uint64_t row = 0;   // of which it is
    };

    bool adopt();
    bool fill(std::string_view payload);
    bool put_row(const char* readable, text_buffer& to);
    bool put_header(text_buffer& to);
    bool put_string(std::size_t column, std::string_view inside, const char* readable, text_buffer& to);
    bool put_guarded(std::size_t column, std::string_view text, text_buffer& to);
    void count_formula(std::size_t column);
    std::string_view refuse_payload(std::string_view payload);
    bool would_be_lost(std::string_view row) const noexcept;
    bool would_mislead(std::string_view row) const noexcept;
    bool protect_row(std::size_t begin, std::size_t first_cell_size, text_buffer& to);
    bool needs_quotes_as_name(std::string_view name, bool is_first) const noexcept;
    bool add_quotes(std::size_t begin, std::size_t size, text_buffer& to);
    bool mismatch(bool& told, std::string text);
    bool refuse(std::string text);

    csv_dialect dialect_;
    bool flatten_, strict_;
    bool chosen_;  // the columns are configured
    csv_columns columns_;
    std::string header_;  // as written in the file, without its line end
    csv_cell cell_;
    json_leaves leaves_;
    std::vector<cell> cells_;
    std::uint64_t row_ = 0;
    std::string why_;
    std::vector<std::string> warnings_;
    bool told_missing_ = false, told_twice_ = false;
    std::set<std::string> dropped_keys_;
    bool warned_formula_ = false;
    bool is_lossy_ = false;  // the current row
    std::int64_t lossy_rows_ = 0;
    escaped_formulas formulas_;
};

}  // namespace mqb::formats
