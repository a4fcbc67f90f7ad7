// How far a capture has come, and the checkpoints that record it.
#pragma once

#include "mirror/marker.hpp"
#include "server.hpp"
#include "settings.hpp"
#include "source/backlog.hpp"
#include "support/checkpoint.hpp"

#include <mqb/sdk/stamp.hpp>

#include <deque>

namespace mqb::sqlx::mysql {

// An event that was read. A restored server reuses GTIDs, but no longer has this event.
struct log_mark {
    log_coordinates place;
    std::uint64_t fingerprint = 0;
};

// The part of a position that rarely changes.
struct stream_context {
    std::string id;                             // `cdc.source`; renewed whenever transactions or their messages may be numbered differently
    std::string server, options;                // what that numbering depends on
    std::vector<std::string> dropped;           // the latest DATABASE., DATABASE.TABLE or DATABASE.TABLE.COLUMN that a copy still has
    std::string origin = {}, last_origin = {};  // of the first server and of the latest one
    std::optional<mirror::pass_cause> restart_cause = {};  // why the previous stream could not be continued
};

struct position {
    // Accepts the result of text(), and a plain GTID set. Throws std::runtime_error.
    static position parse(const std::string& text);
    std::string text() const;
    // Makes this transaction, and the later ones of its origin, unread.
    void go_back_to(const binlog::gtid& id);

    binlog::gtid_set gtids;                    // the transactions that are passed
    std::optional<std::string> xa_gtids = {};  // the transactions before the oldest XA transaction that is only prepared
    std::uint64_t transactions = 0;            // passed in this context
    std::string partial_gtid = {};             // the next transaction, if some of its messages are passed
    std::uint64_t partial_messages = 0;
    log_mark mark = {};  // on the context's server
    std::shared_ptr<const stream_context> context = std::make_shared<stream_context>();
    bool has_rows = false;  // the stream began at a given GTID set, so it needs no first snapshot
};

// Finds the position that corresponds to the settled messages. It holds at most one entry for each unsettled message, and one more.
class position_ledger {
public:
    position_ledger(const position& start, backlog& messages)
        : backlog_(messages), entries_{{start, messages.end(), false}}, settled_end_(messages.end()) {}

    // The stream is at `reached` before the message with this number. Inside a transaction, each further message advances it.
    void add(const position& reached, std::uint64_t next_message, bool is_inside_transaction);
    // The messages before this number are settled.
    void settle(std::uint64_t end);
    position settled() const;
    // How far the messages of this transaction's origin are settled, as a position of transaction_stamps.
    sdk::log_position floor(const binlog::gtid& id) const;

private:
    struct entry {
        position reached;
        std::uint64_t next_message;
        bool is_inside_transaction;
    };

    backlog& backlog_;
    std::deque<entry> entries_;  // the first one is settled
    std::uint64_t settled_end_;
};

// A checkpoint that is only in memory if the capture keeps no position. Errors: as for support::checkpoint.
class saved_text {
public:
    // The key is the prefix and `name`, or else the name of the capture.
    saved_text(const support::checkpoint_context& context, const capture_settings& settings, std::string_view prefix,
               support::checkpoint::validator validate, std::string_view name = {});

    // An empty text stands for none.
    std::string load();
    // Does nothing if the text is the one that was last loaded or saved.
    void save(const std::string& text);
    const std::optional<support::checkpoint>& checkpoint() const noexcept { return checkpoint_; }

private:
    std::optional<support::checkpoint> checkpoint_;
    std::optional<std::string> text_;
};

}  // namespace mqb::sqlx::mysql
