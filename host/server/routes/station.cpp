#include "host/server/routes/station.hpp"

#include "core/expressions/date_precision.hpp"
#include "core/expressions/json_text.hpp"
#include "core/middlewares/telemetry/steps.hpp"
#include "core/schema/component_traits.hpp"
#include "core/step_builder.hpp"
#include "core/text/readable.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

using flow = station_line::flow;

class outliner {
public:
    outliner(const config::known_types& types, const scrubber& clean) : types_(types), clean_(clean) {}

    // From the route to the transport.
    std::vector<station> chain(const core::endpoint_definition& e, bool is_input) const {
        std::vector<station> out;
        for (const core::middleware_definition& m : e.middlewares) {
            const auto factory = m.made_by ? m.made_by : types_.middlewares.find(m.type);
            out.push_back({station::kind::step, m.type, m.path, detail_of(m.config)});
            if (core::is_log_step(m.type, types_.middlewares)) show_option(m.config, "/message", out.back());
            if (core::is_metric_step(m.type, types_.middlewares)) show_option(m.config, "/name", out.back());
            out.back().name = m.name;
            out.back().when = shortened(m.when);
            if (m.on_error != core::step_error_policy::fail) out.back().on_error = core::to_text(m.on_error);
            if (factory) out.back().costs = factory->footprint_of(m.config);
            const flow side_flow = core::step_traits(m, types_.middlewares).takes_failures ? flow::failure : flow::away;
            for (const core::nested_definition& n : m.nested)
                out.back().branches.push_back(branch(n, m.config, factory->asks() ? flow::both : side_flow));
        }
        if (!is_input) std::ranges::reverse(out);
        out.push_back({e.nested.empty() ? station::kind::endpoint : station::kind::step, e.type, e.path, detail_of(e.config)});
        for (const core::nested_definition& n : e.nested) {
            const flow how = is_input || e.type == "reader"            ? flow::toward
                             : e.type == "request" && n.where == "/to" ? flow::both
                                                                       : flow::away;
            out.back().branches.push_back(branch(n, e.config, how));
        }
        return out;
    }

private:
    static boost::json::value value_at(const std::string& config, const std::string& pointer) {
        boost::system::error_code none;
        const boost::json::value all = boost::json::parse(config, none);
        const boost::json::value* const found = all.find_pointer(pointer, none);
        return found ? *found : nullptr;
    }

    std::string shortened(std::string_view whole) const {
        constexpr int most_characters = 44;
        std::string text = clean_.clean(whole);
        std::ranges::replace(text, '\n', ' ');
        text = core::readable(text);
        std::size_t end = 0;
        for (int i = 0; i < most_characters && end < text.size(); ++i) (void)core::expressions::next_character(text, end);
        return end == text.size() ? text : text.substr(0, end) + "…";
    }

    void show_option(const std::string& config, const std::string& pointer, station& step) const {
        if (const auto found = value_at(config, pointer); found.is_string()) step.detail = shortened(found.get_string().c_str());
    }

    std::string detail_of(const std::string& config) const {
        for (const char* name : {"", "/topic", "/subject", "/queue", "/exchange", "/collection", "/path", "/url", "/table", "/into",
                                 "/group_by", "/metadata_key", "/expression", "/template", "/algorithm"})
            if (const auto found = value_at(config, name); found.is_string() && !found.get_string().empty())
                return shortened(found.get_string().c_str());
        if (const auto key = value_at(config, "/key"); key.is_string() && key.get_string().find("${") != std::string::npos)
            return shortened(key.get_string().c_str());  // another one may be a secret
        for (const std::string name : {"timeout", "delay"})
            if (const auto found = value_at(config, '/' + name); found.is_int64())
                return name + ' ' + core::expressions::duration_text(core::expressions::nanosecond_count{found.get_int64()} * 1'000'000);
        for (const std::string name : {"max_attempts", "messages_per_second", "max_messages"})
            if (const auto found = value_at(config, '/' + name); found.is_int64()) return name + ' ' + boost::json::serialize(found);
        return {};
    }

    station_line branch(const core::nested_definition& n, const std::string& config, flow how) const {
        const core::endpoint_definition& e = n.endpoint;
        if (n.store) {
            station one{station::kind::store, e.type, e.path, detail_of(e.config)};
            const auto cache = value_at(e.config, "/cache_bytes"), bytes = cache.is_null() ? value_at(e.config, "/max_bytes") : cache;
            one.costs = {bytes.is_int64() ? static_cast<std::uint64_t>(bytes.get_int64()) : 0,
                         core::store_traits(e, *n.store).in_memory ? "its contents are lost" : ""};
            return {"store", flow::both, {std::move(one)}};
        }
        const std::size_t slash = std::min(n.where.rfind('/'), n.where.size());
        std::string label = how == flow::failure ? "failed"
                            : how == flow::both  ? "request"
                                                 : n.where.substr(std::min(slash + 1, n.where.size()));
        if (const auto condition = value_at(config, n.where.substr(0, slash) + "/if"); condition.is_string())
            label = condition.get_string().c_str();
        return {shortened(label), how, chain(e, how == flow::toward)};
    }

    const config::known_types& types_;
    const scrubber& clean_;
};

}  // namespace

std::string station::caption() const {
    std::string text = detail;
    if (!when.empty()) text += (text.empty() ? "[when " : " [when ") + when + ']';
    if (!on_error.empty()) text += (text.empty() ? "[on_error " : " [on_error ") + on_error + ']';
    return text;
}

route_outline outline_of(const config::planned_route& route, const config::known_types& types, const scrubber& clean) {
    const core::route_definition& d = route.definition;
    const outliner by{types, clean};
    std::vector<station> all = by.chain(d.input, true);
    std::ranges::reverse(all);
    // A failure goes back along the input, and becomes a dead letter as the source gave it.
    if (d.on_error == core::error_policy::dead_letter) {
        std::vector<station> store{{station::kind::store, "state directory", "dead_letters", ""}};
        if (d.dead_letters.endpoint) store = by.chain(*d.dead_letters.endpoint, false);
        all.front().branches.push_back({"dead letters", flow::failure, std::move(store)});
    }
    for (station& one : by.chain(d.output, false)) all.push_back(std::move(one));
    return {&route, {"", flow::away, std::move(all)}};
}

}  // namespace mqb::host
