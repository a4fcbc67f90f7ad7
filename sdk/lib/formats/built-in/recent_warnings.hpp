// Keeps a warning from being logged again for every object or request.
#pragma once

#include <algorithm>
#include <deque>
#include <mutex>
#include <string>

namespace mqb::formats {

// Threads: any.
class recent_warnings {
public:
    // What happens to a new warning once the capacity is reached.
    enum class overflow { forget_oldest, suppress };

    explicit recent_warnings(overflow policy) : policy_(policy) {}

    bool is_new(const std::string& text) {
        const std::lock_guard lock(mutex_);
        if (std::ranges::find(texts_, text) != texts_.end()) return false;
        if (texts_.size() == capacity) {
            if (policy_ == overflow::suppress) return false;
            texts_.pop_front();
        }
        texts_.push_back(text);
        return true;
    }

private:
    static constexpr std::size_t capacity = 32;

    const overflow policy_;
    std::mutex mutex_;
    std::deque<std::string> texts_;
};

}  // namespace mqb::formats
