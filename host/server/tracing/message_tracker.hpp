// Joins what the ledger and the points of one run know about each message, for the journal and for spans.
//
// A message has a trail from its receipt until it is final, when it gets its entry. One that is in flight for long gets preliminary
// entries. An event that belongs to no trail, or to a part with a key of its own, gets an entry at once.
#pragma once

#include "core/ledger/ledger_watcher.hpp"
#include "core/random_seed.hpp"
#include "core/templates/renderer.hpp"
#include "host/server/tracing/masking_encoder.hpp"
#include "host/server/tracing/trail_index.hpp"
#include "host/state/journal_writer.hpp"

namespace mqb::host {

// Thread-safe.
class message_tracker final : public core::ledger_watcher, public core::point_listener, public state::journal_source {
public:
    // It may change the options of the route's input. `journal` may be null.
    message_tracker(core::route_definition& route, const core::route_environment& environment, core::route_points& points,
                    std::shared_ptr<state::journal_writer> journal);
    ~message_tracker() override;

    core::message_list on_received(const core::ledger_batch& batch) override;
    void on_final(const core::ledger_batch& batch, std::uint32_t first, std::uint32_t count) override;
    void on_released(const core::ledger_batch& batch) override;
    void on_event(const core::point_event& event) noexcept override;
    void flush() override;

    [[nodiscard]] const route_map& map() const noexcept { return map_; }
    // Returns false if the message has no trail.
    bool copy_trail(const core::message& message, trail& copy);

private:
    // The route's ledger and that of its waiting messages number their batches separately.
    using batch_key = std::pair<std::uint64_t, const core::ledger_batch*>;
    struct tracked_batch {
        std::vector<trail> trails;  // may be longer than the batch; the rest is not open
        source_positions::batch_copy copy;
        std::uint64_t first_serial = 0;
        std::uint64_t received_ms = 0;
        std::uint64_t next_report_ms = 0;
    };

    void read_key(const core::message& message, std::string& key);
    void apply(const core::point_event& event, trail& subject);
    void record_alone(const core::point_event& event, const trail* source);
    void record_final(const core::ledger_batch& batch, std::uint32_t index, trail& subject);
    void record_open(tracked_batch& batch, std::uint64_t now_ms);
    // Completes entry_ except for its serial and times.
    void describe(const trail& subject, std::string_view outcome, const traced_point* decider);
    void write_entry();
    void warn_of_missing_key();

    core::logger& log_;
    const route_map map_;
    const source_positions positions_;
    const std::shared_ptr<state::journal_writer> journal_;
    const bool is_replay_;
    std::optional<core::expressions::program> key_;

    std::mutex mutex_;  // guards the rest
    std::map<batch_key, tracked_batch> batches_;
    std::vector<tracked_batch> spare_batches_;
    trail_index index_;
    std::uint64_t next_serial_ = core::random_seed();
    core::expressions::evaluator evaluator_;
    core::templates::renderer renderer_;
    std::string rendered_;
    trail lone_;
    state::journal_entry entry_;
    std::vector<trail::destination> described_destinations_;  // those in entry_; most messages have the same
    masking_encoder encoder_;
    std::uint64_t final_count_ = 0;
    bool is_key_checked_ = false;  // a message had a key, or the warning has been given
};

// Null if the message was delivered, or if no point is known to have decided.
[[nodiscard]] const traced_point* deciding_point(const trail& subject, core::fate outcome) noexcept;

}  // namespace mqb::host
