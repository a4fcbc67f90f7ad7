// Turns messages into writes to one table: by column name with `columns: auto`, and otherwise into the column `payload`.
#pragma once

#include "field_selection.hpp"
#include "mirror_positions.hpp"
#include "row_builder.hpp"
#include "schema/table_builder.hpp"
#include "truncate_guard.hpp"

#include <set>

namespace mqb::sqlx {

// What the tables of an output share. It must outlive their mappers.
struct output_context {
    sdk::host_ref host;
    const config& options;
    connection& database;  // free after writer.drain()
    batch_writer& writer;
    mirror_positions* positions;  // only for a mirror
};

// A message is mapped in two steps. The first may query and alter the table, and plans the actions. The second adds them to the
// pending batch, so that they share a transaction.
// Threads: one. Errors: bad_config if the table does not suit the configuration, rejected for a message that does not suit the table.
class table_mapper {
public:
    table_mapper(const output_context& output, std::string name);

    // False: the message is ignored, and has added no rows.
    bool map(const outgoing& item);
    void try_permissions();

private:
    void adopt(table_description description);
    void adopt_replica_identity(const outgoing& item);
    bool refresh(const outgoing& item);
    bool create_table(const outgoing& item);
    schema::table_builder& builder();
    const changes::row_values& decode(const outgoing& item) const;
    const changes::row_values& assign_row(const outgoing& item);
    field_span fields_of(const outgoing& item, const changes::row_values& decoded);
    bool has_children(const outgoing& item);
    bool has_cascading_key();

    void plan_for_current_table(const outgoing& item);
    void plan(const outgoing& item);
    void plan_payload(sdk::message_view message);
    void plan_record(const outgoing& item);
    void plan_upsert();
    void plan_new_row(const outgoing& item);
    void plan_move(const outgoing& item, std::string_view old_key);
    void plan_tombstone(const outgoing& item);
    void plan_removal(const outgoing& item);
    void plan_without_key(const outgoing& item);
    void plan_truncate(const outgoing& item);
    void notice_source_table(const outgoing& item);
    bool has_stored_row(row_action search);
    void warn_once(std::string_view text);
    bool bypasses_cascades(const outgoing& item);

    values parameters_of(const row_shape& shape);
    void add_planned_rows(std::uint64_t ticket);

    const output_context output_;
    const config& config_;
    std::string name_;
    std::shared_ptr<const target_table> table_;  // null until auto_create_table has seen a row
    std::optional<table_statements> statements_;
    std::optional<schema::table_builder> builder_;
    row_builder rows_;
    field_selection selection_{config_};
    table_id source_;                    // of the first captured change
    std::vector<std::string> identity_;  // the unique key by which the source identifies rows, if known
    truncate_guard truncates_;
    std::uint64_t described_turn_ = 0, children_turn_ = 0;
    std::set<std::string, std::less<>> warnings_;

    // Of the current message.
    std::vector<row_action> actions_;
    table_row row_, old_row_;
    json_fields fields_, old_fields_;
    std::vector<value> parameters_;

    std::optional<bool> has_cascading_key_;  // read when it is needed
    bool prefers_own_key_ = config_.mirror || (config_.format == "debezium" && !config_.key_from);
    bool has_children_ = false, has_several_sources_ = false;
    bool has_checked_identity_ = false, has_checked_cascades_ = false;
};

}  // namespace mqb::sqlx
