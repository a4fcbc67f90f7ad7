#include "options/config.hpp"

#include "capture/settings.hpp"
#include "sql/connection.hpp"
#include "input/checkpoint.hpp"
#include "sql/query_template.hpp"

#include <mqb/sdk/broker/failover.hpp>

namespace mqb::sqlx {

namespace {

void require(bool holds, std::string_view problem) {
    if (!holds) throw sdk::bad_config(problem);
}

void check_table_name(std::string_view option, std::string_view name) {
    if (!is_table_name(name))
        throw sdk::bad_config(option, ": ", broker::quoted(name),
                              " is not NAME or SCHEMA.NAME with 1 to 63 letters, digits and _ in each part");
}

void check_name_size(std::string_view name) {
    const table_id table = table_id::parse(name);
    if (table.name.empty() || std::max(table.name.size(), table.schema.size()) > 63 || name.find('\0') != std::string_view::npos)
        throw sdk::bad_config("table: ", broker::quoted(name), " is not NAME or SCHEMA.NAME with 1 to 63 bytes in each part");
}

void check_input(const config& with) {
    const bool is_queue = with.select_query || with.delete_after_read || with.auto_create_table;
    require(!with.read_once || !(is_queue || with.cursor_column || with.publication),
            "read_once: cannot be combined with cursor_column, publication, select_query, delete_after_read or auto_create_table");
    require(!with.publication || !with.cursor_column, "publication: cannot be combined with cursor_column");
    require(!with.select_query || !(with.publication || with.cursor_column),
            "select_query: applies only to a queue table; to filter a cursor, read from a view");
    require(!with.auto_create_table || !(with.publication || with.cursor_column), "auto_create_table: creates only a queue table");
    require(!with.reread_interval_ms || with.read_once, "reread_interval_ms: needs read_once");
    require(!with.connect_record || with.read_once || with.cursor_column, "connect_record: needs cursor_column or read_once");
    if (with.publication) return with.as_capture().check(MQB_SIDE_CONSUMER);
    require(!with.create_publication, "create_publication: needs publication");
    require(!with.checkpoint_store || with.cursor_id, "checkpoint_store: needs cursor_id");
    if (with.checkpoint_store) check_checkpoint_store(with);
}

void check_table_changes(const config& options) {
    if (!options.table_changes) return;
    require(options.auto_create_table && options.columns && !options.mirror,
            "table_changes: needs auto_create_table and columns: auto, and cannot be combined with mirror");
    for (const std::string& change : options.table_changes.value())
        require(change == "create" || change == "add_columns" || change == "widen",
                "table_changes: may list create, add_columns and widen");
}

void check_field_selection(const config& options) {
    require(options.columns || options.fields.empty(), "fields: needs columns: auto");
    if (!options.key_from) return;
    require(options.columns && !options.mirror, "key_from: needs columns: auto, and cannot be combined with mirror");
    require(options.key || options.key_from == "none", "key_from: needs key");
    require(!options.key || options.key_from != "none", "key_from: none cannot be combined with key");
    require(options.key_from != "kafka_position" || options.key_columns().size() == 3,
            "key: with key_from: kafka_position, name the three columns for the topic, the partition and the offset");
}

void check_output(const config& with) {
    check_field_selection(with);
    check_table_changes(with);
    require(!with.mirror || !with.lowercase_columns, "lowercase_columns: cannot be combined with mirror");
    require(with.columns || !with.stop_at_refusal, "stop_at_refusal: needs columns: auto");
    const bool inserts = !with.insert_query.text.empty(), looks_up = !with.lookup_query.text.empty();
    require(inserts + looks_up + with.columns.has_value() <= 1, "only one of columns, insert_query and lookup_query can be set");
    require(with.columns || !with.key, "key: needs columns: auto");
    require(!with.key || !with.key_columns().empty(), "key: the list is empty");
    require(with.columns || !with.mirror, "mirror: needs columns: auto");
    require(with.columns || with.format == "row", "format: needs columns: auto");
    require(with.columns || !with.date_order, "date_order: needs columns: auto");
    require(with.columns || !with.on_rounding, "on_rounding: needs columns: auto");
    require(with.columns || with.on_invalid_value == "reject", "on_invalid_value: needs columns: auto");
    require(with.key || !with.version_column, "version_column: needs key");
    require(with.table.has_tokens() || !with.schemas, "schemas: applies only to a templated table");
    require(with.table.has_tokens() || !with.quote_table,
            "quote_table: applies only to a templated table; write a fixed name in double quotes");
    require(with.columns || !with.extra_column, "extra_column: needs columns: auto");
    require(!with.auto_create_table || !looks_up, "auto_create_table: cannot create the table of a lookup_query");
    require(!with.bulk_copy || dialect_of(with.url) == dialect::postgres, "bulk_copy: requires PostgreSQL");
    require(!with.table.has_tokens() || !(inserts || looks_up), "table: cannot be a template with insert_query or lookup_query");
    if (inserts || looks_up) static_cast<void>(with.query());
}

}  // namespace

dialect dialect_of(std::string_view url) {
    const std::string_view scheme = url.substr(0, url.find(':'));
    if (scheme == "sqlite") return dialect::sqlite;
    if (url.substr(scheme.size()).starts_with("://")) {
        if (scheme == "mysql" || scheme == "mariadb") return dialect::mariadb;
        for (const std::string_view name : {"postgres", "postgresql", "postgres-cdc", "postgres_cdc", "pgcdc"})
            if (scheme == name) return dialect::postgres;
    }
    throw sdk::bad_config("url: must begin with postgres://, mysql://, mariadb:// or sqlite://");
}

bool is_table_name(std::string_view name) noexcept {
    const auto is_part = [](std::string_view part) {
        return !part.empty() && part.size() <= 63 &&
               part.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == std::string_view::npos;
    };
    const std::size_t dot = name.find('.');
    return is_part(name.substr(0, dot)) && (dot == std::string_view::npos || is_part(name.substr(dot + 1)));
}

void server_settings::check_server() const {
    check_shared();
    if (dialect_of(url) == dialect::sqlite) {
        require(!username && !password && !tls.is_on(), "username, password and tls do not apply to SQLite");
        return check_sqlite_url(url);
    }
    for (const std::string& one : broker::split_servers(url)) {
        const std::string_view address = std::string_view(one).substr(0, one.find('?'));
        require(address.find('@', address.find('/', address.find("://") + 3)) == std::string_view::npos,
                "url: in a password, write / as %2F");
        require(dialect_of(one) == dialect_of(url), "url: all servers in a list must be of the same kind");
        dialect_of(one) == dialect::postgres ? check_postgres_url(one) : check_mariadb_url(one);
    }
}

void server_settings::warn_of_server_risks(sdk::host_ref host) const {
    warn_of_risks(host, "the database", false);
    if (dialect_of(url) != dialect::mariadb || tls.is_on()) return;
    const auto has = [text = lower_case(url)](std::string_view part) { return text.find(part) != std::string::npos; };
    if ((has("ssl-ca=") || has("sslca=")) && !has("mode=verify_"))
        host.warning("url: ssl-ca has no effect, so the server is not verified; add ssl-mode=verify_ca or ssl-mode=verify_identity");
}

void capture_config::check(std::uint32_t /*side*/) const {
    require(dialect_of(url) == dialect::postgres, "url: change capture requires PostgreSQL");
    check_server();
    require(!slot_name.empty() && slot_name.size() <= 54 &&
                slot_name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos,
            "slot_name: must have 1 to 54 lower-case letters, digits and _");
    require(publication.size() <= 63 && publication.find_first_of("'\"\\") == std::string::npos,
            "publication: must have at most 63 bytes, and no quote or backslash");
    require(!slot_name.ends_with("_snapshot"), "slot_name: the ending _snapshot is reserved");
    require(create_slot || !temporary_slot, "temporary_slot: needs create_slot");
    require(create_slot || consume != capture_mode::capture_all,
            "consume: capture_all needs create_slot, because the snapshot comes with a new slot");
    require(!checkpoint_store || support::is_host_store(checkpoint_store) || support::checkpoint_path(checkpoint_store->text),
            "checkpoint_store: must be a path, file:///PATH or a store");
    for (const std::string& name : listed_tables()) check_table_name("publication_tables", name);
}

std::vector<std::string> capture_config::listed_tables() const {
    return publication_tables.empty() ? publication_tables : broker::split(joined(publication_tables, ","), ',');
}

void config::check(std::uint32_t side) const {
    check_server();
    broker::check_name_field("table", table, side);
    // A query takes the name without quotes.
    const bool needs_plain_name = publication || select_query || !insert_query.text.empty() || !lookup_query.text.empty();
    if (!table.has_tokens() && needs_plain_name) check_table_name("table", table);
    if (!table.has_tokens()) check_name_size(table);
    side == MQB_SIDE_CONSUMER ? check_input(*this) : check_output(*this);
}

std::vector<std::string> config::key_columns() const {
    if (!key) return {};
    if (!key->is(sdk::json_kind::array)) return broker::split(key->text, ',');
    std::vector<std::string> names;
    names.reserve(key->items.size());
    for (const sdk::json_value& item : key->items) names.push_back(item.text);
    return names;
}

bool config::allows(std::string_view change) const {
    return auto_create_table && (!table_changes || std::ranges::count(table_changes.value(), change) != 0);
}

query_template config::query() const {
    const bool looks_up = !lookup_query.text.empty();
    return {looks_up ? "lookup_query" : "insert_query", (looks_up ? lookup_query : insert_query).text, dialect_of(url), table};
}

capture_config config::as_capture() const {
    capture_config out;
    static_cast<server_settings&>(out) = static_cast<const server_settings&>(*this);
    out.publication = publication.value_or("");
    out.slot_name = slot_name;
    out.create_publication = create_publication;
    out.publication_tables.emplace_back(std::string_view(table));
    out.has_table_option = true;
    out.cursor_id = cursor_id;
    out.checkpoint_store = checkpoint_store;
    out.timestamps = timestamps;
    return out;
}

}  // namespace mqb::sqlx
