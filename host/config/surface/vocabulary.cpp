#include "host/config/surface/vocabulary.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

// Released SDKs marked such an option only by the start of its warning.
constexpr std::string_view ignored_option_phrase = "has no effect; it is accepted";

enum class relation : std::uint8_t { replaces, negates, adds };

struct synonym {
    std::string_view option;
    std::string_view name;
    std::uint32_t type;
    relation how = relation::replaces;
    std::uint32_t sides = 3;
};

// Of several options with one common name, the first one gets it.
constexpr auto synonyms = std::to_array<synonym>({
    {"group_id", "group", is_string, relation::adds, 1},
    {"durable", "group", is_string, relation::adds, 1},
    {"subscription", "group", is_string, relation::adds, 1},
    {"consumer_id", "group", is_string, relation::adds, 1},
    {"cursor_id", "group", is_string, relation::replaces, 1},
    {"bearer_token", "token", is_string},
    {"custom_headers", "headers", is_object},
    {"on_slot_lost", "on_gap", is_string},
    {"on_history_lost", "on_gap", is_string},
    {"query_timeout_ms", "request_timeout", is_integer},
    {"command_timeout_ms", "request_timeout", is_integer},
    {"polling_interval_ms", "poll_interval", is_integer},
    {"max_polling_interval_ms", "max_poll_interval", is_integer},
    {"max_message_size", "max_message_bytes", is_integer},
    {"max_record_bytes", "max_message_bytes", is_integer},
    {"max_body_bytes", "max_message_bytes", is_integer},
    {"max_decoding_message_size", "max_message_bytes", is_integer},
    {"prefetch_count", "max_in_flight", is_integer},
    {"max_inflight", "max_in_flight", is_integer},
    {"batch_concurrency", "concurrency", is_integer},
    {"max_requests", "concurrency", is_integer},
    {"max_concurrent_uploads", "concurrency", is_integer},
    {"concurrency_limit", "concurrency", is_integer},
    {"create_topic", "create", is_bool},
    {"auto_create_table", "create", is_bool},
    {"no_declare_queue", "create", is_bool, relation::negates},
    {"no_persistence", "persistent", is_bool, relation::negates},
    {"no_jetstream", "jetstream", is_bool, relation::negates},
    {"unknown_fields", "on_unknown_field", is_string},
});

// 0 unless the option is a number whose name ends in a unit of time.
std::int64_t unit_of(const property& option) {
    if ((option.what.types & (is_integer | is_number)) == 0) return 0;
    if (option.name.ends_with("_ms")) return 1;
    return option.name.ends_with("_seconds") || option.name.ends_with("_secs") ? 1000 : 0;
}

void add_if_free(common_name name, const schema& options, std::vector<common_name>& names) {
    if (const property* const own = options.find(name.name)) name.sides &= ~own->what.sides;
    for (const common_name& other : names)
        if (other.name == name.name || other.option == name.option) name.sides &= ~other.sides;
    if (name.sides != 0) names.push_back(std::move(name));
}

void add_login_names(const schema& options, std::vector<common_name>& names) {
    const property* const pair = options.find("basic_auth");
    if (pair && pair->what.types == (is_array | is_object)) {
        static const auto user = read_schema(R"({"type":"string","description":"The user name for basic authentication."})").value();
        static const auto password = read_schema(R"({"type":"string","x-mqb-secret":true,"description":"The user's password."})").value();
        add_if_free({.name = "username", .option = "basic_auth.0", .conflicts = {"basic_auth"}, .value_schema = user}, options, names);
        add_if_free({.name = "password", .option = "basic_auth.1", .conflicts = {"basic_auth"}, .value_schema = password}, options, names);
    }
    if (find_dotted(options, "auth.oauth2")) add_if_free({"oauth2", "auth.oauth2"}, options, names);
}

}  // namespace

void add_vocabulary(const schema& options, std::vector<common_name>& names) {
    if (options.takes_others) return;  // any name may already mean something
    for (const synonym& row : synonyms) {
        const property* const option = options.find(row.option);
        if (!option || (option->what.types & row.type) == 0) continue;
        common_name name{std::string{row.name}, option->name, option->what.sides & row.sides, row.how != relation::adds, unit_of(*option)};
        if (row.how == relation::negates) name.values = {{"true", "false"}, {"false", "true"}};
        add_if_free(std::move(name), options, names);
    }
    for (const property& option : options.properties) {
        const std::int64_t unit = unit_of(option);
        if (unit == 0 || is_without_effect(option.what)) continue;
        add_if_free({option.name.substr(0, option.name.rfind('_')), option.name, option.what.sides, true, unit}, options, names);
    }
    add_login_names(options, names);
}

void add_local_state_keys(warning_rule& rule) noexcept {
    constexpr std::string_view position_phrase = "in the state directory";
    constexpr std::string_view buffer_phrase = "the buffer ";
    rule.is_in_state_directory = rule.text.ends_with(position_phrase);
    rule.has_backlog = rule.text.starts_with(buffer_phrase);
}

bool is_without_effect(const schema& option) noexcept {
    return std::ranges::any_of(option.warnings, [](const warning_rule& rule) { return rule.text.starts_with(ignored_option_phrase); });
}

std::vector<std::string> preferred_names(const schema& options, std::uint32_t side) {
    std::vector<std::string> names;
    for (const property& option : options.properties)
        if ((option.what.sides & side) != 0 && !is_without_effect(option.what)) names.push_back(option.name);
    if (!options.appearance) return names;
    for (const common_name& name : options.appearance->names) {
        if ((name.sides & side) == 0 || name.name == name.option) continue;
        const auto own = std::ranges::find(names, name.option);
        if (name.replaces && own != names.end())
            *own = name.name;
        else
            names.push_back(name.name);
    }
    const std::vector<std::string>& common = options.appearance->common;
    std::ranges::stable_sort(names, {}, [&](const std::string& name) { return std::ranges::find(common, name) - common.begin(); });
    return names;
}

}  // namespace mqb::config
