// The URLs to which an output has PUT a batch, or is doing so. Another batch for such a URL would replace the first.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <unordered_set>
#include <utility>

namespace mqb::http {

// It remembers at least the latest 100,000 URLs. Threads: one at a time.
class written_urls {
public:
    using claim = std::size_t;

    // Returns nothing if another batch has the URL.
    std::optional<claim> try_claim(std::string_view url) {
        const claim hash = std::hash<std::string_view>()(url);
        if (older_.contains(hash) || !recent_.insert(hash).second) return std::nullopt;
        if (recent_.size() >= generation_size) older_ = std::exchange(recent_, {});
        return hash;
    }
    // For a batch that the server has not confirmed, so that it can be sent again.
    void release(claim hash) noexcept {
        recent_.erase(hash);
        older_.erase(hash);
    }

private:
    static constexpr std::size_t generation_size = 100'000;

    std::unordered_set<claim> recent_, older_;
};

}  // namespace mqb::http
