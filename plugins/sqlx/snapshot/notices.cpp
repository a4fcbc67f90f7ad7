#include "notices.hpp"

namespace mqb::sqlx::snapshots {

void notices::add(events::table_definition table, const mirror::marker& content) {
    std::vector<saved_notice>& saved = schedule_.edit_notes().notices;
    const std::size_t place = saved.size() - ends_.size();
    saved.push_back({table_id{table.schema, table.name}.text(), mirror::encode_marker(content)});
    if (!table.columns.empty()) definitions_[place] = std::move(table);
}

table_query notices::describe(connection& database, const table_id& table) const {
    try {
        if (std::optional<table_query> found = source_.describe_table(database, table)) return std::move(*found);
    } catch (const sdk::failure& error) {
        if (!is_refusal(error)) throw;
    }
    return {.definition = {table.schema, table.name}};
}

void notices::send(const sender& push) {
    using enum mirror::marker_kind;
    support::interrupter cancellation;
    std::unique_ptr<connection> session;
    for (std::size_t place = 0; has_unsent(); ++place) {
        const saved_notice& notice = schedule_.notes().notices[ends_.size()];
        mirror::marker content = mirror::decode_marker(notice.marker);
        const table_id id = table_id::parse(notice.table);
        events::table_definition table{id.schema, id.name};
        if (const auto given = definitions_.find(place); given != definitions_.end()) {
            table = std::move(given->second);
        } else if (content.kind != drop) {
            if (!session) session = source_.connect_for_snapshot(cancellation);
            table_query query = describe(*session, id);
            content.row_filter = query.filter_hash();
            table = std::move(query.definition);
        }
        const bool needs_columns = content.kind == define || content.kind == begin;
        if (!needs_columns || !table.columns.empty()) push(table, std::move(content));
        ends_.push_back(backlog_.end());
    }
    definitions_.clear();
}

// It saves before the capture does, because a repeated `drop` must be followed by the same changes again.
void notices::settle(std::uint64_t end) {
    const auto count = std::ranges::upper_bound(ends_, end) - ends_.begin();
    if (count == 0) return;
    std::vector<saved_notice>& saved = schedule_.edit_notes().notices;
    saved.erase(saved.begin(), saved.begin() + count);
    ends_.erase(ends_.begin(), ends_.begin() + count);
    schedule_.save();
}

}  // namespace mqb::sqlx::snapshots
