#include "supervisor.hpp"

#include "payload/markers.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace mqb::command {

namespace {

constexpr std::size_t max_suspects = 2 * std::size_t{max_batch_messages};
constexpr std::size_t max_early_results = max_batch_messages;
// A service that lets one request through during its outage must not cost a whole backlog.
constexpr std::size_t max_refusals_per_pass = 8;
constexpr std::chrono::seconds witness_patience{5};

bool is_reported(const crash& error) { return dynamic_cast<const failed_run*>(&error) != nullptr; }

std::size_t content_hash(const mqb_message& message) {
    const std::hash<std::string_view> hash;
    return hash(sdk::view(message.payload)) * 31 + hash(sdk::view(message.metadata));
}

}  // namespace

void message_copies::assign(std::span<const mqb_message> originals) {
    messages_.assign(originals.begin(), originals.end());
    bytes_.clear();
    for (const mqb_message& message : messages_) bytes_.append(sdk::view(message.payload)).append(sdk::view(message.metadata));
    const std::uint8_t* copy = sdk::bytes_of(std::string_view(bytes_)).data();
    for (mqb_message& message : messages_) {
        for (mqb_buffer* buffer : {&message.payload, &message.metadata}) {
            if (buffer->data) buffer->data = copy;
            buffer->owner = nullptr;
            copy += buffer->size;
        }
    }
}

void supervisor::start() {
    if (!child_) child_ = start_child(plan_);
}

std::span<const mqb_message> supervisor::next_batch(std::span<const mqb_message> messages) const {
    const std::size_t limit = std::min(messages.size(), batch_limit_);
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < limit; ++i) {
        const mqb_message& message = messages[i];
        bytes += message.payload.size + message.metadata.size;
        const bool is_apart = suspects_.contains(std::to_array(message.id)) || find_early(message) != early_results_.end();
        if (bytes > max_batch_bytes(plan_.settings) || is_apart || goes_around(message)) return messages.first(std::max<std::size_t>(i, 1));
    }
    return messages.first(limit);
}

std::vector<result> supervisor::exchange(std::span<const mqb_message> messages, std::size_t count, bool may_be_last) {
    const mqb_message& first = messages.front();
    if (const auto early = find_early(first); early != early_results_.end()) {
        std::vector<result> results{early->made};
        early_results_.erase(early);
        return results;
    }
    for (bool has_witness = false;; has_witness = true) {
        start();
        const auto batch = next_batch(messages.first(has_witness ? 1 : count));
        try {
            std::vector<result> results = request(batch);
            batch_limit_ = std::min<std::size_t>(batch_limit_ + results.size(), max_batch_messages);
            return results;
        } catch (const crash& error) {
            if (has_witness) return {refuse_unless_chance(first, error)};
            batch_limit_ = 1;
            const bool was_alone = is_reported(error) || batch.size() == 1;
            if (was_alone && plan_.retries.passes_failures() && !plan_.settings.is_pure) return {{verdict::again, error.what(), {}}};
            const suspect before = note_crash(first, was_alone);
            const std::size_t needed_crashes = is_reported(error) ? 1 : 2;
            const std::size_t crashes = before.crashes + 1;
            if (!was_alone || crashes < needed_crashes) throw;
            if (crashes > needed_crashes && before.passes != passes_ && refusals_left_ != 0) return {refuse_unless_chance(first, error)};
            if (passes_witness(messages.subspan(1), crashes)) continue;
            if (auto made = end_waiting(first, error, may_be_last)) return {std::move(*made)};
            if (auto made = make_way(error, crashes, messages.size())) return {std::move(*made)};
            throw;
        }
    }
}

std::vector<result> supervisor::request(std::span<const mqb_message> batch) {
    std::vector<result> results;
    try {
        results = child_->exchange(batch);
    } catch (...) {
        if (plan_.settings.protocol || plan_.part != role::step) stop();  // a plain step keeps no process
        throw;
    }
    // If a suspect recovers, the crashes were an outage, and say nothing about the others.
    if (has_passed(results.front()) && crashes_of(batch.front()) != 0) suspects_.clear();
    suspects_.erase(std::to_array(batch.front().id));
    const bool may_repeat = plan_.part == role::step && plan_.settings.is_pure;
    for (std::size_t count = results.size(); count > 0; --count) {
        if (!has_passed(results[count - 1])) continue;
        ++passes_;
        refusals_left_ = max_refusals_per_pass;
        unwitnessed_refusals_ = 0;
        if (may_repeat && batch.data() != last_passed_.all().data()) last_passed_.assign(batch.subspan(count - 1, 1));
        break;
    }
    return results;
}

supervisor::suspect supervisor::note_crash(const mqb_message& message, bool was_alone) {
    if (suspects_.size() == max_suspects) suspects_.clear();
    suspect& record = suspects_[std::to_array(message.id)];
    if (!was_alone) return record;
    if (record.crashes == 0) {
        record.first_passes = passes_;
        newest_suspect_at_ = std::chrono::steady_clock::now();
    }
    return std::exchange(record, {record.crashes + 1, passes_, record.first_passes});
}

result supervisor::refuse(const mqb_message& message, const crash& error) {
    suspects_.erase(std::to_array(message.id));
    if (refusals_left_ != 0) --refusals_left_;
    return {verdict::refused, sdk::join(error.what(), " (other messages succeed)"), {}};
}

// A program that depends on a server can fail several times in a row by chance, so the message gets further runs. Only a reported
// failure is cheap enough for that. Once such a run has succeeded, the program is known to fail at random, and there are more of them.
result supervisor::refuse_unless_chance(const mqb_message& message, const crash& error) {
    constexpr int few_runs = 8, many_runs = 24;
    if (!is_reported(error) || plan_.settings.is_pure || is_simulation()) return refuse(message, error);
    const auto deadline = std::chrono::steady_clock::now() + witness_patience;
    for (int run = 0; fails_at_random_ ? run < many_runs : run < few_runs && std::chrono::steady_clock::now() < deadline; ++run) {
        try {
            result made = std::move(request({&message, 1}).front());
            fails_at_random_ = true;
            return made;
        } catch (const failed_run&) { continue; }
    }
    return refuse(message, error);
}

// An outage shows in the number of messages that have begun to fail since the last pass.
std::optional<result> supervisor::end_waiting(const mqb_message& message, const crash& error, bool may_be_last) {
    if (passes_ == 0 || !last_passed_.all().empty()) return std::nullopt;
    if (std::chrono::steady_clock::now() - newest_suspect_at_ < witness_patience) return std::nullopt;
    const auto lacks_witness = [this](const auto& entry) { return entry.second.crashes != 0 && entry.second.first_passes == passes_; };
    const auto unwitnessed = static_cast<std::size_t>(std::ranges::count_if(suspects_, lacks_witness));
    const auto found = suspects_.find(std::to_array(message.id));
    if (found == suspects_.end() || unwitnessed + unwitnessed_refusals_ > max_refusals_per_pass) return std::nullopt;
    if (!lacks_witness(*found)) return refuse_unless_chance(message, error);
    if (!may_be_last) return std::nullopt;
    suspects_.erase(found);
    ++unwitnessed_refusals_;
    return result{verdict::refused, sdk::join(error.what(), " (earlier messages succeeded, and no later one is left)"), {}};
}

// Only a message that has not arrived yet can be a witness. If several have failed in a row, the cause is more likely the program.
std::optional<result> supervisor::make_way(const crash& error, std::size_t crashes, std::size_t waiting_messages) const {
    if (!last_passed_.all().empty() || (crashes <= waiting_messages && !is_simulation())) return std::nullopt;
    const std::string text =
        sdk::join(error.what(), passes_ == 0 ? " (no message has succeeded yet)" : " (no other message has succeeded since)");
    if (is_simulation()) return result{verdict::refused, text, {}};
    const failure_origin origin = plan_.settings.is_pure ? failure_origin::message : failure_origin::outage;  // a pure one asks no server
    if (passes_ == 0) return result{verdict::again, text, {}, origin};
    const auto has_failed_since = [this](const auto& entry) { return entry.second.crashes != 0 && entry.second.passes == passes_; };
    if (std::ranges::count_if(suspects_, has_failed_since) == 1) return result{verdict::again, text, {}, origin};
    return std::nullopt;
}

// Attempts alternate between the last message that passed and the later ones.
bool supervisor::passes_witness(std::span<const mqb_message> later, std::size_t attempt) {
    if (last_passed_.all().empty() || (!later.empty() && attempt % 2 == 0)) return passes_later(later);
    try {
        start();
        return has_passed(request(last_passed_.all()).front());
    } catch (const crash&) { return false; }
}

// Bad messages often come in a row, so it goes on for a moment while untried ones fail in an orderly way.
bool supervisor::passes_later(std::span<const mqb_message> later) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    for (const mqb_message* witness = choose_witness(later); witness != nullptr;) {
        try {
            start();
            result made = std::move(request({witness, 1}).front());
            const bool passes = has_passed(made);
            if (made.kind == verdict::again) return false;
            keep_result(*witness, std::move(made));
            if (passes) return true;
        } catch (const crash& error) {
            note_crash(*witness, true);
            if (!is_reported(error)) return false;
        }
        witness = choose_witness(later);
        if (std::chrono::steady_clock::now() >= deadline || (witness != nullptr && crashes_of(*witness) != 0)) return false;
    }
    return false;
}

void supervisor::keep_result(const mqb_message& message, result made) {
    if (goes_around(message)) return;
    if (early_results_.size() == max_early_results) early_results_.pop_front();
    early_results_.push_back({std::to_array(message.id), content_hash(message), std::move(made)});
}

// The first of those that have crashed least often; null if all have a result.
const mqb_message* supervisor::choose_witness(std::span<const mqb_message> later) const {
    const mqb_message* chosen = nullptr;
    for (const mqb_message& message : later) {
        if (goes_around(message) || find_early(message) != early_results_.end()) continue;
        if (chosen == nullptr || crashes_of(message) < crashes_of(*chosen)) chosen = &message;
        if (crashes_of(*chosen) == 0) break;
    }
    return chosen;
}

std::deque<supervisor::early_result>::const_iterator supervisor::find_early(const mqb_message& message) const {
    return std::ranges::find_if(early_results_, [&](const early_result& early) {
        return std::ranges::equal(early.id, message.id) && early.content == content_hash(message);
    });
}

std::size_t supervisor::crashes_of(const mqb_message& message) const {
    const auto found = suspects_.find(std::to_array(message.id));
    return found == suspects_.end() ? 0 : found->second.crashes;
}

// With plain lines, `done` does not show that the program has seen the message.
bool supervisor::has_passed(const result& made) const {
    return made.kind == verdict::replaced || (made.kind == verdict::done && plan_.settings.protocol);
}

// A capture's table markers do not enter a step.
bool supervisor::goes_around(const mqb_message& message) const { return plan_.part == role::step && payload::is_marker(message); }

}  // namespace mqb::command
