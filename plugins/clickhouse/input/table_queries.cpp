#include "table_queries.hpp"

#include "types/column_type.hpp"

namespace mqb::clickhouse {

namespace {

template <class... Parts>
statement query_at(const row_mark& mark, const Parts&... parts) {
    statement query{sdk::join(parts..., " FORMAT TabSeparatedRaw")};
    if (mark.value) query.bind("last", mark.value.value());
    return query;
}

std::string row_as_json(std::string_view columns) { return sdk::join("formatRowNoNewline('JSONEachRow', ", columns, ')'); }

}  // namespace

statement table_queries::cursor_type(const config& settings) {
    return query_at({}, "SELECT toTypeName(any(", quoted_name(settings.cursor_column), ")) FROM ", settings.quoted_table(), " WHERE 0");
}

statement table_queries::merging_engine(const config& settings) {
    const auto [database, name] = settings.table_parts();
    return query_at({},
                    "SELECT engine FROM system.tables WHERE database = ", database.empty() ? "currentDatabase()" : quoted_string(database),
                    " AND name = ", quoted_string(name),
                    " AND match(engine, '(Replacing|Collapsing|Summing|Aggregating|Coalescing)MergeTree') AND NOT getSetting('final')");
}

table_queries::table_queries(const config& settings, std::string_view cursor_type_name, bool needs_final)
    : table_(settings.quoted_table() + (needs_final ? " FINAL" : "")), cursor_(quoted_name(settings.cursor_column)),
      columns_(settings.quoted_selection()), row_hash_(sdk::join("sipHash64(", row_as_json(columns_), ')')) {
    std::tie(database_, table_name_) = settings.table_parts();
    const column_type type = parse_type(cursor_type_name, {});
    const bool is_time = type.kind == type_kind::timestamp;
    const bool is_number = type.kind == type_kind::integer || type.kind == type_kind::decimal;
    if (!is_time && !is_number && type.kind != type_kind::date && type.kind != type_kind::string)
        throw sdk::bad_config("cursor_column: its type ", type.name, " is not an integer, decimal, date, timestamp or string");
    if (settings.min_age_ms != 0 && !is_time)
        throw sdk::bad_config("min_age: cursor_column must be a DateTime or DateTime64, not ", type.name);

    // A local time can occur twice, so timestamps travel in UTC.
    const std::string utc_type = type.size == 32 ? "DateTime('UTC')" : sdk::join("DateTime64(", type.scale, ", 'UTC')");
    last_value_ = is_time ? sdk::join("CAST(parseDateTime64BestEffort({last:String}, ", type.scale, ", 'UTC') AS ", utc_type, ')')
                          : sdk::join("{last:", type.name, '}');
    cursor_text_ = is_time ? "toString(_mqb_cursor, 'UTC')" : "toString(_mqb_cursor)";
    if (settings.min_age_ms != 0)
        age_condition_ = sdk::join(" AND ", cursor_, " <= subtractMilliseconds(now64(3), ", settings.min_age_ms, ')');
    is_nullable_ = type.is_nullable;
}

// The inner query sorts by the cursor alone, so that it can use the table's order and few rows are hashed.
statement table_queries::page(const row_mark& mark, std::uint64_t max_rows) const {
    const bool has_nulls = is_nullable_ && !mark.value;
    std::string condition = sdk::join(cursor_, " > ", last_value_);
    if (!mark.value)
        condition = cursor_ + " IS NOT NULL";
    else if (!mark.skips_group)
        condition = sdk::join(cursor_, " >= ", last_value_, " AND (", condition, " OR ", row_hash_, " >= ", mark.hash, ')');
    condition += age_condition_;
    if (has_nulls) condition = sdk::join('(', condition, ") OR (", cursor_, " IS NULL AND ", row_hash_, " >= ", mark.hash, ')');
    const std::string_view nulls_first = has_nulls ? " NULLS FIRST" : "";
    const std::string rows =
        sdk::join("SELECT ", has_nulls ? "toNullable(" : "assumeNotNull(", cursor_, ") AS _mqb_cursor, ", columns_, " FROM ", table_,
                  " WHERE ", condition, " ORDER BY ", cursor_, nulls_first, " LIMIT ", max_rows + mark.copies, " WITH TIES");
    return query_at(mark, "SELECT ifNull(toJSONString(", cursor_text_, "), 'null'), sipHash64(_mqb_row) AS _mqb_hash, ",
                    row_as_json("* EXCEPT _mqb_cursor"), " AS _mqb_row FROM (", rows, ") ORDER BY _mqb_cursor", nulls_first,
                    ", _mqb_hash LIMIT ", max_rows, " OFFSET ", mark.copies);
}

statement table_queries::group(const row_mark& mark) const {
    return query_at(mark, "SELECT count(), sumIf(_mqb_hash, _mqb_hash < ", mark.hash, "), countIf(_mqb_hash = ", mark.hash,
                    ") FROM (SELECT ", row_hash_, " AS _mqb_hash FROM ", table_, " WHERE ", cursor_,
                    mark.value ? " = " + last_value_ : " IS NULL", ')');
}

statement table_queries::description() const {
    return {sdk::join("DESCRIBE (SELECT ", columns_, " FROM ", table_, ") FORMAT JSONCompactEachRow")};
}

statement table_queries::census(const row_mark& mark) const {
    const std::string is_this_table =
        sdk::join("database = ", database_.empty() ? "currentDatabase()" : "{database:String}", " AND table = {table:String}");
    const std::string is_below =
        mark.value ? sdk::join(cursor_, mark.skips_group ? " <= " : " < ", last_value_, " OR ", cursor_, " IS NULL") : "0";
    statement query = query_at(mark, "SELECT (SELECT sum(sipHash64(toString(uuid))) FROM system.tables WHERE ", is_this_table,
                               "), (SELECT sum(sipHash64(name, type, position)) FROM system.columns WHERE ", is_this_table,
                               "), count() FROM ", table_, " WHERE ", is_below);
    query.bind("database", database_);
    query.bind("table", table_name_);
    return query;
}

}  // namespace mqb::clickhouse
