#include "captured_tables.hpp"

#include "access.hpp"
#include "postgres_view.hpp"
#include "session.hpp"

namespace mqb::sqlx {

captured_tables::captured_tables(sdk::host_ref host, const capture_config& settings, std::string url, connection& database,
                                 table_selection& selection, capture_records& records)
    : host_(host), settings_(settings), url_(std::move(url)), database_(database), selection_(selection), progress_(records.snapshot),
      publication_(host, settings, database, selection, records.tables),
      layouts_(settings.repair ? std::make_unique<layout_watch>(settings, database, records.layouts) : nullptr),
      schema_(host, settings, database, records.schema, layouts_.get()) {}

std::unique_ptr<connection> captured_tables::connect_for_snapshot(support::interrupter& cancellation) {
    return open_capture_session(settings_, url_, postgres::role::reader, cancellation);
}

std::unique_ptr<snapshots::read_view> captured_tables::make_view(std::unique_ptr<connection> session, const std::string& exported) {
    return snapshots::make_postgres_view(std::move(session), database_, exported);
}

// A table is listed after its shape is recorded, so that either the listing or the next check shows an ALTER TABLE.
std::vector<snapshots::listed_table> captured_tables::list_tables() {
    std::vector<published_table> tables = selection_.tables();
    while (schema_.add_new(tables)) tables = selection_.tables();
    std::vector<snapshots::listed_table> listed;
    listed.reserve(tables.size());
    for (const published_table& table : tables)
        listed.push_back({.id = table.id,
                          .identity = sdk::join(table.oid, '/', table.membership),
                          .is_streamed_since_creation = schema_.is_streamed_since_creation(table),
                          .awaits_privilege = !table.is_readable && !settings_.column_types,
                          .obstacle = table.is_fully_readable ? "" : read_obstacle(database_, table.id, settings_),
                          .root = table.root});
    return listed;
}

bool captured_tables::shows_listed_tables(connection& database) {
    const auto is_same = [](const published_table& earlier, const published_table& present) {
        return earlier.oid == present.oid && earlier.id == present.id && earlier.membership == present.membership;
    };
    return std::ranges::equal(published_tables(database, settings_.publication), published_tables(database_, settings_.publication),
                              is_same);
}

std::optional<snapshots::table_query> captured_tables::describe_table(connection& database, const table_id& table) {
    return published_query(database, table, settings_);
}

// A database that is created from a template keeps the OIDs of its tables.
mirror::table_identity captured_tables::identify(const table_id& table) {
    statement query = database_.sql(
        "SELECT d.oid || '/' || c.oid FROM pg_database d, pg_class c JOIN pg_namespace s ON s.oid = relnamespace "
        "WHERE datname = current_database() AND nspname = ");
    query << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name};
    const text_rows found = database_.optional_rows(query);
    return {.instance = found.empty() ? "" : found[0][0], .server_run = server_start_of(database_)};
}

void captured_tables::check_partitions(const table_id& table, snapshots::engine& engine) {
    if (!settings_.repair) return;
    statement query =
        database_.sql("SELECT 1 FROM pg_class JOIN pg_namespace s ON s.oid = relnamespace WHERE relkind = 'p' AND nspname = ");
    query << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name};
    if (database_.rows(query).empty()) return;
    for (const published_table& captured : selection_.tables())
        if (captured.id == table) schema_.check({&captured, 1}, engine);
}

std::uint64_t captured_tables::estimate_rows(connection& database, const table_id& table) {
    statement query = database.sql("SELECT reltuples::bigint FROM pg_class JOIN pg_namespace s ON s.oid = relnamespace WHERE nspname = ");
    const text_rows rows = database.rows(query << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name});
    return rows.empty() ? 0 : broker::number_in<std::uint64_t>(rows[0][0]).value_or(0);
}

// Without a stream, only a snapshot that starts again is consistent.
std::string captured_tables::load_progress() { return settings_.mode() == capture_mode::snapshot ? "" : progress_.load(); }

// A large catalog is checked less often, so that the checks take a small share of the time.
void captured_tables::check_if_due(snapshots::engine& engine, omission_report& omissions) {
    using namespace std::chrono_literals;
    const auto start = broker::clock::now();
    if (start < next_check_) return;
    if (!layouts_) publication_.check();
    const std::vector<published_table> tables = selection_.tables();
    check_all(tables, engine);
    omissions.update(database_, tables);
    const auto end = broker::clock::now();
    next_check_ = end + std::clamp<broker::clock::duration>(20 * (end - start), 2s, 15s);
}

void captured_tables::check_all(std::span<const published_table> tables, snapshots::engine& engine) {
    schema_.add_new(tables);
    schema_.check(tables, engine);
    schema_.check_removed(tables);
    if (layouts_) layouts_->note_captured(tables, engine);
}

// The stream can be behind a rename, and then has a name that now belongs to another table.
void captured_tables::check(const relation& table, snapshots::engine& engine) {
    const published_table previous = described_;
    described_ = {.id = {table.schema, table.name}, .oid = table.oid, .root = {table.root_schema, table.root_name}};
    if (layouts_ && schema_.check_partition(previous, table, engine)) return end_descriptions();
    if (!table.is_selected) return;
    const std::string oid = std::to_string(table.oid);
    statement query = database_.sql("SELECT nspname, relname FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace WHERE c.oid = ");
    const text_rows present_name = database_.rows(query << value{type::integer, oid});
    if (present_name != text_rows{std::vector{table.schema, table.name}})
        check_former_name(present_name, engine);
    else if (layouts_ && (!schema_.has_shape(described_.id) || !table.root_name.empty()))
        check_all(selection_.tables(), engine);
    else
        check_present_name(table, engine);
    if (layouts_) layouts_->follow(table, engine);
}

void captured_tables::check_present_name(const relation& table, snapshots::engine& engine) {
    if (!schema_.has_shape(described_.id) && table.root_name.empty()) schema_.add_new(selection_.tables());
    schema_.check({&described_, 1}, engine);
    schema_.check_columns(table, engine);
}

void captured_tables::check_former_name(const text_rows& present_name, snapshots::engine& engine) {
    const std::vector<published_table> tables = selection_.tables();
    if (layouts_) {
        check_all(tables, engine);
        for (const auto& row : present_name)
            engine.repair({row[0], row[1]}, mirror::pass_cause::missed_changes, "it was changed under another name");
        return;
    }
    schema_.add_new(tables);
    schema_.check_successor(described_, engine);
    host_.warning("the table ", described_.id.text(),
                  " was dropped or renamed after the changes that are read now; a copy of it keeps their rows, and an older copy under its "
                  "present name lacks them");
}

void captured_tables::reach(lsn position, snapshots::engine& engine) {
    if (awaits_stream()) layouts_->reach(position, engine);
}

void captured_tables::repair_gap(mirror::pass_cause cause, snapshots::engine& engine) {
    const mirror::marker notice = mirror::gap_notice(cause);
    if (layouts_) layouts_->announce_to_all(notice, engine);
    for (const published_table& table : selection_.tables()) engine.repair(table.id, cause, notice.reason);
}

}  // namespace mqb::sqlx
