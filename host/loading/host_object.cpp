#include "host/loading/host_object.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/idle_threads.hpp"
#include "host/loading/layout.hpp"
#include "host/loading/library.hpp"
#include "host/loading/table_users.hpp"

#include <mqb/activity.h>
#include <mqb/preview.h>
#include <mqb/route.h>
#include <mqb/stateless.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <span>

namespace mqb::loading {

namespace {
constexpr std::uint32_t most_lanes = 65536;  // of one LANES_ENDING

// Trims before waits 1, 2, 4 and so on, so that a busy thread soon stops paying for it.
void note_wait() noexcept {
    constexpr unsigned last_trimmed_wait = 64;
    static thread_local unsigned waits = 0;
    if (trim_thread_heap == nullptr || waits == last_trimmed_wait) return;
    if (std::has_single_bit(++waits)) trim_thread_heap();
}
}  // namespace

const mqb_host_table host_object::table_{
    .struct_size = sizeof(mqb_host_table),
    .reserved = 0,
    .log_level = &on_log_level,
    .log = &on_log,
    .event = &on_event,
    .now = &on_now,
    .wait_until = &on_wait_until,
    .cancel = &on_cancel,
    .render = &on_render,
    .table_of = &on_table_of,
};

std::int32_t host_object::on_log_level(mqb_host* host) { return static_cast<std::int32_t>(of(host).gate_.lowest_log_level()); }

void host_object::on_log(mqb_host* host, std::int32_t level, mqb_text text) {
    const std::int32_t known = std::clamp<std::int32_t>(level, MQB_LOG_DEBUG, MQB_LOG_HOST_MISBEHAVES);
    of(host).gate_.write_log(static_cast<core::log_level>(known), view(text));
}

void host_object::on_event(mqb_host* host, const mqb_event* event) {
    try {
        take_event(of(host).gate_, event);
    } catch (...) { of(host).gate_.misbehaved("raises an event that the host has no memory to store"); }
}

void host_object::take_event(gate& g, const mqb_event* event) {
    constexpr std::size_t needed = offsetof(mqb_event, lane_count) + sizeof(event->lane_count);
    if (!event || event->struct_size < needed) return g.misbehaved("raises an event that is too short");
    if (event->kind < MQB_STATE || event->kind > MQB_SENDER_GONE) return;
    switch (g.admits()) {
        case admission::fine: break;
        case admission::late:
            if (event->kind != MQB_COUNT) return;
            break;  // the route's summary is made after the free, and may depend on this count
        case admission::forbidden: return g.misbehaved("raises an event outside of its lifetime");
    }
    if (event->kind == MQB_LANES_ENDING && (event->lane_count == 0 || !event->lanes))
        return g.misbehaved("raises LANES_ENDING without lanes");
    if (event->kind == MQB_LANES_ENDING && event->lane_count > most_lanes)
        return g.misbehaved("raises LANES_ENDING for more than 65536 lanes");
    told_event copy{
        .kind = event->kind, .text = readable(view(event->text)), .number = event->number, .deadline_ns = event->deadline_ns, .lanes = {}};
    if (event->kind == MQB_LANES_ENDING) copy.lanes.assign(event->lanes, event->lanes + event->lane_count);
    g.tell(std::move(copy));
}

std::uint64_t host_object::on_now(mqb_host* host, std::int32_t clock) {
    gate& g = of(host).gate_;
    return clock == MQB_CLOCK_WALL ? g.wall_now() : g.steady_now();
}

mqb_status host_object::on_wait_until(mqb_host* host, std::uint64_t steady_ns, mqb_call* call) {
    try {
        return of(host).timers_.wait_until(steady_ns, call);
    } catch (...) {
        return MQB_REJECTED;  // no memory for a timer
    }
}

void host_object::on_cancel(mqb_host* host, std::uint64_t operation) { of(host).timers_.cancel(operation); }

mqb_status host_object::on_render(mqb_host* host, std::uint32_t number, const mqb_message* message, char* out, std::size_t* size) {
    const render_function& render = of(host).render_;
    if (!render || !message || !size) return MQB_REJECTED;
    try {
        const core::status outcome = render(number, to_core(*message), std::span{out, out ? *size : 0}, *size);
        if (const std::string_view warning = take_template_warning(); !warning.empty())
            of(host).gate_.write_log(core::log_level::warning, warning);
        return to_abi(outcome);
    } catch (...) {
        return MQB_REJECTED;  // nothing may cross into the plugin
    }
}

void host_object::on_distance(mqb_host* host, std::uint64_t round_trip_ns) {
    constexpr std::uint64_t max_round_trip_ns = 60'000'000'000;
    try {
        of(host).report_distance_(std::min(round_trip_ns, max_round_trip_ns));
    } catch (...) {}  // the window keeps its size
}

mqb_status host_object::on_run(mqb_host* host, std::uint32_t count, void (*work)(void*, std::uint32_t, std::uint32_t, std::uint32_t),
                               void* context) try {
    const call_site* const site = current_site();
    if (!work || !site) return MQB_RETRY;
    core::work_sharing& sharing = *of(host).sharing_;
    sharing.run(count, sharing.useful_workers(count), [=](unsigned worker, std::uint32_t begin, std::uint32_t end) {
        const stamp inside_plugin{*site};  // for the watchdog and for naming a crash
        work(context, worker, begin, end);
    });
    return MQB_OK;
} catch (...) { return MQB_RETRY; }

void host_object::on_activity(mqb_host* host, const char* function) try {
    report_own_function({&of(host).gate_.place(), function});
    if (function == nullptr) note_wait();
} catch (...) {}  // no memory for the thread's entry

void host_object::release_tables() noexcept {
    const std::lock_guard lock{table_mutex_};
    table_uses_.clear();
}

const void* host_object::on_table_of(mqb_host* host, mqb_text plugin, mqb_text id) {
    if (of(host).gate_.now() != phase::creating) return nullptr;
    static constexpr mqb_route_settings settings{sizeof(mqb_route_settings), 0, &on_send_window, &on_max_deliveries, &on_passes_failures};
    if (view(plugin).empty() && view(id) == MQB_ROUTE_SETTINGS_ID) return &settings;
    static constexpr mqb_route_distance distance{sizeof(mqb_route_distance), 0, &on_distance};
    if (view(plugin).empty() && view(id) == MQB_ROUTE_DISTANCE_ID) return of(host).report_distance_ ? &distance : nullptr;
    static constexpr mqb_preview preview{sizeof(mqb_preview), 0, &on_preview};
    if (view(plugin).empty() && view(id) == MQB_PREVIEW_ID) return of(host).request_preview_ ? &preview : nullptr;
    static constexpr mqb_stateless stateless{sizeof(mqb_stateless), 0, &on_max_workers, &on_run};
    if (view(plugin).empty() && view(id) == MQB_STATELESS_ID) return of(host).sharing_ ? &stateless : nullptr;
    static constexpr mqb_activity activity{sizeof(mqb_activity), 0, &on_activity};
    if (view(plugin).empty() && view(id) == MQB_ACTIVITY_ID) return &activity;
    try {
        {
            const std::lock_guard lock{of(host).table_mutex_};
            of(host).table_uses_.push_back(note_table_use(of(host).gate_.place().route, view(plugin)));
        }
        if (const void* found = table_of_open_library(view(plugin), view(id)); found || !of(host).open_) return found;
        if (const std::string why = of(host).open_(view(plugin)); !why.empty()) of(host).gate_.write_log(core::log_level::warning, why);
        return table_of_open_library(view(plugin), view(id));
    } catch (...) { return nullptr; }
}

}  // namespace mqb::loading
