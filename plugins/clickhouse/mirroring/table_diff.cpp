#include "table_diff.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

// As a JSON object.
std::string key_text(const stored_table& work) { return sdk::join("formatRowNoNewline('JSONEachRow', ", quoted_names(work.key), ')'); }

// Values are compared as text, so that a wider type or a NaN is no difference.
std::string hashed_rows(const stored_table& work, const stored_table& table) {
    std::string hashes;
    for (const stored_column& column : work.columns)
        add_to_list(hashes,
                    sdk::join("sipHash64(toString(tuple(", table.find(column.name) != nullptr ? quoted_name(column.name) : "NULL", ")))"));
    const bool has_key = std::ranges::all_of(work.key, [&](const std::string& name) { return table.find(name) != nullptr; });
    return sdk::join("SELECT ", key_text(has_key ? work : table), " AS _mqb_key, [", hashes, "] AS _mqb_hashes, ", &table == &work ? 1 : 0,
                     " AS _mqb_is_source FROM ", table.current_rows());
}

}  // namespace

std::string table_diff::keys_where(std::string_view condition) const {
    return sdk::join("(SELECT row_key FROM ", name_.sql(), " FINAL WHERE ", condition, ')');
}

// An aggregation can spill to disk.
void table_diff::find(const stored_table& work, const stored_table* target, const table_diff* earlier) const {
    drop();
    database_.execute(sdk::join(
        "CREATE TABLE ", name_.sql(), " (row_key String, in_source UInt64, in_target UInt64, ",
        "changed Array(String), forgotten UInt8, version UInt8) ENGINE = ReplacingMergeTree(version, forgotten) ORDER BY row_key"));
    std::string names;
    for (const stored_column& column : work.columns) add_to_list(names, quoted_string(column.name));
    std::string rows = hashed_rows(work, work);
    if (target != nullptr) rows += sdk::join(" UNION ALL ", hashed_rows(work, *target));
    const std::string filter = earlier != nullptr ? " WHERE _mqb_key IN " + earlier->keys_where("1") : "";
    database_.execute(sdk::join("INSERT INTO ", name_.sql(),
                                " SELECT _mqb_key, countIf(_mqb_is_source) AS in_source, count() - in_source AS in_target, ",
                                "arrayFilter((name, bits) -> bits != 0 AND in_source = in_target, [", names,
                                "], groupBitXorForEach(_mqb_hashes)) AS changed, 0, 0 FROM (", rows, ')', filter,
                                " GROUP BY _mqb_key HAVING in_source != in_target OR notEmpty(changed)"));
}

void table_diff::forget(const stored_table& keys) const {
    database_.execute(
        sdk::join("INSERT INTO ", name_.sql(), " (row_key, forgotten, version) SELECT ", key_text(keys), ", 1, 1 FROM ", keys.name.sql()));
}

void table_diff::forget_all() const { database_.execute("TRUNCATE TABLE " + name_.sql()); }

mirror::difference_counts table_diff::counts() const {
    const text_rows result =
        database_.scan(sdk::join("SELECT countIf(in_target = 0), sumIf(in_target - in_source, in_target > in_source), ",
                                 "countIf(in_target = in_source) FROM ", name_.sql(), " FINAL"));
    const std::vector<std::string>& row = result.at(0);
    return {.missing = count_in(row.at(0)), .extra = count_in(row.at(1)), .different = count_in(row.at(2))};
}

std::vector<mirror::row_difference> table_diff::list(bool includes_extra_rows) const {
    using kind = mirror::row_difference::kind;
    const text_rows rows = database_.scan(sdk::join("SELECT toValidUTF8(row_key), in_source, in_target, toJSONString(changed) FROM ",
                                                    name_.sql(), " FINAL", includes_extra_rows ? "" : " WHERE in_target <= in_source",
                                                    " ORDER BY length(row_key), row_key LIMIT ", mirror::pass_result::max_listed_rows));
    std::vector<mirror::row_difference> listed;
    for (const std::vector<std::string>& row : rows) {
        mirror::row_difference& difference = listed.emplace_back();
        difference.key = row.at(0);
        if (row.at(2) != "0") difference.what = row[1] == row[2] ? kind::different : kind::extra;
        const sdk::json_value names = sdk::parse_json(row.at(3));
        for (const sdk::json_value& name : names.items) difference.columns.push_back(name.text);
    }
    return listed;
}

std::vector<std::string> table_diff::extra_keys(std::size_t max_keys) const {
    const text_rows rows = database_.scan(sdk::join("SELECT toValidUTF8(row_key) FROM ", keys_where("in_target > in_source"),
                                                    " ORDER BY length(row_key), row_key LIMIT ", max_keys));
    std::vector<std::string> keys;
    keys.reserve(rows.size());
    for (const std::vector<std::string>& row : rows) keys.push_back(row.at(0));
    return keys;
}

std::string table_diff::rows_to_save(const stored_table& work, const mirror::repair_plan& plan) const {
    const std::string_view extra = plan.saves_extra ? "in_source = 0" : "0";
    const std::string_view different = plan.saves_different ? "in_source != 0" : "0";
    return sdk::join(key_text(work), " IN ", keys_where(sdk::join(extra, " OR ", different)));
}

void table_diff::repair(const stored_table& work, const stored_table& target, const mirror::repair_plan& plan) const {
    const std::uint64_t version = unused_version(database_, target);
    const auto copy = [&](const stored_table& from, const std::string& columns, int mark, std::string_view condition) {
        database_.execute(sdk::join("INSERT INTO ", target.name.sql(), " (", columns, ", ",
                                    quoted_names({target.version, target.deletion_mark}), ") SELECT ", columns, ", ", version, ", ", mark,
                                    " FROM ", from.current_rows(), " WHERE ", key_text(work), " IN ", keys_where(condition)));
    };
    std::string names;
    for (const stored_column& column : work.columns) add_to_list(names, quoted_name(column.name));
    copy(work, names, 0, plan.overwrites ? "in_source != 0" : "in_target = 0");
    if (plan.deletes) copy(target, quoted_names(target.key), 1, "in_source = 0");
}

}  // namespace mqb::clickhouse::mirroring
