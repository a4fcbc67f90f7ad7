// Builds the tables of <mqb/service.h> from classes. Both kinds are constructed from their configuration, and report errors by throwing.
//
// A coordinator has a nested default-constructible type `lease`, which is its state for one claim, and these thread-safe functions:
//   std::optional<std::string> hold(const mqb_claim&, lease&)   nothing if the claim has the lease, otherwise its holder
//   void release(const mqb_claim&, lease&)
#pragma once

#include <mqb/service.h>
#include <mqb/sdk/offer.hpp>

#include <memory>

namespace mqb::sdk {

namespace detail {

template <class Work>
mqb_status explaining(mqb_text_sink explain, Work work) noexcept {
    try {
        work();
        return MQB_OK;
    } catch (const failure& error) {
        explain.put(explain.self, text_of(error.what()));
        return static_cast<mqb_status>(error.answer);
    } catch (const std::exception& error) {
        explain.put(explain.self, text_of(error.what()));
        return MQB_RETRY;
    }
}

template <class Config, class Service>
struct service_edge {
    static constexpr mqb_text schema{schema_of<Config>().data(), schema_of<Config>().size()};

    static mqb_status create(mqb_text config, mqb_text_sink explain, void** made) noexcept {
        return explaining(explain, [&] { *made = std::make_unique<Service>(parse_config<Config>(view(config))).release(); });
    }
    static void free(void* made) noexcept { delete static_cast<Service*>(made); }

    static mqb_status hold(void* made, mqb_claim* claim, mqb_text_sink explain) noexcept {
        return explaining(explain, [&] {
            if (claim->state == nullptr) claim->state = std::make_unique<typename Service::lease>().release();
            if (const auto holder = static_cast<Service*>(made)->hold(*claim, *static_cast<typename Service::lease*>(claim->state)))
                throw rejected(*holder);
        });
    }
    static mqb_status release(void* made, mqb_claim* claim, mqb_text_sink explain) noexcept {
        const std::unique_ptr<typename Service::lease> state(static_cast<typename Service::lease*>(std::exchange(claim->state, nullptr)));
        return explaining(explain, [&] {
            if (state) static_cast<Service*>(made)->release(*claim, *state);
        });
    }
    static mqb_status listen(void* made, const mqb_admin_host* host, mqb_text_sink explain) noexcept {
        return explaining(explain, [&] { static_cast<Service*>(made)->listen(*host); });
    }
};

template <class Edge>
inline constexpr mqb_coordinator coordinator_table{
    sizeof(mqb_coordinator), 0, Edge::schema, Edge::create, Edge::free, Edge::hold, Edge::release};
template <class Edge>
inline constexpr mqb_admin admin_table{sizeof(mqb_admin), 0, Edge::schema, Edge::create, Edge::free, Edge::listen};

}  // namespace detail

// For MQB_PLUGIN.
template <class Config, class Coordinator>
using offer_coordinator = offer_table<MQB_COORDINATOR_ID, detail::coordinator_table<detail::service_edge<Config, Coordinator>>>;
template <class Config, class Listener>
using offer_admin = offer_table<MQB_ADMIN_ID, detail::admin_table<detail::service_edge<Config, Listener>>>;

}  // namespace mqb::sdk
