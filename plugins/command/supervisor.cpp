#include "supervisor.hpp"

#include <algorithm>

namespace mqb::command {

namespace {

constexpr std::size_t max_suspects = 4096;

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
        bytes += messages[i].payload.size + messages[i].metadata.size;
        if (bytes > max_batch_bytes(plan_.settings) || suspects_.contains(std::to_array(messages[i].id)))
            return messages.first(std::max<std::size_t>(i, 1));
    }
    return messages.first(limit);
}

std::vector<result> supervisor::exchange(std::span<const mqb_message> messages) {
    const sdk::message_id first = std::to_array(messages.front().id);
    std::vector<result> results;
    for (bool has_witness = false; results.empty(); has_witness = true) {
        start();
        const auto batch = next_batch(messages);
        try {
            results = request(batch);
        } catch (const crash& error) {
            if (has_witness) {
                results.push_back({verdict::refused, sdk::join(error.what(), " (other messages succeed)"), {}});
                break;
            }
            batch_limit_ = 1;
            if (suspects_.size() == max_suspects) suspects_.clear();
            std::size_t& crashes = suspects_[first];
            const bool is_reported = dynamic_cast<const failed_run*>(&error) != nullptr;
            if (!is_reported && batch.size() > 1) throw;
            ++crashes;
            if (!is_reported && crashes == 1) throw;
            if (passes_witness(messages.subspan(1), crashes)) continue;
            if (!last_passed_.all().empty() || crashes <= messages.size()) throw;
            // Only a message that has not arrived yet can be a witness, so this one must make way.
            const verdict kind = is_simulation() ? verdict::refused : verdict::again;
            results.push_back({kind, sdk::join(error.what(), " (no message has succeeded yet)"), {}});
            return results;
        }
    }
    suspects_.erase(first);
    batch_limit_ = std::min<std::size_t>(batch_limit_ + results.size(), max_batch_messages);
    for (std::size_t count = results.size(); count > 0; --count) {
        if (!has_passed(results[count - 1])) continue;
        last_passed_.assign(messages.subspan(count - 1, 1));
        break;
    }
    return results;
}

std::vector<result> supervisor::request(std::span<const mqb_message> batch) {
    try {
        return child_->exchange(batch);
    } catch (...) {
        if (plan_.settings.protocol || plan_.part != role::step) stop();  // a plain step keeps no process
        throw;
    }
}

// Attempts alternate between the last message that passed and the later ones. Repeating the former keeps an output's order.
bool supervisor::passes_witness(std::span<const mqb_message> later, std::size_t attempt) {
    auto witness = last_passed_.all();
    const bool may_overtake = !later.empty() && (plan_.part == role::step || !plan_.keeps_order);
    if (may_overtake && (witness.empty() || attempt % 2 == 0)) {
        const std::size_t turn = witness.empty() ? attempt : attempt / 2;
        witness = later.subspan(later.size() - 1 - turn % later.size(), 1);
    }
    if (witness.empty()) return false;
    try {
        start();
        return has_passed(request(witness).front());
    } catch (const crash&) { return false; }
}

// With plain lines, `done` does not show that the program has seen the message.
bool supervisor::has_passed(const result& made) const {
    return made.kind == verdict::replaced || (made.kind == verdict::done && plan_.settings.protocol);
}

}  // namespace mqb::command
