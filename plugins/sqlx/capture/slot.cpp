#include "slot.hpp"

#include "omissions.hpp"
#include "snapshot/progress.hpp"
#include "support/state_upload.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx {

namespace {

void drop_slot(postgres& database, const std::string& name) {
    database.query(database.sql("SELECT pg_drop_replication_slot(") << value{type::text, name} << ")");
}

std::vector<std::string> replication_command(postgres& replication, const std::string& command) {
    std::vector<std::string> cells;
    replication.simple_query(command, [&](columns, values row) {
        for (const value cell : row) cells.emplace_back(cell.data);
    });
    if (cells.size() < 4) throw sdk::disconnected("unexpected response to ", command);
    return cells;
}

// Decoding looks a publication up as of each change, so an older slot would fail on the changes from before it existed.
void create_publication(const capture_config& with, postgres& database) {
    if (!with.create_publication)
        throw sdk::bad_config("the publication ", broker::quoted(with.publication),
                              " does not exist; create it, or set create_publication");
    if (!database.rows(database.sql("SELECT 1 FROM pg_replication_slots WHERE slot_name = ") << value{type::text, with.slot_name}).empty())
        throw sdk::bad_config(with.slot_option(), ": the slot ", broker::quoted(with.slot_name),
                              " is in use for another publication; give each route a slot of its own");
    std::vector<std::string> tables;
    for (const std::string& table : with.listed_tables()) tables.push_back(database.require_table(table).sql_name);
    // Generated columns would change the payloads of plain rows, but a table that is created from the column types needs them.
    const bool has_generated_columns = with.column_types && major_version(database) >= 18;
    const std::string command = sdk::join("CREATE PUBLICATION ", postgres_dialect().quote(with.publication), " FOR ",
                                          tables.empty() ? "ALL TABLES" : "TABLE " + joined(tables), " WITH (publish_via_partition_root",
                                          has_generated_columns ? ", publish_generated_columns = stored)" : ")");
    try {
        database.transaction([&] {
            database.execute(command);
            if (!with.publish_keyless_tables) require_replica_identities(database, with, published_tables(database, with.publication));
        });
    } catch (const sql_error& error) {
        if (!has_sqlstate(error, "42501") && !has_sqlstate(error, "25006")) throw;
        throw sdk::bad_config("create_publication: ", error.what(), "; let an administrator run ", command);
    }
}

// Routes with different publications would confirm each other's changes without delivering them.
std::shared_ptr<const std::string> claim_slot(const std::string& place, const capture_config& with) {
    static std::mutex mutex;
    static std::map<std::string, std::weak_ptr<const std::string>> publications;
    const std::lock_guard lock(mutex);
    std::erase_if(publications, [](const auto& one) { return one.second.expired(); });
    std::shared_ptr<const std::string> claim = publications[place].lock();
    if (!claim) publications[place] = claim = std::make_shared<const std::string>(with.publication);
    if (*claim != with.publication)
        throw sdk::bad_config(with.slot_option(), ": another route reads the publication ", broker::quoted(*claim), " from the slot ",
                              broker::quoted(with.slot_name), "; give each route a slot of its own");
    return claim;
}

}  // namespace

bool has_publication(postgres& database, const std::string& name) {
    return !database.rows(database.sql("SELECT 1 FROM pg_publication WHERE pubname = ") << value{type::text, name}).empty();
}

bool prepare_publication(const capture_config& with, postgres& database) {
    if (has_publication(database, with.publication)) return false;
    try {
        create_publication(with, database);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || !has_publication(database, with.publication)) throw;
        return false;  // another capture was faster
    }
    return true;
}

replication_slot::replication_slot(const sdk::context& made, const capture_config& with, capture_records& records)
    : host_(made.host()), config_(with), records_(records), route_(made.route()) {}

std::optional<replication_slot::listing> replication_slot::find(postgres& database, const std::string& name) const {
    const text_rows found = database.rows(database.sql("SELECT plugin = 'pgoutput' AND database = current_database(), confirmed_flush_lsn, "
                                                       "wal_status FROM pg_replication_slots WHERE slot_name = ")
                                          << value{type::text, name});
    if (found.empty()) return {};
    if (found[0][0] != "true")
        throw sdk::bad_config(config_.slot_option(), ": the slot ", broker::quoted(name),
                              " belongs to another database or does not use pgoutput");
    const bool is_invalidated = found[0][2] == "lost";
    const std::optional<lsn> position = parse_lsn(found[0][1]);
    if (!position && !is_invalidated) throw sdk::disconnected("the slot ", broker::quoted(name), " is still being created");
    return listing{position.value_or(0), is_invalidated};
}

// Empty if the route has not read before, or can continue. An upgrade or the restore of a dump changes the system identifier.
std::string replication_slot::describe_loss(const std::optional<listing>& found, const std::string& place) const {
    std::string cause;
    if (found && found->is_invalidated)
        cause = "was invalidated";
    else if (!used_in_.empty() && used_in_ != place)
        cause = sdk::join("was last read in another or a since upgraded database (", used_in_, ", now ", place, ')');
    else if (!used_in_.empty() && !found)
        cause = "was dropped";
    else
        return {};
    return sdk::join("the replication slot ", broker::quoted(config_.slot_name), ' ', cause,
                     ", so the changes since its last position cannot be read");
}

replication_slot::state replication_slot::open(postgres& database, postgres& replication) {
    const std::vector<std::string> system = replication_command(replication, "IDENTIFY_SYSTEM");
    const std::string place = sdk::join(system[0], '/', system[3], '/', config_.slot_name);
    claim_ = claim_slot(place, config_);
    state out;
    out.timeline = sdk::join(system[0], '/', system[1]);
    out.timeline_number = broker::number_in<std::uint32_t>(system[1]).value_or(0);
    out.place = place;
    has_failover_ = config_.failover_slot && config_.resume && major_version(database) >= 17;
    created_.clear();
    if (!config_.resume) return create(replication, out), out;
    const std::optional<listing> finished = find(database, config_.slot_name), pending = find(database, pending_name());
    const std::optional<listing>& found = finished ? finished : pending;
    if (finished && pending) retire_pending(replication);
    used_in_ = records_.slot.load();
    const std::string loss = describe_loss(found, place);
    const bool is_invalidated = found && found->is_invalidated;
    out.follows_loss = !loss.empty();
    out.was_invalidated = is_invalidated;
    const bool can_repair = config_.on_gap == lost_slot_action::repair && config_.repair && used_in_ == place;
    if (!loss.empty() && config_.on_gap != lost_slot_action::recreate && !can_repair) {
        out.loss = sdk::join(loss, "; set on_gap: recreate to continue with a new slot, ",
                             "or accept this once: ", is_invalidated ? "drop the slot and " : "", "run `mqbridge checkpoint reset ", route_,
                             " ROUTE_FILE`. ", snapshots::restart_effect);
        return out;
    }
    if (is_invalidated) {
        records_.slot.save(place);  // so that the loss is still known if creating the new slot fails
        support::await_state_upload(records_.directory);
        drop_slot(database, finished ? config_.slot_name : pending_name());
    }
    if (found && !found->is_invalidated) {
        out.position = found->position;
        out.is_resumed = used_in_ == place;
        if (config_.slot_name == "mq_bridge_slot" && used_in_ != place &&
            database.rows(database.sql("SELECT 1 FROM pg_publication")).size() > 1)
            host_.warning("the default slot exists already; if it belongs to another publication, set ", config_.slot_option(),
                          ", or that one's changes are lost");
        out.needs_snapshot = !finished && config_.mode() == capture_mode::capture_all;
        if (!finished && !out.needs_snapshot) finish_snapshot(database, replication);
    } else {
        create(replication, out);
    }
    if (!loss.empty()) broker::report_gap(host_, loss);
    records_.slot.save(place);
    if (!out.is_resumed) support::await_state_upload(records_.directory);
    return out;
}

// The server waits here for the transactions that are writing.
void replication_slot::create(postgres& replication, state& to) {
    if (!config_.create_slot)
        throw sdk::bad_config("the replication slot ", broker::quoted(config_.slot_name), " does not exist, and create_slot is false");
    to.needs_snapshot = config_.mode() == capture_mode::capture_all;
    const std::string name = to.needs_snapshot && config_.resume ? pending_name() : config_.slot_name;
    to.is_created = true;
    for (capture_record* const record : {&records_.snapshot, &records_.schema}) {
        record->load();
        record->save({});
    }
    // With the progress of the former slot, another host would skip the snapshot of this one.
    if (config_.resume) support::await_state_upload(records_.directory);
    std::string options = to.needs_snapshot ? "EXPORT_SNAPSHOT" : "NOEXPORT_SNAPSHOT";
    if (has_failover_) options = sdk::join("(FAILOVER, SNAPSHOT '", to.needs_snapshot ? "export" : "nothing", "')");
    try {
        const std::vector<std::string> made = replication_command(
            replication,
            sdk::join("CREATE_REPLICATION_SLOT \"", name, config_.resume ? "\"" : "\" TEMPORARY", " LOGICAL pgoutput ", options));
        to.position = parse_lsn(made[1]).value_or(0);
        to.exported_snapshot = made[2];
    } catch (const sql_error& error) {
        if (has_sqlstate(error, "53400")) throw sdk::disconnected(error.what(), "; drop an unused slot, or raise max_replication_slots");
        if (!has_sqlstate(error, "42710")) throw;
        throw sdk::disconnected("another connection has the replication slot ", broker::quoted(name));
    }
    if (config_.resume) created_ = name;
    if (!to.needs_snapshot) records_.snapshot.save(snapshots::progress_text({}));  // no table was copied
}

void replication_slot::finish_snapshot(postgres& database, postgres& replication) const {
    const std::string pending = pending_name();
    try {
        database.query(database.sql("SELECT pg_copy_logical_replication_slot(")
                       << value{type::text, pending} << "," << value{type::text, config_.slot_name} << ")");
    } catch (const sql_error& error) {
        if (!has_sqlstate(error, "53400")) throw;
        throw sdk::bad_config("finishing the snapshot needs a second replication slot for a moment; raise max_replication_slots");
    }
    retire_pending(replication);
}

// The copy of a slot lacks its failover property. The session that has streamed from the original may still be ending.
void replication_slot::retire_pending(postgres& replication) const {
    if (has_failover_) replication.execute(sdk::join("ALTER_REPLICATION_SLOT \"", config_.slot_name, "\" (FAILOVER)"));
    replication.execute(sdk::join("DROP_REPLICATION_SLOT \"", pending_name(), "\" WAIT"));
}

void replication_slot::undo_creation(postgres& database) {
    records_.slot.save(used_in_);
    if (created_.empty()) return;
    drop_slot(database, std::exchange(created_, {}));
    records_.snapshot.save({});
}

}  // namespace mqb::sqlx
