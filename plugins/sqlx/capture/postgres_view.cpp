#include "postgres_view.hpp"

#include "drivers/postgres.hpp"
#include "pgoutput.hpp"
#include "polite_query.hpp"

namespace mqb::sqlx::snapshots {

namespace {

// The log has only the lower half of a transaction id.
std::uint32_t logged_xid(std::string_view text) { return static_cast<std::uint32_t>(broker::number_in<std::uint64_t>(text).value_or(0)); }

// An open view keeps a lock on each catalog that it has read. If VACUUM FULL waits for one, the companion queues behind it, and the view
// waits for the companion. The server cannot see that cycle, so the companion's wait is limited while a view is open. Its error closes
// the capture, which frees all locks. After a view that ends with its session, the limit stays until the next one is closed.
class postgres_view final : public read_view {
public:
    postgres_view(std::unique_ptr<connection> session, connection& companion, const std::string& exported)
        : read_view(std::move(session)), companion_(companion) {
        if (!exported.empty()) begin(exported);
    }

    void expect(std::span<const std::string> tables) override {
        tables_ = "[";
        for (const std::string& table : tables) append_json_string(tables_.append(tables_.size() > 1 ? "," : ""), table);
        tables_ += ']';
        awaited_.reset();
    }

    std::string open(const stream_point& point) override {
        if (point.has_stream() && !awaited_) awaited_ = current_writers();
        begin({});
        if (!point.has_stream()) return {};
        const text_rows state =
            database().rows(database().sql("SELECT pg_snapshot_xmax(s), pg_current_wal_insert_lsn(), running FROM pg_current_snapshot() s "
                                           "LEFT JOIN pg_snapshot_xip(s) running ON true"));
        first_unseen_ = logged_xid(state.at(0)[0]);
        end_ = parse_lsn(state[0][1]).value();
        running_.clear();
        for (const auto& row : state) running_.insert(logged_xid(row[2]));
        std::erase_if(*awaited_, [&](std::uint32_t xid) { return shows(xid); });
        if (awaited_->empty()) return {};
        close();
        return sdk::join("the transaction ", *awaited_->begin(), " has not ended");
    }

    void close() override {
        read_view::close();
        companion_.set_parameter("lock_timeout", "0");
    }

    bool sees(const events::log_position& change) override {
        constexpr std::size_t max_awaited = 100'000;
        const auto xid = static_cast<std::uint32_t>(change.transaction);
        if (shows(xid)) return true;
        if (awaited_) awaited_->insert(xid);
        if (awaited_ && awaited_->size() > max_awaited) awaited_.reset();
        return false;
    }

    bool is_reached(std::string_view /*file*/, std::uint64_t offset) const override { return offset >= end_; }

    // The stream has only flushed WAL, and an idle server leaves its last page unflushed until a transaction ends. One that gets an id
    // and changes nothing is enough.
    void hasten(const std::function<std::unique_ptr<connection>()>& connect) override {
        const text_rows flushed = database().rows(database().sql("SELECT pg_current_wal_flush_lsn()"));
        if (parse_lsn(flushed.at(0).at(0)) < end_) connect()->execute("SELECT pg_current_xact_id()");
    }

    // A table that was truncated or rewritten looks empty to an older view. pg_relation_filenode() reports the present.
    bool lock(const table_id& table) override {
        const std::string name = table.text();
        try {
            query_politely(database(), database().sql(sdk::join("SELECT 1 FROM ", name, " LIMIT 0")));
        } catch (const sql_error& error) {
            const bool is_missing = has_sqlstate(error, "42P01");
            if (!is_missing && error.answer != sdk::status::retry) throw;
            return false;
        }
        statement altered = database().sql("SELECT 1 FROM to_regclass(");
        altered << value{type::text, name}
                << ") root LEFT JOIN pg_partition_tree(root) ON true LEFT JOIN pg_class c ON c.oid = coalesce(relid, root) "
                   "WHERE c.oid IS NULL OR relfilenode <> pg_relation_filenode(c.oid) OR EXISTS (SELECT FROM pg_attribute "
                   "WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attname IS DISTINCT FROM "
                   "(pg_identify_object_as_address('pg_class'::regclass, c.oid, attnum)).object_names[3])";
        return database().rows(altered).empty();
    }

    void begin_scan(columns selected, const std::string& from) override {
        std::vector<std::string> names;
        for (const column& source : selected) names.push_back(postgres_dialect().quote(source.name));
        database().execute(sdk::join("DECLARE mqb_snapshot SCROLL CURSOR FOR SELECT ", joined(names), " FROM ", from));
        scanned_ = 0;
        page_ = {};
    }

    bool continue_scan(const stoppable_visitor& each) override {
        const std::size_t limit = page_.rows();
        std::size_t taken = 0;
        bool wants_more = true;
        dynamic_cast<postgres&>(database()).simple_query(sdk::join("FETCH ", limit, " FROM mqb_snapshot"), [&](columns names, values row) {
            if (!wants_more) return;
            ++taken;
            wants_more = each(names, row);
        });
        scanned_ += taken;
        page_.adapt(taken, wants_more);
        if (!wants_more) database().execute(sdk::join("MOVE ABSOLUTE ", scanned_, " IN mqb_snapshot"));
        const bool has_ended = wants_more && taken < limit;
        if (has_ended) database().execute("CLOSE mqb_snapshot");
        return has_ended;
    }

private:
    // With row_security off, a policy that would hide rows is an error.
    void begin(const std::string& exported) {
        companion_.set_parameter("lock_timeout", "1s");
        database().execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        if (!exported.empty()) database().execute(sdk::join("SET TRANSACTION SNAPSHOT '", exported, '\''));
        database().execute(
            "SELECT set_config(name, '0', true) FROM pg_settings WHERE name IN "
            "('transaction_timeout', 'statement_timeout', 'idle_in_transaction_session_timeout', 'row_security', 'synchronize_seqscans')");
        database().execute("SET LOCAL lock_timeout = '1s'");
    }

    // By the latest view, and therefore by all later ones.
    bool shows(std::uint32_t xid) const {
        return first_unseen_ && static_cast<std::int32_t>(xid - *first_unseen_) < 0 && !running_.contains(xid);
    }

    // A transaction is decoded before it becomes visible, and keeps its locks until after that. The stream also lacks what a running
    // transaction wrote before its table joined the publication.
    std::set<std::uint32_t> current_writers() const {
        statement query = database().sql(
            "WITH locks AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted) "
            "SELECT own.transactionid FROM locks own JOIN locks held USING (virtualtransaction) "
            "WHERE own.locktype = 'transactionid' AND held.mode NOT IN ('AccessShareLock', 'RowShareLock', 'ShareUpdateExclusiveLock') "
            "AND held.database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND held.relation IN ("
            "WITH RECURSIVE family(member) AS (SELECT to_regclass(name)::oid FROM json_array_elements_text(");
        query << value{type::text, tables_}
              << ") name UNION SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = member) TABLE family)";
        std::set<std::uint32_t> writers;
        for (const auto& row : database().rows(query)) writers.insert(logged_xid(row[0]));
        return writers;
    }

    connection& companion_;
    std::string tables_ = "[]";                       // JSON
    std::optional<std::set<std::uint32_t>> awaited_;  // the transactions that the next view must show, if they are known
    std::set<std::uint32_t> running_;
    std::optional<std::uint32_t> first_unseen_;
    lsn end_ = 0;
    std::uint64_t scanned_ = 0;
    page_limit page_;
};

}  // namespace

std::unique_ptr<read_view> make_postgres_view(std::unique_ptr<connection> session, connection& companion, const std::string& exported) {
    return std::make_unique<postgres_view>(std::move(session), companion, exported);
}

}  // namespace mqb::sqlx::snapshots
