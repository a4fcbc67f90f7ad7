// Turns messages into writes to one table: by column name with `columns: auto`, and otherwise into the column `payload`.
#pragma once

#include "change_planner.hpp"
#include "exact_key.hpp"
#include "mirror_positions.hpp"
#include "planned_writes.hpp"
#include "schema/table_builder.hpp"

namespace mqb::sqlx {

// What the tables of an output share. It must outlive their mappers.
struct output_context {
    sdk::host_ref host;
    const config& options;
    connection& database;  // free after writer.drain()
    batch_writer& writer;
    mirror_positions* positions;  // only for a mirror
};

changes::event_settings event_settings_of(const config& options);

// A message is mapped in two steps. The first may query and alter the table, and plans the actions. The second adds them to the
// pending batch, so that they share a transaction.
// Threads: one. Errors: bad_config if the table does not suit the configuration, rejected for a message that does not suit the table.
class table_mapper final : private table_lookup {
public:
    table_mapper(const output_context& output, std::string name);

    // False: the message is ignored, and has added no rows.
    bool map(const outgoing& item);
    void try_permissions();

    // The steps of map(), for a caller that keeps the positions itself.
    // False: the message changes no row, so pass() it. Otherwise the table exists.
    bool prepare(const outgoing& item);
    bool pass(const outgoing& item);
    // Follows prepare(). Unless `time_ms` is 0, each write first saves the row that it replaces. It is for saved_table_name().
    void save_replaced_rows(std::uint64_t time_ms);
    // Whether write() would delete all rows.
    bool empties_table(const outgoing& item) { return std::ranges::count(plan_for_current_table(item), row_action::remove_all) != 0; }
    // False: it has added no rows.
    bool write(const outgoing& item);

    // After the table was altered.
    void reload() { adopt(output_.writer.drain().require_table(name_)); }
    const target_table* table() const noexcept { return table_.get(); }
    table_lookup& lookup() noexcept { return *this; }
    field_span fields_of(const outgoing& item) { return planner_.fields_of(item, planner_.decode(item)); }

private:
    using action_span = std::span<const row_action>;

    bool has_stored_row(row_action search) override;
    bool has_children(const outgoing& item) override;
    bool has_cascading_key() override;
    bool excludes_repeats() const override { return output_.positions != nullptr && output_.positions->excludes_repeats(); }
    bool extend(const outgoing& item, field_span fields, std::string_view key) override;
    bool refresh(const outgoing& item) override;
    bool note_difference(std::string_view reason) override;

    void adopt(table_description description);
    std::string prepare_saving(const target_table& table) const;
    void adopt_replica_identity(const outgoing& item);
    bool create_table(const outgoing& item);
    schema::table_builder& builder();
    action_span plan_for_current_table(const outgoing& item);

    const output_context output_;
    const config& config_;
    std::string name_;
    std::shared_ptr<const target_table> table_;  // null until `create` has seen a row
    std::optional<planned_writes> writes_;
    std::optional<schema::table_builder> builder_;
    change_planner planner_;
    exact_key_finder exact_key_{output_.database.language};
    std::vector<std::string> identity_;  // the unique key by which the source identifies rows, if known
    std::uint64_t described_turn_ = 0, children_turn_ = 0;
    std::uint64_t saving_time_ms_ = 0;

    std::optional<bool> has_cascading_key_;  // read when it is needed
    bool prefers_own_key_ = config_.mirror || (config_.format == changes::format::debezium && !config_.key_from);
    bool has_children_ = false;
    bool has_checked_identity_ = false, has_checked_cascades_ = false;
};

}  // namespace mqb::sqlx
