// A MongoDB collection as a queue. A document has the fields of its payload. The client lives until the process ends.
#include "queues.hpp"

#include <mongoc/mongoc.h>

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

namespace mqb::bench {

namespace {

// As real_messages.py writes it: with sorted keys, integers, and strings that need no escapes.
std::string json_of(const bson_iter_t& value) {
    if (BSON_ITER_HOLDS_UTF8(&value)) return '"' + std::string(bson_iter_utf8(&value, nullptr)) + '"';
    const bool is_array = BSON_ITER_HOLDS_ARRAY(&value);
    if (!is_array && !BSON_ITER_HOLDS_DOCUMENT(&value)) return std::to_string(bson_iter_as_int64(&value));
    std::vector<std::string> parts;
    bson_iter_t child;
    for (bson_iter_recurse(&value, &child); bson_iter_next(&child);)
        parts.push_back(is_array ? json_of(child) : '"' + std::string(bson_iter_key(&child)) + "\":" + json_of(child));
    if (!is_array) std::ranges::sort(parts);
    std::string text;
    for (const std::string& part : parts) text.append(text.empty() ? "" : ",").append(part);
    return is_array ? '[' + text + ']' : '{' + text + '}';
}

class collection final : public queue {
public:
    collection(int port, const std::string& name) : name_(name) {
        mongoc_init();
        client_ = mongoc_client_new(("mongodb://127.0.0.1:" + std::to_string(port)).c_str());
        collection_ = mongoc_client_get_collection(client_, database, name.c_str());
    }

    void create() override {
        const bson_t* const command = BCON_NEW("create", name_.c_str());
        must(mongoc_client_command_simple(client_, database, command, nullptr, nullptr, &error_));
    }
    void remove() override { must(mongoc_collection_drop(collection_, &error_)); }
    std::int64_t size() override {
        const std::int64_t count = mongoc_collection_estimated_document_count(collection_, nullptr, nullptr, nullptr, &error_);
        must(count >= 0);
        return count;
    }
    void send(const std::string& payload, const envelope&) override {
        if (!bulk_) bulk_ = mongoc_collection_create_bulk_operation_with_opts(collection_, nullptr);
        bson_t document;
        must(bson_init_from_json(&document, payload.data(), std::ssize(payload), &error_));
        mongoc_bulk_operation_insert(bulk_, &document);
        bson_destroy(&document);
        bulk_bytes_ += payload.size();
        if (bulk_bytes_ >= max_bulk_bytes) flush();
    }
    void flush() override {
        if (!bulk_) return;
        must(mongoc_bulk_operation_execute(bulk_, nullptr, &error_) != 0);
        mongoc_bulk_operation_destroy(std::exchange(bulk_, nullptr));
        bulk_bytes_ = 0;
    }
    void subscribe() override { cursor_ = mongoc_collection_find_with_opts(collection_, bson_new(), nullptr, nullptr); }
    // A program may change the order of the fields and the width of the integers.
    void receive(const receiver& take) override {
        const bson_t* document = nullptr;
        if (!mongoc_cursor_next(cursor_, &document)) throw std::runtime_error("the collection has too few documents");
        payload_.clear();
        for (const char* const name : {"id", "due", "customer", "items", "note"}) {
            bson_iter_t field;
            if (!bson_iter_init_find(&field, document, name)) return take("");
            payload_.append(payload_.empty() ? "{\"" : ",\"").append(name).append("\":").append(json_of(field));
        }
        payload_ += '}';
        take(payload_);
    }

private:
    static constexpr const char* database = "bench";
    static constexpr std::size_t max_bulk_bytes = 4 << 20;

    void must(bool has_succeeded) const {
        if (!has_succeeded) throw std::runtime_error(error_.message);
    }

    const std::string name_;
    mongoc_client_t* client_ = nullptr;
    mongoc_collection_t* collection_ = nullptr;
    mongoc_bulk_operation_t* bulk_ = nullptr;
    mongoc_cursor_t* cursor_ = nullptr;
    std::size_t bulk_bytes_ = 0;
    bson_error_t error_{};
    std::string payload_;
};

}  // namespace

std::unique_ptr<queue> mongodb_collection(int port, const std::string& name) { return std::make_unique<collection>(port, name); }

}  // namespace mqb::bench
