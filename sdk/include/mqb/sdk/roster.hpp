// Builds the table of <mqb/roster.h> from the class of a coordinator.
//
// The class has a nested default-constructible type `membership`, which is its state for one host, and these thread-safe functions:
//   std::vector<std::string> exchange(const mqb_claim&, membership&, std::string_view note)   returns the notes of the other hosts
//   void leave(const mqb_claim&, membership&)
#pragma once

#include <mqb/roster.h>
#include <mqb/sdk/service.hpp>

namespace mqb::sdk {

namespace detail {

template <class Coordinator>
struct roster_edge {
    using membership = typename Coordinator::membership;

    static mqb_status exchange(void* made, mqb_claim* claim, mqb_text note, mqb_text_sink others, mqb_text_sink explain) noexcept {
        return explaining(explain, [&] {
            if (claim->state == nullptr) claim->state = std::make_unique<membership>().release();
            const auto notes = static_cast<Coordinator*>(made)->exchange(*claim, *static_cast<membership*>(claim->state), view(note));
            for (const std::string& other : notes) others.put(others.self, mqb_text{other.data(), other.size()});
        });
    }
    static mqb_status leave(void* made, mqb_claim* claim, mqb_text_sink explain) noexcept {
        const std::unique_ptr<membership> state(static_cast<membership*>(std::exchange(claim->state, nullptr)));
        return explaining(explain, [&] {
            if (state) static_cast<Coordinator*>(made)->leave(*claim, *state);
        });
    }
};

template <class Edge>
inline constexpr mqb_roster roster_table{sizeof(mqb_roster), 0, Edge::exchange, Edge::leave};

}  // namespace detail

// For MQB_PLUGIN, beside offer_coordinator.
template <class Coordinator>
using offer_roster = offer_table<MQB_ROSTER_ID, detail::roster_table<detail::roster_edge<Coordinator>>>;

}  // namespace mqb::sdk
