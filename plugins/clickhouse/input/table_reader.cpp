#include "table_reader.hpp"

#include "types/row_types.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::clickhouse {

namespace {

constexpr std::chrono::seconds census_period{10};
constexpr std::size_t preferred_page_bytes = 4 << 20;

std::uint64_t take_number(std::string_view& text, char separator) {
    const auto number = sdk::broker::number_in<std::uint64_t>(take_until(text, separator));
    if (!number) throw sdk::disconnected("the server's result is malformed");
    return number.value();
}

std::optional<std::string> take_cursor_value(std::string_view& line) {
    const std::string_view json = take_until(line, '\t');
    if (json == "null") return {};
    if (!sdk::is_utf8(json)) throw sdk::bad_config("cursor_column: a value is not UTF-8; choose another column");
    return sdk::parse_json(json).text;
}

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

}  // namespace

table_reader::table_reader(sdk::host_ref host, const config& settings, query_function query, position start, bool needs_final)
    : host_(host), table_(settings.table.text), query_(std::move(query)),
      queries_(settings, first_line(query_(table_queries::cursor_type(settings)).value_or("")), needs_final), position_(std::move(start)),
      has_iso_times_(settings.select_parameters()["date_time_output_format"] == "iso") {
    query_(queries_.page(mark(), 0));  // fails now if a column or a permission is missing
    if (settings.source_types) refresh_types();
}

// Returns whether they have changed.
bool table_reader::refresh_types() {
    std::optional<std::string> description = query_(queries_.description());
    if (!description) throw sdk::bad_config("the description of the table ", table_, " is larger than max_response_bytes");
    if (description == description_) return false;
    notation_ = row_notation(parse_description(description.value()), has_iso_times_);
    description_ = std::move(description).value();
    return true;
}

std::array<std::uint64_t, 3> table_reader::query_numbers(const statement& query) const {
    const std::string result = query_(query).value_or("");
    std::string_view rest = result;
    return {take_number(rest, '\t'), take_number(rest, '\t'), take_number(rest, '\n')};
}

void table_reader::read_page() {
    for (; page_rows_ > 0; page_rows_ /= 2) {
        std::optional<std::string> result = query_(queries_.page(mark(), page_rows_));
        if (!result) continue;
        page_ = std::move(result).value();
        return;
    }
    throw sdk::bad_config("a row of the table ", table_, " is larger than max_response_bytes");
}

table_reader::group_state table_reader::inspect_group() const {
    if (mark().rows == 0) return {};
    const auto [rows, lower_hash_sum, copies] = query_numbers(queries_.group(mark()));
    const std::uint64_t hash_sum = lower_hash_sum + mark().hash * std::min(copies, mark().copies);
    return {.has_changed = hash_sum != mark().hash_sum,
            .has_last_row = copies > 0,
            .is_rewritten = copies == 0 && rows >= mark().rows,
            .is_gone = rows == 0};
}

// False if the position has moved back.
bool table_reader::verify_position() {
    const group_state group = inspect_group();
    const auto now = std::chrono::steady_clock::now();
    if (!group.has_changed && now < next_census_) return true;
    next_census_ = now + census_period;

    const auto [table, columns, rows_below] = query_numbers(queries_.census(mark()));
    row_mark next = mark();
    const std::string value = next.value.value_or("");
    // A replica can have another UUID, but it has the same rows.
    const bool is_recreated = next.value && next.table != 0 && table != next.table && !group.has_last_row;
    if (is_recreated) {
        sdk::broker::report_gap(host_,
                                sdk::join("the table ", table_,
                                          " was replaced; unread rows of the old table are lost, and the new one is read from its start"));
        next = {};
    } else if (group.is_rewritten && columns == next.columns) {
        sdk::broker::report_gap(host_, sdk::join("the table ", table_, " was updated or restored: its row at the cursor value ", value,
                                                 " has changed; changed rows with lower values are not read"));
    } else if (rows_below > next.rows_below.value_or(rows_below)) {
        const auto missed = static_cast<std::int64_t>(rows_below - next.rows_below.value());
        sdk::broker::report_gap(host_,
                                sdk::join(missed, " rows of the table ", table_,
                                          " are not read, because they appeared with a cursor value that is null or below ", value,
                                          "; for a timestamp, set min_age"),
                                missed);
    } else if (group.is_gone && page_.empty() && rows_below > 0 && rows_below != next.rows_below) {
        sdk::broker::report_gap(host_, sdk::join("the table ", table_, " now ends below the cursor value ", value,
                                                 "; if it was reloaded or restored, reset the checkpoint to read its rows"));
    }
    if (group.has_changed) next.rewind_group();
    next.table = table;
    next.columns = columns;
    next.rows_below = rows_below;
    position_.move_to(next);
    return !group.has_changed && !is_recreated;
}

bool table_reader::fetch(std::deque<row>& rows, bool drains) {
    read_page();
    if (!notation_.empty() && !page_.empty() && refresh_types()) return false;
    std::vector<row> candidates;
    row_mark end = mark();
    for (std::string_view rest = page_; !rest.empty();) {
        std::string_view line = take_until(rest, '\n');
        const std::optional<std::string> value = take_cursor_value(line);
        end.advance(value, take_number(line, '\t'));
        candidates.push_back({line, end});
    }
    const bool is_last_page = candidates.size() < page_rows_;
    if (!is_last_page && page_.size() < preferred_page_bytes) page_rows_ = std::min(2 * page_rows_, max_page_rows);
    if (is_last_page && drains) next_census_ = {};
    const bool ends_group = is_last_page || end.value != mark().value;
    if (ends_group && !verify_position()) return false;

    row_mark next = mark();  // the census may have corrected it
    for (const row& candidate : candidates) {
        next.advance(candidate.mark.value, candidate.mark.hash);
        if (position_.move_to(next)) rows.push_back({candidate.json, next});
    }
    return is_last_page;
}

}  // namespace mqb::clickhouse
