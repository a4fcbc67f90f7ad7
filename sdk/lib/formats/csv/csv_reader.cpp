// A row is converted in one pass on the assumption that it is whole. Where it is not, the output is rolled back, its end is
// looked for as bytes arrive, and it is converted once more when the end is there.
#include "csv_reader.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/text.hpp>

#include "csv_formula.hpp"
#include "csv_stops.hpp"
#include "formats/excerpt.hpp"
#include "formats/json/json_string.hpp"

namespace mqb::formats {
namespace {

// Where copying stops inside quotes that are not `"`, and outside quotes.
struct stops_with_one : json_stops {
    explicit stops_with_one(char byte) noexcept : other(chunk16::filled(byte)) {}
    chunk16 among(chunk16 bytes) const noexcept { return json_stops::among(bytes) | bytes.equal(other); }
    chunk16 other;
};
// A delimiter that is not a control character needs a stop of its own.
struct stops_with_two : stops_with_one {
    stops_with_two(char byte, char delimiter) noexcept : stops_with_one(byte), second(chunk16::filled(delimiter)) {}
    chunk16 among(chunk16 bytes) const noexcept { return stops_with_one::among(bytes) | bytes.equal(second); }
    chunk16 second;
};

// Collects what it saw in `seen`, and reads and writes beyond both ends as chunk_padding allows. Returns the end of the copy.
[[gnu::always_inline]] inline char* copy_chunks(const char* from, const char* end, char* to, chunk16& seen) noexcept {
    const std::ptrdiff_t size = end - from;
    std::ptrdiff_t at = 0;
    do {
        const chunk16 bytes = chunk16::load(from + at);
        bytes.store(to + at);
        seen = seen | bytes;
        at += 16;
    } while (at < size);
    return to + size;
}

bool is_space_or_tab(char byte) noexcept { return byte == ' ' || byte == '\t'; }

// Takes a cell as it is written inside a JSON string, and returns its new end.
[[gnu::cold]] char* unescape_formula(char* cell, char* end) noexcept {
    return has_formula_prefix_in_json({cell, end}) ? std::copy(cell + 1, end, cell) : end;
}

}  // namespace

csv_reader::csv_reader(csv_dialect dialect, std::size_t longest)
    : dialect_(std::move(dialect)), longest_(longest), wants_header_(dialect_.header || !dialect_.separator), end_of_cut_row_(row_end()) {
    if (!wants_header_) set_columns(dialect_.columns);
    for (const std::string& marker : dialect_.null_values) {
        std::string& cell = null_cells_.emplace_back(marker.size() * longest_escape + chunk_padding, '\0');
        cell.resize(static_cast<std::size_t>(put_json_text(cell.data(), marker) - cell.data()));
    }
}

void csv_reader::set_columns(std::vector<std::string> names) {
    dialect_.columns = std::move(names);
    keys_ = csv_keys(dialect_);
    if (!unknown_column().empty()) oddities_ |= unknown_type;
    classify_first_bytes();
}

void csv_reader::skip_repeats_of(const std::vector<std::string>& lines) {
    titles_ = lines;
    classify_first_bytes();
}

void csv_reader::classify_first_bytes() {
    starts_ordinary_row_.fill(!wants_header_ && !has_invalid_header_);
    std::fill_n(starts_ordinary_row_.begin(), ' ' + 1, false);
    std::string unusual{separator(), dialect_.delimiter, base::utf8_mark.bytes.front()};
    unusual += dialect_.comment.substr(0, 1);
    if (dialect_.has_directives) unusual += '#';
    if (dialect_.quote && !header_.empty()) unusual += *dialect_.quote;
    const auto start_of = [this](const std::string& line) {
        return line.substr(0, dialect_.quote && line.starts_with(*dialect_.quote) ? 2 : 1);
    };
    unusual += start_of(header_);
    for (const std::string& title : titles_) unusual += start_of(title);
    for (const char byte : unusual) starts_ordinary_row_.at(static_cast<unsigned char>(byte)) = false;
}

csv_row_end csv_reader::row_end() const noexcept {
    const std::string_view separators = dialect_.separator ? std::string_view(&*dialect_.separator, 1) : guessed_separators;
    if (!has_stray_quotes()) return {separators, dialect_};
    csv_dialect unquoted = dialect_;
    unquoted.quote.reset();
    return {separators, unquoted};
}

std::size_t csv_reader::most_room(std::size_t row) const noexcept { return row * longest_escape + keys_.total_size() + 2 * chunk_padding; }

template <class Plain, class Quoted>
csv_reader::progress csv_reader::convert(const char* from, const char* const end, bool at_end, output_room& out, const Plain& plain,
                                         const Quoted& quoted) {
    const char separator = this->separator();
    const char delimiter = dialect_.delimiter;
    constexpr bool is_usual = std::is_same_v<Quoted, json_stops>;
    const char second_delimiter = !is_usual && dialect_.any_line_end ? '\n' : delimiter;
    const bool trim = !is_usual && dialect_.trim;
    const bool quotes = dialect_.quote.has_value();
    const char quote = dialect_.quote.value_or('"');
    const bool returns = delimiter == '\n';
    const std::size_t columns = keys_.count();

    // Reading stops where the worst that can be written still fits, and goes on from there with what is really left.
    const std::size_t reserve = keys_.total_size() + chunk_padding;
    char* o = out.at;
    const auto within_room = [&](const char* p) {
        const std::size_t room = static_cast<std::size_t>(out.end - o);
        const std::size_t most = room > reserve ? (room - reserve) / longest_escape : 0;
        return static_cast<std::size_t>(end - p) <= most ? end : p + most;
    };
    const char* p = from;
    const char* stop = within_room(p);
    const auto go_on = [&] {
        const char* before = stop;
        stop = within_room(p);
        return stop == end || stop - before >= 16;
    };

    chunk16 seen = chunk16::none();
    std::size_t column = 0;
    bool is_wrong = false, loses_data = false;
    unsigned odd = 0;
    for (;;) {  // a field
        char* const before = o;
        if (column < columns) [[likely]]
            o = keys_.put(o, column);
        char* const cell = o;
        if (trim) [[unlikely]]
            while (p < end && is_space_or_tab(*p) && *p != separator && *p != delimiter) ++p;
        if (quotes && p < end && *p == quote && (!has_stray_quotes() || encloses_field({p, end}))) {
            const char* const field = p++;
            bool has_tab_separator = false;
            for (;;) {
                p = copy_plain(p, stop, o, quoted, seen);
                if (p >= stop) {
                    if (p >= end) return {step::cut, from};  // at the end of the file: an open quote
                    if (!go_on()) return {step::full, from};
                } else if (*p != quote) {
                    has_extra_lines_ = true;
                    has_tab_separator = has_tab_separator || *p == separator;
                    o = put_escaped(o, *p++);
                } else if (p + 1 == end) {
                    if (!at_end) return {step::cut, from};
                    ++p;
                    break;
                } else if (p[1] == quote) {
                    o = put_escaped(o, quote);
                    p += 2;
                } else {
                    ++p;
                    break;
                }
            }
            if (((p < end && *p != separator && *p != delimiter) || has_tab_separator) && !is_wrong) [[unlikely]] {
                const quoting found = check_quoted({field, p}, {p, end}, column, static_cast<std::size_t>(field - from));
                is_wrong = found == quoting::merged_rows;
                if (found == quoting::doubtful) odd |= literal_quotes;
            }
        }
        const char* const unquoted = p;
        for (;;) {  // outside quotes; also what stands behind a closing quote
            p = copy_plain(p, stop, o, plain, seen);
            if (p >= stop) {
                if (p < end) {
                    if (!go_on()) return {step::full, from};
                    continue;
                }
                if (!at_end) return {step::cut, from};
                break;
            }
            if (*p == separator || *p == delimiter || *p == second_delimiter) break;
            if (*p == '\r' && returns) {
                if (p + 1 == end) {
                    if (!at_end) return {step::cut, from};
                    break;
                }
                if (p[1] == '\n') break;
            }
            o = put_escaped(o, *p++);
        }
        if (trim) [[unlikely]]
            for (const char* last = p; last > unquoted && is_space_or_tab(last[-1]); --last) o -= last[-1] == ' ' ? 1 : 2;
        if (o != cell && *cell == formula_prefix && dialect_.escape_formulas) [[unlikely]]
            o = unescape_formula(cell, o);
        if (column >= columns) [[unlikely]] {
            loses_data = loses_data || o != before;
            o = before;
        } else if (keys_.type(column) != csv_type::text) {
            if (keys_.type(column) == csv_type::dropped && o != cell) odd |= unnamed_data;
            if (char* const behind = typed(cell, o, column); behind != nullptr) [[likely]] {
                o = behind;
            } else if (!std::exchange(is_wrong, true)) {
                note_wrong_type({cell, o}, column);
            }
        }
        ++column;
        if (p < end && *p == separator) {
            ++p;
            continue;
        }
        break;
    }
    if (seen.high() != 0 && !base::is_utf8({from, p})) {
        note_wrong("the row is not UTF-8", 0);
        is_wrong = true;
    }
    if (p < end && *p == '\r' && returns) ++p;
    if (p < end) ++p;
    was_ragged_ = column != columns;
    if (is_wrong) return {step::wrong, p};
    if ((loses_data || column < columns) && dialect_.refuse_mismatch) {
        note_mismatch(column);
        return {step::wrong, p};
    }
    if (loses_data) oddities_ |= long_row;
    oddities_ |= odd;
    if (column < columns) {
        oddities_ |= short_row;
        for (; column < columns; ++column) {
            o = keys_.put(o, column);
            if (keys_.type(column) != csv_type::text) o = typed(o, o, column);
        }
    }
    out.at = keys_.finish(o);
    return {step::whole, p};
}

// A regular row has a valid cell for each column, nothing after a closing quote, and a line end, and it surely fits. For any other
// row this returns null and leaves `out` unchanged. It requires the usual dialect.
const char* csv_reader::convert_regular(std::string_view row, output_room& out) {
    const char separator = this->separator();
    const char delimiter = dialect_.delimiter;
    const bool quotes = dialect_.quote.has_value();
    const std::size_t columns = keys_.count();
    const std::size_t fitting = (out.left() - most_room(0)) / longest_escape;
    const char* p = row.data();
    csv_stops stops(p, p + std::min(row.size(), fitting), separator);
    char* o = out.at;
    chunk16 seen = chunk16::none();
    for (std::size_t column = 0; column < columns; ++column) {
        o = keys_.put(o, column);
        char* const cell = o;
        const char* stop = stops.next();
        if (stop == p && *p == '"' && quotes) {
            for (++p;; p = stop + 1) {
                stop = stops.next();
                if (stop == nullptr) return nullptr;
                o = copy_chunks(p, stop, o, seen);
                if (*stop == '"') {
                    p = stop + 1;
                    stop = stops.next();
                    if (stop != p || *stop != '"') break;
                } else if (*stop != separator) {
                    if (has_stray_quotes()) return nullptr;
                    has_extra_lines_ = true;
                } else if (separator == '\t') {
                    return nullptr;  // for check_quoted
                }
                o = put_escaped(o, *stop);
            }
            if (stop != p) return nullptr;
        } else {
            for (;; stop = stops.next()) {
                if (stop == nullptr) return nullptr;
                o = copy_chunks(p, stop, o, seen);
                if (*stop == separator || *stop == delimiter || *stop == '\r') break;
                o = put_escaped(o, *stop);
                p = stop + 1;
            }
        }
        if (*cell == formula_prefix && dialect_.escape_formulas) [[unlikely]]  // a chunk was copied even for an empty cell
            o = unescape_formula(cell, o);
        if (keys_.type(column) != csv_type::text) {
            if (keys_.type(column) == csv_type::dropped && o != cell) return nullptr;
            o = typed(cell, o, column);
            if (o == nullptr) return nullptr;
        }
        p = stop + 1;
        if (*stop == separator) continue;
        if (*stop == '\r' && delimiter == '\n' && stops.next() == p) stop = p++;
        if (*stop != delimiter || column + 1 != columns) return nullptr;
        if (seen.high() != 0 && !base::is_utf8({row.data(), stop})) return nullptr;
        out.at = keys_.finish(o);
        return p;
    }
    return nullptr;
}

csv_reader::progress csv_reader::convert(std::string_view row, bool at_end, output_room& out) {
    const char* const end = row.data() + row.size();
    if (out.left() < most_room(0)) return {step::full, row.data()};
    if (dialect_.quote.value_or('"') == '"' && static_cast<unsigned char>(dialect_.delimiter) < 0x20 && !dialect_.trim &&
        !dialect_.any_line_end) {
        if (const char* const next = was_ragged_ ? nullptr : convert_regular(row, out)) return {step::whole, next};
        return convert(row.data(), end, at_end, out, stops_with_one(separator()), json_stops{});
    }
    return convert(row.data(), end, at_end, out, stops_with_two(separator(), dialect_.delimiter),
                   stops_with_one(dialect_.quote.value_or('"')));
}

char* csv_reader::typed(char* cell, char* end, std::size_t column) const noexcept {
    const csv_type type = keys_.type(column);
    if (type == csv_type::dropped) return cell;
    for (const std::string& marker : null_cells_)
        if (marker == std::string_view(cell, end)) end = cell;
    return make_value(cell, end, type, dialect_.decimal_mark);
}

void csv_reader::note_wrong(std::string why, std::size_t at) {
    why_wrong_ = std::move(why);
    wrong_at_ = at;
}

// Whether the quote at the start of `rest` is closed on its line, at the end of a field.
bool csv_reader::encloses_field(std::string_view rest) const noexcept {
    for (std::size_t at = 1; at < rest.size() && !is_line_end(rest[at]); ++at) {
        if (rest[at] != rest.front()) continue;
        if (++at == rest.size()) return true;
        if (rest[at] != rest.front()) return rest[at] == separator() || rest[at] == '\r' || is_line_end(rest[at]);
    }
    return false;
}

// A quote that was never closed swallows rows up to the next opening quote, after which text follows.
csv_reader::quoting csv_reader::check_quoted(std::string_view quoted, std::string_view rest, std::size_t column, std::size_t at) {
    const auto after = std::ranges::find_if(rest, [this](char byte) { return byte == separator() || !is_space_or_tab(byte); });
    rest.remove_prefix(static_cast<std::size_t>(after - rest.begin()));
    const bool has_text =
        !rest.empty() && rest.front() != separator() && !is_line_end(rest.front()) && rest != "\r" && !rest.starts_with("\r\n");
    const bool has_tabs = separator() == '\t' && quoted.find('\t') != std::string_view::npos;
    if (!has_text && !has_tabs) return quoting::regular;
    if (std::ranges::none_of(quoted, [this](char byte) { return is_line_end(byte) && (byte == '\n' || byte == '\r'); }))
        return has_text ? quoting::doubtful : quoting::regular;
    if (!has_text) return quoting::doubtful;
    note_wrong(sdk::join("the quote that opens field ", column + 1,
                         " is not closed on its line, and text follows the next quote. Close it, or set `csv.quote: none`"),
               at);
    return quoting::merged_rows;
}

void csv_reader::note_mismatch(std::size_t fields) {
    const bool may_follow_titles = dialect_.header && fields > keys_.count();
    note_wrong(sdk::join("the row has ", fields, " fields instead of ", keys_.count(), ", and `on_unknown_field` is `reject`",
                         may_follow_titles ? ". If a title was taken for the header, set `csv.skip_rows`" : ""),
               0);
}

void csv_reader::note_wrong_type(std::string_view cell, std::size_t column) {
    const csv_type type = keys_.type(column);
    const std::string_view expected = type == csv_type::boolean   ? "a boolean (true, false, 1 or 0)"
                                      : type == csv_type::integer ? "an integer"
                                                                  : "a number";
    const bool has_digits = cell.find_first_of("0123456789") != std::string_view::npos;
    const bool has_mark = has_digits && type != csv_type::boolean && cell.find_first_of(".,") != std::string_view::npos;
    const std::string hint =
        has_mark     ? sdk::join("; `csv.decimal_mark` is \"", dialect_.decimal_mark, "\", and thousands separators are not accepted")
        : has_digits ? ""
                     : "; if it marks a missing value, list it in `csv.null_values`";
    note_wrong(sdk::join("\"", excerpt(cell), "\" in column '", excerpt(dialect_.columns[column]), "' is not ", expected, hint), 0);
}

std::string_view csv_reader::unknown_column() const noexcept {
    for (const auto& [name, type] : dialect_.types)
        if (std::find(dialect_.columns.begin(), dialect_.columns.end(), name) == dialect_.columns.end()) return name;
    return {};
}

void csv_reader::take_header(std::string_view row) {
    if (row.ends_with('\r') && dialect_.delimiter == '\n') row.remove_suffix(1);
    if (!dialect_.separator) dialect_.separator = guess_separator(row, dialect_.quote);
    std::vector<bool> dropped;
    if (dialect_.columns.empty()) {
        dialect_.columns = csv_fields(row, dialect_);
        has_invalid_header_ = !base::is_utf8(row) || row.contains('\0');
        for (std::string& name : dialect_.columns) {
            if (!dialect_.trim && !name.empty() && (is_space_or_tab(name.front()) || is_space_or_tab(name.back())))
                oddities_ |= padded_name;
            dropped.push_back(name.empty());
            if (dialect_.escape_formulas && has_formula_prefix(name)) name.erase(0, 1);
        }
        const auto unnamed = static_cast<std::size_t>(std::count(dropped.begin(), dropped.end(), true));
        if (!dialect_.drop_empty || unnamed == dropped.size()) dropped.clear();
        if (unnamed > 0 && !dialect_.drop_empty) oddities_ |= empty_parts;
        const std::vector<std::string> written = dialect_.columns;
        make_unique(dialect_.columns);
        for (std::size_t i = 0; i < written.size(); ++i)
            if (!written[i].empty() && written[i] != dialect_.columns[i]) oddities_ |= repeated_column;
    }
    if (!unknown_column().empty()) oddities_ |= unknown_type;
    keys_ = csv_keys(dialect_, dropped);
    wants_header_ = false;
    if (dialect_.header) keep_header(row);
    classify_first_bytes();
}

void csv_reader::keep_header(std::string_view row) {
    header_ = row;
    lacks_titles_ = !titles_.empty();
    if (dialect_.keep_all_rows) return;
    starts_name_.at(static_cast<unsigned char>(base::utf8_mark.bytes.front())) = true;
    for (std::size_t at = 0; at < row.size(); ++at)
        if (at == 0 || row[at - 1] == separator()) starts_name_.at(static_cast<unsigned char>(row[at])) = true;
}

// A single name can also be a value, and so can numbers, such as the names `0,1,2` that pandas gives by default.
csv_reader::row_kind csv_reader::note_repetition(bool is_header) {
    if (is_header && lacks_titles_) oddities_ |= other_titles;
    lacks_titles_ = is_header && !titles_.empty();
    const auto is_digit_or_syntax = [this](char byte) {
        return (byte >= '0' && byte <= '9') || byte == separator() || byte == dialect_.quote;
    };
    const bool may_be_data = keys_.count() == 1 || (is_header && std::ranges::all_of(header_, is_digit_or_syntax));
    return may_be_data ? row_kind::repeated_or_data : row_kind::repeated;
}

std::optional<std::size_t> csv_reader::take_header_of(std::string_view start) {
    if (!wants_header_) return 0;
    const std::size_t all = start.size();
    const bool returns = dialect_.delimiter == '\n';
    while (!start.empty() && (is_line_end(start.front()) || (returns && start.starts_with("\r\n")))) start.remove_prefix(1);
    const std::optional<std::size_t> end = row_end().find(start);
    if (!end) return std::nullopt;
    take_header(start.substr(0, *end));
    return dialect_.header ? all - start.size() + *end + 1 : 0;
}

std::string_view csv_reader::without_line_end(std::string_view row) const noexcept {
    if (is_line_end(row.back())) row.remove_suffix(1);
    if (row.ends_with('\r') && dialect_.delimiter == '\n') row.remove_suffix(1);
    return row;
}

// `row` has its line end.
csv_reader::row_kind csv_reader::kind_of(std::string_view row) {
    row = without_line_end(row);
    if (!dialect_.keep_all_rows) {
        const std::string_view line = base::without_byte_order_mark(row);  // each of several concatenated files can have one
        const bool is_header = repeats_header(line, header_, dialect_);
        if (is_header || std::ranges::contains(titles_, line)) return note_repetition(is_header);
    }
    const auto is_blank = [this](char byte) { return byte == separator() || is_space_or_tab(byte) || byte == '\r'; };
    if (keys_.count() < 2 || !std::ranges::all_of(row, is_blank)) return row_kind::data;
    if (dialect_.drop_empty || !row.contains(separator())) return row_kind::blank;
    const bool has_values = !dialect_.trim && row.find_first_not_of(std::string{separator(), '\r'}) != std::string_view::npos;
    if (!dialect_.keep_all_rows && !has_values) return row_kind::empty;
    oddities_ |= empty_parts;
    return row_kind::data;
}

// None: the next line is no comment. One that is too long is an error, as any row is.
std::optional<look> csv_reader::next_comment(std::string_view unread, bool at_end) {
    if (skipped_ > 0 || (dialect_.comment.empty() && !dialect_.has_directives)) return std::nullopt;
    std::size_t begin = 0;
    while (begin < unread.size() && (is_line_end(unread[begin]) || (dialect_.delimiter == '\n' && unread.substr(begin, 2) == "\r\n")))
        ++begin;
    const std::string_view rest = unread.substr(begin), text = base::without_byte_order_mark(rest);
    const bool is_comment =
        (!dialect_.comment.empty() && text.starts_with(dialect_.comment)) || (dialect_.has_directives && text.starts_with('#'));
    if (!is_comment) return std::nullopt;
    const auto line_end = std::ranges::find_if(rest, [this](char byte) { return is_line_end(byte); });
    const bool is_whole = line_end != rest.end();
    const std::size_t size = static_cast<std::size_t>(line_end - rest.begin()) + (is_whole ? 1 : 0);
    if (size > longest_) return std::nullopt;
    cut_ = false;
    return is_whole || at_end ? look{found::record, begin, size, begin + size} : look{found::more, 0, 0, begin};
}

// For a row that may be the header or be skipped.
look csv_reader::next_unusual(std::string_view unread, bool at_end, output_room& out) {
    char* const before = out.at;
    for (std::size_t passed = 0;;) {
        const unsigned of_this_row = oddities_of_cells & ~oddities_;
        const bool wanted_header = wants_header_;
        const std::optional<look> comment = next_comment(unread.substr(passed), at_end);
        look row = comment ? *comment : next_row(unread.substr(passed), at_end, out);
        row.begin += passed;
        row.taken += passed;
        const bool is_row = !comment && (row.what == found::record || row.what == found::wrong_type);
        if (is_row ? row.begin > 0 : row.taken > 0) has_extra_lines_ = true;
        if (wanted_header && !wants_header_) {
            passed = row.taken;
            continue;
        }
        if (!is_row) return row;
        const row_kind kind = kind_of(unread.substr(row.begin, row.size));
        if (kind == row_kind::data && !has_invalid_header_) return row;
        oddities_ &= ~of_this_row;
        out.at = before;
        has_extra_lines_ = true;
        if (kind == row_kind::blank) {
            passed = row.taken;
        } else if (kind == row_kind::data) {
            note_wrong("the header is not UTF-8", 0);
            return {found::wrong_type, row.begin, row.size, row.taken};
        } else if (kind == row_kind::repeated_or_data) {
            note_wrong(sdk::join("the row repeats the header of a file with ", keys_.count() == 1 ? "one column" : "numbers as names",
                                 ". If it is data, set `csv.keep_all_rows: true`"),
                       0);
            return {found::wrong_type, row.begin, row.size, row.taken};
        } else {
            oddities_ |= skipped_row;
            return {found::record, row.begin, row.size, row.taken};
        }
    }
}

look csv_reader::next_row(std::string_view unread, bool at_end, output_room& out) {
    std::size_t begin = 0;
    if (!cut_) {
        // A row of nothing but its line end is no record.
        for (;;) {
            const std::string_view rest = unread.substr(begin);
            if (rest.empty()) return {found::more, 0, 0, begin};
            if (is_line_end(rest.front())) {
                ++begin;
            } else if (rest.front() == '\r' && dialect_.delimiter == '\n' && rest.size() == 1) {
                return {found::more, 0, 0, at_end ? unread.size() : begin};
            } else if (rest.front() == '\r' && dialect_.delimiter == '\n' && rest[1] == '\n') {
                begin += 2;
            } else {
                break;
            }
        }
        if (!wants_header_) {
            char* const before = out.at;
            const progress row = convert(unread.substr(begin), at_end, out);
            const auto behind = static_cast<std::size_t>(row.at - unread.data());
            if (row.ended == step::full) return {found::no_room, begin, unread.size() - begin, begin};
            if (row.ended != step::cut) {
                if (behind - begin > longest_) {
                    out.at = before;
                    return {found::too_long, begin, behind - begin, behind};
                }
                return {row.ended == step::wrong ? found::wrong_type : found::record, begin, behind - begin, behind};
            }
        }
        cut_ = true;
        end_of_cut_row_ = row_end();
    }
    return next_by_its_end(unread, begin, at_end, out);
}

look csv_reader::next_by_its_end(std::string_view unread, std::size_t begin, bool at_end, output_room& out) {
    const std::string_view rest = unread.substr(begin);
    const std::optional<std::size_t> delimiter = end_of_cut_row_.find(rest);
    if (!delimiter && !at_end) {
        if (skipped_ + rest.size() <= longest_) return {found::more, 0, 0, begin};
        const std::size_t earlier = std::exchange(skipped_, skipped_ + rest.size());
        end_of_cut_row_.forget_searched();
        return {found::too_much, begin, skipped_, unread.size(), earlier};
    }
    const std::size_t size = delimiter ? *delimiter + 1 : rest.size();
    const look whole{found::record, begin, skipped_ + size, begin + size, skipped_};
    const auto instead = [&](found what) {
        cut_ = false;
        skipped_ = 0;
        look other = whole;
        other.what = what;
        return other;
    };
    if (whole.size == 0) return instead(found::more);
    if (!delimiter && end_of_cut_row_.inside_quotes()) return instead(found::open_quote);
    if (whole.size > longest_) return instead(found::too_long);
    if (wants_header_) {
        cut_ = false;
        take_header(rest.substr(0, delimiter.value_or(rest.size())));
        return {found::more, 0, 0, dialect_.header ? begin + size : begin};  // next_unusual() goes on with the first row
    }
    const progress row = convert(rest.substr(0, size), true, out);
    if (row.ended == step::full) return {found::no_room, begin, size, begin};
    return instead(row.ended == step::wrong ? found::wrong_type : found::record);
}

}  // namespace mqb::formats
