#include "host/server/tracing/trail.hpp"

#include "host/state/journal_block.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/message_id.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::size_t max_position_bytes = 2048;
constexpr std::size_t max_rendered_destinations = 32;

// An application's own header can have a similar name, so some names count only if the message's id derives from their value.
bool is_sender_id(const state::metadata_entry& entry, const trail& message) {
    const std::string_view key = entry.key;
    const bool is_standard = key == "message_id" || key == "mqb.id" || key.ends_with(".message_id") || key.ends_with(".msg_id");
    if (is_standard && message.sender_id.empty()) return true;
    const bool is_similar = key.ends_with("message_id") || key.ends_with("msg_id") || key == "message-id" || key.ends_with(".id");
    return is_similar && sdk::id_from_text(entry.value) == message.id;
}

void assign_id_text(std::string& text, const state::metadata_entry& entry) {
    if (entry.type == state::metadata_type::bytes && (!base::is_utf8(entry.value) || entry.value.find('\0') != std::string_view::npos))
        text = base::to_hex(entry.value.substr(0, state::max_journal_value / 2));
    else if (entry.type == state::metadata_type::bytes || entry.type == state::metadata_type::text)
        text = entry.value.substr(0, state::max_journal_value);
    else
        text = state::value_text(entry).substr(0, state::max_journal_value);
}

}  // namespace

void trail::start(const core::message& message, const source_positions& positions) {
    id = message.id;
    delivery_count = message.delivery_count;
    for (std::string* text : {&sender_id, &correlation_id, &key, &position}) text->clear();
    dropped_at = failed_at = nullptr;
    failures = 0;
    passed_failures.clear();
    destinations.clear();
    is_split = has_shared_id = false;
    is_open = has_news = true;
    state::metadata_walk walk{message.metadata.text()};
    for (const char* begin = walk.left().data(); const auto entry = walk.next(); begin = walk.left().data()) {
        if (entry->value.empty()) continue;
        const std::string_view bytes{begin, walk.left().data()};
        if (positions.is_position(entry->key) && position.size() + bytes.size() <= max_position_bytes) position += bytes;
        if (!entry->key.ends_with("id")) continue;
        if (entry->key == "correlation_id")
            assign_id_text(correlation_id, *entry);
        else if (entry->value != sender_id && is_sender_id(*entry, *this))
            assign_id_text(sender_id, *entry);
    }
}

void trail::add_decision(const traced_point& point, bool has_failed) {
    const traced_point*& decider = has_failed ? failed_at : dropped_at;
    const bool repeats_branch = decider != nullptr && decider->is_inside(point);
    if (repeats_branch || point.takes_dead_letters) return;
    if (has_failed) failures = decider == &point ? failures + 1 : 1;
    decider = &point;
    has_news = true;
}

void trail::add_passed_failure(const traced_point& point) {
    if (std::ranges::count(passed_failures, &point) != 0) return;
    passed_failures.push_back(&point);
    has_news = true;
}

void trail::add_send(const traced_point& point, std::string_view rendered, bool has_failed) {
    const auto is_same = [&](const destination& known) { return known.point == &point && known.rendered == rendered; };
    auto found = std::ranges::find_if(destinations, is_same);
    if (found == destinations.end()) {
        if (destinations.size() >= max_rendered_destinations && !rendered.empty()) return add_send(point, {}, has_failed);
        found = destinations.insert(found, destination{&point, std::string{rendered}});
    }
    ++(has_failed ? found->failed : found->delivered);
    has_news = true;
}

std::uint32_t trail::attempts(bool is_delivered) const noexcept {
    if (is_split) return 1;
    std::uint32_t most = is_delivered ? failures + 1 : std::max(failures, 1U);
    for (const destination& each : destinations) most = std::max(most, each.delivered + each.failed);
    return most;
}

}  // namespace mqb::host
