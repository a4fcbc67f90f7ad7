// Decides which actions apply a message to a table. It runs no SQL itself.
#pragma once

#include "field_selection.hpp"
#include "row_builder.hpp"
#include "schema/typed_fields.hpp"
#include "truncate_guard.hpp"
#include "unwrapped_values.hpp"

#include <set>

namespace mqb::sqlx {

// What a plan needs to know beyond the message and the table's definition. A call may wait for the database.
class table_lookup {
public:
    // Runs one of the actions that find a row, for the planner's rows.
    virtual bool has_stored_row(row_action search) = 0;
    // Whether a foreign key refers to the table.
    virtual bool has_children(const outgoing& item) = 0;
    // Whether the update of a parent can change the table's key.
    virtual bool has_cascading_key() = 0;
    // Whether the message would have been recognized if it were a repeat.
    virtual bool excludes_repeats() const = 0;
    // The table may now differ from its source. False: it has no state that says so, and the planner warns.
    virtual bool note_difference(std::string_view /*reason*/) { return false; }

    // These return whether the table has changed, in which case the planner has adopted it.
    // Alters the table so that it holds the fields, if the options allow that. `key` is a JSON object, or empty.
    virtual bool extend(const outgoing& item, field_span fields, std::string_view key) = 0;
    // Reads the table's definition again.
    virtual bool refresh(const outgoing& item) = 0;

protected:
    ~table_lookup() = default;
};

// Threads: one. Errors: rejected for a message that does not suit the table, and those of the lookup.
class change_planner {
public:
    // `options` and `lookup` must outlive it.
    change_planner(sdk::host_ref host, const config& options, const dialect& language, table_lookup& lookup);

    void adopt(std::shared_ptr<const target_table> table);
    // Needs a table. No action: the message is ignored. The actions and their rows are valid until the next call.
    std::span<const row_action> plan(const outgoing& item);
    const table_row& row() const noexcept { return row_; }
    const table_row& old_row() const noexcept { return old_row_; }
    // Whether the source has made this change without running its cascades, so that a mirror must not run them either.
    bool bypasses_cascades(const outgoing& item);

    // The message's values as the table's types need them. Needs a table.
    const changes::row_values& decode(const outgoing& item) const;
    // The fields that the options select. Valid until the next call.
    field_span fields_of(const outgoing& item, const changes::row_values& decoded);

private:
    const changes::row_values& assign_row(const outgoing& item);
    void assign_old_row(const outgoing& item, std::string_view json, std::span<const std::string> json_nulls = {});
    void warn_of_renamed_key(field_span old_key);
    void plan_message(const outgoing& item);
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
    void report_difference(std::string_view reason);
    void warn_once(std::string_view text);

    sdk::host_ref host_;
    const config& config_;
    const write_policy policy_ = config_.policy();
    const dialect& language_;
    table_lookup& lookup_;
    std::shared_ptr<const target_table> table_;
    std::vector<ambiguous_column> ambiguous_columns_;
    row_builder rows_{host_, config_, language_};
    field_selection selection_{config_};
    truncate_guard truncates_{host_};
    table_id source_;  // of the first captured change
    std::set<std::string, std::less<>> warnings_;

    // Of the current message.
    std::vector<row_action> actions_;
    table_row row_, old_row_;
    json_fields fields_, old_fields_;
    schema::typed_fields typed_{language_}, old_typed_{language_};
};

}  // namespace mqb::sqlx
