#include "json_leaves.hpp"

#include <mqb/base/json_escapes.hpp>
#include <mqb/base/json_scanner.hpp>

namespace mqb::formats {

struct json_leaves::collector {
    std::vector<member>& members;
    bool into_objects;
    std::string_view key = {};
    std::size_t depth = 0;       // of the objects whose members are collected
    std::size_t leaf_depth = 0;  // of the containers that are open inside one value
    const char* leaf_start = nullptr;

    void on_key(std::string_view token) noexcept {
        if (leaf_depth == 0) key = token.substr(1, token.size() - 2);
    }
    void on_scalar(std::string_view token) {
        if (leaf_depth == 0) members.emplace_back(key, token, depth);
    }
    void on_open(const char* bracket) {
        if (leaf_depth == 0 && *bracket == '{' && (depth == 0 || into_objects)) {
            if (depth > 0) members.emplace_back(key, std::string_view(), depth);
            ++depth;
        } else if (++leaf_depth == 1) {
            leaf_start = bracket;
        }
    }
    void on_close(const char* bracket) {
        if (leaf_depth == 0)
            --depth;
        else if (--leaf_depth == 0)
            members.emplace_back(key, std::string_view(leaf_start, bracket + 1), depth);
    }
};

bool json_leaves::begin(std::string_view text, bool into_objects) {
    members_.clear();
    rewind();
    collector listener{members_, into_objects};
    return !base::has_byte_order_mark(text) && base::scan_json(text, base::json_rules::standard, listener).value.starts_with('{');
}

void json_leaves::rewind() {
    next_ = 0;
    prefix_sizes_.assign(1, 0);
}

bool json_leaves::next() {
    while (next_ < members_.size()) {
        const auto& [key, value, depth] = members_[next_++];
        // Most keys are what they look like, and stand at the top.
        if (depth == 1 && !value.empty() && !key.contains('\\')) {
            path_ = key;
            return true;
        }
        prefix_sizes_.resize(depth);
        names_.resize(prefix_sizes_.back() + key.size());
        names_.resize(static_cast<std::size_t>(base::put_unescaped(names_.data() + prefix_sizes_.back(), key) - names_.data()));
        if (!value.empty()) {
            path_ = names_;
            return true;
        }
        names_ += '.';
        prefix_sizes_.push_back(names_.size());
    }
    return false;
}

}  // namespace mqb::formats
