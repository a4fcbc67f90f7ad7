// What a capture saves between runs. The position itself is kept by the replication slot.
#pragma once

#include "settings.hpp"
#include "support/checkpoint.hpp"

namespace mqb::sqlx {

// One checkpoint. It is kept in memory if the route has nowhere to save it. Errors: as for support::checkpoint.
class capture_record {
public:
    capture_record(const support::checkpoint_context& context, const capture_config& settings, std::string_view prefix,
                   support::checkpoint::validator validate, std::string_view default_file = "slots.json");

    // An empty text stands for no record.
    std::string load();
    // Does nothing if the text is the one that was last loaded or saved.
    void save(const std::string& text);
    const std::optional<support::checkpoint>& checkpoint() const noexcept { return checkpoint_; }

private:
    std::optional<support::checkpoint> checkpoint_;
    std::string text_;
};

struct capture_records {
    capture_records(const support::checkpoint_context& context, const capture_config& settings);
    // Serves `mqbridge checkpoint`.
    sdk::checkpoint_reports handle(const sdk::checkpoint_request& request) const;

    std::string directory;       // of the input; empty if there is none
    capture_record slot;         // SYSTEM/DATABASE/SLOT, where the route last used a slot
    capture_record transaction;  // a line of context, then the numbers of a partial_transaction
    capture_record stop;         // the LSN at which the route left the slot; none while it reads, or after a crash
    capture_record tables;       // a JSON object with the members of the publication
    capture_record snapshot;     // the progress of the snapshot engine
    capture_record schema;       // a JSON object with the shapes of the tables
    capture_record layouts;      // with `repair`: a JSON array with the tables and columns that the mirror has
    capture_record reached;  // with `repair`: a timeline and an LSN that were read, the server's start, the last commit and its publication
};

}  // namespace mqb::sqlx
