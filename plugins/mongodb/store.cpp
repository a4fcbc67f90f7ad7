#include "store.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::mongodb {

namespace {

constexpr std::size_t bytes_of_a_query = 4 << 20;

// Each byte as the character of that number: ASCII stays readable, and the order is that of the bytes, which that of binaries is not.
std::string id_of(std::string_view key) {
    std::string out;
    for (const char byte : key) base::append_code_point(out, static_cast<unsigned char>(byte));
    return out;
}

std::string key_of(std::string_view id) {
    std::string out;
    while (!id.empty()) out += static_cast<char>(base::take_code_point(id));
    return out;
}

document operation(std::string_view name, value first, value second) { return {{name, document::array({first, second})}}; }

// The index removes what has expired only once a minute.
document is_alive() { return operation("$gt", operation("$ifNull", "$expires_at", value::date(INT64_MAX)), "$$NOW"); }

document expiry_of(const sdk::store_entry& entry) {
    if (entry.expiry_ns() == 0) return {{"$literal", nullptr}};
    return operation("$add", "$$NOW", static_cast<std::int64_t>((entry.expiry_ns() - 1) / 1'000'000 + 1));
}

bool may_insert(const sdk::store_entry& entry) { return entry.verb() == MQB_PUT && entry.condition() != MQB_IF_VERSION; }

document filter_for(const sdk::store_entry& entry) {
    document out{{"_id", id_of(entry.key())}};
    if (may_insert(entry)) return out;
    if (entry.condition() != MQB_ALWAYS)
        out.add("version", entry.condition() == MQB_IF_VERSION ? static_cast<std::int64_t>(entry.version()) : 0);
    out.add("$expr", is_alive());
    return out;
}

// `before`: the last versions that were replaced, so that a writer can tell that its own was there, whoever came after it.
document change_for(const sdk::store_entry& entry, std::int64_t version) {
    if (entry.verb() == MQB_RENEW) return document::array({document{{"$set", document{{"expires_at", expiry_of(entry)}}}}});
    const std::string_view bytes = sdk::view(entry.value());
    document next{{"_id", "$_id"},
                  {"value", document{{"$literal", sdk::is_utf8(bytes) ? value(bytes) : value::binary(sdk::bytes_of(bytes))}}},
                  {"version", document{{"$literal", version}}},
                  {"expires_at", expiry_of(entry)}};
    if (entry.condition() == MQB_IF_VERSION)
        next.add(
            "before",
            operation("$slice",
                      operation("$concatArrays", document::array({"$version"}), operation("$ifNull", "$before", document::array())), 64));
    if (entry.condition() == MQB_IF_ABSENT)
        next = document{{"$cond", document::array({operation("$and", "$version", is_alive()), "$$ROOT", next})}};
    return document::array({document{{"$replaceWith", next}}});
}

void tell_of(const sdk::store_entry& entry, value found) {
    entry.found(key_of(found["_id"].bytes()), sdk::borrowed(found["value"].bytes()), static_cast<std::uint64_t>(found["version"].number()),
                static_cast<std::uint64_t>(found["left_ms"].number()) * 1'000'000);
}

}  // namespace

collection_url store_config::place() const {
    collection_url out = collection_url::read(url);
    if (out.database.empty()) throw sdk::bad_config("url: names no database: use mongodb://HOST/DATABASE[/COLLECTION]");
    if (out.collection.empty()) out.collection = table;
    if (!is_collection_name(out.collection)) throw sdk::bad_config("url: \"", out.collection, "\" is not a valid collection name");
    return out;
}

void store::connect() {
    broker::reread_secrets(config_);
    place_ = config_.place();
    server_.emplace(pool::of(place_.url, config_, false), place_.database).reach();
    try {
        server_->create_index(place_.collection, {{"expires_at", 1}}, 0);
    } catch (const server_error& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        throw sdk::bad_config(place_.collection, ": ", failed.what());
    }
}

void store::apply(sdk::apply_call& call) {
    if (!server_) throw sdk::disconnected("the store is not connected");
    version_ = static_cast<std::int64_t>(random_() >> 1 | 1);
    entry_list changes, to_read;
    std::size_t bytes = 0;
    for (const sdk::store_entry entry : call) {
        if (entry.verb() == MQB_SCAN)
            scan(entry);
        else if (entry.verb() == MQB_DELETE && entry.condition() == MQB_ALWAYS)  // afterwards nothing would tell whether it was there
            write({entry}, to_read);
        else
            (entry.verb() == MQB_GET ? to_read : changes).push_back(entry);
        if ((bytes += entry.key().size() + 16) < bytes_of_a_query && entry.index() + 1 < call.size()) continue;
        write(std::exchange(changes, {}), to_read);
        read(std::exchange(to_read, {}));
        bytes = 0;
    }
}

void store::write(const entry_list& changes, entry_list& to_read) {
    const bool has_done_all = changes.empty() || run_bulk(changes);
    for (const sdk::store_entry& entry : changes) {
        if (entry.verb() == MQB_PUT && (has_done_all || entry.condition() == MQB_ALWAYS))
            entry.ok(static_cast<std::uint64_t>(version_));
        else if (entry.verb() == MQB_DELETE && has_done_all)
            entry.ok();
        else
            to_read.push_back(entry);
    }
}

// True: each of them has changed something.
bool store::run_bulk(const entry_list& changes) {
    const broker::owned<mongoc_bulk_operation_t, mongoc_bulk_operation_destroy> bulk(mongoc_collection_create_bulk_operation_with_opts(
        server_->collection(place_.collection).get(), document{{"ordered", false}}.get()));
    bson_error_t error{};
    for (const sdk::store_entry& entry : changes) {
        const document filter = filter_for(entry);
        if (entry.verb() == MQB_DELETE
                ? !mongoc_bulk_operation_remove_one_with_opts(bulk.get(), filter.get(), nullptr, &error)
                : !mongoc_bulk_operation_update_one_with_opts(bulk.get(), filter.get(), change_for(entry, version_).get(),
                                                              document{{"upsert", may_insert(entry)}}.get(), &error))
            fail(error);
    }
    reply_room room;
    const bool has_worked = mongoc_bulk_operation_execute(bulk.get(), &room.raw, &error) != 0;
    const value answer(&room.raw);
    if (answer["writeErrors.0.code"].number() == codes::duplicate_key) throw sdk::retry_later("another host has written the same key");
    if (!has_worked) fail(error);
    return answer["nModified"].number() + answer["nUpserted"].number() + answer["nRemoved"].number() == std::ssize(changes);
}

// From the primary, whatever the URL prefers: a secondary may not have what was just written.
cursor store::find(value ids, bool with_values, std::int64_t most) {
    const document fields{{"version", 1},
                          {"before", 1},
                          {"value", with_values ? value(1) : value()},
                          {"left_ms", operation("$subtract", "$expires_at", "$$NOW")}};
    const broker::owned<mongoc_read_prefs_t, mongoc_read_prefs_destroy> primary(mongoc_read_prefs_new(MONGOC_READ_PRIMARY));
    return cursor(mongoc_collection_find_with_opts(
        server_->collection(place_.collection).get(), document{{"_id", ids}, {"$expr", is_alive()}}.get(),
        document{{"projection", fields}, {"sort", document{{"_id", 1}}}, {"limit", most}, {"batchSize", most}}.get(), primary.get()));
}

void store::read(const entry_list& all) {
    if (all.empty()) return;
    std::map<std::string, sdk::store_entry, std::less<>> open;
    document ids = document::array();
    for (const sdk::store_entry& entry : all) ids.push(open.emplace(id_of(entry.key()), entry).first->first);
    cursor found = find(document{{"$in", ids}}, std::ranges::count(all, MQB_GET, &sdk::store_entry::verb) != 0, std::ssize(all));
    for (value one; (one = found.next()).exists();) {
        const auto at = open.find(one["_id"].bytes());
        const auto version = static_cast<std::uint64_t>(one["version"].number());
        if (at == open.end() || version == 0)
            throw sdk::bad_config(place_.collection,
                                  " has documents or a collation of another program: give the store a collection of its own");
        const sdk::store_entry entry = open.extract(at).mapped();
        bool was_ours = one["version"].number() == version_;
        one["before"].each([&](std::string_view, value earlier) { was_ours |= earlier.number() == version_; });
        if (entry.verb() == MQB_GET) tell_of(entry, one);
        if (entry.verb() == MQB_GET || (entry.verb() == MQB_RENEW && entry.is_admitted(version)))
            entry.ok(version);
        else
            was_ours ? entry.ok(static_cast<std::uint64_t>(version_)) : entry.conflict(version);
    }
    for (const auto& [id, entry] : open) may_insert(entry) ? entry.conflict(0) : entry.absent();
}

void store::scan(const sdk::store_entry& entry) {
    const std::string prefix = id_of(entry.key());
    cursor found =
        find(document{{"$gte", prefix}, {"$gt", id_of(sdk::view(entry.value()))}, {"$lt", prefix + "\u0100"}}, true, entry.limit());
    for (value one; (one = found.next()).exists();) tell_of(entry, one);
    entry.ok();
}

}  // namespace mqb::mongodb
