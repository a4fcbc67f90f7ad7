// Writes records and their stamps in one transaction, and skips messages whose stamps are already committed.
#pragma once

#include "log_watch.hpp"
#include "producer.hpp"
#include "state_topic.hpp"
#include "topic_memory.hpp"

#include <mqb/sdk/skip_reports.hpp>

namespace mqb::kafka::stamps {

struct outcome {
    enum class kind { written, skipped, refused, aborted };  // an aborted message must be published again

    broker::ticket number;
    kind result;
    std::string reason = {};
};

// All hosts of a scope use one transactional id, so one writes at a time. A host takes over only when it has a message, or marks
// to verify.
//
// Stages:
//   standby       There is no producer. A fenced host stays here for a while, so that the other one makes progress.
//   initialising  The producer fences its predecessors.
//   marking       It commits a takeover record. Unlike an end offset, which a deposed leader may report, that follows all earlier commits.
//   reading       The state topic is read up to that record.
//   indexing      The ids that were read are sorted into the index.
//   collecting    Messages join the transaction.
//   committing    The state is written, and the transaction is committed. Then the stage is `collecting` again.
// A failure leads to `standby`.
//
// Invariants: from `collecting` on, state_ has every committed stamp, or else the producer is fenced and cannot commit. An outcome that
// may depend on a pending stamp is reported only after the commit. Threads: one.
class output {
public:
    // `topic` is empty for a template. `settings` outlives the output.
    output(const sdk::context& context, const config& settings, std::string_view topic);

    [[nodiscard]] const std::string& state_topic() const noexcept { return state_topic_; }
    void note_created_topic();
    void open(producer::limits limits, const broker::doorbell& bell);
    void close() noexcept;

    // Answers the control `positions`. Nothing: the state is being read, so ask again.
    std::optional<std::string> compare_positions(const sdk::position_report& request, const client& cluster);

    enum class admission { later, decided, granted };
    // If it is granted, write() or refuse() may follow at once, with the stamp as this call leaves it.
    admission admit(broker::ticket number, sdk::stamp& stamp);
    // False: admit it again after advance(). Throws rejected.
    bool write(record_writer& writer, broker::ticket number, const sdk::stamp& stamp, sdk::message_view message, std::string_view topic,
               std::int32_t partition);
    void refuse(broker::ticket number, const sdk::stamp& stamp, std::string reason);
    // Before the messages of a turn.
    void serve();
    // After them. True: the next turn should follow at once.
    bool advance();
    std::vector<outcome> take_outcomes() noexcept { return std::exchange(finished_, {}); }
    [[nodiscard]] bool has_refused_keyless_record() const noexcept { return has_refused_keyless_record_; }

private:
    enum class stage { standby, initialising, marking, reading, indexing, collecting, committing };

    void enter(stage next);
    bool take_over();
    bool initialise();
    bool mark();
    bool read_state();
    bool index_ids();
    void save_index();
    void discard_index();
    void report_loss();
    bool has_shrunk(const client& cluster);
    bool seal();
    bool commit();
    bool recover();
    void report_progress();
    void check_timeout() const;
    void back_off();
    void stand_by() noexcept;
    bool has_expired_ids();
    void skip(broker::ticket number, const sdk::stamp& stamp);
    void hold(outcome pending);
    void apply_changes();
    void count_commit();

    const sdk::host_ref host_;
    const config& config_;
    const std::string state_topic_;
    producer::limits limits_;
    const broker::doorbell* bell_ = nullptr;

    stage stage_ = stage::standby;
    broker::clock::time_point stage_began_;  // restarted by a transaction's first message, and by each record that is read
    partition_ends ends_;
    std::optional<producer> producer_;
    std::optional<state_reader> reader_;
    state state_;
    state_cursor cursor_{state_};
    topic_memory topic_memory_;
    log_watch logs_;
    broker::pace idle_time_;  // since the last commit, or the last look at the topic's end
    bool is_verified_ = false;
    bool wants_state_ = false;
    broker::pace progress_report_;
    broker::pace expiry_check_;

    std::vector<outcome> held_;  // of the open transaction
    std::vector<outcome> finished_;
    std::vector<state_record> changes_;
    std::size_t changes_written_ = 0;
    sdk::floor_skip_report floor_skips_{host_};
    std::string reuse_error_;  // stops the route once the open transaction has committed that verdict

    bool has_waiting_message_ = false;
    broker::clock::time_point next_takeover_;
    int fruitless_takeovers_ = 0;

    // The broker refuses a whole batch for one record. The records of that batch are then sent one by one.
    std::set<broker::ticket> suspects_;
    std::map<broker::ticket, std::string> lone_refusals_;  // with the reason, until the refusal is committed
    bool has_suspect_in_flight_ = false;
    bool has_refused_keyless_record_ = false;

    bool has_logged_duplicate_ = false;
    bool has_logged_unproven_ = false;
    bool has_logged_fencing_ = false;
};

}  // namespace mqb::kafka::stamps
