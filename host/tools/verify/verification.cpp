#include "host/tools/verify/verification.hpp"

#include "core/tables/table_report.hpp"
#include "core/text/lenient_json.hpp"
#include "host/tools/verify/route_waits.hpp"
#include "host/tools/verify/side_instance.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace lenient = core::lenient;
namespace table_report = core::table_report;

namespace {

void request_comparison(core::endpoint_definition& endpoint, const boost::json::object& request) {
    boost::json::value options = lenient::parse(endpoint.config);
    options.as_object()["comparison"] = request;
    endpoint.config = boost::json::serialize(options);
}

class mirror_verification {
public:
    mirror_verification(const mirror_routes& mirror, const verify_options& options, const verify_context& context, verified_mirror& result)
        : mirror_(mirror), options_(options), context_(context), result_(result),
          comparison_(comparing_route(mirror, context.loaded.types)), host_(context), progress_(mirror.capture_name()) {}

    void run() {
        const bool sends_markers = lenient::member(lenient::parse(comparison_.input.config), "repair") == true;
        if (options_.repair && mirror_.is_pair() && !sends_markers)
            throw verify_error{"a repair through a broker needs `repair: true` on the capture, which keeps each table's messages in order"};
        if (options_.cut_over && !host_.is_running()) drain();
        if (mirror_.is_pair() && (options_.repair || options_.cut_over)) start_routes();
        result_.tables = compare_tables(options_.tables);
        if (result_.tables.empty()) throw verify_error{"the capture has no tables to compare"};
        if (options_.repair) repair();
        if (options_.cut_over) cut_over();
    }

private:
    [[nodiscard]] std::vector<config::planned_route> routes(bool drains) const {
        std::vector<config::planned_route> plans{*mirror_.capture};
        if (mirror_.is_pair()) plans.push_back(*mirror_.load);
        for (config::planned_route& plan : plans) plan.definition.drain = drains;
        return plans;
    }

    void start_routes() {
        if (!host_.is_running()) host_.start(routes(false));
    }

    void drain() {
        for (const config::planned_route& route : routes(true)) {
            host_.start({route});
            await_drain(host_, route.definition.name, progress_);
            host_.stop();
        }
    }

    [[nodiscard]] core::instance_directories directories() const {
        return [this](std::string_view /*route*/, std::string_view path) {
            const std::string& owner = path.starts_with("output") ? mirror_.load_name() : mirror_.capture_name();
            return context_.directory.instance_path(owner, path).string();
        };
    }

    // The changes before the position that the instance has pinned must have left the broker. Returns why that is not known.
    std::string await_broker(side_instance& instance) {
        if (!host_.is_running()) return "the route " + mirror_.load_name() + " is not running; start it, or use --repair";
        while (!instance.has_ended() && instance.report().is_null()) host_.check_signals();
        try {
            await_backlog(host_, mirror_.load_name(), progress_);
        } catch (const verify_error& error) { return error.what(); }
        return {};
    }

    std::vector<verified_table> compare(const core::route_definition& comparison) {
        side_instance instance{comparison, core::table_task::compare, context_.loaded.types, context_.log, directories()};
        const std::string doubt = mirror_.is_pair() ? await_broker(instance) : "";
        instance.resume();
        while (!instance.has_ended()) {
            host_.check_signals();
            if (progress_.is_due()) progress_.show_tables("comparing", instance.report());
        }
        const boost::json::value report = instance.report();
        std::vector<verified_table> tables;
        for (const boost::json::value& entry : lenient::items(report, "tables")) {
            verified_table& table = tables.emplace_back(entry);
            if (doubt.empty() || table.outcome != "different") continue;
            table.outcome = "unknown";
            table.reason = "these rows may still be in the broker, because " + doubt;
        }
        return tables;
    }

    std::vector<verified_table> compare_tables(const std::vector<std::string>& names) {
        core::route_definition route = comparison_;
        boost::json::object request{{"tables", boost::json::array(names.begin(), names.end())},
                                    {"digests", route.input.middlewares.empty() && route.output.middlewares.empty()}};
        request_comparison(route.input, request);
        // Records that wait in the broker must not put the tables of a stopped load route in doubt.
        if (mirror_.is_pair() && host_.is_running()) request["route"] = mirror_.load_name();
        request_comparison(route.output, request);
        return compare(route);
    }

    verified_table& listed(const verified_table& table) {
        const std::string name = table_report::name(table.report);
        const auto found =
            std::ranges::find(result_.tables, name, [](const verified_table& one) { return table_report::name(one.report); });
        return found != result_.tables.end() ? *found : result_.tables.emplace_back(table);
    }

    void repair() {
        boost::json::array unequal;
        std::vector<std::string> names;
        for (const verified_table& table : result_.tables) {
            if (table.ends_equal()) continue;
            unequal.push_back(boost::json::object{{"schema", table.report.at("schema")}, {"table", table.report.at("table")}});
            names.push_back(table_report::name(table.report));
        }
        if (names.empty()) return;
        start_routes();
        const boost::json::object request{{"do", "repair"},
                                          {"route", mirror_.capture_name()},
                                          {"tables", unequal},
                                          {"allows_mass_delete", options_.allow_mass_delete},
                                          {"skips_saving", options_.skips_saving}};
        auto passes = await_repair(host_, mirror_, request, progress_);
        if (!mirror_.is_pair()) host_.stop();
        for (const verified_table& after : compare_tables(names)) {
            verified_table& table = listed(after);
            if (after.ends_equal()) {
                table.outcome = "repaired";
                table.reason.clear();
                table.saved = after.saved;
                continue;
            }
            table = after;
            const boost::json::value& pass = passes[table_report::name(after.report)];
            if (std::string refusal = lenient::text(pass, "reason"); !refusal.empty()) table.reason = std::move(refusal);
            if (pass.is_null() && table.reason.empty()) table.reason = "the route has not finished its repair; see `mqbridge status`";
        }
    }

    // A running route has drained when no row is in flight. Their number must fall with each comparison.
    void await_rows_in_flight() {
        constexpr int max_attempts_without_gain = 3;
        std::uint64_t fewest = UINT64_MAX;
        for (int attempts = 0; attempts < max_attempts_without_gain;) {
            std::vector<std::string> names;
            std::uint64_t in_flight = 0;
            for (const verified_table& table : result_.tables) {
                in_flight += table.count("in_flight");
                if (table.count("in_flight") != 0) names.push_back(table_report::name(table.report));
            }
            if (names.empty()) return;
            if (in_flight >= fewest) ++attempts;
            fewest = std::min(fewest, in_flight);
            for (const verified_table& table : compare_tables(names)) listed(table) = table;
        }
        throw verify_error{"cannot cut over while rows are in flight; stop the source's writers, and let the route catch up"};
    }

    void cut_over() {
        if (result_.exit_code() == 0) await_rows_in_flight();
        if (result_.exit_code() != 0) {
            result_.findings.push_back(
                boost::json::object{{"severity", "warning"}, {"text", "no cut-over, because not all tables are equal"}});
            return;
        }
        host_.stop();
        side_instance instance{catalog_route(mirror_, context_.loaded.types), core::table_task::cut_over, context_.loaded.types,
                               context_.log};
        while (!instance.has_ended()) progress_.show("setting the sequences");
        result_.findings = lenient::items(instance.report(), "findings");
    }

    const mirror_routes& mirror_;
    const verify_options& options_;
    const verify_context& context_;
    verified_mirror& result_;
    const core::route_definition comparison_;  // built first, so that a step is refused before any route runs
    mirror_host host_;
    verify_progress progress_;
};

}  // namespace

verified_mirror verify_mirror(const mirror_routes& mirror, const verify_options& options, const verify_context& context) {
    verified_mirror result;
    result.route = mirror.capture_name();
    if (mirror.is_pair()) result.load_route = mirror.load_name();
    try {
        mirror_verification{mirror, options, context, result}.run();
    } catch (const verify_error& error) { result.error = error.what(); }
    return result;
}

}  // namespace mqb::host
