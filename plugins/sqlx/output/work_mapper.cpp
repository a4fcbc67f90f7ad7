#include "work_mapper.hpp"

namespace mqb::sqlx {

namespace {

// A work table has its key as its primary key, and gets its messages in order.
config work_options(config options) {
    options.key.reset();
    options.version_column.reset();
    return options;
}

}  // namespace

work_mapper::work_mapper(const output_context& output, repair::work_table work, const std::string& name)
    : output_(output), config_(work_options(output.options)), work_(std::move(work)),
      reader_(config_.format, {}, event_settings_of(config_)), planner_(output.host, config_, output.database.language, *this),
      builder_(output.host, output.options, output.database, name, [this] { output_.writer.drain(); }) {
    builder_.ignore_keys();
    adopt();
}

void work_mapper::adopt() {
    target_table table(work_.description(), config_, true);
    exact_key_.apply_to(table);
    table_ = std::make_shared<const target_table>(std::move(table));
    writes_.emplace(table_, output_.database, output_.writer, planner_, false);
    planner_.adopt(table_);
}

void work_mapper::fit(field_span fields) {
    work_.fit(output_.writer.drain(), *original_->table(), fields, config_.extra_column);
    adopt();
}

bool work_mapper::extend(const outgoing& item, field_span fields, std::string_view key) {
    if (config_.create && builder_.extend(*original_->table(), {item.message, item.change, fields, key, item.row_type}))
        original_->reload();
    if (work_.fits(*original_->table(), fields)) return false;
    fit(fields);
    return true;
}

bool work_mapper::has_stored_row(row_action search) { return writes_.value().finds(search); }

void work_mapper::plan(const outgoing& item, table_mapper& original) {
    using changes::operation;
    original_ = &original;
    actions_ = {};
    const operation action = item.change.action;
    if (action == operation::none) return;
    has_cascades_ = item.change.server == changes::origin::mysql;
    // The columns decide how values are decoded, and a delete without a key compares them all.
    const bool has_whole_row = action == operation::insert || action == operation::update ||
                               (action == operation::remove && work_.description().primary_key.empty());
    if (has_whole_row && !has_row_columns_) {
        fit(original.fields_of(item));
        has_row_columns_ = true;
    }
    if (exact_key_.is_outdated(*table_, item)) adopt();
    const outgoing own{item.ticket, item.turn, item.message, reader_.read(item.message), reader_, item.row_type};
    actions_ = planner_.plan(own);
    if (std::ranges::count(actions_, row_action::insert) != 0) work_.require_cells(planner_.row());
    output_.writer.ignore_foreign_keys(planner_.bypasses_cascades(own));
}

void work_mapper::add_rows(std::uint64_t ticket) { writes_.value().add(ticket, actions_); }

}  // namespace mqb::sqlx
