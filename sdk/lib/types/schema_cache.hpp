// Remembers what a component has derived from recent schemas, so that a message costs one comparison.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace mqb::types {

inline constexpr std::size_t max_cached_schemas = 1024;
inline constexpr std::size_t max_cached_schema_bytes = 2U << 20U;

// Threads: one at a time.
template <class Derived>
class schema_cache {
public:
    // Calls `derive(text)` unless the text is remembered. The reference is valid until the next call; a copy keeps the value alive.
    template <class Derive>
    const std::shared_ptr<Derived>& get(std::string_view text, const Derive& derive) {
        if (last_ && text == last_text_) return last_;
        auto found = entries_.find(text);
        if (found == entries_.end()) {
            auto derived = std::make_shared<Derived>(derive(text));
            if (entries_.size() >= max_cached_schemas || bytes_ + text.size() > max_cached_schema_bytes) clear();
            bytes_ += text.size();
            found = entries_.emplace(text, std::move(derived)).first;
        }
        last_text_ = text;
        last_ = found->second;
        return last_;
    }

    void clear() noexcept {
        entries_.clear();
        last_.reset();
        bytes_ = 0;
    }

private:
    std::map<std::string, std::shared_ptr<Derived>, std::less<>> entries_;
    std::size_t bytes_ = 0;
    std::string last_text_;
    std::shared_ptr<Derived> last_;
};

}  // namespace mqb::types
