// Sends each message of a mirror where the state of its table says: to the table, to its work table, or nowhere.
#pragma once

#include "mirrored_table.hpp"
#include "topic_guard.hpp"
#include "work_mapper.hpp"

namespace mqb::sqlx {

// Invariant: the rows of a message in both tables share a transaction with its position, which a skipped message has too.
// Threads: one, except for interrupt(). Errors: as for table_mapper, if the route must stop.
class mirror_tables {
public:
    // The references must outlive it.
    mirror_tables(const sdk::context& context, const config& options, table_mappers& mappers);

    void open(const output_context& output);
    void close() noexcept;
    void interrupt() noexcept { cancellation_.interrupt(); }

    // For a message that names its source table. False: it is ignored, and has added no rows.
    bool map(const outgoing& item);
    // Before the writer submits a transaction.
    void stage(std::vector<statement>& statements);
    // It is committed.
    void confirm() noexcept { topics_.confirm(); }
    // The table of the message that is being mapped may differ from its source. False: there is none.
    bool doubt(std::string_view reason, doubt_kind kind);
    // For the writer's refusals. True: the message can succeed on a new connection, and this one must end.
    bool absorb_refusal(sdk::message_view message, const std::string& reason);

    // The target has lost commits. Returns whether the tables will be repaired. Otherwise only an accepted loss is noted.
    bool note_loss(bool is_accepted, bool can_ask_capture, bool is_dry_run);
    // `has_old_loss`: the target seems to lack commits of a version without marks.
    mirror::report status(const mirror::report& input, bool has_old_loss);
    // Serves the actions `check` and `cut_over`.
    std::vector<mirror::finding> serve_catalog(const mirror::report& request);

private:
    enum class culprit : std::uint8_t { route, table, work_table };

    void require_direction(const outgoing& item);
    std::string name_of_marker(const outgoing& item);
    bool follow(const outgoing& item);
    void drop_orphans();
    void doubt_children(const std::vector<table_id>& children, bool has_missed_cascades);
    bool write(const outgoing& item, const std::string& name, const mirror::row_message& message);
    bool skip(const outgoing& item, const std::string& name, const mirror::row_message& message);
    bool admit(const outgoing& item, const table_description& table);
    void record(const outgoing& item, bulk& batch);
    work_mapper& work_mapper_of(const mirrored_table& target, const std::string& name);

    const config& config_;
    table_mappers& mappers_;
    const std::string owner_;
    const bool is_sequential_;
    support::interrupter cancellation_;
    topic_guard topics_{config_};
    mirror_records records_;
    mirror::follower follower_;
    std::optional<mirror_context> context_;
    std::map<std::string, std::unique_ptr<work_mapper>> work_mappers_;
    std::map<std::string, std::optional<table_description>> skipped_tables_;
    std::set<std::string> checked_directions_;  // the tables that may be written although their source is a mirror
    broker::pace verdicts_read_;
    bool has_read_verdicts_ = false;
    bool has_noted_old_loss_ = false;
    bool may_have_orphans_ = false;  // only after a marker, since another instance of the route may be the one that runs

    // Of the current message.
    mirror::follower::table* subject_ = nullptr;
    culprit culprit_ = culprit::route;  // if it fails now
};

}  // namespace mqb::sqlx
