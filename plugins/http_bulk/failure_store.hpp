// Reports the documents that a data stream has rejected with status 201, because it keeps them in its failure store.
#pragma once

#include <mqb/sdk/host.hpp>

#include <utility>

namespace mqb::http_bulk {

// Quotes inside a JSON string are escaped, so only a member can match.
inline std::int64_t count_in_failure_store(std::string_view response) {
    constexpr std::string_view name = R"("failure_store")";
    std::int64_t documents = 0;
    for (std::size_t at = response.find(name); at != response.npos; at = response.find(name, at + 1)) {
        const std::size_t value = response.find_first_not_of(": ", at + name.size());
        if (value != response.npos && response.substr(value).starts_with(R"("used")")) ++documents;
    }
    return documents;
}

class failure_store_watch {
public:
    void read(sdk::host_ref host, std::string_view response) {
        const std::int64_t documents = count_in_failure_store(response);
        if (documents == 0) return;
        host.count("documents_in_failure_store", documents);
        host.count("messages_lost", documents);
        if (std::exchange(has_warned_, true)) return;
        host.warn(
            "the server has put a document into the data stream's failure store instead of indexing it; search STREAM::failures for the "
            "cause. Such documents are counted as documents_in_failure_store");
    }

private:
    bool has_warned_ = false;
};

}  // namespace mqb::http_bulk
