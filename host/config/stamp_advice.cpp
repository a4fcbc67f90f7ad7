#include "host/config/stamp_advice.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

// A string without its quotes, any other value as JSON, and empty if it is not set.
std::string option_text(const std::string& options, std::string_view pointer) {
    boost::json::error_code absent;
    const boost::json::value parsed = boost::json::parse(options, absent);
    const boost::json::value* const value = parsed.find_pointer(pointer, absent);
    if (value == nullptr || value->is_null()) return {};
    return value->is_string() ? std::string{value->get_string()} : boost::json::serialize(*value);
}

void add_scopes(const core::endpoint_definition& output, const std::string& route, std::vector<scope_use>& uses) {
    for (const core::nested_definition& branch : output.nested)
        if (!branch.store) add_scopes(branch.endpoint, route, uses);
    const std::string url = option_text(output.config, "/url");
    const std::string scope = option_text(output.config, "/exactly_once_scope");
    if (!url.empty()) uses.push_back({output.path + '.' + output.type, url, scope.empty() ? route : scope, !scope.empty()});
}

}  // namespace

std::string_view stamp_requirements(std::string_view type, core::side which) {
    if (which == core::publisher_side) {
        if (type == "kafka") return "acks=all, and no mirror or request_reply";
        return type == "sqlx" ? "a table or insert_query, and no lookup_query" : "";
    }
    if (type == "kafka") return "a group_id, and no isolation.level=read_uncommitted";
    if (type == "file") return "the mode consume or group_subscribe, and no standard input, delete or plugin format";
    if (type == "postgres_cdc") return "consume: capture_new, a permanent slot and no snapshots";
    if (type == "mysql_cdc") return "a cursor_id, a checkpoint_store that all hosts share, consume: capture_new and no snapshots";
    return {};
}

std::string_view id_defect(const core::middleware_definition& middleware) {
    if (middleware.type != "unique_id") return {};
    const std::string id = option_text(middleware.config, "/id");
    if (id.find("${gen:") != std::string::npos) return "a generated value changes at each delivery";
    if (id.find("mqb.src.amqp_delivery_tag") != std::string::npos) return "delivery tags start again at each connection";
    if (id.find("mqb.src.amqp_redelivered") != std::string::npos) return "that flag changes at a redelivery";
    return {};
}

std::string_view position_limit(const core::endpoint_definition& input) {
    if (input.type == "mysql_cdc")
        return "a host with another checkpoint_store or cursor_id starts at the end of the log, and misses or repeats changes";
    if (input.type == "file" && option_text(input.config, "/position_in_state_dir") == "true")
        return "with position_in_state_dir, another host or route name writes the file again";
    return {};
}

bool reads_uncommitted(const core::endpoint_definition& input) {
    return input.type == "kafka" && option_text(input.config, "/consumer_options").find("read_uncommitted") != std::string::npos;
}

bool names_other_servers(const core::route_definition& route) {
    const std::string input_url = option_text(route.input.config, "/url");
    return std::ranges::any_of(scopes_of(route), [&](const scope_use& use) { return use.url != input_url; });
}

std::vector<scope_use> scopes_of(const core::route_definition& route) {
    std::vector<scope_use> uses;
    add_scopes(route.output, route.name, uses);
    return uses;
}

}  // namespace mqb::config
