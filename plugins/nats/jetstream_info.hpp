// What the server reports about a stream and a consumer.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace mqb::nats {

// How long a pull stays open at most, unless the input is idle.
inline constexpr std::chrono::nanoseconds pull_time = std::chrono::seconds(1);

struct stream_info {
    std::string identity;                                // differs from that of an earlier stream of the same name
    std::vector<std::string> subjects, stored_subjects;  // the latter: after the stream's subject transform
    std::string domain;                                  // empty if the server has none
    bool has_sources = false;                            // it is filled from other streams too
    bool is_in_memory = false, discards_unread = false, has_limits_retention = false;
    bool is_new = false, is_work_queue = false, refuses_when_full = false, omits_confirmations = false;
    std::int64_t first_sequence = 0, last_sequence = 0;
    std::int64_t first_stored_ns = 0, last_stored_ns = 0;  // 0 if it is empty
    std::int64_t messages = 0, bytes = 0, subject_count = 0, consumers = 0;
    std::int64_t max_messages = 0, max_bytes = 0, max_age_ns = 0;  // below 1: no limit
    std::int64_t max_messages_per_subject = 0;                     // likewise
    bool refuses_per_subject = false;
};

// A limit of 0 is none.
struct consumer_info {
    std::string name;
    std::string marks;  // see jetstream::store_marks
    std::vector<std::string> filters;
    std::string priority_group;           // which each pull has to name; empty if it has none
    std::chrono::nanoseconds ack_wait{};  // the shortest backoff, if it has any
    bool has_backoff = false, is_new = false, is_paused = false;
    bool allows_long_ack_subjects = false;  // its server can add its domain and the account to them
    std::int64_t max_deliver = 0, max_batch = 0, max_bytes = 0, max_expires = 0, max_waiting = 0, max_ack_pending = 0;
    std::int64_t pending = 0, ack_pending = 0, delivered_sequence = 0;
    std::int64_t deliveries = 0;             // to all clients, redeliveries included
    std::int64_t acknowledged_sequence = 0;  // nothing up to it is pending
    std::int64_t open_pulls = 0;
};

}  // namespace mqb::nats
