#include "row_loader.hpp"

namespace mqb::sqlx {

row_loader::row_loader(sdk::host_ref host, config options, connection& database, const std::string& name, table_description model,
                       std::span<const std::string> key)
    : config_(std::move(options)), database_(database), model_(std::move(model)),
      work_(repair::work_table::create(database, {{}, name}, model_, key, repair::lifetime::session)),
      builder_(host, config_, database.language), pending_(std::make_unique<bulk>(database.language)) {
    config_.key.reset();
    config_.version_column.reset();
    if (config_.extra_column && model_.find(*config_.extra_column) == nullptr) config_.extra_column.reset();
}

void row_loader::declare(field_span fields) {
    if (work_.fits(model_, fields)) return;
    flush();
    work_.fit(database_, model_, fields, config_.extra_column);
    table_ = std::make_shared<const target_table>(work_.description(), config_, true);
    builder_.adopt(*table_);
    statements_.emplace(table_, database_.language, false);
}

void row_loader::add(field_span fields, std::span<const std::string> json_nulls, changes::origin server) {
    kept_.clear();
    for (const json_field& field : fields) {
        const column* const original = model_.find(field.name);
        if (original != nullptr ? !original->is_generated : config_.extra_column.has_value()) kept_.push_back(field);
    }
    if (kept_.empty()) return;
    declare(kept_);
    builder_.set_source(server);
    builder_.assign_row(kept_, json_nulls, row_);
    work_.require_cells(row_);
    const std::shared_ptr<const row_shape>& shape = statements_->shape(row_action::insert, row_, row_);
    cells_.clear();
    for (const row_shape::parameter& parameter : shape->parameters) cells_.push_back(row_.cells[parameter.column]);
    std::size_t key_hash = 0;
    for (const std::size_t index : table_->key) key_hash = (key_hash * 31 + std::hash<std::string_view>{}(row_.cells[index].data)) | 1;
    pending_->add(0, shape, cells_, key_hash);
    if (pending_->is_full()) flush();
}

// A transaction on SQLite would lock the mirror's file.
const repair::work_table& row_loader::flush() {
    if (pending_->rows().empty()) return work_;
    if (database_.language.traits.is_server) {
        database_.submit(pending_->statements());
        database_.finish(true);
    } else {
        for (const statement& insertion : pending_->statements()) database_.query(insertion);
    }
    pending_ = std::make_unique<bulk>(database_.language);
    return work_;
}

}  // namespace mqb::sqlx
