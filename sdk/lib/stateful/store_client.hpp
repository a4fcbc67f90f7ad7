// Applies a list of requests to a middleware's store, and repeats those that a lost connection left undone.
#pragma once

#include <mqb/store.h>
#include <mqb/sdk/outgoing.hpp>

#include <functional>

namespace mqb::stateful {

inline constexpr std::size_t max_value_bytes = 1 << 20;  // every store accepts this

struct store_request {
    std::int32_t verb = MQB_GET;
    std::string key;
    std::string value = {};  // GET: the result. SCAN: the key after which to begin
    std::uint64_t expiry_ns = 0;
    std::int32_t condition = MQB_ALWAYS;
    std::uint64_t version = 0;  // the expected one, and afterwards the current one
    std::int32_t result = MQB_STORE_NOT_DONE;
    bool is_omitted = false;  // a value was found, but the values of this list were too large together; never the first request
    std::vector<std::pair<std::string, std::string>> scanned = {};
};

// Threads: as a middleware.
class store_client {
public:
    static constexpr std::uint32_t scan_limit = 256;

    // `wake` is called when a pending run() should be repeated.
    store_client(mqb_store* store, std::function<void()> wake) : store_(store), wake_(std::move(wake)) {}

    // Their keys must differ. They must not change while run() is pending.
    std::vector<store_request> requests;

    // Returns done once every request has a result. After pending or cancelled, a further call continues. Throws if the store has failed.
    sdk::status run();
    // Ends a wait for a connection. A request that has reached the store runs to its end.
    void cancel();

private:
    sdk::status start();
    void record_results();
    void record_value(store_request& request, std::string_view key, std::string_view value, std::uint64_t version);

    mqb_store* const store_;
    const std::function<void()> wake_;
    sdk::outgoing<mqb_apply> call_;
    std::vector<store_request*> started_;
    std::vector<mqb_store_entry> entries_;
    std::vector<mqb_outcome> outcomes_;
    std::size_t found_bytes_ = 0;
    sdk::status last_status_ = sdk::status::done;  // of a call that completed since the last run()
};

}  // namespace mqb::stateful
