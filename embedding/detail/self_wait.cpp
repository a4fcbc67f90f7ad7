#include "embedding/detail/self_wait.hpp"

#include "embedding/detail/caller.hpp"
#include "embedding/detail/engine.hpp"
#include "embedding/detail/open_consumer.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::embedding {

namespace {

using occupant_list = std::vector<std::shared_ptr<occupant>>;

constexpr std::chrono::milliseconds handover_grace{1000};
constexpr std::chrono::milliseconds max_check_interval{100};

// A channel that only the calling thread reads.
struct own_channel {
    std::string name;
    std::vector<std::shared_ptr<open_consumer>> consumers;
};

occupant_list readers_of(const std::string& channel, const occupant_list& all) {
    occupant_list readers;
    std::ranges::copy_if(all, std::back_inserter(readers),
                         [&](const auto& one) { return one->channels().read.contains(channel) && !one->has_ended(); });
    return readers;
}

// Follows the routes from the channel. The number of occupants bounds a cycle.
std::optional<own_channel> find_own_channel(std::string channel, const occupant_list& all) {
    for (std::size_t hops = 0; hops < all.size() && !channel.empty(); ++hops) {
        const occupant_list readers = readers_of(channel, all);
        own_channel own{channel, {}};
        for (const auto& reader : readers) {
            auto direct = std::dynamic_pointer_cast<open_consumer>(reader);
            if (direct && direct->is_only_used_by(current_caller())) own.consumers.push_back(std::move(direct));
        }
        if (!readers.empty() && own.consumers.size() == readers.size()) return own;
        if (readers.size() != 1) break;
        channel = readers.front()->channels().awaited;
    }
    return std::nullopt;
}

void release_if_blocked(open_publisher& output, const std::shared_ptr<send_request>& send, std::chrono::milliseconds waited) {
    const std::shared_ptr<engine> owner = output.owner();
    if (!owner) return;
    const std::optional<own_channel> own = find_own_channel(output.channels().awaited, owner->all());
    if (!own) return;
    for (const auto& reader : own->consumers) {
        if (waited >= handover_grace) reader->end_grace();
        if (!reader->has_had_grace()) return;
    }
    output.submit(std::make_shared<blocked_notice>(send, own->name));
}

}  // namespace

bool wait_for_send(open_publisher& output, const std::shared_ptr<send_request>& send, std::chrono::milliseconds timeout) {
    if (!output.waits_by_default() || current_caller() == any_caller) return send->wait_for(timeout);
    const auto start = occupant::clock::now();
    std::chrono::milliseconds waited{0};
    std::chrono::milliseconds interval{1};
    do {
        release_if_blocked(output, send, waited);
        if (send->wait_for(std::min(interval, timeout - waited))) return true;
        interval = std::min(2 * interval, max_check_interval);
        waited = std::chrono::floor<std::chrono::milliseconds>(occupant::clock::now() - start);
    } while (waited < timeout);
    return false;
}

}  // namespace mqb::embedding
