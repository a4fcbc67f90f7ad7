#include "host/tools/verify/route_waits.hpp"

#include "core/tables/table_report.hpp"
#include "core/text/lenient_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace mqb::host {

namespace lenient = core::lenient;
namespace table_report = core::table_report;

namespace {

// Bounds the time for which a wait sees no sign of success.
class wait_limit {
public:
    void renew() { start_ = std::chrono::steady_clock::now(); }
    [[nodiscard]] bool has_expired() const { return std::chrono::steady_clock::now() - start_ > std::chrono::minutes{1}; }

private:
    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

class route_watch {
public:
    route_watch(const mirror_host& host, std::string route, bool may_complete = false)
        : host_(host), route_(std::move(route)), may_complete_(may_complete) {}

    // The route's status after a short pause.
    boost::json::value next() {
        std::this_thread::sleep_for(std::chrono::milliseconds{100});
        boost::json::value status = host_.status_of(route_);
        const std::string state = lenient::text(status, "state");
        const std::string cause = lenient::text(status, "cause");
        if ((state == "running" || state == "draining") && cause.empty()) limit_.renew();
        const bool is_halted = state == "paused" || state == "failed" || state == "stopped" || (state == "completed" && !may_complete_);
        if (!is_halted && !limit_.has_expired()) return status;
        throw verify_error{fmt::format("the route {} must run, but its state is {}{}", route_, state,
                                       cause.empty() || cause == state ? "" : ": " + cause)};
    }

private:
    const mirror_host& host_;
    std::string route_;
    bool may_complete_;
    wait_limit limit_;
};

std::uint64_t backlog_in(const boost::json::value& status) { return lenient::number(lenient::member(status, "lag"), "messages"); }

boost::json::value next_with_lag(route_watch& watch, const std::string& route) {
    for (const wait_limit limit; !limit.has_expired();) {
        boost::json::value status = watch.next();
        if (lenient::member(lenient::member(status, "lag"), "messages").is_number()) return status;
    }
    throw verify_error{"the route " + route + " does not report its lag"};
}

std::map<std::string, boost::json::value> tables_by_name(const boost::json::value& report) {
    std::map<std::string, boost::json::value> tables;
    for (const boost::json::value& table : lenient::items(report, "tables")) tables[table_report::name(table)] = table;
    return tables;
}

// The ids of a table's passes grow, and a later pass does the work of one that it has replaced.
bool has_result_of(const boost::json::value& table, const std::string& pass) {
    return lenient::text(lenient::member(table, "result"), "pass") >= pass;
}

std::string wait_reason(const std::string& name, const boost::json::value& table, const boost::json::value& target_status) {
    const std::uint64_t in_flight = lenient::number(target_status, "in_flight");
    std::string text = "waiting for the target to compare and repair " + name;
    if (!lenient::text(table, "pass").empty()) {
        text = in_flight != 0 ? fmt::format("waiting for the steps and the target to take {} messages, to repair {}", in_flight, name)
                              : "waiting for the source to send " + name + ", which a lock or an open transaction can delay";
    }
    const std::string reason = lenient::text(table, "reason");
    return reason.empty() ? text : text + " (" + reason + ')';
}

// Returns the id of each table's pass.
std::map<std::string, std::string> schedule_passes(const mirror_host& host, route_watch& capture, const boost::json::object& request) {
    boost::json::value response;
    for (const wait_limit limit; !limit.has_expired();) {
        capture.next();
        response = host.ask(request);
        if (lenient::member(response, "is_transient") != true) break;
    }
    if (const std::string error = lenient::text(response, "error"); !error.empty()) throw verify_error{"cannot repair: " + error};
    auto scheduled = tables_by_name(response);
    std::map<std::string, std::string> passes;
    for (const boost::json::value& table : request.at("tables").as_array()) {
        const std::string name = table_report::name(table);
        if (std::string pass = lenient::text(scheduled[name], "pass"); !pass.empty()) passes[name] = std::move(pass);
    }
    return passes;
}

}  // namespace

// A source's lag can be a moment old, and its partitions advance unevenly, so the backlog is measured several times.
void await_backlog(const mirror_host& host, const std::string& route, verify_progress& progress) {
    constexpr int measurements = 6;
    route_watch watch{host, route};
    for (int round = 0; round < measurements; ++round) {
        boost::json::value status = next_with_lag(watch, route);
        const std::uint64_t goal = lenient::number(status, "received") + backlog_in(status);
        for (;; status = next_with_lag(watch, route)) {
            const std::uint64_t in_flight = lenient::number(status, "in_flight");
            if (lenient::number(status, "received") >= goal + in_flight || backlog_in(status) + in_flight == 0) break;
            progress.show(fmt::format("waiting for the route {}, which is {} messages behind", route, backlog_in(status) + in_flight));
        }
    }
}

void await_drain(const mirror_host& host, const std::string& route, verify_progress& progress) {
    route_watch watch{host, route, true};
    for (boost::json::value status = watch.next(); lenient::text(status, "state") != "completed"; status = watch.next())
        progress.show(fmt::format("draining the route {}: {} messages", route, lenient::number(status, "received")));
}

std::map<std::string, boost::json::value> await_repair(const mirror_host& host, const mirror_routes& mirror,
                                                       const boost::json::object& request, verify_progress& progress) {
    route_watch capture{host, mirror.capture_name()};
    route_watch load{host, mirror.load_name()};
    const std::map<std::string, std::string> passes = schedule_passes(host, capture, request);
    std::map<std::string, boost::json::value> results;
    std::uint64_t delivered = 0;
    for (wait_limit limit; results.size() < passes.size() && !limit.has_expired();) {
        const boost::json::value source_status = capture.next();
        const boost::json::value target_status = mirror.is_pair() ? load.next() : source_status;
        auto sources = tables_by_name(source_status);
        auto targets = tables_by_name(target_status);
        std::string awaited;
        for (const auto& [name, pass] : passes) {
            if (has_result_of(sources[name], pass)) results.emplace(name, sources[name].at("result"));
            if (has_result_of(targets[name], pass)) results.emplace(name, targets[name].at("result"));
            if (results.contains(name)) continue;
            if (!lenient::text(sources[name], "pass").empty()) limit.renew();
            if (awaited.empty()) awaited = "; " + wait_reason(name, sources[name], target_status);
        }
        // The target delivers nothing while it compares a table.
        const std::uint64_t delivered_before = std::exchange(delivered, lenient::number(target_status, "delivered"));
        const bool is_target_busy = lenient::number(target_status, "in_flight") != 0 && delivered == delivered_before;
        if (is_target_busy || (mirror.is_pair() && backlog_in(target_status) != 0)) limit.renew();
        const auto repaired =
            std::ranges::count_if(results, [](const auto& entry) { return lenient::text(entry.second, "reason").empty(); });
        progress.show_tables(fmt::format("repaired {} of {} tables{}", repaired, passes.size(), awaited), source_status);
    }
    return results;
}

}  // namespace mqb::host
