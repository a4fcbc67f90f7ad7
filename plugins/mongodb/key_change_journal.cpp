#include "key_change_journal.hpp"

#include <chrono>

namespace mqb::mongodb {

namespace {

constexpr const char* journal_collection = "mqb_key_changes";
constexpr std::int32_t retention_seconds = 7 * 24 * 3600;
constexpr int index_options_conflict = 85;

void insert_unless_present(const client& server, const document& entry) {
    try {
        server.write({{"insert", journal_collection}, {"documents", document::array({entry})}});
    } catch (const server_error& error) {
        if (error.code != codes::duplicate_key) throw;
    }
}

}  // namespace

// An operator may have chosen another retention.
void key_change_journal::create_expiry_index() const {
    try {
        server_().create_index(journal_collection, {{"saved_at", 1}}, retention_seconds);
    } catch (const server_error& error) {
        if (error.code != index_options_conflict) throw;
    }
}

void key_change_journal::save(const document& entry_id, const document& content) try {
    if (!has_index_) create_expiry_index();
    has_index_ = true;
    const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    insert_unless_present(server_(), {{"_id", entry_id}, {"saved_at", value::date(now.count())}, {"document", content}});
} catch (const sdk::failure& error) {
    if (error.answer == sdk::status::disconnected) throw;
    warn_once(error);
}

document key_change_journal::load(const document& entry_id) try {
    cursor entries = server_().find(journal_collection, {{"_id", entry_id}});
    return document::copy_of(entries.next()["document"]);
} catch (const sdk::failure& error) {
    if (error.answer == sdk::status::disconnected) throw;
    warn_once(error);
    return {};
}

void key_change_journal::warn_once(const sdk::failure& error) {
    if (std::exchange(has_warned_, true)) return;
    // The server's refusal quotes the command, and with it the row.
    const std::string_view text = error.what();
    const std::string_view reason = text.substr(0, text.find(" {"));
    host_.warn(sdk::join("cannot use the collection ", journal_collection, " (", reason,
                         "), so an interrupted or repeated key change can lose unchanged large values or take another row's; grant find, "
                         "insert and createIndex on it, or set REPLICA IDENTITY FULL on the source table"));
}

}  // namespace mqb::mongodb
