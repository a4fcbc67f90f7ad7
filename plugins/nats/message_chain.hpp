// Links pipelined messages, so that a stream stores each one only if it has stored its predecessor.
#pragma once

#include "message.hpp"

#include <unordered_set>

namespace mqb::nats {

// Each message expects the id of the one before it. An expected sequence would not do: another writer's message could take the place
// of a refused one. For the same reason no id may occur twice in a chain. Threads: one.
class message_chain {
public:
    explicit message_chain(std::string_view publisher_name) : prefix_(sdk::join(chain_id_prefix, publisher_name, '.')) {}

    // `is_first`: no other message is in flight. Returns false if the message has to wait until it is.
    bool link(const message& next, bool is_first) {
        constexpr std::size_t max_given_ids = 1 << 16;
        constexpr std::hash<std::string> hash;
        if (is_first) given_ids_ = {hash(last_id_)};
        std::string id(header_of(next, "Nats-Msg-Id"));
        if (id.empty()) {
            id = sdk::join(prefix_, ++generated_ids_);
            set_header(next, "Nats-Msg-Id", id);
        } else {
            const bool is_unique = given_ids_.size() < max_given_ids && given_ids_.insert(hash(id)).second;
            if (!is_unique && !is_first) return false;
        }
        if (!is_first) set_header(next, "Nats-Expected-Last-Msg-Id", last_id_);
        last_id_ = std::move(id);
        return true;
    }

private:
    static void set_header(const message& target, const char* name, const std::string& value) {
        if (natsMsgHeader_Set(target.get(), name, value.c_str()) != NATS_OK) throw std::bad_alloc();
    }

    const std::string prefix_;
    std::string last_id_;
    std::uint64_t generated_ids_ = 0;
    std::unordered_set<std::size_t> given_ids_;  // hashes of the ids that messages of this chain brought along
};

}  // namespace mqb::nats
