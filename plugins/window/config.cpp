#include "config.hpp"

#include "json/path.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <set>
#include <tuple>

namespace mqb::windowing {

namespace {

field parse_field(const std::string& name, std::string_view call) {
    constexpr std::pair<std::string_view, function> functions[] = {
        {"count", function::count}, {"sum", function::sum},   {"avg", function::avg},
        {"mean", function::avg},    {"min", function::min},   {"max", function::max},
        {"first", function::first}, {"last", function::last}, {"collect", function::collect}};
    const std::string option = "fields." + name;
    std::string_view path;
    if (const std::size_t open = call.find('('); open != call.npos && call.ends_with(')')) {
        path = base::trim(call.substr(open + 1, call.size() - open - 2), " ");
        call = base::trim(call.substr(0, open), " ");
    }
    for (const auto& [function_name, kind] : functions) {
        if (function_name != call) continue;
        field result{name, kind, std::string(path == "$" || path == "$root" ? "" : path)};
        if (path.empty() && result.is_numeric()) throw sdk::bad_config(option, ": needs a field, as in ", call, "(amount)");
        if (!result.path.empty()) json::check_path(option, path);
        return result;
    }
    throw sdk::bad_config(option, ": \"", call, "\" is not one of count, sum, avg, min, max, first, last and collect");
}

}  // namespace

layout config::parse_layout() const {
    layout result;
    result.size = size_ms;
    result.lateness = allowed_lateness_ms;
    result.max_future = max_future_ms;
    result.idle_timeout = idle_timeout_ms;
    result.partition_timeout = partition_timeout_ms;
    result.start_field = start_field;
    result.end_field = end_field;
    result.signature = sdk::join(result.size, key.is_set() ? " key" : "");
    for (const std::string& path : group_by) {
        json::check_path("group_by", path);
        result.groups.push_back({path.substr(path.rfind('.') + 1), function::first, path});
        result.signature += sdk::join(" (", path, ")");
    }
    for (const sdk::json_member& member : fields.members)
        result.fields.push_back(parse_field(member.name, base::trim(member.value.text, " ")));
    std::ranges::sort(result.fields, {}, [](const field& aggregate) { return std::tie(aggregate.kind, aggregate.path); });
    for (const field& aggregate : result.fields)
        result.signature += sdk::join(" ", static_cast<int>(aggregate.kind), "(", aggregate.path, ")");
    for (const sdk::json_member& member : fields.members) {
        const auto position = std::ranges::find(result.fields, member.name, &field::name);
        result.result_order.push_back(static_cast<std::size_t>(position - result.fields.begin()));
    }
    return result;
}

void config::check(std::uint32_t /*side*/) const {
    const layout parsed = parse_layout();
    if (parsed.fields.empty()) throw sdk::bad_config("fields: needs an entry, such as n: count");
    if (time && !time->has_tokens()) json::check_path("time", *time);
    if (!time && unit != time_unit::automatic) throw sdk::bad_config("time_unit: applies only with `time`");
    if (!key.empty())
        throw sdk::bad_config("key: is a template without a token; to group by a field, write group_by: [", std::string_view(key), "]");
    if (!id.empty()) throw sdk::bad_config("id: is a template without a token; write \"${payload:", std::string_view(id), "}\"");
    if (!store && !in_memory)
        throw sdk::bad_config("needs a `store`, such as the directory `store: windows`, or `in_memory: true` if open windows may be lost");
    if (store && in_memory) throw sdk::bad_config("in_memory: cannot be combined with `store`");
    if (in_memory && on_drain == drain_policy::keep) throw sdk::bad_config("on_drain: `keep` needs a `store`");

    std::set<std::string> names;
    const auto claim = [&](const std::string& name) {
        if (!name.empty() && !names.insert(name).second)
            throw sdk::bad_config("a result would have two fields named \"", name, "\"; rename one");
    };
    claim(start_field);
    claim(end_field);
    if (key.is_set()) claim("key");
    for (const field& group : parsed.groups) claim(group.name);
    for (const field& aggregate : parsed.fields) claim(aggregate.name);
}

}  // namespace mqb::windowing
