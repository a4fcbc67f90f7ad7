// The tables of dead letters on a state server, and the transaction that keeps them consistent.
#pragma once

#include "host/state/state_server.hpp"
#include "host/state/stored_letter.hpp"

namespace mqb::state {

namespace letter_layout {

inline constexpr const char* heads = "letters";              // by id
inline constexpr const char* bodies = "letters/bodies";      // by id
inline constexpr const char* by_route = "letters/by_route";  // only keys: route, id
inline constexpr const char* repeats = "letters/repeats";    // only keys: route, identity, id
inline constexpr const char* counts = "letters/counts";      // a counter for each route
inline constexpr const char* sizes = "letters/sizes";        // likewise
inline constexpr const char* sequence = "letters/sequence";  // the counter `last_id`
inline constexpr const char* last_id = "last_id";
inline constexpr const char* claims = "letters/claims";  // by route; see replay_claim

// Keys sort like ids.
[[nodiscard]] std::string id_key(std::int64_t id);
[[nodiscard]] inline std::string route_prefix(const std::string& route) { return route + '\0'; }

}  // namespace letter_layout

// Each change of a dead letter is conditional on its head, so the indexes and counters stay exact when several hosts change it.
class letter_transaction {
public:
    void insert(const stored_letter& added);
    void erase(const stored_letter& current);
    // The body stays if `body` is null.
    void replace(const stored_letter& current, const letter_head& head, const letter_body* body = nullptr);
    // The number of dead letters that it changes.
    [[nodiscard]] std::uint64_t size() const noexcept { return size_; }
    // Call it once. False: a dead letter was changed meanwhile, and nothing was written.
    [[nodiscard]] core::result<bool> commit(state_server& server, const fence& held = {});

private:
    void index(server_verb verb, const letter_head& head);
    void count(std::int64_t sign, const letter_head& head);

    std::vector<server_operation> operations_;
    std::map<std::pair<std::string, std::string>, std::int64_t> amounts_;  // by table and route
    std::uint64_t size_ = 0;
};

}  // namespace mqb::state
