#include "host/state/letter_edits.hpp"

namespace mqb::state {

namespace {

// Created by the first edit. The store keeps its version: a program that does not know the table replays the edited payload, and the
// trigger removes the original for it. A dead letter has a row here exactly while its payload differs from the original.
constexpr const char* originals_schema = R"(
CREATE TABLE IF NOT EXISTS originals (id INTEGER PRIMARY KEY, source TEXT NOT NULL, taken INTEGER NOT NULL, payload BLOB);
CREATE TRIGGER IF NOT EXISTS original_removed AFTER DELETE ON letters BEGIN
  DELETE FROM originals WHERE id = old.id;
END;
CREATE TRIGGER IF NOT EXISTS letter_resized AFTER UPDATE OF taken ON letters BEGIN
  UPDATE totals SET taken = taken - old.taken + new.taken WHERE route = new.route;
END;
)";

constexpr const char* keep_original_sql = "INSERT OR IGNORE INTO originals SELECT id, source, taken, payload FROM letters WHERE id = ?1";
constexpr const char* replace_payload_sql = R"(
UPDATE letters SET payload = ?2, size = coalesce(length(?2), 0),
  (source, taken) = (SELECT source, taken FROM originals WHERE id = ?1) WHERE id = ?1)";
constexpr const char* forget_unedited_sql = "DELETE FROM originals WHERE id = ?1 AND payload IS ?2";
constexpr const char* mark_edited_sql = R"(
UPDATE letters SET taken = taken + size,
  source = json_set(iif(endpoint = 'input', json_set(source, '$.unreadable', json('false')), source),
                    '$.edited_at', strftime('%Y-%m-%dT%H:%M:%SZ', 'now'))
  WHERE id = (SELECT id FROM originals WHERE id = ?1))";

// `expression` is SQL.
core::result<std::optional<std::string>> select_payload(database& store, std::int64_t id, const std::string& expression) {
    statement select{store, "SELECT " + expression + " FROM letters WHERE id = ?1"};
    const auto outcome = select.bind(1, id).next();
    if (outcome == statement::step::fault) return store.fault();
    if (outcome == statement::step::done) return no_such_letter(id);
    std::optional<std::string> payload;
    if (!select.is_null(0)) payload = select.bytes(0);
    return payload;
}

// Leaves the transaction open if it fails.
core::result<void> commit_edit(database& store, std::int64_t id, std::string_view payload, const payload_check& is_expected) {
    if (!store.run("BEGIN IMMEDIATE") || !create_originals(store)) return store.fault();
    if (is_expected) {
        const auto current = select_payload(store, id, "payload");
        if (!current) return current.error();
        if (!is_expected(*current)) return stale_edit(id);
    }
    if (!statement(store, keep_original_sql).bind(1, id).run()) return store.fault();
    if (!statement(store, replace_payload_sql).bind(1, id).bind_bytes(2, payload).run()) return store.fault();
    if (store.changes() == 0) return no_such_letter(id);
    if (!statement(store, forget_unedited_sql).bind(1, id).bind_bytes(2, payload).run()) return store.fault();
    if (!statement(store, mark_edited_sql).bind(1, id).run()) return store.fault();
    if (!store.reserve() || !store.run("COMMIT")) return store.fault();
    return {};
}

}  // namespace

core::failure no_such_letter(std::int64_t id) { return {core::status::rejected, "there is no dead letter " + std::to_string(id)}; }

core::failure stale_edit(std::int64_t id) {
    return {core::status::rejected,
            "dead letter " + std::to_string(id) + " was changed meanwhile, so this edit was not saved; edit it again"};
}

bool create_originals(database& store) { return store.run(originals_schema); }

core::result<void> edit_payload(database& store, std::int64_t id, const std::optional<std::string>& payload,
                                const payload_check& is_expected) {
    auto outcome = commit_edit(store, id, payload ? std::string_view{*payload} : std::string_view{}, is_expected);
    if (!outcome) store.roll_back();
    return outcome;
}

core::result<std::string> original_payload_sql(database& store) {
    const auto has_table = store.number("SELECT count(*) FROM sqlite_schema WHERE name = 'originals'");
    if (!has_table) return store.fault();
    if (*has_table == 0) return std::string{"payload"};
    return std::string{"iif(id IN (SELECT id FROM originals), (SELECT payload FROM originals WHERE id = letters.id), payload)"};
}

core::result<std::optional<std::string>> original_payload(database& store, std::int64_t id) {
    const auto expression = original_payload_sql(store);
    if (!expression) return expression.error();
    return select_payload(store, id, *expression);
}

}  // namespace mqb::state
