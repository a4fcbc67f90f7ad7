#include "csv_writer.hpp"

#include <algorithm>
#include <string>
#include <unordered_set>

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/json_scanner.hpp>
#include <mqb/sdk/text.hpp>

#include "csv_directive.hpp"
#include "csv_formula.hpp"
#include "csv_header.hpp"
#include "formats/excerpt.hpp"
#include "formats/json/json_check.hpp"
#include "formats/json/json_string.hpp"
#include "json/text.hpp"

namespace mqb::formats {
namespace {

constexpr std::size_t max_named_keys = 10;

std::string_view nesting_advice(std::string_view key) noexcept {
    return key.find('.') == std::string_view::npos ? "" : ". `csv.nested: json` keeps a nested object whole, in one cell";
}

std::string why_no_quotes(std::string_view what, std::string_view column) {
    return sdk::join(what, " '", column, "' cannot be written without quotes, and `quote` is none");
}

}  // namespace

csv_writer::csv_writer(csv_dialect dialect, bool flatten, bool strict)
    : dialect_(std::move(dialect)), flatten_(flatten), strict_(strict), chosen_(!dialect_.columns.empty()), columns_(dialect_.columns),
      cell_(dialect_), cells_(columns_.size()) {}

void csv_writer::follow(std::vector<std::string> columns, std::string header) {
    header_ = std::move(header);
    columns_ = csv_columns(std::move(columns));
    cells_.assign(columns_.size(), {});
}

void csv_writer::unescape(std::vector<std::string>& header) const {
    for (std::string& name : header)
        if (dialect_.escape_formulas && has_formula_prefix(name)) name.erase(0, 1);
}

bool csv_writer::refuse(std::string text) {
    why_ = std::move(text);
    return false;
}

// False: the record is refused for it.
bool csv_writer::mismatch(bool& told, std::string text) {
    if (strict_) return refuse(std::move(text));
    told = true;
    warnings_.push_back(std::move(text));
    return true;
}

std::string_view csv_writer::append(std::string_view original, bool with_header, text_buffer& to) {
    const std::string_view payload = base::without_byte_order_mark(original);
    if (!leaves_.begin(payload, flatten_)) return refuse_payload(original);
    const bool is_first = columns_.empty();
    if (is_first && !adopt()) return refuse_payload(original);

    const std::size_t begin = to.size();
    is_lossy_ = false;
    if (fill(payload) && (!with_header || put_header(to)) && put_row(payload.data() + payload.size(), to)) {
        lossy_rows_ += is_lossy_ ? 1 : 0;
        return {};
    }
    to.cut(begin);
    if (is_first) follow({});  // another record becomes the first
    return why_;
}

std::string_view csv_writer::refuse_payload(std::string_view payload) {
    std::string cause = "it has no values";
    if (const base::scanned_json scanned = base::scan_json(payload); !scanned)
        cause = why_not_json(payload);
    else if (const char first = scanned.value.front(); first != '{')
        cause = first == '[' ? "it is an array (`format: json_array` or the `split` step makes one message per element)"
                             : "it is a single value";
    refuse(sdk::join("CSV format requires a non-empty JSON object payload, but the payload is `", excerpt(payload), "`: ", cause));
    return why_;
}

// Only a string that may start like a formula is unescaped to check it.
bool csv_writer::put_string(std::size_t column, std::string_view inside, const char* readable, text_buffer& to) {
    const bool may_be_formula =
        !inside.empty() && (starts_formula(inside.front()) || inside.front() == '\\' || inside.front() == formula_prefix);
    if (!may_be_formula || !dialect_.escape_formulas) return cell_.put_string(inside, readable, to);
    std::string text(inside.size() + chunk_padding, '\0');
    text.resize(static_cast<std::size_t>(json::put_unescaped(text.data(), inside) - text.data()));
    return put_guarded(column, text, to);
}

void csv_writer::count_formula(std::size_t column) {
    ++formulas_.count;
    if (std::exchange(warned_formula_, true)) return;
    formulas_.notice = sdk::join("a cell in the column '", excerpt(columns_[column]), "' (record ", row_,
                                 ") starts like a formula, so it gets the prefix '. Such cells are counted as ", escaped_formulas::counter,
                                 "; set `csv.escape_formulas: false` to write them unchanged");
}

bool csv_writer::put_guarded(std::size_t column, std::string_view text, text_buffer& to) {
    if (dialect_.escape_formulas && needs_formula_prefix(text)) {
        count_formula(column);
        const std::string escaped = sdk::join(formula_prefix, text);
        return cell_.put_text(escaped, escaped.data() + escaped.size(), to);
    }
    return cell_.put_text(text, text.data() + text.size(), to);
}

// The keys of the first record, in its order; false: it has none.
bool csv_writer::adopt() {
    std::vector<std::string> names;
    std::unordered_set<std::string> known;
    for (leaves_.rewind(); leaves_.next();)
        if (known.emplace(leaves_.path()).second) names.emplace_back(leaves_.path());
    if (names.empty()) return false;
    follow(std::move(names));
    return true;
}

// Finds the value of each column.
bool csv_writer::fill(std::string_view payload) {
    ++row_;
    std::size_t found = 0;
    bool any = false;
    for (leaves_.rewind(); leaves_.next();) {
        any = true;
        const std::size_t column = columns_.find(leaves_.path());
        if (column == csv_columns::none) {
            is_lossy_ = is_lossy_ || (!chosen_ && leaves_.value() != "null");
            if (chosen_) continue;
            if (strict_)
                return refuse(sdk::join("the key '", leaves_.path(), "' has no column", flatten_ ? nesting_advice(leaves_.path()) : ""));
            if (dropped_keys_.size() < max_named_keys && dropped_keys_.insert(excerpt(leaves_.path())).second)
                warnings_.push_back(sdk::join("the key '", excerpt(leaves_.path()), "' has no column, so its value is dropped (record ",
                                              row_, "). List all keys in `csv.columns`, or set `on_unknown_field: reject`",
                                              flatten_ ? nesting_advice(leaves_.path()) : ""));
            continue;
        }
        cell& one = cells_[column];
        if (one.row != row_) {
            ++found;
        } else {
            is_lossy_ = true;
            const std::string_view effect = strict_ ? "" : "; the last value is used";
            if (!told_twice_ && !mismatch(told_twice_, sdk::join("the key '", leaves_.path(), "' occurs twice", effect))) return false;
        }
        one = {leaves_.value(), row_};
    }
    if (!any) return refuse(std::string(refuse_payload(payload)));
    if (found == 0) return refuse("none of the keys has a column; check the header of the file, `csv.columns` and `csv.separator`");
    if (found == columns_.size() || told_missing_) return true;
    for (std::size_t i = 0; i < columns_.size(); ++i)
        if (cells_[i].row != row_) return mismatch(told_missing_, sdk::join("the column '", columns_[i], "' has no value"));
    return true;
}

bool csv_writer::put_row(const char* readable, text_buffer& to) {
    const std::size_t begin = to.size();
    std::size_t first_cell_size = 0;
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        if (i > 0) to.append(*dialect_.separator);
        bool fits = true;
        if (const std::string_view value = cells_[i].value; cells_[i].row == row_) switch (value.front()) {
                case '"': fits = put_string(i, value.substr(1, value.size() - 2), readable, to); break;
                case '{':
                case '[': fits = cell_.put_json(value, to); break;
                case 'n': break;  // null
                default: fits = cell_.put_text(value, readable, to); break;
            }
        if (!fits) return refuse(why_no_quotes("the value of", columns_[i]));
        if (i == 0) first_cell_size = to.size() - begin;
    }
    if (!protect_row(begin, first_cell_size, to)) return false;
    to.append(dialect_.delimiter);
    return true;
}

bool csv_writer::put_header(text_buffer& to) {
    const std::size_t begin = to.size();
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i > 0) to.append(*dialect_.separator);
        const std::string& name = columns_[i];
        if (name.contains('\0')) return refuse(sdk::join("the key '", excerpt(name), "' contains NUL, which a CSV header cannot have"));
        const std::size_t at = to.size();
        if (!put_guarded(i, name, to)) return refuse(why_no_quotes("the column", name));
        if (needs_quotes_as_name(to.from(at), i == 0)) add_quotes(at, to.size() - at, to);
    }
    header_.clear();
    if (would_be_lost(to.from(begin)) && !add_quotes(begin, std::min(to.from(begin).find(*dialect_.separator), to.size() - begin), to))
        return refuse(why_no_quotes("the column", columns_[0]));
    header_ = to.from(begin);
    if (declared_separator(header_)) return refuse(sdk::join("the header `", header_, "` would be read as Excel's separator line"));
    to.append(dialect_.delimiter);
    return true;
}

// Whether a reader could take the header for a title or a comment, or find another separator in it.
bool csv_writer::needs_quotes_as_name(std::string_view name, bool is_first) const noexcept {
    if (dialect_.keep_all_rows) return false;
    return name.empty() || name.starts_with(' ') || (is_first && name.starts_with('#')) ||
           name.find_first_of(guessed_separators) != std::string_view::npos;
}

// Whether a reader with this dialect would skip the line or its start, or stop at it.
bool csv_writer::would_be_lost(std::string_view row) const noexcept {
    if (row.empty() || base::has_byte_order_mark(row) || (!dialect_.comment.empty() && row.starts_with(dialect_.comment))) return true;
    if (dialect_.keep_all_rows) return false;
    const auto is_blank = [this](char byte) { return byte == *dialect_.separator || byte == ' ' || byte == '\t'; };
    if (repeats_header(row, header_, dialect_)) return true;
    return columns_.size() > 1 && (std::ranges::all_of(row, is_blank) || reorders_header(row, header_, *dialect_.separator));
}

// Whether the row looks like a comment, or makes a file of one column look like a table below titles.
bool csv_writer::would_mislead(std::string_view row) const noexcept {
    if (dialect_.keep_all_rows) return false;
    if (row.starts_with('#')) return true;
    return columns_.size() == 1 &&
           (row.find_first_of(guessed_separators) != std::string_view::npos || row.find_first_not_of(' ') == std::string_view::npos);
}

// Quotes around its first cell mark a row as data.
bool csv_writer::protect_row(std::size_t begin, std::size_t first_cell_size, text_buffer& to) {
    if (!would_be_lost(to.from(begin)) && !would_mislead(to.from(begin))) return true;
    add_quotes(begin, first_cell_size, to);
    if (!would_be_lost(to.from(begin))) return true;
    if (!dialect_.quote) return refuse(why_no_quotes("the value of", columns_[0]));
    return refuse(
        "the row equals the header, also in its quotes, or only reorders it, so an input would not deliver it; set "
        "`csv.keep_all_rows: true` on both sides");
}

// Puts the cell at `begin` in quotes, unless it has them. False: the dialect has none, and nothing has changed.
bool csv_writer::add_quotes(std::size_t begin, std::size_t size, text_buffer& to) {
    if (!dialect_.quote) return false;
    if (size > 0 && to.from(begin).starts_with(*dialect_.quote)) return true;
    const std::string text(to.from(begin));
    to.cut(begin);
    cell_.put_quoted(std::string_view(text).substr(0, size), to);
    to.append(std::string_view(text).substr(size));
    return true;
}

}  // namespace mqb::formats
