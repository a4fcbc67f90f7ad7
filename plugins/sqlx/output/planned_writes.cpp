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
    for (const row_action action : actions) {
        std::size_t key_hash = 0;
        if (action == row_action::insert)
            for (const std::size_t index : table_->key)
                key_hash = (key_hash * 31 + std::hash<std::string_view>{}(planner_.row().cells[index].data)) | 1;
        const std::shared_ptr<const row_shape>& shape = statements_.shape(action, planner_.row(), planner_.old_row());
        writer_.pending().add(ticket, shape, parameters_of(*shape), key_hash);
    }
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
