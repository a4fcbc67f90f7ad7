// Sets up the publication and the replication slot.
//
// While the snapshot of `start: earliest` is unfinished, the slot is named NAME_snapshot. The server thus records that rows are missing,
// even if the route loses its checkpoints.
#pragma once

#include "drivers/postgres.hpp"
#include "pgoutput.hpp"
#include "records.hpp"

namespace mqb::sqlx {

bool has_publication(postgres& database, const std::string& name);
// Creates the publication if the configuration says so, and returns whether it did. Throws bad_config if it is missing.
bool prepare_publication(const capture_config& with, postgres& database);

// Threads: one. Errors: as for connection.
class replication_slot {
public:
    // `with` and `records` must outlive it.
    replication_slot(const sdk::context& made, const capture_config& with, capture_records& records);

    struct state {
        lsn position = 0;
        bool needs_snapshot = false;
        bool is_created = false;
        bool is_resumed = false;    // the route has used this slot before
        bool follows_loss = false;  // of the slot that the route had used
        bool was_invalidated = false;
        std::uint32_t timeline_number = 0;
        std::string place;              // SYSTEM/DATABASE/SLOT
        std::string exported_snapshot;  // of a slot that was just created
        std::string timeline;           // positions of different timelines are not comparable
        std::string loss;               // not empty: the slot that the route had used is gone, and nothing was created
    };
    state open(postgres& database, postgres& replication);
    // Gives the slot its final name.
    void finish_snapshot(postgres& database, postgres& replication) const;
    std::string pending_name() const { return config_.slot_name + "_snapshot"; }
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
    void retire_pending(postgres& replication) const;

    sdk::host_ref host_;
    const capture_config& config_;
    capture_records& records_;
    const std::string route_;
    std::string used_in_;  // the record as the last open() found it
    std::string created_;
    std::shared_ptr<const std::string> claim_;
    bool has_failover_ = false;
};

}  // namespace mqb::sqlx
