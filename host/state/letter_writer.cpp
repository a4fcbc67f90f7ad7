#include "host/state/letter_writer.hpp"

#include "host/state/disk_reserve.hpp"
#include "host/state/letter.hpp"
#include "host/state/letter_edits.hpp"
#include "host/state/letter_recovery.hpp"
#include "host/state/letter_stamp.hpp"
#include "host/state/letter_tables.hpp"
#include "host/state/server_letters.hpp"
#include "host/state/utf8.hpp"

#include <sys/statvfs.h>
#include <algorithm>

namespace mqb::state {

namespace {

constexpr std::size_t most_at_a_time = 64;             // burials in one transaction
constexpr std::size_t longest_error = 16384;           // bytes; an error may quote a whole answer of a server
constexpr std::size_t longest_name = 4096;             // bytes, of a route or an endpoint
constexpr std::uint64_t taken_by_columns = 256;        // about what a row and its index take beside its contents
constexpr std::uint64_t largest_letter = 990'000'000;  // SQLite takes rows of up to 1,000,000,000 bytes
constexpr std::uint64_t largest_shared_letter = 256 << 20;
constexpr std::string_view insert_sql =
    "INSERT INTO letters (route, endpoint, class, error, attempts, first_at, last_at, may_have_arrived, source, size, taken, message_id, "
    "lane,"
    " delivery_count, metadata, payload) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16)";

std::uint64_t taken_by(const core::dead_letter& one) {
    const std::uint64_t error = one.note ? std::min(one.note->error.size(), longest_error) : 0;
    return one.what->payload.size + one.what->metadata.size + error + taken_by_columns;
}

std::string size_text(std::uint64_t bytes) {
    constexpr std::uint64_t mib = 1u << 20;
    return bytes < 10 * mib ? std::to_string(bytes) + " bytes" : std::to_string(bytes / mib) + " MiB";
}

std::int64_t as_signed(std::uint64_t value) { return static_cast<std::int64_t>(value); }

// The id and the metadata of a stamped message can change between deliveries.
std::optional<bool> is_stamp_stored(database& store, const std::string& route, const std::string& identity, const std::string& payload_sql,
                                    std::string_view payload) {
    const std::string stamp_sql = R"(CASE WHEN json_valid(source) THEN json_extract(source, '$."mqb.src.stamp"') END)";
    const std::string index_sql = "CREATE INDEX IF NOT EXISTS letters_by_stamp ON letters (route, " + stamp_sql + ')';
    if (!store.run(index_sql.c_str())) return std::nullopt;
    statement select{store, "SELECT 1 FROM letters INDEXED BY letters_by_stamp WHERE route = ?1 AND " + stamp_sql + " = ?2 AND " +
                                payload_sql + " IS ?3"};
    const statement::step outcome = select.bind_text(1, route).bind_text(2, identity).bind_bytes(3, payload).next();
    if (outcome == statement::step::fault) return std::nullopt;
    return outcome == statement::step::row;
}

// Empty after a fault of the database.
std::optional<bool> is_stored(database& store, const std::string& route, const core::message& message) {
    const auto payload = original_payload_sql(store);
    if (!payload) return std::nullopt;
    if (const std::string identity = stamp_identity(message.metadata.text()); !identity.empty())
        return is_stamp_stored(store, route, identity, *payload, message.payload.text());
    statement select{store,
                     "SELECT 1 FROM letters INDEXED BY letters_by_message WHERE route = ?1 AND message_id = ?2 AND metadata = ?3 AND " +
                         *payload + " IS ?4"};
    select.bind_text(1, route);
    select.bind_bytes(2, {reinterpret_cast<const char*>(message.id.data()), message.id.size()});
    select.bind_bytes(3, message.metadata.data ? message.metadata.text() : std::string_view{""});
    select.bind_bytes(4, message.payload.text());
    const statement::step outcome = select.next();
    if (outcome == statement::step::fault) return std::nullopt;
    return outcome == statement::step::row;
}

core::result<std::unique_ptr<database>> make_checked_letters(const std::filesystem::path& file, std::chrono::milliseconds patience) {
    const auto verdict = verdict_of_recovery(file);
    if (verdict && verdict->has_error()) return verdict->error();
    auto opened = make_letters(file, patience);
    if (!opened || verdict) return opened;
    // Letters that go into a damaged file may never come out again.
    std::error_code ignored;
    if (std::filesystem::file_size(file, ignored) <= max_checked_letters_size) {
        auto looking = database::open(file, patience);  // what it has read is not kept
        if (!looking) return looking.error();
        if (auto sound = (*looking)->check(); !sound) return sound.error();
    }
    return opened;
}

}  // namespace

core::result<std::unique_ptr<letter_writer>> letter_writer::open(std::filesystem::path file, letter_limits limits) {
    auto opened = make_checked_letters(file, limits.patience);
    const auto verdict = verdict_of_recovery(file);
    const bool awaits_recovery = verdict && verdict->has_error();
    if (!opened && !awaits_recovery && !is_disk_full(file.parent_path())) return opened.error();
    if (!opened) return std::unique_ptr<letter_writer>{new letter_writer{std::move(file), std::move(limits), std::unique_ptr<database>{}}};
    return std::unique_ptr<letter_writer>{new letter_writer{std::move(file), std::move(limits), std::move(*opened)}};
}

void letter_writer::submit(burial& one) {
    bool is_first;
    {
        std::lock_guard lock{mutex_};
        is_first = waiting_.empty();
        waiting_.push_back(&one);
    }
    if (is_first) thread_.post([this] { write_waiting(); });
}

bool letter_writer::withdraw(burial& one) {
    std::lock_guard lock{mutex_};
    return std::erase(waiting_, &one) != 0;
}

void letter_writer::write_waiting() {
    std::vector<burial*> all;
    {
        std::lock_guard lock{mutex_};
        all.swap(waiting_);
    }
    if (server_) return write_to_server(all);
    for (std::size_t at = 0; at < all.size(); at += most_at_a_time) {
        const auto part = std::span<burial* const>{all}.subspan(at, std::min(most_at_a_time, all.size() - at));
        if (auto written = write(part); !written) {
            for (burial* one : part) {
                one->answer = core::status::retry;
                one->text = written.error().text;
            }
        }
        for (burial* one : part) one->box->put(*one);
    }
}

std::uint64_t letter_writer::epoch_of(const std::string& route) const { return server_ ? server_->fence_of(route).epoch : 0; }

// In an outage, only the first of them waits for the server.
void letter_writer::write_to_server(std::span<burial* const> all) {
    core::result<void> stored;
    for (burial* one : all) {
        if (stored || stored.error().what != core::status::disconnected) stored = store_on_server(*one);
        one->answer = stored ? core::status::ok : core::status::retry;
        if (!stored) one->text = stored.error().text;
        one->box->put(*one);
    }
}

core::result<void> letter_writer::store_on_server(burial& one) {
    server_letters shared{*server_};
    const std::string route = storable_text(*one.route, longest_name);
    const auto taken = shared.bytes_of(route);
    if (!taken) return taken.error();
    room unlimited;
    if (std::string obstacle = fault_in_room(one, static_cast<std::uint64_t>(*taken), unlimited); !obstacle.empty())
        return core::failure{core::status::retry, std::move(obstacle)};
    std::vector<stored_letter> letters;
    for (const core::dead_letter& dead : one.call->letters) {
        const core::message& message = *dead.what;
        stored_letter& added = letters.emplace_back();
        added.head = {record_of(dead, route), taken_by(dead)};
        added.body.content = {message.id, message.lane, message.delivery_count, std::nullopt, std::string{message.metadata.text()}};
        if (!message.payload.is_null()) added.body.content.payload = message.payload.text();
    }
    if (one.skips_repeats)
        if (auto dropped = shared.drop_repeats(letters); !dropped) return dropped;
    return shared.insert(std::move(letters), fence{*one.route, one.epoch});
}

// Each burial gets its answer, unless there is a fault: then nothing is stored.
core::result<void> letter_writer::write(std::span<burial* const> all) {
    if (in_ && in_->is_gone()) in_.reset();
    if (!in_) {
        auto opened = is_checked_ ? make_letters(file_, limits_.patience) : make_checked_letters(file_, limits_.patience);
        if (!opened) return opened.error();
        is_checked_ = true;
        in_ = std::move(*opened);
    }
    if (!write_transaction(all)) {
        const core::failure why = in_->fault();
        in_.reset();  // rolls back; a new connection sees what has been repaired meanwhile
        return why;
    }
    if (in_->is_gone())
        return core::failure{core::status::retry, file_.string() + ": was moved or deleted while dead letters were being written"};
    record_last_letter(*in_);
    return {};
}

bool letter_writer::write_transaction(std::span<burial* const> all) {
    if (!in_->run("BEGIN IMMEDIATE")) return false;
    const bool needs_index = std::ranges::any_of(all, &burial::skips_repeats);
    if (needs_index && !in_->run("CREATE INDEX IF NOT EXISTS letters_by_message ON letters (route, message_id)")) return false;
    {
        room left = find_room();
        statement total{*in_, "SELECT coalesce(max(taken), 0) FROM totals WHERE route = ?1"};
        statement insert{*in_, insert_sql};
        for (burial* one : all) {
            const std::string route = storable_text(*one->route, longest_name);
            if (total.bind_text(1, route).next() != statement::step::row) return false;
            const auto taken = static_cast<std::uint64_t>(total.number(0));
            total.reset();
            one->text = fault_in_room(*one, taken, left);
            one->answer = one->text.empty() ? core::status::ok : core::status::retry;
            if (!one->text.empty()) continue;
            for (const core::dead_letter& letter : one->call->letters) {
                const std::optional<bool> is_repeat = one->skips_repeats ? is_stored(*in_, route, *letter.what) : std::optional{false};
                if (!is_repeat.has_value()) return false;
                if (!*is_repeat && !store(letter, route, insert)) return false;
            }
        }
    }
    return in_->reserve() && in_->run("COMMIT");
}

// Why this burial has to wait for room; empty: it has some, which `left` loses.
std::string letter_writer::fault_in_room(burial& one, std::uint64_t taken, room& left) const {
    const std::uint64_t size_limit = server_ ? largest_shared_letter : largest_letter;
    std::uint64_t needed = 0;
    for (const core::dead_letter& letter : one.call->letters) {
        const std::uint64_t bytes = taken_by(letter);
        if (bytes > size_limit)
            return "a message of " + size_text(bytes) + " exceeds the maximum size of a dead letter (" + size_text(size_limit) +
                   "): set dead_letters.endpoint for this route";
        needed += bytes;
    }
    // An exactly-once output repeats its refusals until they are stored, so no repair would make such a batch smaller.
    const bool may_exceed = taken == 0 && std::ranges::all_of(one.call->letters, [](const core::dead_letter& letter) {
                                return !stamp_identity(letter.what->metadata.text()).empty();
                            });
    if (one.max_bytes != 0 && !may_exceed && needed > one.max_bytes - std::min(taken, one.max_bytes))
        return "the dead letters of route \"" + *one.route + "\" have reached dead_letters.max_bytes (" + size_text(taken) + " of " +
               size_text(one.max_bytes) + " are used, " + size_text(needed) + " more are needed): replay or purge some, or raise the limit";
    // Once in the journal, which is given back, and once in the database, where free pages are taken first.
    const std::uint64_t in_pages = std::min(needed, left.in_file);
    const std::uint64_t on_disk = needed + (needed - in_pages);
    const std::uint64_t usable = in_pages == needed ? left.on_disk : left.beyond_kept;
    if (on_disk > usable)
        return file_.string() + ": the file system has no space for " + size_text(needed) + " of dead letters (" + size_text(usable) +
               (in_pages == needed ? " are free" : " are free above the reserve") + "): free some space or purge dead letters";
    left.in_file -= in_pages;
    left.on_disk -= std::min(left.on_disk, on_disk);
    left.beyond_kept -= std::min(left.beyond_kept, on_disk);
    one.is_near = one.max_bytes != 0 && taken + needed > one.max_bytes / 5 * 4 && taken <= one.max_bytes / 5 * 4;
    return {};
}

letter_writer::room letter_writer::find_room() {
    room out;
    const auto pages = in_->number("PRAGMA freelist_count");
    const auto page_size = in_->number("PRAGMA page_size");
    if (pages && page_size) out.in_file = static_cast<std::uint64_t>(*pages * *page_size);
    struct statvfs found {};
    if (::statvfs(file_.parent_path().c_str(), &found) != 0) return out;  // the write itself will tell
    const std::uint64_t unit = found.f_frsize;
    const std::uint64_t keep = std::min(limits_.keep_free, found.f_blocks * unit / 20);
    out.on_disk = found.f_bavail * unit;
    out.beyond_kept = out.on_disk - std::min(out.on_disk, keep);
    return out;
}

letter letter_writer::record_of(const core::dead_letter& one, const std::string& route) const {
    static const core::failure_note nothing;
    const core::failure_note& note = one.note ? *one.note : nothing;
    letter record;
    record.route = route;
    record.endpoint = storable_text(note.endpoint, longest_name);
    record.why = one.why;
    record.error = storable_text(limits_.clean ? limits_.clean(note.error) : note.error, longest_error);
    record.attempts = note.attempts;
    record.first_at = note.first_at;
    record.last_at = note.last_at;
    record.may_have_arrived = note.may_have_arrived;
    record.source = source_json(one.with_origin(), note, limits_.needs_handler && limits_.needs_handler(route));
    record.size = one.what->payload.size;
    return record;
}

bool letter_writer::store(const core::dead_letter& one, const std::string& route, statement& insert) const {
    const letter record = record_of(one, route);
    const core::message& m = *one.what;
    insert.bind_text(1, route).bind_text(2, record.endpoint).bind_text(3, class_name(one.why)).bind_text(4, record.error);
    insert.bind(5, record.attempts).bind(6, as_signed(record.first_at)).bind(7, as_signed(record.last_at)).bind(8, record.may_have_arrived);
    insert.bind_text(9, record.source).bind(10, as_signed(record.size)).bind(11, as_signed(taken_by(one)));
    insert.bind_bytes(12, {reinterpret_cast<const char*>(m.id.data()), m.id.size()});
    insert.bind(13, as_signed(m.lane)).bind(14, m.delivery_count);
    insert.bind_bytes(15, m.metadata.data ? m.metadata.text() : std::string_view{""}).bind_bytes(16, m.payload.text());
    return insert.run();
}

}  // namespace mqb::state
