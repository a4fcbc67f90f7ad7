#include "planned_writes.hpp"

namespace mqb::sqlx {

void add_skipped_row(bulk& batch, std::uint64_t ticket) {
    static const auto skipped = std::make_shared<const row_shape>(row_shape{row_shape::form::skip, {}});
    batch.add(ticket, skipped, {});
}

values planned_writes::parameters_of(const row_shape& shape) {
    parameters_.clear();
    std::size_t bytes = 0;
    for (const auto [index, age] : shape.parameters) {
        parameters_.push_back((age == row_age::old ? planner_.old_row() : planner_.row()).cells[index]);
        bytes += parameters_.back().data.size();
    }
    const std::size_t max_bytes = database_.max_statement_bytes();
    if (bytes > max_bytes) throw sdk::rejected("the row has ", bytes, " bytes, and the server accepts ", max_bytes);
    return parameters_;
}

void planned_writes::add(std::uint64_t ticket, std::span<const row_action> actions) {
    if (!table_->saving.empty()) add_saving(ticket, actions);
    for (const row_action action : actions) add_row(ticket, action);
}

// Without a key, a change only concerns a row that equals the source's old row, so the target does not have its only copy.
void planned_writes::add_saving(std::uint64_t ticket, std::span<const row_action> actions) {
    const auto has = [&](row_action action) { return std::ranges::count(actions, action) != 0; };
    if (has(row_action::remove_all)) return add_row(ticket, row_action::save_all);
    const auto is_given = [&](std::size_t index) { return planner_.row().has(index); };
    if (actions.empty() || table_->key.empty() || !std::ranges::all_of(table_->key, is_given)) return;
    add_row(ticket, row_action::save);
    if (has(row_action::move) || has(row_action::remove_old)) add_row(ticket, row_action::save_old);
}

void planned_writes::add_row(std::uint64_t ticket, row_action action) {
    std::size_t key_hash = 0;
    if (action == row_action::insert)
        for (const std::size_t index : table_->key)
            key_hash = (key_hash * 31 + std::hash<std::string_view>{}(planner_.row().cells[index].data)) | 1;
    const std::shared_ptr<const row_shape>& shape = statements_.shape(action, planner_.row(), planner_.old_row());
    writer_.pending().add(ticket, shape, parameters_of(*shape), key_hash);
}

bool planned_writes::finds(row_action search) {
    const row_shape& shape = *statements_.shape(search, planner_.row(), planner_.old_row());
    const values parameters = parameters_of(shape);
    statement query = database_.sql(shape.head);
    query.parameters.assign(parameters.begin(), parameters.end());
    query.has_message_values = true;
    return !writer_.drain().rows(query).empty();
}

}  // namespace mqb::sqlx
