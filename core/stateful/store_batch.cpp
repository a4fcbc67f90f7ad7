#include "core/stateful/store_batch.hpp"

#include "core/sha256_sum.hpp"

namespace mqb::core {

namespace {

constexpr std::size_t longest_key = 200;

// What has no outcome yet.
struct store_try : errand_call<store_call> {
    store_batch* of = nullptr;
    std::vector<std::size_t> numbers;
    std::vector<store_entry> asked;
    std::vector<outcome> said;
};

}  // namespace

void shorten_key(std::string& key) {
    if (key.size() <= longest_key) return;
    sha256_sum sum;
    sum.add(key.data(), key.size());
    std::string{'\xfe' + sum.finish()}.swap(key);
}

store_entry& store_batch::add(store_verb verb, std::string_view key, std::uint64_t version) {
    const auto condition = version == 0 ? store_condition::always : store_condition::if_version;
    return entries_.emplace_back(store_entry{verb, condition, version, 0, {key.data(), key.size()}, {}});
}

store_entry& store_batch::put(std::string_view key, std::string_view value) {
    store_entry& made = add(store_verb::put, key, 0);
    made.value = buffer_of(value);
    return made;
}

store_entry& store_batch::replace(std::string_view key, std::uint64_t version, std::string_view value) {
    store_entry& made = put(key, value);
    made.condition = version == 0 ? store_condition::if_absent : store_condition::if_version;
    made.version = version;
    return made;
}

errand store_batch::apply(store& to, cancellation& by) {
    said_.resize(entries_.size());
    for (;; was_repeated_ = true) {
        store_try now;
        now.of = this;
        now.asked.reserve(entries_.size());
        for (std::size_t i = 0; i < entries_.size(); ++i)
            if (said_[i].result == static_cast<std::int32_t>(store_result::not_done))
                now.numbers.push_back(i), now.asked.push_back(entries_[i]);
        if (now.asked.empty()) co_return status::ok;
        now.said.resize(now.asked.size());
        now.entries = std::span<const store_entry>{now.asked};
        now.outcomes = std::span<outcome>{now.said};
        now.found = [](store_call& c, std::uint32_t k, std::string_view, const buffer& bytes, std::uint64_t, std::uint64_t) {
            auto& mine = static_cast<store_try&>(c);
            mine.of->value(mine.numbers[k]) = bytes.text();
        };
        const status answer = co_await now.started(to.apply(now)).ended(to, by);
        for (std::size_t k = 0; k < now.said.size(); ++k) said_[now.numbers[k]] = now.said[k];
        if (answer != status::retry) co_return answer;
    }
}

errand store_batch::find_lost_puts(store& in) {
    if (!was_repeated_) co_return status::ok;
    store_batch now;
    for (const store_entry& one : entries_) now.get(one.key);
    const status answer = co_await now.apply(in);
    for (std::size_t i = 0; i < entries_.size(); ++i)
        if (now.is_ok(i) && now.value(i) == entries_[i].value.text()) said_[i] = now.said_[i];
    co_return answer;
}

}  // namespace mqb::core
