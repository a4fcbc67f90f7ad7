#include "config.hpp"

#include "output/lookup_query.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::clickhouse {

namespace {

sdk::broker::url parsed_url(const std::string& text) {
    static constexpr sdk::broker::scheme schemes[] = {
        {"clickhouse", 8123}, {"clickhouses", 8443, true}, {"http", 80}, {"https", 443, true}};
    return {http_sink::parse_servers(text).url, schemes};
}

// Otherwise, the path of the URL is a database.
bool has_http_scheme(const std::string& url) { return url.starts_with("http://") || url.starts_with("https://"); }

// The type checks and the confirmation rely on these, whatever the user's profile says.
url_parameters fixed_insert_parameters(const config& settings) {
    return {{"async_insert", settings.async_insert ? "1" : "0"},
            {"wait_for_async_insert", settings.wait_for_async_insert ? "1" : "0"},
            {"insert_deduplication_token", ""},
            {"distributed_foreground_insert", "1"},
            {"date_time_input_format", "best_effort"},
            {"input_format_allow_errors_num", "0"},
            {"input_format_allow_errors_ratio", "0"},
            {"input_format_defaults_for_omitted_fields", "1"},
            {"input_format_json_named_tuples_as_objects", "1"},
            {"input_format_json_validate_types_from_metadata", "1"},
            {"input_format_skip_unknown_fields", "0"},
            // With one block, a bad row leaves no earlier rows behind.
            {"max_insert_block_size", "100000000"},
            {"min_insert_block_size_rows", "100000000"},
            {"min_insert_block_size_bytes", "0"}};
}

url_parameters portable_select_parameters() {
    return {{"output_format_decimal_trailing_zeros", "0"},
            {"output_format_json_map_as_array_of_tuples", "0"},
            {"output_format_json_named_tuples_as_objects", "1"},
            {"output_format_json_quote_64bit_floats", "0"},
            {"output_format_json_quote_decimals", "0"},
            {"output_format_json_skip_null_value_in_named_tuples", "0"},
            {"output_format_trim_fixed_string", "0"}};
}

url_parameters portable_insert_parameters() {
    return {{"input_format_json_empty_as_default", "0"},
            {"input_format_json_map_as_array_of_tuples", "0"},
            {"input_format_json_try_infer_numbers_from_strings", "0"},
            {"input_format_null_as_default", "1"}};
}

void check_table_options(const config& settings) {
    for (const std::string& change : settings.table_changes.value_or(std::vector<std::string>()))
        if (change != "create" && change != "add_columns" && change != "widen")
            throw sdk::bad_config("table_changes: expected create, add_columns or widen, not \"", change, '"');
    if (!settings.create && !settings.is_mirror && !settings.key_columns().empty())
        throw sdk::bad_config("key: needs create; an existing table replaces rows by its own engine and sorting key");
    if (settings.create && (settings.is_lookup() || !settings.columns.empty()))
        throw sdk::bad_config("create: cannot be combined with columns or lookup_query; shape the row in a transform step");
    if (settings.allows_change("create") && !settings.server().other_hosts.empty())
        throw sdk::bad_config(
            "create: each server of url would get a separate table; create a replicated one, and set table_changes: "
            "[add_columns, widen]");
}

void check_mirror_options(const config& settings) {
    const std::pair<std::string_view, bool> dependents[] = {
        {"table_template:", settings.table_template.is_set()},
        {"format:", settings.format != changes::format::row},
        {"on_delete:", settings.ignores_deletes()},
        {"on_truncate:", settings.ignores_truncates()},
        {"repair:", settings.repair},
        {"save_rows:", !settings.save_rows},
        {"on_partition_drop:", settings.on_partition_drop == mirror::partition_policy::keep},
        {"comparison:", settings.comparison.has_value()}};
    for (const auto& [subject, is_set] : dependents)
        if (is_set && !settings.is_mirror) throw sdk::bad_config(subject, " needs an output with mirror: true");
    if ((settings.drop_columns || settings.drop_tables) && !settings.repair)
        throw sdk::bad_config(settings.drop_columns ? "drop_columns" : "drop_tables", ": needs repair: true");
    const std::pair<std::string_view, bool> conflicts[] = {{"columns", !settings.columns.empty()},
                                                           {"lookup_query", settings.is_lookup()},
                                                           {"async_insert", settings.async_insert},
                                                           {"deduplicate_redeliveries", settings.deduplicate_redeliveries},
                                                           {"reject_statuses", !settings.reject_statuses.empty()},
                                                           {"several servers in url", !settings.server().other_hosts.empty()}};
    for (const auto& [subject, is_set] : conflicts)
        if (is_set && settings.is_mirror) throw sdk::bad_config("mirror: cannot be combined with ", subject);
}

}  // namespace

void config::check(std::uint32_t side) const {
    check_client(server());
    check_mirror_options(*this);
    check_table_options(*this);
    if (resume == false && (group || checkpoint_store))
        throw sdk::bad_config("resume: false cannot be combined with group or checkpoint_store; remove one of them");
    if (resume == true && !group) throw sdk::bad_config("resume: true cannot be combined with group: null; remove one of them");
    const url_parameters parameters = common_parameters();
    if (is_lookup()) {
        if (!columns.empty()) throw sdk::bad_config("columns: cannot be combined with lookup_query, which inserts nothing");
        const clickhouse::lookup_query validated(lookup_query.text);
        return;
    }
    if (!table_template.has_tokens() && table_parts().second.empty()) throw sdk::bad_config("table: is required, as NAME or DATABASE.NAME");
    if (side == MQB_SIDE_CONSUMER) {
        if (cursor_column.empty()) throw sdk::bad_config("cursor_column: is required for an input");
        if (select_columns.find_first_of("()`\"") != std::string::npos)
            throw sdk::bad_config("select_columns: takes unquoted column names; for expressions, read from a view");
        return;
    }
    for (const auto& [name, value] : fixed_insert_parameters(*this))
        if (parameters.contains(name)) throw sdk::bad_config("settings: the output sets ", name, " itself; remove it");
}

http_sink::server config::server() const {
    const sdk::broker::url parts = parsed_url(url);
    const bool uses_tls = parts.has_tls || (!has_http_scheme(url) && tls.required);
    http_sink::server destination{
        sdk::join(uses_tls ? "https://" : "http://", parts.address(), '/', has_http_scheme(url) ? parts.path : "")};
    const std::string_view scheme = base::split_url(url).scheme;
    for (const std::string& host : http_sink::parse_servers(url).other_hosts)
        destination.other_hosts.push_back(parsed_url(sdk::join(scheme, scheme.empty() ? "" : "://", host)).address());
    if (username || password || parts.user) {
        const std::string user_and_password =
            sdk::join(username.value_or(parts.user.value_or("default")), ':', password.value_or(parts.password.value_or("")));
        std::string& header = destination.credentials["authorization"];
        header = "Basic ";
        sdk::append_base64(header, user_and_password);
    }
    return destination;
}

bool config::allows_change(std::string_view change) const {
    return create && (!table_changes || std::ranges::count(table_changes.value(), change) != 0);
}

std::vector<std::string> config::key_columns() const {
    if (key.is(sdk::json_kind::text)) return sdk::broker::split(key.text, ',');
    std::vector<std::string> names(key.items.size());
    std::ranges::transform(key.items, names.begin(), &sdk::json_value::text);
    return names;
}

value_rules config::rules_of(std::string_view column) const {
    const bool rounds = allow_precision_loss || std::ranges::count(round_columns, column) != 0;
    return {rounds ? excess_digits::drop : excess_digits::reject, null_as_default, create};
}

url_parameters config::common_parameters() const {
    const sdk::broker::url parts = parsed_url(url);
    url_parameters parameters = parts.parameters;
    if (!has_http_scheme(url) && !parts.path.empty()) parameters["database"] = parts.path;
    if (database) parameters["database"] = database.value();
    if (server_settings)
        for (const auto& [name, value] : server_settings.value().members)
            parameters[name] = value.is(sdk::json_kind::boolean) ? std::to_string(static_cast<int>(value.boolean)) : value.text;
    parameters.insert({{"output_format_json_array_of_rows", "0"}, {"output_format_tsv_crlf_end_of_line", "0"}});  // a row is a line
    parameters["wait_end_of_query"] = "1";  // otherwise a late error has status 200
    return parameters;
}

url_parameters config::select_parameters() const {
    url_parameters parameters = common_parameters();
    parameters.insert({{"date_time_output_format", "iso"},
                       {"output_format_json_escape_forward_slashes", "0"},
                       {"output_format_json_quote_64bit_integers", "0"},
                       {"output_format_json_quote_denormals", "1"},
                       // With `break` in a profile, a partial result would look complete.
                       {"read_overflow_mode", "throw"},
                       {"result_overflow_mode", "throw"},
                       {"sort_overflow_mode", "throw"},
                       {"timeout_overflow_mode", "throw"}});
    if (portable_values) parameters.merge(portable_select_parameters());
    return parameters;
}

url_parameters config::insert_parameters() const {
    url_parameters parameters = common_parameters();
    parameters.merge(fixed_insert_parameters(*this));
    // A JSON column would otherwise rewrite strings that look like times.
    parameters.insert({{"input_format_try_infer_dates", "0"}, {"input_format_try_infer_datetimes", "0"}});
    if (portable_values) parameters.merge(portable_insert_parameters());
    if (async_insert) parameters.emplace("async_insert_deduplicate", "1");
    return parameters;
}

bool config::is_optional_parameter(const std::string& name) const {
    if (name.empty() || !portable_values || common_parameters().contains(name)) return false;
    return portable_select_parameters().contains(name) || portable_insert_parameters().contains(name);
}

std::pair<std::string, std::string> config::table_parts() const {
    const std::size_t dot = table.text.find('.');
    if (dot == std::string::npos) return {"", table.text};
    return {table.text.substr(0, dot), table.text.substr(dot + 1)};
}

std::string config::quoted_table() const {
    const auto [qualifier, name] = table_parts();
    return qualifier.empty() ? quoted_name(name) : sdk::join(quoted_name(qualifier), '.', quoted_name(name));
}

std::string config::quoted_selection() const {
    std::string list;
    for (const std::string& name : sdk::broker::split(select_columns, ','))
        list += sdk::join(list.empty() ? "" : ", ", name == "*" ? name : quoted_name(name));
    return list;
}

std::string config::describe_sql() const { return sdk::join("DESCRIBE TABLE ", quoted_table(), " FORMAT JSONCompactEachRow"); }

}  // namespace mqb::clickhouse
