// Runs the operations of a cache step for a slice of a batch, with one read and one write of the store.
#pragma once

#include "config.hpp"

#include "json/path.hpp"
#include "stateful/store_client.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <unordered_map>

namespace mqb::cache {

enum class verdict { forward, filter, fail };

// One message and what the step does with it.
struct item {
    mqb_message original{};
    std::uint32_t index = 0;  // in its batch
    verdict result = verdict::forward;
    std::string error;

    std::string get_key;  // empty: no get applies
    std::optional<stateful::store_request> write;
    bool is_retry = false;  // `value` is known, and the write has been made
    std::optional<std::string> value;

    std::optional<std::string> payload;
    sdk::metadata_block metadata;

    // The changed message, which borrows from this item.
    mqb_message message() const;
};

// Phases: idle -> reading -> writing -> idle. Between reading and writing, the messages are evaluated in order, and each sees the
// writes of those before it. No message leaves before all writes are stored. Threads: as a middleware.
class processor {
public:
    processor(const sdk::host_ref& host, mqb_store* store, config settings, std::function<void()> wake);

    bool is_idle() const noexcept { return phase_ == phase::idle; }
    // Begins a slice at `first`. It has at least one message, and fewer than `max_count` if the values are large.
    void begin(const mqb_list& messages, std::uint32_t first, std::uint32_t max_count);
    // As store_client::run. With done, `slice` receives the items.
    sdk::status run(std::vector<item>& slice);
    void cancel() { store_.cancel(); }
    // Gives up the slice. No run() may be pending.
    void abandon() noexcept { phase_ = phase::idle; }
    // When this message returns, it gets the same value and does not repeat its write, which could replace a newer one.
    void expect_retry(const item& failed);

private:
    enum class phase { idle, reading, writing };

    // These throw sdk::failure for a message that cannot be processed.
    std::string render(std::string_view option, const sdk::name_field& field, const mqb_message& message);
    bool applies(const operation_config& operation, const mqb_message& message);
    bool applies_set(mqb_message message);
    std::string key_of(const operation_config& operation, const mqb_message& message);
    stateful::store_request set_request(const mqb_message& message);
    void plan(item& current);
    std::string as_json(const std::string& value);
    void insert_value(item& current);

    void recall_retry(item& current);
    void evaluate();

    const sdk::host_ref host_;
    const config config_;
    std::string default_json_ = "null";
    std::optional<std::string> default_text_;
    stateful::store_client store_;
    json::document json_;
    std::string rendered_;
    types::schema_cache<std::string> result_types_;

    phase phase_ = phase::idle;
    std::vector<item> items_;
    std::unordered_map<std::string, std::size_t> reads_;  // from a key to its request

    std::unordered_map<std::string, std::optional<std::string>> retries_;  // from a message's identity to the value that it got
    std::size_t retry_bytes_ = 0;
};

}  // namespace mqb::cache
