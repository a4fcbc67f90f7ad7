#include "connection.hpp"

namespace mqb::sqlx {

void connection::submit(std::span<const statement> all) {
    transaction([&] {
        for (const statement& one : all) query(one);
    });
}

text_rows connection::rows(const statement& what) {
    text_rows all;
    query(what, [&](columns, values row) {
        all.emplace_back();
        for (const value cell : row) all.back().emplace_back(cell.data);
    });
    return all;
}

text_rows connection::optional_rows(const statement& what) {
    try {
        return rows(what);
    } catch (const sql_error& error) {
        // Neither a lock timeout nor a silent server is a refusal.
        const bool is_unanswered = error.is_excessive && error.sqlstate.empty() && error.number == 0;
        if (is_unanswered || has_sqlstate(error, "55P03")) throw;
        rows(sql("SELECT 1"));  // throws if the connection is lost
        return {};
    }
}

bool connection::stream(statement what, const stoppable_visitor& each) {
    bool wants_more = true;
    what.is_streamed = true;
    query(what, [&](columns names, values row) {
        if (wants_more) wants_more = each(names, row);
    });
    return wants_more;
}

void connection::transaction(const std::function<void()>& work) {
    execute(std::string(language.text.begin));
    try {
        work();
        execute("COMMIT");
    } catch (const sdk::failure& failed) {
        const auto* const error = dynamic_cast<const sql_error*>(&failed);
        if (failed.answer != sdk::status::disconnected || (error != nullptr && error->is_outdated)) execute("ROLLBACK");
        throw;
    }
}

namespace {

std::string advice_on_namesakes(connection& database, std::string_view name) {
    if (!database.language.traits.is_server) return {};
    const std::string folded = lower_case(table_id::parse(name).name);
    statement query =
        database.sql("SELECT concat(table_schema, '.', table_name) FROM information_schema.tables WHERE lower(table_name) = ");
    query << value{type::text, folded} << " ORDER BY 1 LIMIT 5";
    std::vector<std::string> names;
    for (const auto& row : database.rows(query)) names.push_back(broker::quoted(row.at(0)));
    return names.empty() ? "" : sdk::join("; did you mean ", joined(names, " or "), '?');
}

}  // namespace

table_description connection::require_table(std::string_view name, std::string_view advice) {
    std::optional<table_description> found = describe(name);
    if (!found)
        throw sdk::bad_config("the table ", broker::quoted(name), " does not exist",
                              advice.empty() ? advice_on_namesakes(*this, name) : "; ", advice);
    return std::move(*found);
}

table_description connection::create_table(std::string_view name, std::string_view definition, std::string_view indexed) {
    if (std::optional<table_description> found = describe(name)) return std::move(*found);
    const std::string folded = language.traits.folds_unquoted_names && !name.ends_with('"') ? lower_case(name) : std::string(name);
    const std::string table = language.quote_table(folded);
    const std::string index = language.quote(sdk::join("idx_", table_id::parse(folded).name.substr(0, 45), '_', indexed));
    const bool has_inline_index = language.traits.has_inline_indexes && !indexed.empty();
    try {
        transaction([&] {
            execute(sdk::join("CREATE TABLE IF NOT EXISTS ", table, " (", definition,
                              has_inline_index ? sdk::join(", INDEX ", index, " (", indexed, ')') : "", ')'));
            if (!indexed.empty() && !has_inline_index)
                execute(sdk::join("CREATE INDEX IF NOT EXISTS ", index, " ON ", table, " (", indexed, ')'));
        });
        created_tables.push_back(folded);
    } catch (const sql_error& failed) {
        if (failed.answer == sdk::status::disconnected || failed.answer == sdk::status::retry) throw;
        const std::string_view advice = language.creation_advice(failed);
        if (!describe(name)) throw sdk::bad_config("cannot create the table ", broker::quoted(name), ": ", failed.what(), advice);
    }
    return require_table(name);
}

table_description connection::create_queue_table(std::string_view name) {
    return create_table(name, language.text.queue_columns, "locked_until");
}

statement connection::version_check(const table_description& table) const {
    statement check = sql(language.version_assertion(table));
    check.expected_version = table.version;
    return check;
}

std::vector<foreign_key> connection::foreign_keys(const table_description& table) {
    std::vector<foreign_key> keys;
    for (const auto& row : rows(language.foreign_key_query(table))) {
        if (keys.empty() || keys.back().name != row[0]) keys.push_back({row[0], {row[1], row[2]}, row[3], row[4], row[5] == "true"});
        keys.back().columns.push_back(row[6]);
        keys.back().parent_columns.push_back(row[7]);
    }
    return keys;
}

// A busy machine can delay a response, so one fast response decides.
bool is_distant(connection& database) {
    constexpr int samples = 3;
    if (!database.language.traits.has_pipelines) return false;
    for (int i = 0; i < samples; ++i) {
        const auto start = broker::clock::now();
        database.execute("SELECT 1");
        if (broker::clock::now() - start < std::chrono::milliseconds(2)) return false;
    }
    return true;
}

}  // namespace mqb::sqlx
