#include "saved_rows.hpp"

#include "syntax.hpp"

namespace mqb::sqlx::repair {

namespace {

std::string restoration_of(const dialect& language, const table_description& target, const table_description& saved) {
    const std::vector<std::string> key = saved.unique_keys.empty() ? std::vector<std::string>() : saved.unique_keys.front();
    std::vector<std::string> all;
    std::vector<std::string> quoted_key;
    std::vector<std::string> assigned;
    for (const column& member : saved.columns) {
        const column* const original = target.find(member.name);
        if (original == nullptr || original->is_generated) continue;
        all.push_back(language.quote(member.name));
        if (std::ranges::count(key, member.name) != 0)
            quoted_key.push_back(all.back());
        else if (!original->is_always_identity)
            assigned.push_back(all.back());
    }
    const std::string names = joined(all);
    std::string insertion = sdk::join("INSERT INTO ", target.sql_name, " (", names, ')', language.text.insert_override, " SELECT ", names,
                                      " FROM ", saved.sql_name);
    const auto is_its_key = [&](const std::vector<std::string>& unique) { return std::ranges::is_permutation(unique, key); };
    if (std::ranges::none_of(target.unique_keys, is_its_key)) return insertion;
    if (assigned.empty()) return sdk::join(insertion, " EXCEPT SELECT ", names, " FROM ", target.sql_name);
    return sdk::join(insertion, " WHERE true", language.upsert_clause(quoted_key, assigned));  // SQLite's grammar needs a WHERE
}

mirror::saved_table report_on(connection& database, const table_description& target, const table_id& id) {
    const table_description saved = database.require_table(id.text());
    const std::string count = run_once(database, "SELECT count(*) FROM " + saved.sql_name).at(0).at(0);
    return {.table = saved.sql_name,
            .rows = broker::number_in<std::uint64_t>(count).value_or(0),
            .restore = restoration_of(database.language, target, saved),
            .remove = "DROP TABLE " + saved.sql_name};
}

}  // namespace

saved_rows::saved_rows(connection& database, const table_description& target, std::vector<column> key, std::uint64_t time_ms)
    : database_(database), target_(target), key_(std::move(key)) {
    std::string shape = syntax::of(database.language).list("", key_);
    for (const column& member : target.columns) {
        if (member.is_generated) continue;
        stored_.push_back(member);
        shape += sdk::join('\n', member.name, ' ', member.declared_type);
    }
    id_ = {target.location.schema, mirror::saved_table_name(target.location.name, time_ms, shape)};
    sql_name_ = database.language.quote_table(id_.text());
}

bool saved_rows::exists() const { return database_.describe(id_.text()).has_value(); }

bool saved_rows::create() const {
    if (exists()) return false;
    const syntax& sql = syntax::of(database_.language);
    const bool has_primary_key = !key_.empty() && std::ranges::none_of(key_, &column::is_nullable);
    std::vector<std::string> parts;
    for (const column& member : stored_) {
        const bool is_in_key = std::ranges::count(key_, member.name, &column::name) != 0;
        parts.push_back(sdk::join(sql.language.quote(member.name), ' ', sql.type_like(member, is_in_key ? key_.size() : 0),
                                  is_in_key && has_primary_key ? " NOT NULL" : " NULL"));
    }
    if (!key_.empty()) parts.push_back(sdk::join(has_primary_key ? "PRIMARY KEY (" : "UNIQUE (", sql.list("", key_), ')'));
    run_once(database_, sdk::join("CREATE TABLE ", sql_name_, " (", joined(parts), ')', sql.language.text.table_options));
    if (!has_primary_key && !sql.text.full_identity.empty())
        run_once(database_, sdk::join("ALTER TABLE ", sql_name_, sql.text.full_identity));
    return true;
}

void saved_rows::drop() const { drop_own_table(database_, sql_name_, lifetime::durable); }

std::string saved_rows::insertion() const {
    const syntax& sql = syntax::of(database_.language);
    const std::string_view own_rows = sql.language.can_have_heirs(database_, target_) ? "ONLY " : "";
    const std::string is_new = key_.empty() ? "1 = 1" : "NOT " + contains_row();
    return insertion_of(sdk::join("SELECT ", sql.list("t", stored_), " FROM ", own_rows, target_.sql_name, " t WHERE ", is_new));
}

std::string saved_rows::insertion_of(std::string_view query) const {
    return sdk::join("INSERT INTO ", sql_name_, " (", syntax::of(database_.language).list("", stored_), ") ", query);
}

std::string saved_rows::contains_row() const {
    return sdk::join("EXISTS (SELECT 1 FROM ", sql_name_, " w WHERE ", syntax::of(database_.language).same_key(key_), ')');
}

// A row is safe only if the source has all its values, which a column of the target's own rules out.
void saved_rows::keep_differences_from(const table_description& work, columns compared) const {
    if (!exists()) return;
    const syntax& sql = syntax::of(database_.language);
    if (!key_.empty() && compared.size() == stored_.size())
        run_once(database_, sdk::join(sql.deletion(sql_name_), " WHERE EXISTS (SELECT 1 FROM ", work.sql_name, " w WHERE ",
                                      sql.same_key(key_), " AND NOT ", sql.differ(compared), ')'));
    if (run_once(database_, sdk::join("SELECT 1 FROM ", sql_name_, " LIMIT 1")).empty()) drop();
}

void saved_rows::keep_differences_from(const saved_rows& later) const {
    if (later.sql_name_ != sql_name_) keep_differences_from(database_.require_table(later.id_.text()), stored_);
}

mirror::saved_table saved_rows::report() const { return report_on(database_, target_, id_); }

std::vector<mirror::saved_table> list_saved_tables(connection& database, const table_description& target) {
    statement query = database.sql("SELECT t FROM (");
    query << syntax::of(database.language).text.tables_query
          << ") listed WHERE t LIKE 'mqb_saved_%' AND s = " << value{type::text, target.location.schema} << " ORDER BY t";
    std::vector<mirror::saved_table> tables;
    for (const auto& row : database.rows(query)) {
        if (!mirror::is_saved_table_of(target.location.name, row.at(0))) continue;
        mirror::saved_table saved = report_on(database, target, {target.location.schema, row.at(0)});
        if (saved.rows != 0) tables.push_back(std::move(saved));
    }
    return tables;
}

}  // namespace mqb::sqlx::repair
