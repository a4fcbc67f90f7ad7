#include "mirrored_table.hpp"

#include "repair/syntax.hpp"
#include "repair/table_repair.hpp"
#include "schema/schema_follower.hpp"

namespace mqb::sqlx {

namespace {

schema::schema_follower schema_follower_on(connection& database, const output_context& output) {
    return {output.host, output.options, database};
}

repair::work_table new_work_table(connection& database, const table_id& id, const table_description& target,
                                  std::span<const std::string> key) try {
    return repair::work_table::create(database, id, target, key);
} catch (const sql_error& error) {
    if (error.answer != sdk::status::bad_config) throw;
    throw sdk::bad_config("cannot create a work table beside ", target.sql_name, ": ", error.what(),
                          "; a repair needs one even if it saves no rows, so give the target's user the CREATE privilege there, then run ",
                          mirror::repair_command);
}

}  // namespace

// The interrupter would keep the socket open.
mirrored_table::~mirrored_table() {
    if (session_) context_.cancellation.forget();
}

std::optional<table_description> mirrored_table::describe() const {
    if (name_.empty()) return {};
    return database().describe(name_);
}

table_id mirrored_table::work_id(const table_description& table) const {
    return repair::work_table_id(database(), context_.owner, table.location);
}

mirror::table_survey mirrored_table::survey() {
    mirror::table_survey found;
    if (const std::optional<table_description> table = describe()) {
        found = context_.records.survey(table.value(), item_.change.source, sdk::join(item_.source_schema(), '.', item_.source_table()));
        found.is_ahead = item_.is_marker && context_.output.positions->is_ahead_of(item_);
    }
    if (const auto partition = item_.message.metadata().get("mqb.src.kafka_partition")) found.lane = sdk::text_form(partition.value());
    found.is_filtered = !item_.metadata(mirror::filtered_key).empty();
    const bool has_stream = item_.is_direct() || !found.lane.empty();
    if (!has_stream || !context_.is_sequential)
        found.disorder = "a repair needs a concurrency of 1, and as input a capture, or Kafka with source_metadata";
    if (name_.empty()) found.disorder = "a repair needs a template in `table` that gives a valid name from cdc.schema and cdc.table alone";
    return found;
}

mirror::definition_outcome mirrored_table::define(const mirror::marker& notice) {
    const bool was_missing = !describe();
    context_.mappers.forget(name_);
    const schema::schema_follower follower = schema_follower_on(database(), context_.output);
    const bool is_begin = notice.kind == mirror::marker_kind::begin;
    schema::follow_result result = is_begin ? follower.begin(name_, item_.message, notice) : follower.define(name_, item_.message, notice);
    if (was_missing && result.table && context_.output.positions->forget(result.table->location, database()))
        result.pass_reason = mirror_positions::recreated_table;
    return {std::move(result.pass_reason), result.has_other_key, !result.table};
}

void mirrored_table::drop() {
    const std::optional<table_description> table = describe();
    context_.mappers.forget(name_);
    if (table && schema_follower_on(database(), context_.output).drop(name_))
        context_.output.positions->forget(table->location, database());
}

void mirrored_table::create_work_table(const mirror::marker& /*begin*/) {
    const config& options = context_.output.options;
    const table_description table = database().require_table(name_);
    const schema::source_table source = schema::source_table::parse(item_.metadata("cdc.columns"));
    repair::work_table work = new_work_table(database(), work_id(table), table, repair::work_key(options, table, source.key));
    if (!source.foreign_keys.empty()) work.copy_cascades(database(), table);
    work.fit(database(), table, {}, options.extra_column);
}

void mirrored_table::drop_work_table() {
    const std::optional<table_description> table = describe();
    if (!table) return;
    const table_id work = work_id(table.value());
    try {
        if (database().describe(work.text())) repair::drop_work_table(database(), work);
    } catch (const sdk::failure& failure) {
        if (failure.answer != sdk::status::bad_config) throw;
        context_.output.host.warning("cannot drop the work table ", work.text(), ", which is no longer needed: ", failure.what());
    }
}

repair::work_table mirrored_table::open_work_table() const {
    std::optional<repair::work_table> work;
    if (const std::optional<table_description> table = describe()) work = repair::work_table::open(database(), work_id(table.value()));
    if (!work) throw sdk::rejected("the table or its work table was dropped during a pass");
    return std::move(work.value());
}

mirror::difference_counts mirrored_table::compare(const mirror::marker& end) {
    const repair::work_table work = open_work_table();
    session_ = repair::connect_for_comparison(context_.output.options, context_.cancellation);
    const std::vector<std::string> former_key = session_->require_table(name_).primary_key;
    if (end.purpose == mirror::pass_purpose::repair) {
        context_.mappers.forget(name_);
        schema_follower_on(*session_, context_.output).prepare_repair(name_, item_.message, end);
    }
    differences_ = std::make_unique<repair::table_diff>(*session_, session_->require_table(name_), work, "", former_key);
    const mirror::pass_result counts = differences_->count();
    return {counts.rows,      counts.rows - counts.missing + counts.extra, counts.missing, counts.extra,
            counts.different, !differences_->tables().key.empty()};
}

void mirrored_table::repair(const mirror::marker& end, const mirror::repair_plan& plan, const mirror::saving_times& times) {
    const repair::table_pair& tables = differences_->tables();
    const mirror::pass_result counts = differences_->count();
    const bool keeps_rows = (!plan.deletes && counts.extra != 0) || (!plan.overwrites && counts.different != 0);
    repair::repair_outcome outcome = repair::repair_table(*differences_, plan, times.repair_ms);
    affected_children_ = std::move(outcome.orphaned);
    if (outcome.saved) context_.output.host.warning(mirror::repair_saving_text(tables.target.sql_name, *outcome.saved));
    if (times.changes_ms != 0)
        replaced_rows(*session_, tables.target, times.changes_ms).keep_differences_from(tables.work, tables.compared);
    schema_follower_on(*session_, context_.output).end(name_, item_.message, end, keeps_rows);
}

void mirrored_table::save_cascaded_rows(std::uint64_t time_ms) {
    const table_description table = database().require_table(name_);
    if (std::ranges::none_of(database().foreign_keys(table), &foreign_key::changes_children)) return;
    session_ = repair::connect_for_comparison(context_.output.options, context_.cancellation);
    const repair::saved_rows saved = replaced_rows(*session_, table, time_ms);
    const bool is_new = saved.create();
    if (!is_new && saved.report().rows != 0) return;
    repair::run_once(*session_, saved.insertion());
    context_.output.host.warning(mirror::change_saving_text(table.sql_name, saved.report()));
}

// The rows that are saved again leave the earlier table, so that a nightly reload does not add a whole copy each night.
void mirrored_table::save_all_rows(std::uint64_t time_ms, std::uint64_t earlier_ms) {
    const table_description table = database().require_table(name_);
    try {
        session_ = repair::connect_for_comparison(context_.output.options, context_.cancellation);
        const repair::saved_rows saved = replaced_rows(*session_, table, time_ms);
        saved.create();
        repair::run_once(*session_, saved.insertion());
        context_.output.host.warning(mirror::truncate_saving_text(table.sql_name, saved.report()));
        if (earlier_ms != 0) replaced_rows(*session_, table, earlier_ms).keep_differences_from(saved);
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        throw sdk::bad_config(mirror::change_saving_failure_text(table.sql_name, error.what()));
    }
}

repair::saved_rows mirrored_table::replaced_rows(connection& session, const table_description& table, std::uint64_t time_ms) const {
    return {session, table, sqlx::target_table(table, context_.output.options, true).key_columns(), time_ms};
}

}  // namespace mqb::sqlx
