#include "host/server/isolation/wire.hpp"

#include "core/handlers/handler_stage.hpp"
#include "host/state/dead_letter_source.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <stdexcept>
#include <tuple>
#include <type_traits>

namespace mqb::host {

namespace {

namespace json = boost::json;

// A struct is an array of its members. A structured binding stops compiling when the struct gets a member that is not listed here.
// NOLINTNEXTLINE(cppcoreguidelines-macro-usage)
#define MQB_WIRE_MEMBERS(type, ...)   \
    auto members_of(type& of) {       \
        auto& [__VA_ARGS__] = of;     \
        return std::tie(__VA_ARGS__); \
    }
MQB_WIRE_MEMBERS(core::middleware_definition, type, config, path, nested, made_by, name, when, on_error, file, line)
MQB_WIRE_MEMBERS(core::endpoint_definition, type, config, path, middlewares, nested, refused_deletes)
MQB_WIRE_MEMBERS(core::nested_definition, where, endpoint, store)
MQB_WIRE_MEMBERS(core::dead_letters_definition, endpoint, max_bytes, stop_after, replays_to_failed_branches, discards_unstored)
MQB_WIRE_MEMBERS(core::trace_definition, journal_bytes, journal_age_ms, key, otel_config, input_gives_source)
MQB_WIRE_MEMBERS(core::route_definition, name, input, output, drain, connect_only, batch_size, batch_bytes, max_in_flight_bytes,
                 send_window, concurrency, has_one_stack, commit_concurrency_limit, order_by, order_by_is_lane, max_deliveries, first_again,
                 longest_again, on_error, dead_letters, keep_order, allows_faults, startup_timeout, empty_batch_delay, reconnect_interval,
                 shutdown_timeout, requires_at_least_once, counts_source_deliveries, replayed_route, borrows_output, requires_exactly_once,
                 sends_requests, may_reply, trace, byte_share, send_window_ceiling, steps_keep_order, waits_in, has_stored_messages)
MQB_WIRE_MEMBERS(core::ledger_totals, received, delivered, replied, filtered, duplicate, discarded, dead_lettered, rejected, nacked,
                 returned, in_flight, postponed)
MQB_WIRE_MEMBERS(core::control_outcome, answer, text)
MQB_WIRE_MEMBERS(core::source_lag, messages, bytes)
MQB_WIRE_MEMBERS(core::limiting_part, kind, path, type, percent)
MQB_WIRE_MEMBERS(core::point_counts, received, passed, skipped, dropped, failed)
MQB_WIRE_MEMBERS(core::point_summary, path, name, type, counts)
MQB_WIRE_MEMBERS(core::route_stall, waits_for, since, error, message_id, message_size, remedy, can_skip)
MQB_WIRE_MEMBERS(core::memory_waits, count, behind, due_at, attempts, error)
MQB_WIRE_MEMBERS(core::route_snapshot, state, since, cause, totals, in_flight_bytes, seconds, is_quiet, abandoned, next_try, lag, counts,
                 has_connected, needs_operator, awaits_dead_letters, created, limits, is_idle, points, code, stall, in_memory)
MQB_WIRE_MEMBERS(config::isolation, max_memory_bytes, hang_timeout, stall_timeout, order_by, input_resumes, shared_files, plugin_dirs,
                 plugin_files, secrets)
MQB_WIRE_MEMBERS(core::metric_definition, name, type, help, labels, bounds, max_series)
MQB_WIRE_MEMBERS(core::metric_series, value, buckets)
MQB_WIRE_MEMBERS(core::metric_values, route, definition, series, overflows, errors)
MQB_WIRE_MEMBERS(loading::offer, kind, name, sides, extensions)
MQB_WIRE_MEMBERS(loading::description, name, version, licence, draft, offers, has_needs, missing, is_reloadable, private_libraries)
MQB_WIRE_MEMBERS(loading::file_identity, numbers)
MQB_WIRE_MEMBERS(loading::loaded_file, path, identity, build_id, copy)
MQB_WIRE_MEMBERS(loading::plugin_version, file, about, main_file, companions, manifest, exposure)
MQB_WIRE_MEMBERS(suspect, limit, crash)
MQB_WIRE_MEMBERS(replay_options, which, mode, rate)
MQB_WIRE_MEMBERS(replay_order, options, is_route_running, borrows_output)
MQB_WIRE_MEMBERS(sampled_message, id, size, payload, metadata)
MQB_WIRE_MEMBERS(tap_order, at, view, max_messages, max_bytes)
MQB_WIRE_MEMBERS(tap_sample, message, point, kind, reason, before)
MQB_WIRE_MEMBERS(tap_batch, samples, is_incomplete)
MQB_WIRE_MEMBERS(child_command, is_paused, is_stopping, drains_at_stop, resumptions, lag_questions, taps, lease_duration,
                 lease_extended_from, controls, control_name, control_request, byte_share)
MQB_WIRE_MEMBERS(child_order, route, options, state_directory, log_level, replay, suspects, command, secret_files, may_extend_stop,
                 state_config, fence_epoch, plugins)
MQB_WIRE_MEMBERS(child_log_line, level, is_collapsed, endpoint, text, is_recovery)
MQB_WIRE_MEMBERS(child_status, snapshot, blocked, lag_answers, skipped, has_ended, samples, controls, control, stop_extensions, tables,
                 metrics)
MQB_WIRE_MEMBERS(child_event, log, status)
#undef MQB_WIRE_MEMBERS

template <class T>
concept has_members = requires(T& value) {
    members_of(value);
};
template <class T>
concept is_duration = requires(T value) {
    value.count(), typename T::period{};
};
template <class T>
concept is_time = requires(T value) {
    value.time_since_epoch();
};
template <class T>
concept is_optional = requires(T value) {
    value.has_value();
};
template <class T>
concept is_pair = requires(T value) {
    value.second;
};
template <class T>
concept is_map = requires {
    typename T::mapped_type;
};
template <class T>
concept is_factory = requires(T value) {
    value.use_count();
};
template <class T>
concept is_function = std::is_same_v<T, decltype(core::route_definition::order_by)>;

// Of a factory or a function, only its presence is sent.
template <class T>
json::value to_wire(const T& value) {
    if constexpr (std::is_arithmetic_v<T>) {
        return value;
    } else if constexpr (std::is_same_v<T, std::string>) {
        return json::string_view{value.data(), value.size()};
    } else if constexpr (std::is_enum_v<T>) {
        return static_cast<int>(value);
    } else if constexpr (std::is_same_v<T, state::letter_filter>) {
        return to_wire(state::to_config(value));
    } else if constexpr (is_duration<T>) {
        return value.count();
    } else if constexpr (is_time<T>) {
        return to_wire(value.time_since_epoch());
    } else if constexpr (is_optional<T>) {
        return value ? to_wire(*value) : json::value{};
    } else if constexpr (is_factory<T> || is_function<T>) {
        return static_cast<bool>(value);
    } else {
        json::array out;
        if constexpr (is_pair<T>)
            out.push_back(to_wire(value.first)), out.push_back(to_wire(value.second));
        else if constexpr (has_members<T>)
            std::apply([&](const auto&... member) { (out.push_back(to_wire(member)), ...); }, members_of(const_cast<T&>(value)));
        else
            for (const auto& item : value) out.push_back(to_wire(item));
        return out;
    }
}

template <class T>
void check_range(T value) {
    bool is_valid = true;
    if constexpr (std::is_same_v<T, core::route_state>) is_valid = value <= T::stopped;
    if constexpr (std::is_same_v<T, core::wait_reason>) is_valid = value <= T::step;
    if constexpr (std::is_same_v<T, core::log_level>) is_valid = value >= T::debug && value <= T::host_misbehaves;
    if (!is_valid) throw std::out_of_range("unknown state or log level");
}

template <class T>
T from_wire(const json::value& from) {
    T value{};
    if constexpr (std::is_same_v<T, bool>) {
        value = from.as_bool();
    } else if constexpr (std::is_arithmetic_v<T>) {
        value = from.to_number<T>();
    } else if constexpr (std::is_same_v<T, std::string>) {
        value.assign(from.as_string().data(), from.as_string().size());
    } else if constexpr (std::is_enum_v<T>) {
        check_range(value = static_cast<T>(from.to_number<int>()));
    } else if constexpr (std::is_same_v<T, state::letter_filter>) {
        value = state::filter_of(from_wire<std::string>(from)).value();
    } else if constexpr (is_duration<T>) {
        value = T{from.to_number<typename T::rep>()};
    } else if constexpr (is_time<T>) {
        value = T{from_wire<typename T::duration>(from)};
    } else if constexpr (is_optional<T>) {
        if (!from.is_null()) value = from_wire<typename T::value_type>(from);
    } else if constexpr (is_factory<T>) {
        if (from.as_bool()) value = T{std::make_shared<char>(), nullptr};  // null, but owned: `resolve` replaces it
    } else if constexpr (has_members<T>) {
        std::size_t at = 0;
        std::apply([&](auto&... member) { ((member = from_wire<std::remove_reference_t<decltype(member)>>(from.at(at++))), ...); },
                   members_of(value));
    } else if constexpr (is_map<T>) {
        for (const json::value& item : from.as_array())
            value.emplace(from_wire<typename T::key_type>(item.at(0)), from_wire<typename T::mapped_type>(item.at(1)));
    } else if constexpr (!is_function<T>) {
        if constexpr (requires { value.resize(0); }) value.resize(from.as_array().size());
        for (std::size_t at = 0; at < value.size(); ++at) value[at] = from_wire<typename T::value_type>(from.at(at));
    }
    return value;
}

template <class Visit>
void visit_parts(core::endpoint_definition& endpoint, Visit& visit);

template <class Visit>
void visit_nested(std::vector<core::nested_definition>& all, Visit& visit) {
    for (core::nested_definition& one : all) one.store.use_count() != 0 ? visit.store(one) : visit_parts(one.endpoint, visit);
}

template <class Visit>
void visit_parts(core::endpoint_definition& endpoint, Visit& visit) {
    visit.names.endpoints.insert(endpoint.type);
    visit_nested(endpoint.nested, visit);
    for (core::middleware_definition& one : endpoint.middlewares) {
        one.made_by.use_count() != 0 ? visit.handler(one) : void(visit.names.middlewares.insert(one.type));
        visit_nested(one.nested, visit);
    }
}

// Collects the names of a route's types. With `types`, it also sets the factories.
struct resolver {
    resolver(core::route_definition& route, const config::known_types* known) : types(known) {
        visit_parts(route.input, *this);
        visit_parts(route.output, *this);
        if (route.dead_letters.endpoint) visit_parts(*route.dead_letters.endpoint, *this);
    }
    void store(core::nested_definition& one) {
        names.stores.insert(one.endpoint.type);
        if (types != nullptr) one.store = types->stores.find(one.endpoint.type);
    }
    void handler(core::middleware_definition& one) {
        names.handlers.insert(one.type);
        if (types != nullptr) one.made_by = core::handler_entry(types->handlers.find(one.type), one.type).made_by;
    }

    const config::known_types* types;
    config::type_names names;
};

}  // namespace

template <class Value>
std::string encode(const Value& value) {
    return json::serialize(to_wire(value)) + '\n';
}

template <class Value>
Value decode(std::string_view line) {
    json::parse_options options;
    options.allow_invalid_utf8 = true;
    options.max_depth = 512;
    return from_wire<Value>(json::parse({line.data(), line.size()}, {}, options));
}

template std::string encode(const child_order&);
template std::string encode(const child_command&);
template std::string encode(const child_event&);
template child_order decode(std::string_view);
template child_command decode(std::string_view);
template child_event decode(std::string_view);

config::type_names type_names_of(core::route_definition& route) { return resolver{route, nullptr}.names; }
void resolve(core::route_definition& route, const config::known_types& types) { const resolver done{route, &types}; }

}  // namespace mqb::host
