#include "host/cli/admin/host_requests.hpp"

#include "host/config/scalar.hpp"
#include "host/state/dead_letter_source.hpp"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>

namespace mqb::host::admin {

namespace {

namespace json = boost::json;
using config::json_string;

constexpr std::array<std::string_view, 3> mode_names{"checked", "forced", "unchanged"};  // by replay_mode

std::string text_at(const json::object& in, const char* key) {
    const json::value* found = in.if_contains(key);
    return found && found->is_string() ? std::string{found->get_string().data(), found->get_string().size()} : std::string{};
}

}  // namespace

std::string status_request() { return R"({"do":"status"})"; }

std::string route_request(std::string_view what, std::string_view route) {
    return "{\"do\":" + json_string(what) + ",\"route\":" + json_string(route) + '}';
}

std::string replay_request(std::string_view route, const replay_options& options) {
    return "{\"do\":\"replay\",\"route\":" + json_string(route) + ",\"filter\":" + state::to_config(options.which) +
           ",\"mode\":" + json_string(mode_names.at(static_cast<std::size_t>(options.mode))) + '}';
}

std::string host_requests::status() const {
    std::vector<route_report> routes = all_.all_reports();
    for (route_report& route : routes) route.warnings = log_.recent_warnings(route.name);
    return status_json(host_, routes, clean_);
}

std::function<void()> host_requests::handle(std::string_view request, answer give) {
    const auto refuse = [&](const std::string& text) { give("{\"error\":" + json_string(clean_.clean(text)) + '}'); };
    boost::system::error_code failed;
    const json::value read = json::parse({request.data(), request.size()}, failed);
    if (failed || !read.is_object()) return refuse("a request must be a JSON object"), nullptr;
    const json::object& asked = read.get_object();
    const std::string what = text_at(asked, "do");
    const std::string route = text_at(asked, "route");
    if (what == "status") return all_.ask_lags([this, give] { give(status()); }), nullptr;
    if (what == "replay") {
        const json::value* filter = asked.if_contains("filter");
        return replay(route, filter ? json::serialize(*filter) : "{}", text_at(asked, "mode"), give);
    }
    if (what != "pause" && what != "resume") return refuse("the host does not support the request \"" + what + '"'), nullptr;
    const auto done = what == "pause" ? all_.pause(route) : all_.resume(route);
    if (done)
        give("{}");
    else
        refuse(done.error().text);
    return nullptr;
}

std::function<void()> host_requests::replay(const std::string& route, const std::string& filter, const std::string& mode,
                                            const answer& give) {
    const auto refuse = [&](const std::string& text) { give("{\"error\":" + json_string(clean_.clean(text)) + '}'); };
    auto which = state::filter_of(filter);
    if (!which) return refuse("filter: " + which.error().text), nullptr;
    const auto* const named = mode.empty() ? mode_names.begin() : std::ranges::find(mode_names, mode);
    if (named == mode_names.end()) return refuse("mode: must be checked, forced or unchanged"), nullptr;
    const auto begun = all_.replay(route, {std::move(*which), static_cast<replay_mode>(named - mode_names.begin())},
                                   [this, give](const route_report& r) { give(summary_of(r, clean_)); });
    if (!begun) return refuse(begun.error().text), nullptr;
    return [this, route] { all_.stop_replay(route); };
}

}  // namespace mqb::host::admin
