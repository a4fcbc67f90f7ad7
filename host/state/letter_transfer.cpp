#include "host/state/letter_transfer.hpp"

#include "host/state/letter_edits.hpp"
#include "host/state/letter_recovery.hpp"
#include "host/state/letter_tables.hpp"
#include "host/state/server_letters.hpp"

#include <algorithm>
#include <utility>

namespace mqb::state {

namespace {

bool is_missing_store(const std::filesystem::path& file) {
    std::error_code error;
    return !std::filesystem::exists(file, error) && !error;
}

bool is_same_letter(const letter& first, const letter& second) {
    return encode_letter(letter_head{first}) == encode_letter(letter_head{second});
}

// Calls `copy` with the ids of a few MiB of dead letters at a time.
template <class Archive, class Copy>
core::result<std::uint64_t> copy_letter_pages(Archive& source, Copy copy) {
    constexpr std::uint64_t page_bytes = 4 << 20;
    std::uint64_t total = 0;
    std::int64_t after = 0;
    while (true) {
        const auto records = source.list({}, after, 256);
        if (!records) return records.error();
        if (records->empty()) return total;
        std::vector<std::int64_t> ids;
        std::uint64_t bytes = 0;
        for (const letter& record : *records) {
            ids.push_back(record.id);
            bytes += record.size;
            if (bytes >= page_bytes) break;
        }
        if (const core::result<void> copied = copy(ids); !copied) return copied.error();
        total += ids.size();
        after = ids.back();
    }
}

core::result<stored_letter> read_letter_rows(letter_archive& archive, std::int64_t id) {
    database& store = archive.store();
    auto record = archive.find(id);
    if (!record) return record.error();
    auto content = archive.content(id);
    if (!content) return content.error();
    if (!*record || !*content) return no_such_letter(id);
    const auto taken = store.number("SELECT taken FROM letters WHERE id = " + std::to_string(id));
    const auto has_originals = store.number("SELECT count(*) FROM sqlite_schema WHERE name = 'originals'");
    if (!taken || !has_originals) return store.fault();
    stored_letter whole;
    whole.head.record = std::move(**record);
    whole.head.taken = static_cast<std::uint64_t>(*taken);
    whole.body.content = std::move(**content);
    if (*has_originals == 0) return whole;

    statement original{store, "SELECT source, taken, payload FROM originals WHERE id = ?1"};
    const statement::step outcome = original.bind(1, id).next();
    if (outcome == statement::step::fault) return store.fault();
    if (outcome == statement::step::done) return whole;
    whole.body.is_edited = true;
    whole.body.original_source = original.bytes(0);
    whole.body.original_taken = static_cast<std::uint64_t>(original.number(1));
    if (!original.is_null(2)) whole.body.original_payload = original.bytes(2);
    return whole;
}

// The id 0 is replaced by a new one.
bool write_letter_rows(database& store, const stored_letter& whole) {
    const auto integer = [](std::uint64_t number) { return static_cast<std::int64_t>(number); };
    const auto blob = [](const std::optional<std::string>& payload) { return payload ? std::string_view{*payload} : std::string_view{}; };
    const letter& record = whole.head.record;
    const letter_content& content = whole.body.content;
    statement row{store,
                  "INSERT INTO letters VALUES (nullif(?1, 0), ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17)"};
    row.bind(1, record.id).bind_text(2, record.route).bind_text(3, record.endpoint).bind_text(4, class_name(record.why));
    row.bind_text(5, record.error).bind(6, record.attempts).bind(7, integer(record.first_at)).bind(8, integer(record.last_at));
    row.bind(9, record.may_have_arrived).bind_text(10, record.source).bind(11, integer(record.size)).bind(12, integer(whole.head.taken));
    row.bind_bytes(13, {reinterpret_cast<const char*>(content.message_id.data()), content.message_id.size()});
    row.bind(14, integer(content.lane)).bind(15, content.delivery_count);
    row.bind_bytes(16, content.metadata).bind_bytes(17, blob(content.payload));
    if (!row.run()) return false;
    if (!whole.body.is_edited) return true;
    if (!create_originals(store)) return false;
    statement original{store, "INSERT INTO originals VALUES (last_insert_rowid(), ?1, ?2, ?3)"};
    original.bind_text(1, whole.body.original_source).bind(2, integer(whole.body.original_taken));
    return original.bind_bytes(3, blob(whole.body.original_payload)).run();
}

core::result<void> upload_letters(letter_archive& local, server_letters& shared, std::span<const std::int64_t> ids) {
    const auto present = shared.load(ids, server_letters::parts::head);
    if (!present) return present.error();
    std::vector<stored_letter> added;
    for (const std::int64_t id : ids) {
        auto whole = read_letter_rows(local, id);
        if (!whole) return whole.error();
        const auto occupant = std::ranges::find_if(*present, [id](const stored_letter& other) { return other.head.record.id == id; });
        if (occupant != present->end()) {
            if (is_same_letter(occupant->head.record, whole->head.record)) continue;
            whole->head.record.id = 0;
        }
        whole->head.identity = repeat_identity(whole->body);
        added.push_back(std::move(*whole));
    }
    return shared.insert(std::move(added));
}

// After a failure, closing the archive rolls the transaction back.
core::result<void> download_letters(server_letters& shared, letter_archive& local, std::span<const std::int64_t> ids) {
    auto letters = shared.load(ids, server_letters::parts::whole);
    if (!letters) return letters.error();
    database& store = local.store();
    if (!store.run("BEGIN IMMEDIATE")) return store.fault();
    for (stored_letter& whole : *letters) {
        const auto occupant = local.find(whole.head.record.id);
        if (!occupant) return occupant.error();
        if (*occupant) {
            if (is_same_letter(**occupant, whole.head.record)) continue;
            whole.head.record.id = 0;
        }
        if (!write_letter_rows(store, whole)) return store.fault();
    }
    if (!store.reserve() || !store.run("COMMIT")) return store.fault();
    return {};
}

}  // namespace

core::result<std::uint64_t> copy_letters_to_server(const std::filesystem::path& file, state_server& server) {
    if (is_missing_store(file)) return std::uint64_t{0};
    auto local = letter_archive::open(file);
    if (!local) return local.error();
    const auto local_last = local->store().number("SELECT seq FROM sqlite_sequence WHERE name = 'letters'");
    if (!local_last) return local->store().fault();
    server_letters shared{server};
    const auto shared_last = shared.last_id();
    if (!shared_last) return shared_last.error();
    if (*local_last > *shared_last) {
        const auto reserved = shared.reserve_ids(*local_last - *shared_last);
        if (!reserved) return reserved.error();
    }
    return copy_letter_pages(*local, [&](std::span<const std::int64_t> ids) { return upload_letters(*local, shared, ids); });
}

core::result<std::uint64_t> copy_letters_from_server(state_server& server, const std::filesystem::path& file) {
    server_letters shared{server};
    const auto shared_last = shared.last_id();
    if (!shared_last) return shared_last.error();
    if (const auto created = make_letters(file); !created) return created.error();
    auto local = letter_archive::open(file);
    if (!local) return local.error();
    const std::string raise_sequence =
        "INSERT INTO sqlite_sequence SELECT 'letters', 0 WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'letters');"
        "UPDATE sqlite_sequence SET seq = max(seq, " +
        std::to_string(*shared_last) + ") WHERE name = 'letters'";
    if (*shared_last != 0 && !local->store().run(raise_sequence.c_str())) return local->store().fault();
    return copy_letter_pages(shared, [&](std::span<const std::int64_t> ids) { return download_letters(shared, *local, ids); });
}

core::result<void> add_letters(const letter_location& location, std::vector<stored_letter> letters) {
    if (location.server) return server_letters{*location.server}.insert(std::move(letters));
    const auto opened = open_letters(location.file);
    if (!opened) return opened.error();
    database& store = **opened;
    if (!store.run("BEGIN IMMEDIATE")) return store.fault();
    for (const stored_letter& whole : letters)
        if (!write_letter_rows(store, whole)) return store.fault();
    if (!store.reserve() || !store.run("COMMIT")) return store.fault();
    record_last_letter(store);
    return {};
}

core::result<std::uint64_t> rename_letters(const letter_location& location, const std::string& from, const std::string& to) {
    if (from.empty() || to.empty()) return core::failure{core::status::bad_config, "the name of a route must not be empty"};
    if (location.server) return server_letters{*location.server}.rename(from, to);
    if (is_missing_store(location.file)) return std::uint64_t{0};
    const auto opened = open_letters(location.file);
    if (!opened) return opened.error();
    database& store = **opened;
    if (!store.run("BEGIN IMMEDIATE")) return store.fault();
    statement update{store, "UPDATE letters SET route = ?2 WHERE route = ?1"};
    if (!update.bind_text(1, from).bind_text(2, to).run()) return store.fault();
    const auto renamed = static_cast<std::uint64_t>(store.changes());
    constexpr const char* recount = "DELETE FROM totals; INSERT INTO totals SELECT route, count(*), sum(taken) FROM letters GROUP BY route";
    if (!store.run(recount) || !store.reserve() || !store.run("COMMIT")) return store.fault();
    return renamed;
}

}  // namespace mqb::state
