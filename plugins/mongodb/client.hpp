// client: one client of a pool, at one database, and what the errors of the server mean.
#pragma once

#include "document.hpp"
#include "pool.hpp"

namespace mqb::mongodb {

// error_codes.yml of the server.
namespace codes {
inline constexpr int unauthorized = 13, authentication_failed = 18, namespace_exists = 48, invalid_options = 72, capped_position_lost = 136,
                     invalid_resume_token = 260, change_stream_fatal = 280, history_lost = 286, atlas_error = 8000, duplicate_key = 11000;
}

// disconnected: it may pass. bad_config: it needs an operator. rejected: the server will never take this document or query.
struct server_error : sdk::failure {
    server_error(int number, std::string_view text);
    explicit server_error(value said) : server_error(static_cast<int>(said["code"].number()), said["errmsg"].bytes()) {}
    int code;
};
[[noreturn]] void fail(const bson_error_t& error);

class cursor {
public:
    explicit cursor(mongoc_cursor_t* raw) noexcept : raw_(raw) {}
    // Valid until the next call; none: the end.
    value next();
    void set_batch_size(std::uint32_t count) noexcept { mongoc_cursor_set_batch_size(raw_.get(), count); }

private:
    broker::owned<mongoc_cursor_t, mongoc_cursor_destroy> raw_;
};

// Threads: one. Every call blocks, within the timeouts of the URL, and throws as fail(). What is made of it ends before it.
class client {
public:
    using collection_handle = broker::owned<mongoc_collection_t, mongoc_collection_destroy>;

    client(std::shared_ptr<pool> from, std::string database);
    client(const client&) = delete;
    ~client() { mongoc_client_pool_push(pool_->get(), handle_); }

    // Its failure names the servers.
    void reach() const;
    collection_handle collection(const std::string& name) const;
    document read(const document& command) const { return read_in(database_.c_str(), command); }
    document read_in(const char* database, const document& command) const;
    // With the write concern. The first error of a document is thrown too.
    document write(const document& command) const;
    // On the primary, whatever the read preference of the URL: a secondary may not yet have what was just written or reported.
    cursor find(const std::string& in, const document& filter, const document& options = {}) const;
    // With the read preference of the URL.
    cursor look_up(const std::string& in, const document& filter, const document& options) const;
    // How many have matched.
    std::int64_t update_all(const std::string& in, const document& filter, const document& change) const;
    void delete_all(const std::string& in, const document& filter) const;
    // The reply to listCollections: `cursor.firstBatch.0` describes the collection, if it exists.
    document list_collection(const std::string& name) const { return read({{"listCollections", 1}, {"filter", document{{"name", name}}}}); }
    // "collection", "view" or "timeseries". Empty if it does not exist, or the user has no privilege on it. Nothing if that is unknown.
    std::optional<std::string> type_of(const std::string& name) const;
    bool lacks_collection(const std::string& name) const { return type_of(name) == ""; }
    // Whether the database is known to have no collection but those of mqbridge.
    bool lacks_database() const;
    void create_index(const std::string& in, const document& keys, value expires_after = {}) const;
    // Throws bad_config where a user is logged in and has not all of these actions.
    void require_actions(const std::string& in, std::initializer_list<std::string_view> actions) const;

private:
    void require_login() const;

    const std::shared_ptr<pool> pool_;
    const std::string database_;
    mongoc_client_t* const handle_;
};

// Where the library writes an answer.
struct reply_room {
    ~reply_room() { bson_destroy(&raw); }
    bson_t raw = BSON_INITIALIZER;
};

}  // namespace mqb::mongodb
