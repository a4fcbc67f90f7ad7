#include "host/tools/explain/explanation.hpp"

#include "core/route/chain/route_chain.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "host/config/waiting_plan.hpp"
#include "host/server/plans/memory_budget.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::host {

namespace {

using core::promises;

struct route_facts {
    std::string failure;
    std::uint64_t most_bytes = 0, being_sent = 0;
    std::vector<std::string> memory, crash;
};

std::string size_text(std::uint64_t bytes) {
    if (bytes < 1024) return std::to_string(bytes) + " bytes";
    return bytes < 1u << 20 ? std::to_string((bytes + 1023) >> 10) + " KiB" : std::to_string(((bytes - 1) >> 20) + 1) + " MiB";
}

std::string memory_limit_text(const config::planned_route& route) {
    const char* const effect = route.definition.byte_share != 0 ? " lowers max_in_flight_bytes from " : " allows the full ";
    return "the host's memory_limit of " + size_text(route.memory_limit) + effect + size_text(route.definition.max_in_flight_bytes);
}

// copies: how many instances there are of each middleware of the output.
void add_costs(const station_line& line, const core::endpoint_definition& output, std::uint64_t copies, route_facts& to) {
    for (const station& one : line.stations) {
        const std::string who = one.type + " at " + one.path;
        const auto contains_station = [&](const core::middleware_definition& entry) {
            return entry.path.ends_with(']') && one.path.starts_with(entry.path);
        };
        const std::uint64_t bytes = one.costs.most_bytes * (std::ranges::any_of(output.middlewares, contains_station) ? copies : 1);
        to.most_bytes += bytes;
        if (bytes != 0) to.memory.push_back(size_text(bytes) + " for " + who);
        if (!one.costs.after_a_crash.empty()) to.crash.push_back(who + ": " + one.costs.after_a_crash);
        for (const station_line& branch : one.branches) add_costs(branch, output, copies, to);
    }
}

std::string after_a_crash(const promises& source, const promises& output, const config::guarantee& has, std::uint64_t being_sent) {
    if (has.how == config::delivery::at_most_once) return "messages in flight can be lost: " + has.weakness;
    if (has.how == config::delivery::exactly_once)
        return "the open transaction is aborted and its messages are redelivered; only dead letters outside the transaction can repeat";
    if (source.has(promises::returns_failures)) return "a sender that has received no confirmation must send its message again";
    if (source.has(promises::emptied_at_stop))
        return "messages queued in the input are lost with the process, unless their sender waits for an acknowledgement";
    std::string out = "no messages are lost, provided that the output has stored those that it confirmed; ";
    if (!source.has(promises::keeps_position))
        out += "the input does not save its position, so every message may be redelivered";
    else if (source.max_unsettled_messages != 0)
        out += "at most " + std::to_string(source.max_unsettled_messages) + " unacknowledged messages are redelivered";
    else
        out += "unacknowledged messages are redelivered: up to " + std::to_string(being_sent) +
               " that were being sent, plus those whose acknowledgement was " +
               (source.unit == core::settle_unit::message ? "in transit" : "in transit or waiting for an earlier one");
    return has.how == config::delivery::effectively_once ? out + "; the output discards the duplicates"
           : output.has(promises::idempotent)            ? out + "; the output discards duplicates that have the same key"
                                                         : out;
}

route_facts facts_of(const route_outline& outline, const config::known_types& types) {
    const bool uses_stamps = core::uses_stamps(outline.route->definition, types.endpoints, types.middlewares);
    const core::route_definition d = core::effective_definition(outline.route->definition, types.endpoints, types.middlewares);
    const promises source =
        core::promise_of_chain(d.input, core::consumer_side, types.endpoints, types.middlewares, d.asks_for_order(core::consumer_side))
            .value()
            .leaf;
    const promises output = core::promises_of(d, types.endpoints, types.middlewares).value().output;
    route_facts out;
    out.failure = (d.requires_exactly_once ? "transient errors abort the transaction and are retried " : "transient errors are retried ") +
                  (d.max_deliveries == 0 ? "indefinitely" : "for up to " + std::to_string(d.max_deliveries) + " delivery attempts") +
                  "; a permanent error that no dlq step handles ";
    out.failure += d.on_error == core::error_policy::stop     ? "stops the route"
                   : d.on_error == core::error_policy::reject ? "rejects the message at the source"
                                                              : "dead-letters the message";
    if (d.on_error == core::error_policy::dead_letter && d.dead_letters.stop_after != 0)
        out.failure += ", and " + std::to_string(d.dead_letters.stop_after) + " consecutive dead letters pause the route";
    const core::send_shape sends = d.sends_to(output);
    const std::uint32_t widest_window = d.widest_window(output);
    out.being_sent = std::uint64_t{sends.slots} * widest_window * d.batch_size;
    out.most_bytes = in_flight_limit(d);
    out.memory.push_back(size_text(out.most_bytes) + " for messages in flight, measured as received");
    out.crash.push_back(
        uses_stamps
            ? "unacknowledged messages are redelivered, and the output skips those that it has committed; only dead letters can repeat"
            : after_a_crash(source, output, *outline.route->has, out.being_sent));
    if (widest_window > sends.window)
        out.crash.push_back("the send window grows from " + std::to_string(sends.window) + " to at most " + std::to_string(widest_window) +
                            " batches with the round trip to the output");
    out.crash.insert(out.crash.end(), outline.route->crash_notes.begin(), outline.route->crash_notes.end());
    if (sends.one_by_one)
        out.crash.push_back(std::string{"only one message of each "} + (d.orders_by_key(output) ? "key" : "lane") +
                            " is being sent at a time");
    if (source.has(promises::redelivers_late))
        out.crash.emplace_back("redelivered messages may arrive behind later ones, so an old value can overwrite a newer one");
    add_costs(outline.main, d.output, d.has_workers() ? d.concurrency : 1, out);
    return out;
}

void add_way(const station_line& line, const std::string& indent, std::vector<std::string>& to) {
    const std::size_t count = line.stations.size();
    for (std::size_t i = 0; i < count; ++i) {
        const station& one = line.stations[line.how == station_line::flow::toward ? count - 1 - i : i];
        const std::string label = line.label.empty() ? "" : line.label + ": ";
        const std::string head = indent.empty() ? std::to_string(i + 1) + ". " : indent + (i == 0 ? "- " + label : "  then ");
        to.push_back(head + one.title() + (one.caption().empty() ? "" : ' ' + one.caption()) + "  (" + one.path + ')');
        for (const station_line& branch : one.branches) add_way(branch, indent + "   ", to);
    }
}

// Broken at blanks, unless its lines are a tree.
void add_section(std::string name, const std::vector<std::string>& lines, std::string& to, std::size_t width = 100) {
    for (std::string_view line : lines) {
        for (bool is_first = true; !line.empty(); is_first = false, name.clear()) {
            const std::size_t end = line.size() <= width ? line.size() : std::min(line.rfind(' ', width), line.size());
            name.resize(is_first ? 10 : 12, ' ');
            to.append("  " + name).append(line.substr(0, end)) += '\n';
            line.remove_prefix(std::min(end + 1, line.size()));
        }
    }
}

// Scripts depend on the released value.
std::string json_label(const station_line& branch) {
    return branch.how == station_line::flow::both && branch.label == "request" ? "asks" : branch.label;
}

boost::json::array way_json(const station_line& line) {
    boost::json::array out;
    for (const station& one : line.stations) {
        boost::json::array branches;
        for (const station_line& branch : one.branches)
            branches.push_back(boost::json::object{{"label", json_label(branch)}, {"way", way_json(branch)}});
        boost::json::object described{{"type", one.type}, {"path", one.path}, {"detail", one.detail}, {"branches", std::move(branches)}};
        if (!one.name.empty()) described["name"] = one.name;
        if (!one.when.empty()) described["when"] = one.when;
        if (!one.on_error.empty()) described["on_error"] = one.on_error;
        out.insert(line.how == station_line::flow::toward ? out.begin() : out.end(), std::move(described));
    }
    return out;
}

}  // namespace

std::string explanation_text(const std::vector<route_outline>& routes, const config::known_types& types) {
    std::string out;
    for (const route_outline& one : routes) {
        route_facts facts = facts_of(one, types);
        out += (out.empty() ? "" : "\n") + one.route->definition.name + (one.route->is_enabled ? "\n" : " (disabled)\n");
        std::vector<std::string> way;
        add_way(one.main, "", way);
        facts.memory.push_back((facts.memory.size() > 1 ? size_text(facts.most_bytes) + " in total; " : "") +
                               "plugin buffers and payloads created by steps are not included");
        if (one.route->memory_limit != 0) facts.memory.push_back(memory_limit_text(*one.route));
        std::vector<std::string> delivery = one.route->has->reasons();
        delivery.insert(delivery.begin(), one.route->has->text());
        add_section("delivery", delivery, out);
        if (one.route->replies) add_section("replies", {"the output's responses go to the senders"}, out);
        add_section("limits", one.route->limits, out);
        add_section("pipeline", way, out, SIZE_MAX);
        add_section("failure", {facts.failure}, out);
        if (one.route->long_backoff) add_section("retry", config::backoff_lines(*one.route->long_backoff), out);
        add_section("memory", facts.memory, out);
        add_section("crash", facts.crash, out);
    }
    return out;
}

std::string explanation_json(const std::vector<route_outline>& routes, const config::known_types& types) {
    boost::json::object all;
    for (const route_outline& one : routes) {
        const route_facts facts = facts_of(one, types);
        const config::guarantee& has = *one.route->has;
        all[one.route->definition.name] = {
            {"enabled", one.route->is_enabled},   {"delivery", std::string{config::to_text(has.how)}},
            {"ordered", has.is_ordered},          {"way", way_json(one.main)},
            {"failure", facts.failure},           {"max_bytes", facts.most_bytes},
            {"max_being_sent", facts.being_sent}, {"crash", boost::json::array(facts.crash.begin(), facts.crash.end())}};
        if (const auto& backoff = one.route->long_backoff)
            all.at(one.route->definition.name).as_object()["long_backoff"] = boost::json::parse(config::backoff_json(*backoff));
    }
    boost::json::object document{{"routes", std::move(all)}};
    for (const route_outline& one : routes)
        if (one.route->memory_limit != 0) document["memory_limit"] = one.route->memory_limit;
    return boost::json::serialize(document) + '\n';
}

}  // namespace mqb::host
