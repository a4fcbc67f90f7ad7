// joint_query: filters that differ only in the one value of a `{FIELD: {$in: [VALUE]}}`, as one query.
#pragma once

#include "client.hpp"

#include <functional>

namespace mqb::mongodb {

// Threads: one. Errors: as of client.
class joint_query {
public:
    // False: the filter has not that form, or another one than those before it.
    bool add(std::uint64_t number, const document& filter);
    bool is_full() const noexcept { return waiting_.size() >= 1000 || values_.get()->len > 4 << 20; }
    // Once. Calls `answer` for each, with its first match or none.
    void run(const client& server, const std::string& collection, const std::function<void(std::uint64_t, value)>& answer);
    bool is_empty() const noexcept { return waiting_.empty(); }
    // Of those without an answer.
    std::vector<std::uint64_t> numbers() const;

private:
    std::string field_;
    document rest_;
    document values_ = document::array();
    std::multimap<std::string, std::pair<std::uint64_t, document>> waiting_;  // by value
};

}  // namespace mqb::mongodb
