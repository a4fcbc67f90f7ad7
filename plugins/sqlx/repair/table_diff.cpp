#include "table_diff.hpp"

#include "syntax.hpp"

#include <set>

namespace mqb::sqlx::repair {

namespace {

std::uint64_t count_in(std::string_view cell) { return broker::number_in<std::uint64_t>(cell).value_or(0); }

bool has_unique_index(const table_description& table, columns key) {
    return std::ranges::any_of(table.unique_keys, [&](const std::vector<std::string>& names) {
        const auto is_named = [&](const column& member) { return std::ranges::count(names, member.name) != 0; };
        return names.size() == key.size() && std::ranges::all_of(key, is_named);
    });
}

// Empty if one is missing.
std::vector<column> columns_named(columns all, std::span<const std::string> names) {
    std::vector<column> named;
    for (const std::string& name : names) {
        const auto found = std::ranges::find(all, name, &column::name);
        if (found == all.end()) return {};
        named.push_back(*found);
    }
    return named;
}

// `rows` is the table as it follows FROM.
bool identifies_rows(connection& database, const table_description& table, std::string_view rows, columns key) {
    const auto has_row = [&](const std::string& clauses) {
        return !run_once(database, sdk::join("SELECT 1 FROM ", rows, clauses, " LIMIT 1")).empty();
    };
    if (key.empty()) return false;
    for (const column& member : key)
        if (member.is_nullable && has_row(sdk::join(" WHERE ", database.language.quote(member.name), " IS NULL"))) return false;
    if (has_unique_index(table, key)) return true;
    return !has_row(sdk::join(" GROUP BY ", syntax::of(database.language).list("", key), " HAVING count(*) > 1"));
}

// Collects the results of queries that select the suspects' own four columns, and then the identity.
class difference_list {
public:
    explicit difference_list(const table_pair& tables) : tables_(tables) {}

    // False: it is full.
    bool add(values row) {
        constexpr std::size_t max_bytes = 256 << 10;
        if (listed_.size() >= mirror::pass_result::max_listed_rows || bytes_ >= max_bytes) return false;
        if (!seen_.insert(content_id(row[0].data)).second) return true;
        mirror::row_difference& difference = listed_.emplace_back();
        const std::uint64_t in_source = count_in(row[1].data);
        const std::uint64_t in_target = count_in(row[2].data);
        if (in_source < in_target) difference.what = mirror::row_difference::kind::extra;
        if (in_source == in_target) difference.what = mirror::row_difference::kind::different;
        for (std::size_t index = 0; index < row[3].data.size(); ++index)
            if (row[3].data[index] == '1') difference.columns.push_back(tables_.compared.at(index).name);
        difference.key = encode_identity(row.subspan(4));
        bytes_ += difference.key.size();
        return true;
    }

    std::vector<mirror::row_difference> take() { return std::move(listed_); }

private:
    std::string_view encode_identity(values cells) {
        constexpr std::size_t max_cell_bytes = 4096;
        encoder_.clear();
        for (std::size_t index = 0; index < cells.size(); ++index) {
            const std::size_t size = cells[index].data.size();
            const std::string summary = sdk::join('(', size, " bytes)");
            encoder_.add(tables_.identity()[index].name, size > max_cell_bytes ? value{type::text, summary} : cells[index]);
        }
        return encoder_.finish();
    }

    const table_pair& tables_;
    std::vector<mirror::row_difference> listed_;
    std::set<std::array<std::uint8_t, 16>> seen_;
    row_encoder encoder_;
    std::size_t bytes_ = 0;
};

}  // namespace

table_diff::table_diff(connection& database, const table_description& target, work_table work, const std::string& scope,
                       std::span<const std::string> former_key)
    : database_(database), tables_{target, {}} {
    const syntax& sql = syntax::of(database.language);
    work.fit(database, target, {});
    tables_.work = work.description();
    tables_.target_rows = (sql.language.can_have_heirs(database, target) ? "ONLY " : "") + target.sql_name;
    tables_.suspects = companion_name(sql.language, tables_.work.location, suspects_suffix);
    for (const column& member : target.columns)
        if (!member.is_generated && std::ranges::count(tables_.work.columns, member.name, &column::name) != 0)
            tables_.compared.push_back(member);
    choose_key(former_key);

    const std::string id = sdk::join("mqb_id ", sql.text.digest_type, " PRIMARY KEY");
    create_companion(database, tables_.suspects, work.life(), {id, "mqb_source BIGINT", "mqb_target BIGINT", "mqb_columns TEXT"},
                     tables_.key);
    analyze_table(database, tables_.work.sql_name);
    work_rows_ = count_in(run_once(database, "SELECT count(*) FROM " + tables_.work.sql_name).at(0).at(0));
    const std::string condition = scope.empty() ? "1 = 1" : scope;
    if (tables_.key.empty())
        compare_multisets(condition);
    else
        compare_by_key(condition);
    analyze_table(database, tables_.suspects);
}

void table_diff::choose_key(std::span<const std::string> former_key) {
    const table_description& work = tables_.work;
    std::vector<column> key = columns_named(tables_.compared, work.primary_key);
    if (!identifies_rows(database_, tables_.target, tables_.target_rows, key)) {
        key = columns_named(tables_.compared, former_key);
        if (!identifies_rows(database_, tables_.target, tables_.target_rows, key)) return;
        if (!identifies_rows(database_, work, work.sql_name, columns_named(work.columns, former_key))) return;
        if (!has_unique_index(work, key)) run_once(database_, database_.language.parent_index_ddl(work, former_key));
    }
    tables_.key = std::move(key);
}

// MySQL cannot use a temporary table twice in a statement. A running route can make a row differ in both statements.
void table_diff::compare_by_key(const std::string& scope) {
    const syntax& sql = syntax::of(database_.language);
    const columns key = tables_.key;
    const std::string& work = tables_.work.sql_name;
    const std::string insertion = sdk::join("INSERT INTO ", tables_.suspects, " SELECT ");

    const std::string is_extra = sql.list("w", key.first(1)) + " IS NULL";
    std::vector<std::string> flags;
    flags.reserve(tables_.compared.size());
    for (const column& member : tables_.compared)
        flags.push_back(sdk::join("CASE WHEN ", sql.differ({&member, 1}), " THEN '1' ELSE '0' END"));
    const std::string copies = sdk::join("CASE WHEN ", is_extra, " THEN 0 ELSE 1 END, 1");
    const std::string differing = sdk::join("CASE WHEN ", is_extra, " THEN '' ELSE ", sql.concatenation(flags), " END");
    const std::string pairs = sdk::join(tables_.target_rows, " t LEFT JOIN ", work, " w ON ", sql.same_key(key));
    run_once(database_, sdk::join(insertion, sql.digest("t", key), ", ", copies, ", ", differing, ", ", sql.list("t", key), " FROM ", pairs,
                                  " WHERE ", scope, " AND ", sql.differ(tables_.compared)));

    std::string missing = sdk::join(work, " w LEFT JOIN ", tables_.target_rows, " t ON ", sql.same_key(key), " WHERE ",
                                    sql.list("t", key.first(1)), " IS NULL");
    if (!has_unique_index(tables_.target, key)) {  // MariaDB would scan the target for each row
        const std::string names = sql.list("", key);
        const std::string both =
            sdk::join("SELECT ", names, ", 1 mqb_side FROM ", work, " UNION ALL SELECT ", names, ", 0 FROM ", tables_.target_rows);
        missing = sdk::join("(SELECT ", names, ", min(mqb_side) mqb_side FROM (", both, ") u GROUP BY ", names, ") w WHERE mqb_side = 1");
    }
    const std::string id[] = {"mqb_id"};
    run_once(database_, sdk::join(insertion, sql.digest("w", key), ", 1, 0, '', ", sql.list("w", key), " FROM ", missing,
                                  sql.language.upsert_clause(id, {})));
}

void table_diff::compare_multisets(const std::string& scope) {
    const syntax& sql = syntax::of(database_.language);
    const std::string in_source = sdk::join("SELECT ", sql.digest("w", tables_.compared), " id, 1 side FROM ", tables_.work.sql_name, " w");
    const std::string in_target =
        sdk::join("SELECT ", sql.digest("t", tables_.compared), ", 0 FROM ", tables_.target_rows, " t WHERE ", scope);
    run_once(database_, sdk::join("INSERT INTO ", tables_.suspects, " SELECT id, sum(side), sum(1 - side), '' FROM (", in_source,
                                  " UNION ALL ", in_target, ") u GROUP BY id HAVING sum(side) <> sum(1 - side)"));
}

mirror::pass_result table_diff::count() const {
    constexpr std::string_view sums =
        "SELECT sum(CASE WHEN mqb_source > mqb_target THEN mqb_source - mqb_target END), "
        "sum(CASE WHEN mqb_source < mqb_target THEN mqb_target - mqb_source END), sum(CASE WHEN mqb_source = mqb_target THEN 1 END) FROM ";
    const std::vector<std::string> row = run_once(database_, sdk::join(sums, tables_.suspects)).at(0);
    return {.rows = work_rows_, .missing = count_in(row[0]), .extra = count_in(row[1]), .different = count_in(row[2])};
}

std::vector<mirror::row_difference> table_diff::list(bool includes_extra) const {
    const syntax& sql = syntax::of(database_.language);
    difference_list listed(tables_);
    const auto add_rows = [&](const std::string& source) {
        statement query = database_.sql("SELECT mqb_id, mqb_source, mqb_target, mqb_columns, ");
        query << sql.list("t", tables_.identity()) << " FROM " << source << " LIMIT "
              << std::to_string(mirror::pass_result::max_listed_rows);
        query.has_message_values = true;
        database_.stream(query, [&](columns, values row) { return listed.add(row); });
    };
    if (!tables_.key.empty()) {
        add_rows(
            sdk::join(tables_.suspects, " t", includes_extra ? "" : " WHERE mqb_source > 0", " ORDER BY ", sql.list("t", tables_.key)));
    } else if (!tables_.compared.empty()) {
        const std::string suspects =
            sdk::join(" t", sql.text.ordered_join, tables_.suspects, " s ON mqb_id = ", sql.digest("t", tables_.compared));
        add_rows(sdk::join(tables_.work.sql_name, suspects, " WHERE mqb_source > mqb_target"));
        if (includes_extra) add_rows(sdk::join(tables_.target_rows, suspects, " WHERE mqb_source < mqb_target"));
    }
    return listed.take();
}

std::vector<std::string> table_diff::extra_keys(std::size_t max_keys) const {
    const std::string key = syntax::of(database_.language).list("t", tables_.key);
    statement query = database_.sql(sdk::join("SELECT mqb_id, mqb_source, mqb_target, mqb_columns, ", key, " FROM ", tables_.suspects,
                                              " t WHERE mqb_source = 0 ORDER BY ", key, " LIMIT ", max_keys));
    query.has_message_values = true;
    difference_list listed(tables_);
    database_.query(query, [&](columns, values row) { listed.add(row); });
    std::vector<std::string> keys;
    for (mirror::row_difference& row : listed.take()) keys.push_back(std::move(row.key));
    return keys;
}

// The upsert is one lookup for each change on every server.
void table_diff::excuse(const table_description& changed) {
    const syntax& sql = syntax::of(database_.language);
    const std::string id[] = {"mqb_id"};
    const std::string cleared[] = {"mqb_columns"};
    run_once(database_, sdk::join("INSERT INTO ", tables_.suspects, " (mqb_id) SELECT DISTINCT ", sql.digest("w", tables_.identity()),
                                  " FROM ", changed.sql_name, " w WHERE 1 = 1", sql.language.upsert_clause(id, cleared)));
    run_once(database_, sdk::join("DELETE FROM ", tables_.suspects, " WHERE mqb_columns IS NULL"));
}

void table_diff::intersect(const table_diff& earlier) {
    if (tables_.identity() != earlier.tables_.identity()) return;
    run_once(database_, sdk::join("DELETE FROM ", tables_.suspects, " WHERE NOT EXISTS (SELECT 1 FROM ", earlier.tables_.suspects,
                                  " s WHERE s.mqb_id = ", tables_.suspects, ".mqb_id)"));
}

}  // namespace mqb::sqlx::repair
