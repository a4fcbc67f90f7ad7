// Takes the place of the snapshot engine in a comparison, and notes what changes rows without logging them.
#pragma once

#include "compared_table.hpp"
#include "snapshot/engine.hpp"

namespace mqb::sqlx::comparing {

// Only the changes of unfinished tables reach the backlog. Threads: one. Errors: as for connection.
class log_observer final : public snapshots::engine {
public:
    // `tables` and `messages` must outlive it.
    log_observer(table_map& tables, backlog& messages, snapshots::capture& source, connection& database);
    ~log_observer() override { backlog_.skip(0); }

    sdk::metadata_view observe(const events::table_definition& table, const events::change& change) override;
    void read_again(const table_id& table) override { note(table, "the table was altered"); }
    void created(const table_id& table) override { note(table, "the table was created"); }
    void repair(const table_id& table, mirror::pass_cause /*cause*/, const std::string& reason) override { note(table, reason); }
    void announce(events::table_definition table, mirror::marker content) override;
    void set_aside(const table_id& table, const std::string& reason) override { note(table, reason); }

    bool is_due(std::string_view /*file*/, std::uint64_t /*offset*/) const override { return false; }
    bool advance(const snapshots::stream_point& /*point*/) override { return false; }
    void settled(std::uint64_t /*end*/) override {}
    void serve() override {}
    void save() override {}
    std::vector<std::string> request(std::span<const std::string> /*names*/) override { return {}; }
    mirror::report exchange(const mirror::report& /*request*/) override { return {}; }
    void end_schedule() noexcept override {}
    bool holds_locks() const noexcept override { return false; }
    bool is_read() const noexcept override { return true; }
    bool is_finished() const noexcept override { return true; }

private:
    struct cascade {
        compared_table* descendant;
        events::cascading_key key;
    };

    void add_ancestors(compared_table& table, snapshots::capture& source, connection& database);
    void note_cascades(const events::table_definition& parent, const events::change& change);
    void note(const table_id& table, const std::string& reason);

    backlog& backlog_;
    std::map<std::string, compared_table*> tables_;  // also by the names of their parts
    std::multimap<std::string, cascade> cascades_;   // by the parent's name in lower case
};

}  // namespace mqb::sqlx::comparing
