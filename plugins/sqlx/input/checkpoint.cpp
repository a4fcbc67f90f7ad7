#include "checkpoint.hpp"

#include <mqb/base/url.hpp>

namespace mqb::sqlx {

namespace {

constexpr std::string_view null_rows_tag = "nulls:";

bool is_integer_text(std::string_view text) { return broker::number_in<std::int64_t>(text) || broker::number_in<std::uint64_t>(text); }

void validate_position(const std::string& text) {
    for (const owned_value& cell : decode_position(saved_cursor::parse(text).position))
        if (cell.view().kind == type::integer && !is_integer_text(cell.data))
            throw sdk::bad_config(broker::quoted(cell.data), " is not an integer");
}

struct cursor_table_address {
    std::string url, table;  // no URL: in the source database
};

// Nothing if the checkpoint is in a file or in a store of the host.
std::optional<cursor_table_address> cursor_table_of(const config& settings) {
    if (!settings.checkpoint_store) return cursor_table_address{{}, derived_table_name("mqb_cursors_" + settings.table)};
    const std::string& text = settings.checkpoint_store->text;
    if (support::is_host_store(settings.checkpoint_store) || support::checkpoint_path_unless_name(text)) return {};
    cursor_table_address address;
    if (!base::has_scheme(text))
        address.table = text.substr(text.starts_with('/') ? 1 : 0);
    else if (text.starts_with("postgres") || text.starts_with("mysql:") || text.starts_with("mariadb:"))
        std::tie(address.url, address.table) = split_table_url(text);
    if (!is_table_name(address.table) || (address.url.empty() && address.table == settings.table))
        throw sdk::bad_config(
            "checkpoint_store: must be the name of another table, file:///PATH, a store, or a postgres:// or mysql:// URL that "
            "ends in /DATABASE/TABLE");
    return address;
}

// One row of a table of cursors.
class cursor_row final : public support::checkpoint_storage {
public:
    // Uses `source` unless there is `other_database`. With access::read, a missing table is not created.
    cursor_row(connection& source, std::unique_ptr<connection> other_database, std::string table, std::string key, access need)
        : other_database_(std::move(other_database)), database_(other_database_ ? *other_database_ : source), table_(std::move(table)),
          key_(std::move(key)) {
        if (need == access::read && !database_.describe(table_)) return;
        try {
            sql_name_ = database_.create_table(table_, "cursor_id VARCHAR(255) PRIMARY KEY, saved_position TEXT NOT NULL").sql_name;
        } catch (const sdk::failure& error) {
            if (error.answer != sdk::status::bad_config) throw;
            throw sdk::bad_config(error.what(), "; to save the cursor elsewhere, set checkpoint_store, for example to file:///PATH");
        }
        if (other_database_) std::ranges::copy(other_database_->created_tables, std::back_inserter(source.created_tables));
    }

    // Losing the last update of a route in a crash of the server only causes redeliveries.
    void commit_asynchronously() const { database_.set_parameter("synchronous_commit", "off"); }

    std::string location() const override { return "the table " + table_; }

    std::optional<std::string> load() const override {
        std::optional<std::string> saved;
        if (!sql_name_.empty()) database_.query(on_row("SELECT saved_position"), [&](columns, values row) { saved = row[0].data; });
        return saved;
    }

    void save(const std::optional<std::string>& text) const override {
        if (!text) return database_.query(on_row("DELETE"));
        const std::string key[] = {"cursor_id"}, others[] = {"saved_position"};
        statement upsert = database_.sql(sdk::join("INSERT INTO ", sql_name_, " (cursor_id, saved_position) VALUES ("));
        upsert << value{type::text, key_} << "," << value{type::text, *text} << ")" << database_.language.upsert_clause(key, others);
        database_.query(upsert);
    }

private:
    statement on_row(std::string_view verb) const {
        statement query = database_.sql(sdk::join(verb, " FROM ", sql_name_, " WHERE cursor_id = "));
        query << value{type::text, key_};
        return query;
    }

    std::unique_ptr<connection> other_database_;
    connection& database_;
    std::string table_, key_;
    std::string sql_name_;  // empty if the table does not exist
};

std::unique_ptr<connection> connect_to_cursor_database(const config& settings, const std::string& url, support::interrupter& cancellation) {
    if (url.empty()) return nullptr;
    server_settings server;
    server.url = url;
    server.connect_timeout_ms = settings.connect_timeout_ms;
    server.query_timeout_ms = settings.query_timeout_ms;
    server.check_server();
    return connect_to(server, access::write, cancellation);
}

// The name of the database is the same after a failover, an upgrade or a move, unlike the server's address and identifier.
std::string database_identity(connection& database) {
    const std::filesystem::path name = database.rows(database.sql(database.language.text.database_name_query)).at(0).at(0);
    return "database " + name.filename().string();
}

// `command` is not set for a route.
support::checkpoint cursor_checkpoint(const support::checkpoint_context& context, const config& settings, connection& source,
                                      support::interrupter& cancellation, std::optional<sdk::checkpoint_action> command) {
    const std::string key = sdk::join(settings.table, ':', settings.group.value_or(""));
    support::checkpoint_source origin{sdk::join("sqlx:", settings.table, ':', settings.cursor_column.value_or(""))};
    // A checkpoint in the source database is copied and restored together with the rows.
    if (!is_checkpoint_in_source(settings)) origin.identity = database_identity(source);
    const std::optional<cursor_table_address> address = cursor_table_of(settings);
    if (!address) return {context, key, context.storage(settings.checkpoint_store, key), origin, validate_position};
    const access need = command == sdk::checkpoint_action::show ? access::read : access::write;
    auto row =
        std::make_unique<cursor_row>(source, connect_to_cursor_database(settings, address->url, cancellation), address->table, key, need);
    if (!command) row->commit_asynchronously();
    return {context, key, std::move(row), origin, validate_position};
}

// A table that does not exist yet is checked when the route starts.
void require_fitting_position(connection& source, const config& settings, const std::string& position) {
    try {
        validate_position(position);
    } catch (const sdk::failure& error) { throw sdk::rejected("the position is not valid: ", error.what()); }
    const std::optional<table_description> table = source.describe(settings.table);
    const column* const cursor = table ? table->find(settings.cursor_column.value_or("")) : nullptr;
    if (cursor == nullptr) return;
    const std::string problem = cursor_mismatch(source, *table, *cursor, saved_cursor::parse(position).position);
    if (!problem.empty()) throw sdk::rejected(problem);
}

}  // namespace

// A text that only resembles the prefix is left for decode_position() to refuse.
saved_cursor saved_cursor::parse(std::string_view text) {
    const std::size_t end = text.find(',');
    if (!text.starts_with(null_rows_tag) || end == std::string_view::npos) return {std::string(text)};
    const auto rows = broker::number_in<std::int64_t>(text.substr(0, end).substr(null_rows_tag.size()));
    if (!rows || rows.value() < 0) return {std::string(text)};
    return {std::string(text.substr(end + 1)), rows.value()};
}

std::string saved_cursor::text() const {
    return null_rows == 0 || position.empty() ? position : sdk::join(null_rows_tag, null_rows, ',', position);
}

std::string cursor_mismatch(connection& database, const table_description& table, const column& cursor, const std::string& position) {
    if (position.empty()) return {};
    const owned_value cell = decode_position(position).front();
    if (cell.kind == type::null) return {};
    const std::string problem = sdk::join("the cursor ", broker::quoted(printable(cell.view())), " does not fit the column ",
                                          broker::quoted(cursor.name), " of ", table.sql_name, ": ");
    if (database.language.traits.coerces_comparisons) {
        if (cursor.kind == type::integer && !is_integer_text(cell.data)) return problem + "it is not an integer";
        if (is_timestamp(cursor.kind) && cell.data.find('-') != 4) return problem + "it is not a time such as text:2026-01-31 10:00:00";
    }
    statement comparison = database.sql(sdk::join("SELECT 1 FROM ", table.sql_name, " WHERE ", database.language.quote(cursor.name)));
    try {
        database.rows(comparison << " >= " << cell.view() << " LIMIT 0");
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::rejected) throw;
        return problem + error.what();
    }
    return {};
}

void check_checkpoint_store(const config& settings) { static_cast<void>(cursor_table_of(settings)); }

bool is_checkpoint_in_source(const config& settings) {
    const std::optional<cursor_table_address> address = cursor_table_of(settings);
    return settings.group && address && address->url.empty();
}

void try_cursor_update(const config& settings, connection& source) {
    const std::string name = source.require_table(cursor_table_of(settings).value().table).sql_name;
    source.execute(sdk::join("UPDATE ", name, " SET saved_position = '' WHERE 1 = 0"));
}

support::checkpoint open_checkpoint(const support::checkpoint_context& context, const config& settings, connection& source,
                                    support::interrupter& cancellation) {
    return cursor_checkpoint(context, settings, source, cancellation, std::nullopt);
}

sdk::checkpoint_reports handle_cursor_checkpoint(const support::checkpoint_context& context, const config& settings,
                                                 sdk::checkpoint_request request) {
    if (!settings.group) return {};
    if (is_integer_text(request.position)) request.position.insert(0, "int:");
    support::interrupter cancellation;
    const auto source = connect_to(settings, is_checkpoint_in_source(settings) ? access::write : access::read, cancellation);
    if (request.action == sdk::checkpoint_action::set) require_fitting_position(*source, settings, request.position);
    return {cursor_checkpoint(context, settings, *source, cancellation, request.action).handle(request)};
}

}  // namespace mqb::sqlx
