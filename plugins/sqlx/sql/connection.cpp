#include "connection.hpp"

#include "drivers/postgres.hpp"

#include <mqb/sdk/broker/failover.hpp>

#include <bit>

namespace mqb::sqlx {

namespace {

std::string one_line(std::string_view text) {
    constexpr std::size_t max_size = 600;
    std::string out;
    sdk::append_as_utf8(text.substr(0, max_size), out);
    std::ranges::replace_if(
        out, [](char c) { return c == '\n' || c == '\t'; }, ' ');
    out.erase(out.find_last_not_of(' ') + 1);
    return out;
}

std::string_view queue_table_definition(dialect language) noexcept {
    switch (language) {
        case dialect::postgres:
            return "id BIGSERIAL PRIMARY KEY, payload BYTEA, locked_until TIMESTAMPTZ, created_at TIMESTAMPTZ DEFAULT now()";
        case dialect::mariadb:
            return "id BIGINT AUTO_INCREMENT PRIMARY KEY, payload LONGBLOB, locked_until DATETIME(3), created_at DATETIME(3) DEFAULT "
                   "NOW(3)";
        default:
            return "id INTEGER PRIMARY KEY AUTOINCREMENT, payload BLOB, locked_until DATETIME, created_at DATETIME DEFAULT "
                   "CURRENT_TIMESTAMP";
    }
}

// Removes the first part of a table's name from `text`.
std::string take_name_part(std::string_view& text) {
    std::string part;
    if (!text.starts_with('"')) {
        part = text.substr(0, text.find('.'));
        text.remove_prefix(part.size());
        return part;
    }
    text.remove_prefix(1);
    while (!text.empty()) {
        if (text.starts_with('"')) {
            text.remove_prefix(1);
            if (!text.starts_with('"')) break;
        }
        part += text.front();
        text.remove_prefix(1);
    }
    return part;
}

std::string quote_parts(dialect language, const table_id& table) {
    const std::string name = quote(language, table.name);
    return table.schema.empty() ? name : sdk::join(quote(language, table.schema), '.', name);
}

}  // namespace

table_id table_id::parse(std::string_view text) {
    std::string first = take_name_part(text);
    if (!text.starts_with('.')) return {{}, first.append(text)};
    text.remove_prefix(1);
    std::string second = take_name_part(text);
    return {std::move(first), second.append(text)};
}

std::string table_id::text() const { return quote_parts(dialect::postgres, *this); }

sql_error::sql_error(sdk::status with, std::string_view text, bool violates_unique_key)
    : failure(with, one_line(text)), is_duplicate(violates_unique_key) {}

statement& statement::operator<<(value bound) {
    parameters.push_back(bound);
    if (language != dialect::postgres) return *this << "?";
    sql += '$';
    return *this << std::to_string(parameters.size());
}

statement& statement::in_list(values all) {
    for (std::size_t i = 0; i < std::bit_ceil(all.size()); ++i) *this << (i == 0 ? "(" : ",") << all[std::min(i, all.size() - 1)];
    return *this << ")";
}

const column* table_description::find(std::string_view name) const noexcept {
    auto found = std::ranges::find(columns, name, &column::name);
    if (found == columns.end())
        found =
            std::ranges::find_if(columns, [&](const column& one) { return std::ranges::equal(one.name, name, {}, to_lower, to_lower); });
    return found == columns.end() ? nullptr : &*found;
}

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

bool connection::stream(statement what, const stoppable_visitor& each) {
    bool wants_more = true;
    what.is_streamed = true;
    query(what, [&](columns names, values row) {
        if (wants_more) wants_more = each(names, row);
    });
    return wants_more;
}

void connection::transaction(const std::function<void()>& work) {
    execute(language == dialect::sqlite ? "BEGIN IMMEDIATE" : "BEGIN");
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
    if (database.language == dialect::sqlite) return {};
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
    const std::string folded = language == dialect::postgres && !name.ends_with('"') ? lower_case(name) : std::string(name);
    const std::string table = quote_table(language, folded);
    const std::string index = quote(language, sdk::join("idx_", table_id::parse(folded).name.substr(0, 45), '_', indexed));
    const bool has_inline_index = language == dialect::mariadb && !indexed.empty();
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
        const bool may_be_hidden = language == dialect::mariadb && std::string_view(failed.what()).ends_with("(error 1142)");
        const std::string_view advice = may_be_hidden ? "; if it exists, grant SELECT, INSERT, UPDATE and DELETE on it" : "";
        if (!describe(name)) throw sdk::bad_config("cannot create the table ", broker::quoted(name), ": ", failed.what(), advice);
    }
    return require_table(name);
}

table_description connection::create_queue_table(std::string_view name) {
    return create_table(name, queue_table_definition(language), "locked_until");
}

std::string connection::upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const {
    const bool is_mariadb = language == dialect::mariadb;
    std::vector<std::string> changes;
    for (const std::string& name : others)
        changes.push_back(is_mariadb ? sdk::join(name, " = VALUES(", name, ')') : sdk::join(name, " = excluded.", name));
    if (is_mariadb) return " ON DUPLICATE KEY UPDATE " + (changes.empty() ? sdk::join(key[0], " = ", key[0]) : joined(changes));
    return sdk::join(" ON CONFLICT (", joined(key), ") DO ", changes.empty() ? "NOTHING" : "UPDATE SET " + joined(changes));
}

std::string quote(dialect language, std::string_view identifier) {
    const char mark = language == dialect::mariadb ? '`' : '"';
    std::string out(1, mark);
    for (const char c : identifier) out.append(c == mark ? 2 : 1, c);
    return out + mark;
}

std::string quote_table(dialect language, std::string_view name) { return quote_parts(language, table_id::parse(name)); }

std::string value_expression(dialect language, const column& source) {
    const bool is_padded = source.declared_type.ends_with("zerofill") || source.declared_type.starts_with("year");
    const bool is_float = source.declared_type.starts_with("float");  // a sum would have the digits of a DOUBLE
    return quote(language, source.name) + (language == dialect::mariadb && is_padded && !is_float ? " + 0" : "");
}

std::string ordering_expression(dialect language, const column& source) {
    std::string name = quote(language, source.name);
    if (language != dialect::mariadb) return name;
    for (const std::string_view prefix : {"enum(", "set(", "bit("})
        if (source.declared_type.starts_with(prefix)) return sdk::join("CAST(", name, " AS UNSIGNED)");
    return source.declared_type.starts_with("float") ? name + " + 0e0" : name;
}

std::string joined(std::span<const std::string> parts, std::string_view separator) {
    std::string out;
    for (std::size_t i = 0; i < parts.size(); ++i) out.append(i == 0 ? "" : separator).append(parts[i]);
    return out;
}

std::string derived_table_name(std::string_view text) {
    constexpr std::size_t kept_size = 48;
    std::string name = lower_case(text.substr(0, kept_size));
    std::ranges::replace_if(
        name,
        [](char c) {
            return !is_table_name({&c, 1});
        },
        '_');
    return name == text ? name : sdk::join(name, '_', broker::hex_of(sdk::id_from_text(text).data()).substr(24));
}

std::pair<std::string, std::string> split_table_url(std::string_view url) {
    const std::size_t query = std::min(url.find('?'), url.size());
    const std::string_view base = url.substr(0, query);
    const std::size_t database = base.find('/', base.rfind("://") + 3);
    const std::size_t table = database == std::string_view::npos ? database : base.find('/', database + 1);
    if (table == std::string_view::npos) return {std::string(url), {}};
    return {sdk::join(base.substr(0, table), url.substr(query)), std::string(base.substr(table + 1))};
}

void try_servers(const server_settings& with, const std::function<void(const std::string&)>& open) {
    with.check_files();
    std::vector<std::string> reasons;
    bool is_permanent = true;
    for (const std::string& url : broker::split_servers(with.url)) {
        try {
            return open(url);
        } catch (const sdk::failure& failed) {
            reasons.emplace_back(failed.what());
            is_permanent = is_permanent && failed.answer == sdk::status::bad_config;
        }
    }
    throw sdk::failure(is_permanent ? sdk::status::bad_config : sdk::status::disconnected, joined(reasons, "; "));
}

std::unique_ptr<connection> connect_to(const server_settings& with, access need, support::interrupter& cancellation) {
    if (dialect_of(with.url) == dialect::sqlite) return open_sqlite(with, need);
    std::unique_ptr<connection> made;
    try_servers(with, [&](const std::string& url) {
        if (dialect_of(url) == dialect::postgres)
            made =
                std::make_unique<postgres>(with, url, need == access::read ? postgres::role::reader : postgres::role::writer, cancellation);
        else
            made = connect_mariadb(with, url, need, cancellation);
    });
    return made;
}

}  // namespace mqb::sqlx
