// Sets up the publication and the replication slot.
//
// While the snapshot of `capture_all` is unfinished, the slot is named NAME_snapshot. The server alone thus records whether a restart
// has to repeat the snapshot, and keeps the changes since the first attempt, including deletes of rows that it had delivered.
#pragma once

#include "drivers/postgres.hpp"
#include "pgoutput.hpp"
#include "records.hpp"

namespace mqb::sqlx {

// Creates the publication if the configuration says so, and returns whether it did. Throws bad_config if it is missing.
bool prepare_publication(sdk::host_ref host, const capture_config& with, postgres& database);

// Threads: one. Errors: as for connection.
class replication_slot {
public:
    // `with` and `record` must outlive it.
    replication_slot(const sdk::context& made, const capture_config& with, capture_record& record);

    struct state {
        lsn position = 0;
        bool needs_snapshot = false;
        bool is_resumed = false;        // the route has used this slot before
        std::string exported_snapshot;  // of a slot that was just created
        std::string timeline;           // positions of different timelines are not comparable
        std::string loss;               // not empty: the slot that the route had used is gone, and nothing was created
    };
    state open(postgres& database, postgres& replication);
    // Gives the slot its final name.
    void finish_snapshot(postgres& database) const;
    // Removes a slot that the last open() created, so that a mere check does not make the server retain WAL.
    void undo_creation(postgres& database);

private:
    struct listing {
        lsn position;
        bool is_invalidated;
    };
    std::optional<listing> find(postgres& database, const std::string& name) const;
    std::string describe_loss(const std::optional<listing>& found, const std::string& place) const;
    void create(postgres& replication, state& to);
    std::string pending_name() const { return config_.slot_name + "_snapshot"; }

    sdk::host_ref host_;
    const capture_config& config_;
    capture_record& record_;
    const std::string route_;
    std::string used_in_;  // the record as the last open() found it
    std::string created_;
    std::shared_ptr<const std::string> claim_;
};

}  // namespace mqb::sqlx
