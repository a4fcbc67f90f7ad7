// Tells a URL that keeps failing from an outage, for outputs whose messages choose their URL.
#pragma once

#include <mqb/sdk/message_id.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>

namespace mqb::http_sink {

// Requests are numbered as they start. A URL is at fault if, since its last success, `min_messages` messages have failed there and
// another URL has succeeded between two of the failures. Forgetting a URL only delays its verdict. Threads: one.
class destination_history {
public:
    using clock = std::chrono::steady_clock;

    void note_success(const std::string& url, std::uint64_t request) {
        last_success_ = std::max(last_success_, request);
        records_.erase(url);
    }

    void note_start(const std::string& url, std::uint64_t request) {
        const auto found = records_.find(url);
        if (found == records_.end()) return;
        record& entry = found->second;
        if (last_success_ > entry.first_failure) entry.first_behind_success = std::min(entry.first_behind_success, request);
    }

    // `silence` is how long the request has waited if it has timed out, and otherwise zero.
    void note_failure(const std::string& url, const sdk::message_id& message, std::uint64_t request, clock::duration silence) {
        constexpr std::size_t max_records = 1024;
        if (records_.size() >= max_records && !records_.contains(url)) records_.clear();
        record& entry = records_[url];
        if (entry.messages.empty()) entry.first_failure = std::max(request, last_success_);
        if (entry.messages.size() < min_messages) entry.messages.insert(message);
        if (request >= entry.first_behind_success) entry.fails_alone = true;
        entry.silent_until = clock::now() + 2 * silence;
    }

    bool is_at_fault(const std::string& url) const {
        const auto found = records_.find(url);
        return found != records_.end() && found->second.fails_alone && found->second.messages.size() == min_messages;
    }

    // It is at fault, and its last failure is a recent timeout.
    bool is_silent(const std::string& url) const { return is_at_fault(url) && clock::now() < records_.at(url).silent_until; }

private:
    static constexpr std::size_t min_messages = 5;

    struct record {
        std::set<sdk::message_id> messages;
        std::uint64_t first_failure = 0, first_behind_success = UINT64_MAX;  // requests
        clock::time_point silent_until;
        bool fails_alone = false;
    };

    std::map<std::string, record> records_;
    std::uint64_t last_success_ = 0;
};

}  // namespace mqb::http_sink
