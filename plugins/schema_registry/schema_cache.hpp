// Keeps the most recently used schemas, and fetches the others on a thread so that a slow registry does not hold the host's.
#pragma once

#include "registry_client.hpp"

#include <future>
#include <list>
#include <map>
#include <thread>
#include <variant>

namespace mqb::schema_registry {

// Invariants:
// - One attempt at a batch waits at most five seconds in total, because the host abandons a call that blocks for ten.
// - After an attempt has run out of time, the next one evicts nothing and repeats no failed lookup, so the batch makes progress.
// Threads: one at a time.
class schema_cache {
public:
    using key = std::variant<std::uint32_t, std::string, derivation>;  // an id, a subject, or a schema to derive

    schema_cache(sdk::host_ref host, const config& with);
    ~schema_cache();
    schema_cache(const schema_cache&) = delete;
    schema_cache& operator=(const schema_cache&) = delete;

    void begin_batch();
    // Valid until the next call. Throws as registry_client does, also if the answer takes long; the fetch then continues.
    const registered_schema& get(const key& wanted);
    // Looks up the latest version of a subject that has just refused a message. False: the refusal stands without a lookup, because the
    // version is fixed, or because this reason or ten others were checked a moment ago. Throws as `get` does.
    bool recheck(const key& subject, std::string_view reason);

private:
    using clock = std::chrono::steady_clock;
    struct entry {
        key name;
        registered_schema schema;
        std::string problem;  // if there is no schema
        clock::time_point expires;
        bool is_unusable = false;
    };

    void start_fetch(const key& wanted);
    // Stores the result of the fetch. Returns why it failed, if that may pass.
    std::string finish_fetch();
    [[nodiscard]] bool is_fetched(clock::duration patience) const { return fetch_.wait_for(patience) == std::future_status::ready; }
    void fetch_now(const key& wanted);
    void wait_for_fetch();
    void evict();

    const sdk::host_ref host_;
    std::string last_problem_;
    registry_client client_;
    const std::size_t capacity_;
    const std::optional<std::chrono::seconds> refresh_;
    std::list<entry> entries_;  // the most recently used first
    std::map<key, std::list<entry>::iterator> index_;
    key fetching_;
    std::future<std::pair<registered_schema, clock::duration>> fetch_;
    std::thread thread_;
    clock::duration last_duration_{};
    clock::duration waited_{};  // in this attempt
    bool has_timed_out_ = false;
    bool is_resumed_ = false;
    // A refusal is a subject with a reason. It counts as rechecked when its fetch succeeds, which may be in a retry of the send.
    std::string refusal_of_fetch_;
    std::set<std::string> rechecked_;
    clock::time_point last_recheck_;
};

}  // namespace mqb::schema_registry
