// Commits a mirror's position in each log with its rows. That reveals lost commits, and the repeats after a failover of the source.
#pragma once

#include "batch_writer.hpp"
#include "mirror_progress.hpp"
#include "sql/mirror_direction.hpp"

#include <deque>

namespace mqb::sqlx {

// Its rows of the table have no `route` and no `target`, so they remain when an operator deletes the positions of tables.
// A change is located and then added. A transaction is staged, perhaps again with fewer messages, and then confirmed.
// Invariant: a log's row is compared with its mark before a transaction is staged on it. Threads: one. Errors: as for connection.
class mirror_logs {
public:
    // `witness` must outlive it.
    mirror_logs(const sdk::context& context, sdk::position_witness& witness);

    // The table must exist, and `database` must live until the next call.
    void open(connection& database);
    // False: the target has this change from before its capture changed servers or went back.
    bool locate(const outgoing& item, batch_writer& writer);
    // Adds the change that was located last. Its message must have a row in the pending batch.
    void add(std::uint64_t ticket, bool is_written);
    // Whether locate() recognizes the changes that this capture has delivered under an earlier `cdc.source`. Needs a free connection.
    bool continues(const outgoing& item);

    // Appends the statements for the changes up to this message, which are valid until the next call. Throws bad_config at a loss.
    void stage(std::uint64_t last_ticket, std::vector<statement>& statements);
    void confirm();

    // A mark_check. Needs a free connection.
    std::vector<std::optional<sdk::mark_loss>> check(std::span<const sdk::commit_mark> marks, const config& options);
    // Adds to the witness's response what is particular to a mirror.
    [[nodiscard]] std::string explain(std::string response) const;
    // Whether the target seemed, when it was opened, to lack changes that a version without these rows has committed.
    [[nodiscard]] bool has_old_loss() const noexcept { return has_old_loss_; }
    // After check(): whether a capture could supply the changes of this lost mark again.
    [[nodiscard]] bool can_read_again(const sdk::commit_mark& mark) const {
        return obstacle_.empty() && mark.log.starts_with(binlog_prefix);
    }

private:
    struct log_state {
        std::string id, name, incarnation;
        mirror_progress stored, staged;
        std::string encoded;  // `staged`
        broker::clock::time_point confirmed_at;
        std::string source;         // the `cdc.source` of the last change
        mirror_progress inherited;  // as stored when that source began
        bool is_staged = false;
    };
    struct added_change {
        std::uint64_t ticket;
        log_state* log;
        change_place::extent span;
        bool is_written;
    };

    [[nodiscard]] std::string row_id(std::string_view log, std::string_view incarnation) const;
    std::map<std::string, mirror_progress> read(values ids);
    void select_log();
    void verify_staged_logs();
    statement upsert_of(const log_state& log) const;
    std::optional<sdk::mark_loss> loss_of(const sdk::commit_mark& mark, const mirror_progress& stored);
    bool predates_logs();
    bool may_have_data_of(std::span<const sdk::commit_mark> marks, const config& options);

    sdk::host_ref host_;
    sdk::position_witness& witness_;
    std::string route_, path_;
    std::int64_t released_time_ms_ = 0;  // of the newest change that a version without these rows has committed
    connection* database_ = nullptr;
    bool is_distant_ = false;
    bool has_old_loss_ = false;
    std::map<std::string, log_state> logs_;  // by name and incarnation
    std::deque<added_change> changes_;       // not confirmed yet
    std::vector<log_state*> staged_logs_;
    std::size_t staged_changes_ = 0;
    std::string_view obstacle_;
    // Of the located change.
    change_place place_;
    std::string key_;
    log_state* log_ = nullptr;
};

}  // namespace mqb::sqlx
