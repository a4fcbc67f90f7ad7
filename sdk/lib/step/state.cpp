#include "step/state.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace mqb::step {

namespace {

using phase = transaction::phase;

constexpr std::size_t max_key_bytes = 1024;

}  // namespace

state::state(mqb_store* store, std::function<void()> on_loaded, std::function<void()> on_saved)
    : reader_(store, std::move(on_loaded)), writer_(store, [this, notify = std::move(on_saved)] {
          ++write_attempts_;
          notify();
      }) {}

// ---- Messages ----

void state::forget_saved_keys() {
    std::erase_if(entries_, [](const auto& known) { return known.second.unsaved.empty(); });
    missed_keys_.clear();
    reader_.requests.clear();
}

void state::begin_message() noexcept {
    has_missed_ = false;
    staged_.clear();
    read_from_.clear();
}

state::entry* state::find(std::string_view key) {
    if (key.empty() || key.size() > max_key_bytes)
        throw sdk::rejected("the key has ", key.size(), " bytes, but must have 1 to ", max_key_bytes);
    if (const auto found = entries_.find(key); found != entries_.end()) return &found->second;
    has_missed_ = true;
    missed_keys_.emplace(key);
    return nullptr;
}

std::optional<std::string> state::get(std::string_view key) {
    const entry* const source = find(key);
    if (source == nullptr) return std::nullopt;
    for (const auto& [target, own] : std::views::reverse(staged_))
        if (target == source) return own.value;
    for (const change& earlier : std::views::reverse(source->unsaved)) {
        if (earlier.owner->now == phase::undone) continue;
        read_from_.push_back(earlier.owner);
        return earlier.value;
    }
    return source->stored;
}

// The key is loaded even if the step does not read it, because a write needs its version.
void state::write(std::string_view key, std::optional<std::string> value, std::chrono::milliseconds ttl) {
    if (value && value->size() > stateful::max_value_bytes)
        throw sdk::rejected("the value has ", value->size(), " bytes, but a store takes at most ", stateful::max_value_bytes);
    if (ttl.count() < 0) throw sdk::rejected("the ttl of a key must not be negative");
    if (entry* const target = find(key)) staged_.emplace_back(target, change{.value = std::move(value), .ttl = ttl});
}

std::shared_ptr<transaction> state::end_message(bool is_dropped) {
    if (!is_dropped) read_from_.clear();
    if (staged_.empty() && read_from_.empty()) return nullptr;
    auto effect = std::make_shared<transaction>();
    effect->now = phase::undone;  // until nothing can throw
    for (auto& [target, own] : staged_) {
        own.owner = effect;
        target->unsaved.push_back(std::move(own));
    }
    transactions_.push_back(effect);
    effect->causes = std::exchange(read_from_, {});
    effect->now = phase::open;
    return effect;
}

// ---- Loading ----

sdk::status state::load() {
    if (reader_.requests.empty())
        for (const std::string& key : std::exchange(missed_keys_, {})) reader_.requests.push_back({.verb = MQB_GET, .key = key});
    if (const sdk::status result = reader_.run(); result != sdk::status::done) return result;
    for (stateful::store_request& request : std::exchange(reader_.requests, {})) {
        if (request.is_omitted) continue;
        entry& loaded = entries_[std::move(request.key)];
        if (request.result != MQB_STORE_OK) continue;
        loaded.stored = std::move(request.value);
        loaded.version = request.version;
    }
    return sdk::status::done;
}

// ---- Saving ----

sdk::status state::save() {
    while (!writer_.requests.empty() || begin_saving()) {
        if (const sdk::status result = writer_.run(); result != sdk::status::done) return result;
        finish_writes();
    }
    return sdk::status::done;
}

// False if no transaction is ready.
bool state::begin_saving() {
    bool has_work = false;
    for (const std::shared_ptr<transaction>& current : transactions_) {
        const auto has_cause_in = [&](phase wanted) {
            return std::ranges::any_of(current->causes, [wanted](const auto& cause) { return cause->now == wanted; });
        };
        if (has_cause_in(phase::undone)) current->now = phase::undone;
        if (current->now == phase::accepted && !has_cause_in(phase::open) && !has_cause_in(phase::accepted)) current->now = phase::saving;
        if (current->now == phase::saving || current->now == phase::undone) current->causes.clear();
        has_work = has_work || current->now == phase::saving;
    }
    std::erase_if(transactions_, [](const auto& current) { return current->is_over(); });
    for (auto& [key, target] : entries_) {
        std::erase_if(target.unsaved, [](const change& one) { return one.owner->now == phase::undone; });
        // The last change that is being saved includes the earlier ones, whatever becomes of their messages.
        const auto last = std::ranges::find_last_if(target.unsaved, [](const change& one) { return one.owner->now == phase::saving; });
        if (last.empty()) continue;
        target.unsaved.erase(target.unsaved.begin(), last.begin());
        request_write(key, target);
    }
    return has_work;
}

// For the first unsaved change.
void state::request_write(const std::string& key, const entry& target) {
    const change& wanted = target.unsaved.front();
    const auto max_ttl = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::years(100));
    writer_.requests.push_back({.verb = wanted.value ? MQB_PUT : MQB_DELETE,
                                .key = key,
                                .value = wanted.value.value_or(""),
                                .expiry_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(std::min(wanted.ttl, max_ttl)).count()),
                                .condition = wanted.value && !target.stored ? MQB_IF_ABSENT : MQB_IF_VERSION,
                                .version = target.version});
}

// Leaves further requests for the keys that are not settled.
void state::finish_writes() {
    const bool was_repeated = std::exchange(write_attempts_, 0) > 1;
    for (const stateful::store_request& request : std::exchange(writer_.requests, {})) {
        entry& target = entries_.at(request.key);
        change& wanted = target.unsaved.front();
        if ((request.result == MQB_STORE_CONFLICT && was_repeated) || request.is_omitted) {
            // A write that was repeated after a lost connection conflicts with itself. The stored value shows that.
            writer_.requests.push_back({.verb = MQB_GET, .key = request.key});
        } else if (request.result == MQB_STORE_ABSENT && wanted.value) {  // it has expired
            target.stored.reset();
            request_write(request.key, target);
        } else if (request.result == MQB_STORE_CONFLICT ||
                   (request.verb == MQB_GET && request.result == MQB_STORE_OK && wanted.value != request.value)) {
            throw sdk::bad_config("another writer has changed a key of the store; give each route and process its own table");
        } else {
            target.stored = std::move(wanted.value);
            target.version = request.version;
            target.unsaved.erase(target.unsaved.begin());
        }
    }
    if (!writer_.requests.empty()) return;
    for (const std::shared_ptr<transaction>& current : transactions_)
        if (current->now == phase::saving) current->now = phase::saved;
}

}  // namespace mqb::step
