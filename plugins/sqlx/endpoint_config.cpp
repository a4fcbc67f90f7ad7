#include "endpoint_config.hpp"

#include "input/checkpoint.hpp"
#include "options/checks.hpp"
#include "sql/query_kind.hpp"
#include "sql/query_template.hpp"

namespace mqb::sqlx {

namespace {

void check_name_size(std::string_view name) {
    const table_id table = table_id::parse(name);
    if (table.name.empty() || std::max(table.name.size(), table.schema.size()) > 63 || name.find('\0') != std::string_view::npos)
        throw sdk::bad_config("table: ", broker::quoted(name), " is not NAME or SCHEMA.NAME with 1 to 63 bytes in each part");
}

void check_input(const endpoint_config& with) {
    const bool is_queue = with.select_query || with.delete_after_read || with.create;
    require_option(!with.read_once || !(is_queue || with.cursor_column || with.publication),
                   "read_once: cannot be combined with cursor_column, publication, select_query, delete_after_read or create; "
                   "to read the result of a query, name a view as the table");
    require_option(!with.publication || !with.cursor_column, "publication: cannot be combined with cursor_column");
    require_option(!with.select_query || !(with.publication || with.cursor_column),
                   "select_query: applies only to a queue table; to filter a cursor, read from a view");
    require_option(!with.create || !(with.publication || with.cursor_column), "create: creates only a queue table");
    require_option(!with.reread_interval_ms || with.read_once, "reread_interval: needs read_once");
    require_option(!with.connect_record || with.read_once || with.cursor_column, "connect_record: needs cursor_column or read_once");
    require_option(!with.resume || with.cursor_column, "resume: needs cursor_column");
    require_option(with.resume != false || !(with.group || with.checkpoint_store),
                   "resume: false cannot be combined with group or checkpoint_store; remove one of them");
    require_option(with.resume != true || with.group, "resume: true cannot be combined with group: null; remove one of them");
    require_option(!with.publication || with.slot_name,
                   "slot_name: is missing; name the slot, or use the input postgres_cdc, which also reads the existing rows");
    if (with.publication) return with.as_capture().check(MQB_SIDE_CONSUMER);
    require_option(!with.create_publication, "create_publication: needs publication");
    require_option(!with.checkpoint_store || with.group, "checkpoint_store: needs group");
    if (with.checkpoint_store) check_checkpoint_store(with);
}

void check_table_changes(const config& options) {
    if (!options.table_changes) return;
    require_option(options.create && options.columns && !options.mirror,
                   "table_changes: needs create and columns: auto, and cannot be combined with mirror");
    for (const std::string& change : options.table_changes.value())
        require_option(change == "create" || change == "add_columns" || change == "widen",
                       "table_changes: may list create, add_columns and widen");
}

void check_field_selection(const config& options) {
    require_option(options.columns || options.fields.empty(), "fields: needs columns: auto");
    if (!options.key_from) return;
    require_option(options.columns && !options.mirror, "key_from: needs columns: auto, and cannot be combined with mirror");
    require_option(options.key || options.key_from == key_source::none, "key_from: needs key");
    require_option(!options.key || options.key_from != key_source::none, "key_from: none cannot be combined with key");
    require_option(options.key_from != key_source::kafka_position || options.key_columns().size() == 3,
                   "key: with key_from: kafka_position, name the three columns for the topic, the partition and the offset");
}

void check_load_mode(const config& options) {
    if (options.load_mode == load_policy::append) return;
    require_option(!options.mirror && options.lookup_query.text.empty() && !options.table.has_tokens(),
                   "load_mode: cannot be combined with mirror, lookup_query or a templated table");
    require_option(options.insert_query.text.empty() || is_plain_write(options.insert_query.text),
                   "load_mode: insert_query must begin with INSERT, UPDATE, DELETE or REPLACE, because other statements could commit");
}

void check_output(const config& with) {
    check_load_mode(with);
    for (const std::string& text : with.init_statements.value_or(std::vector<std::string>()))
        require_option(!base::trim(text).empty(), "init_statements: a statement is empty");
    check_field_selection(with);
    check_table_changes(with);
    require_option(!with.mirror || !with.lowercase_columns, "lowercase_columns: cannot be combined with mirror");
    require_option(with.columns || !with.stop_at_refusal, "stop_at_refusal: needs columns: auto");
    const bool inserts = !with.insert_query.text.empty(), looks_up = !with.lookup_query.text.empty();
    require_option(inserts + looks_up + with.columns.has_value() <= 1, "only one of columns, insert_query and lookup_query can be set");
    require_option(with.columns || !with.key, "key: needs columns: auto");
    require_option(!with.key || !with.key_columns().empty(), "key: the list is empty");
    require_option(with.mirror || !with.repair, "repair: needs mirror");
    require_option(with.repair || !with.drop_columns, "drop_columns: needs mirror and repair");
    require_option(with.repair || !with.drop_tables, "drop_tables: needs mirror and repair");
    require_option(with.mirror || with.on_partition_drop == mirror::partition_policy::remove, "on_partition_drop: needs mirror");
    require_option(with.mirror || with.save_rows, "save_rows: needs mirror");
    require_option(with.columns || !with.mirror, "mirror: needs columns: auto");
    require_option(with.columns || with.format == changes::format::row, "format: needs columns: auto");
    require_option(with.columns || !with.date_order, "date_order: needs columns: auto");
    require_option(with.columns || !with.on_rounding, "on_rounding: needs columns: auto");
    require_option(with.columns || with.on_invalid_value == invalid_value_policy::reject, "on_invalid_value: needs columns: auto");
    require_option(with.key || !with.version_column, "version_column: needs key");
    require_option(with.table.has_tokens() || !with.schemas, "schemas: applies only to a templated table");
    require_option(with.table.has_tokens() || !with.quote_table,
                   "quote_table: applies only to a templated table; write a fixed name in double quotes");
    require_option(with.columns || !with.extra_column, "extra_column: needs columns: auto");
    require_option(!with.create || !looks_up, "create: cannot create the table of a lookup_query");
    require_option(!with.bulk_copy || dialect_of(with.url).traits.has_copy, "bulk_copy: requires PostgreSQL");
    require_option(!with.table.has_tokens() || !(inserts || looks_up), "table: cannot be a template with insert_query or lookup_query");
    if (inserts || looks_up) static_cast<void>(with.query());
}

}  // namespace

void endpoint_config::check(std::uint32_t side) const {
    check_server();
    sdk::accepted_loss_ms(accept_loss_until.value_or(""));
    sdk::read_again_ms(read_again_until.value_or(""));
    broker::check_name_field("table", table, side);
    // A query takes the name without quotes.
    const bool needs_plain_name = publication || select_query || !insert_query.text.empty() || !lookup_query.text.empty();
    if (!table.has_tokens() && needs_plain_name) check_table_name("table", table);
    if (!table.has_tokens()) check_name_size(table);
    side == MQB_SIDE_CONSUMER ? check_input(*this) : check_output(*this);
}

capture_config endpoint_config::as_capture() const {
    capture_config out;
    static_cast<server_settings&>(out) = static_cast<const server_settings&>(*this);
    out.publication = publication.value_or("");
    out.slot_name = slot_name.value_or("");
    out.start = capture_mode::capture_new;
    out.create_publication = create_publication;
    out.tables.emplace_back(std::string_view(table));
    out.has_table_option = true;
    out.cursor_id = group;
    out.checkpoint_store = checkpoint_store;
    out.timestamps = timestamps;
    out.source_types = source_types;
    return out;
}

}  // namespace mqb::sqlx
