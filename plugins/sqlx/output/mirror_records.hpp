// Stores the states of a mirror's tables beside its positions.
#pragma once

#include "mirror/guards.hpp"
#include "mirror/record_owner.hpp"
#include "options/config.hpp"
#include "sql/connection.hpp"

#include <mqb/sdk/context.hpp>

namespace mqb::sqlx {

class batch_writer;

// Its rows have a `route` and no `target`. `source` has the kind of the entry and the output's path, and `source_table` the entry.
// Threads: one. Errors: as for connection.
class mirror_records final : public mirror::record_store {
public:
    mirror_records(const sdk::context& context, const config& options)
        : route_(mirror::record_owner(context, options.comparison)), path_(context.path()) {}

    // Both must live until the next call. The writer is drained before each statement. Without the table, nothing is stored.
    void open(connection& database, batch_writer* writer = nullptr);

    std::vector<std::string> load(mirror::entry_kind kind) override;
    void save(mirror::entry_kind kind, const std::string& key, const std::string& json) override;
    void erase(mirror::entry_kind kind, const std::string& key) override;

    // The entries of topic_guard, which share the transactions of the rows. The statement borrows its arguments.
    std::vector<std::string> load_order() { return load_entries(order_label_); }
    [[nodiscard]] std::string order_id(const std::string& table) const { return row_id(order_label_, table); }
    [[nodiscard]] statement order_upsert(const std::string& id, const std::string& json) const { return upsert_of(order_label_, id, json); }

    // What the positions of all routes say about the writers of a table. The arguments are `cdc.source` and SCHEMA.TABLE.
    mirror::table_survey survey(const table_description& table, std::string_view source, std::string_view source_table);
    // Why a source table with this mirror_of_key must not be written to the table `name`. Empty if it may.
    std::string direction_refusal(const std::string& name, std::string_view mirror_of);
    [[nodiscard]] std::string reset_advice() const;
    mirror::repair_policy policy_for(const config& options) const;
    // Runs `work` on the idle connection, ahead of the writer's rows.
    void bypass_writer(const std::function<void()>& work);

private:
    connection& idle_database();
    [[nodiscard]] std::string label_of(mirror::entry_kind kind) const;
    [[nodiscard]] std::string row_id(const std::string& label, const std::string& key) const;
    std::vector<std::string> load_entries(const std::string& label);
    [[nodiscard]] statement upsert_of(const std::string& label, const std::string& id, const std::string& json) const;

    std::string route_, path_;
    std::string order_label_ = "topic-order " + path_;
    connection* database_ = nullptr;
    batch_writer* writer_ = nullptr;
    bool has_table_ = false;
};

}  // namespace mqb::sqlx
