#include "config.hpp"

#include "json/path.hpp"
#include "stateful/duration.hpp"

namespace mqb::cache {

namespace {

void check_operation(std::string_view name, const operation_config& operation, const config& step) {
    if (!operation.key && !step.key) throw sdk::bad_config("key: is required, because `", name, "` has no key of its own");
    if (!operation.when || operation.when->has_tokens()) return;
    const std::string& condition = *operation.when;
    if (condition != "true" && condition != "false")
        throw sdk::bad_config(name, ".when: is a template; write the condition as \"${expr:", condition, "}\"");
}

void check_get(const get_config& get) {
    if (get.writes_field()) json::check_path("get.into", *get.into);
    if (!get.writes_field() && get.format != value_format::automatic) throw sdk::bad_config("get.as: applies only if `into` names a field");
    if (get.default_value.is(sdk::json_kind::null)) return;
    if (get.on_miss != miss_policy::use_default) throw sdk::bad_config("get.default: applies only with on_miss: default");
    if (!get.into && !get.into_metadata) throw sdk::bad_config("get.default: needs `into` or `into_metadata`");
}

void check_set(const set_config& set) {
    if (set.field && set.value) throw sdk::bad_config("set: takes either `field` or `value`");
    if (set.field) json::check_path("set.field", *set.field);
    if (set.ttl && !set.ttl->has_tokens()) stateful::parse_duration("set.ttl", *set.ttl, 1);
}

}  // namespace

void config::check(std::uint32_t /*side*/) const {
    if (!get && !set && !remove) throw sdk::bad_config("needs `get`, `set` or `delete`, such as get: {into: customer} or set: {}");
    if (get) {
        check_operation("get", *get, *this);
        check_get(*get);
    }
    if (set) {
        check_operation("set", *set, *this);
        check_set(*set);
    }
    if (remove) check_operation("delete", *remove, *this);
    if (set && remove && !remove->when) throw sdk::bad_config("delete: needs `when`, because `set` would otherwise never apply");
}

}  // namespace mqb::cache
