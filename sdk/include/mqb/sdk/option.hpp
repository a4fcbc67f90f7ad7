// option: how a configuration says, once, what it accepts: the list from which schema, parser and documentation come.
//
//   struct config {
//       std::string path;
//       std::uint64_t limit;
//       static constexpr auto about = mqb::sdk::about("Reads the records of a file.");
//       static constexpr auto options() {
//           return mqb::sdk::options(
//               mqb::sdk::option("path", &config::path).required().uri_path().example("in.txt").doc("The file to read."),
//               mqb::sdk::option("limit", &config::limit).by_default(1 << 20).size().at_least(1).doc("Longest record."));
//       }
//       void check(std::uint32_t side) const;   // optional: throws bad_config for what a schema cannot say
//   };
//
// Types of members: bool, integers, double, std::string, std::chrono::duration, enumerations (with value()), structs with options() of
// their own, template_field, path_template, name_field, child_field, json_value; and std::optional, std::vector and
// std::map<std::string, …> of these.
//
// A duration is written with a unit, as in "30s". A plain number in by_default, at_least or at_most of a duration counts milliseconds.
#pragma once

#include <mqb/plugin.h>
#include <mqb/sdk/about.hpp>
#include <mqb/sdk/host.hpp>
#include <mqb/sdk/json.hpp>

#include <array>
#include <chrono>
#include <map>
#include <stdexcept>
#include <tuple>

namespace mqb::sdk {

// A nested endpoint, store or inner side in the configuration: where it stands, as the host names its children.
struct child_field {
    std::string path;  // a JSON pointer; empty: not configured
    explicit operator bool() const noexcept { return !path.empty(); }
};

// Everything about an option but its member. Plain data, so that it can be built at compile time.
struct option_traits {
    enum class default_kind : std::uint8_t { none, boolean, integer, unsigned_integer, real, text, json };
    struct named_value {
        std::string_view name;
        std::int64_t value = 0;
    };
    static constexpr std::size_t most_values = 24, most_aliases = 6;

    std::string_view name, doc, uri, uri_default, endpoint, side, schema;
    default_kind has_default = default_kind::none;
    bool default_boolean = false;
    std::int64_t default_integer = 0;
    std::uint64_t default_unsigned = 0;
    double default_real = 0;
    std::string_view default_text;  // text, or JSON for json
    bool is_required = false, is_secret = false, is_deprecated = false, is_size = false, is_store = false, is_exclusive_path = false;
    bool has_minimum = false, has_maximum = false, has_min_length = false;
    double minimum = 0, maximum = 0;
    std::uint64_t min_length = 0;
    std::array<std::string_view, most_aliases> aliases{};
    std::size_t alias_count = 0;
    std::array<named_value, most_values> values{};
    std::size_t value_count = 0;
    std::string_view separators, address_role, warning_rules, suggestion;
    std::string_view send_window;  // a JSON integer
    bool is_destination = false, takes_list = false, is_url = false, takes_any_name = false;
    bool is_duration = false, joins_list = false, takes_field_name = false;
    std::string_view consumer_alias;  // one of `aliases`
    std::string_view example_as_input, example_as_output, default_expression;
    bool is_common = false, is_shorthand = false;
};

template <class Struct, class Member>
struct option : option_traits {
    using struct_type = Struct;
    using member_type = Member;
    Member Struct::*member;

    constexpr option(std::string_view key, Member Struct::*where) noexcept : option_traits{}, member(where) { name = key; }

    constexpr option doc(std::string_view text) const {
        return with([&](option& o) { o.option_traits::doc = text; });
    }
    // The value in the component's example, as a route file has it: "orders", "5", "30s", or JSON for a list, a map or a block.
    constexpr option example(std::string_view value) const { return example(value, value); }
    constexpr option example(std::string_view as_input, std::string_view as_output) const {
        return with([&](option& o) { o.example_as_input = as_input, o.example_as_output = as_output; });
    }
    // `describe` shows it without `--all`, as it does an option that is required, or has an example or a computed default.
    constexpr option common() const {
        return with([](option& o) { o.is_common = true; });
    }
    // A single value in place of the component's map sets this option.
    constexpr option shorthand() const {
        return with([](option& o) { o.is_shorthand = true; });
    }
    constexpr option required() const {
        return with([](option& o) { o.is_required = true; });
    }
    constexpr option secret() const {
        return with([](option& o) { o.is_secret = true; });
    }
    constexpr option deprecated() const {
        return with([](option& o) { o.is_deprecated = true; });
    }
    constexpr option alias(std::string_view other) const {
        return with([&](option& o) { o.aliases.at(o.alias_count++) = other; });
    }
    // A name that only an input takes. An option has at most one.
    constexpr option consumer_alias(std::string_view other) const {
        return alias(other).with([&](option& o) { o.option_traits::consumer_alias = other; });
    }

    constexpr option by_default(bool value) const {
        return with([&](option& o) { o.has_default = default_kind::boolean, o.default_boolean = value; });
    }
    template <std::integral Integer>
    requires(!std::same_as<Integer, bool>) constexpr option by_default(Integer value) const {
        return with([&](option& o) {
            o.has_default = value < 0 ? default_kind::integer : default_kind::unsigned_integer;
            o.default_integer = static_cast<std::int64_t>(value), o.default_unsigned = static_cast<std::uint64_t>(value);
        });
    }
    constexpr option by_default(double value) const {
        return with([&](option& o) { o.has_default = default_kind::real, o.default_real = value; });
    }
    constexpr option by_default(std::string_view value) const {
        return with([&](option& o) { o.has_default = default_kind::text, o.default_text = value; });
    }
    constexpr option by_default(const char* value) const { return by_default(std::string_view(value)); }
    constexpr option by_default(std::chrono::milliseconds value) const { return by_default(value.count()); }
    constexpr option by_default_json(std::string_view value) const {
        return with([&](option& o) { o.has_default = default_kind::json, o.default_text = value; });
    }

    // A route without a name must set the option.
    constexpr option by_default_route_name() const { return by_default_expression("route.name"); }
    // A default that the host computes from the route and the other options: docs/extend/plugin-surface.md#rules.
    constexpr option by_default_expression(std::string_view expression) const {
        return with([&](option& o) { o.default_expression = expression; });
    }

    constexpr option at_least(double value) const {
        return with([&](option& o) { o.has_minimum = true, o.minimum = value; });
    }
    constexpr option at_most(double value) const {
        return with([&](option& o) { o.has_maximum = true, o.maximum = value; });
    }
    constexpr option at_least(std::chrono::milliseconds value) const { return at_least(static_cast<double>(value.count())); }
    constexpr option at_most(std::chrono::milliseconds value) const { return at_most(static_cast<double>(value.count())); }
    constexpr option min_length(std::uint64_t size) const {
        return with([&](option& o) { o.has_min_length = true, o.option_traits::min_length = size; });
    }
    constexpr option not_empty() const { return min_length(1); }
    // One of the values that the option may have; for an enumeration together with what it stands for.
    constexpr option value(std::string_view text) const {
        return with([&](option& o) { o.values.at(o.value_count++) = {text, 0}; });
    }
    template <class Enum>
    requires std::is_enum_v<Enum>
    constexpr option value(std::string_view text, Enum means) const {
        return with([&](option& o) { o.values.at(o.value_count++) = {text, static_cast<std::int64_t>(means)}; });
    }

    // What part of a URI is this option: its host and port, its path, a parameter, or what the driver gets as it is.
    constexpr option uri_authority() const {
        return with([](option& o) { o.uri = "authority"; });
    }
    constexpr option uri_path() const {
        return with([](option& o) { o.uri = "path"; });
    }
    constexpr option uri_query() const {
        return with([](option& o) { o.uri = "query"; });
    }
    constexpr option uri_driver() const {
        return with([](option& o) { o.uri = "driver"; });
    }

    // What a URI means that says nothing of this option, where that is something else than the default. A text.
    constexpr option by_default_in_uri(std::string_view value) const {
        return with([&](option& o) { o.uri_default = value; });
    }

    // A file that one publisher writes, and nobody else: the host refuses a second one.
    constexpr option exclusive_path() const {
        return with([](option& o) { o.is_exclusive_path = true; });
    }

    // A number of bytes, or text such as "64 MiB" which the host turns into one.
    constexpr option size() const {
        return with([](option& o) { o.is_size = true; });
    }
    // A duration whose member is an integer that counts milliseconds.
    constexpr option duration() const {
        return with([](option& o) { o.is_duration = true; });
    }
    // A string of items with commas between them, which a route file may also write as a list.
    constexpr option comma_list() const {
        return with([](option& o) { o.joins_list = true; });
    }
    // A template in which a text without tokens names a field of the payload.
    constexpr option or_field_name() const {
        return with([](option& o) { o.takes_field_name = true; });
    }
    constexpr option consumer_only() const {
        return with([](option& o) { o.side = "consumer"; });
    }
    constexpr option publisher_only() const {
        return with([](option& o) { o.side = "publisher"; });
    }
    constexpr option child_consumer() const {
        return with([](option& o) { o.endpoint = "consumer"; });
    }
    constexpr option child_publisher() const {
        return with([](option& o) { o.endpoint = "publisher"; });
    }
    constexpr option child_store() const {
        return with([](option& o) { o.is_store = true; });
    }
    // A name_field whose template names a destination. Values from a message may not contain these separators.
    constexpr option destination(std::string_view level_separators = {}) const {
        return with([&](option& o) { o.is_destination = true, o.separators = level_separators; });
    }
    // Of a destination: a token that is the whole template may be empty or start with `$`.
    constexpr option any_name() const {
        return with([](option& o) { o.takes_any_name = true; });
    }
    // A name_field that holds a URL. Values from a message are percent-encoded and cannot set the scheme, host or port.
    constexpr option url() const {
        return with([](option& o) { o.is_url = true; });
    }
    // A name_field that also takes a list of names.
    constexpr option or_list() const {
        return with([](option& o) { o.takes_list = true; });
    }
    // The option's part in the address of the endpoint, by which the host finds cycles: x-mqb-address in docs/extend/plugin-abi.md.
    constexpr option address(std::string_view role) const {
        return with([&](option& o) { o.address_role = role; });
    }
    // Conditions under which `check` warns about the option, as a JSON array: x-mqb-warnings in docs/extend/plugin-abi.md.
    constexpr option warns(std::string_view rules) const {
        return with([&](option& o) { o.warning_rules = rules; });
    }
    // The value that `mqbridge new route` writes, where that differs from the default.
    constexpr option suggested(std::string_view value) const {
        return with([&](option& o) { o.suggestion = value; });
    }
    // The route's default `send_window` when this option of its output contains a template token.
    constexpr option templated_send_window(std::string_view batches) const {
        return with([&](option& o) { o.send_window = batches; });
    }
    // The members of a schema object for a json_value, such as R"("type":["string","object"])".
    constexpr option schema(std::string_view members) const {
        return with([&](option& o) { o.option_traits::schema = members; });
    }

private:
    template <class Change>
    constexpr option with(Change change) const {
        option copy = *this;
        change(copy);
        return copy;
    }
};

template <class... Options>
struct option_list {
    std::tuple<Options...> all;
    template <class Visit>
    constexpr void each(Visit visit) const {
        std::apply([&](const auto&... one) { (visit(one), ...); }, all);
    }

    // For an option that a base has declared: settings::options().example("url", "localhost:7400").common("tls").
    constexpr option_list example(std::string_view name, std::string_view value) const {
        return changed(name, [&](option_traits& one) { one.example_as_input = one.example_as_output = value; });
    }
    constexpr option_list common(std::string_view name) const {
        return changed(name, [](option_traits& one) { one.is_common = true; });
    }

private:
    template <class Change>
    constexpr option_list changed(std::string_view name, Change change) const {
        option_list copy = *this;
        const bool is_known = std::apply([&](auto&... one) { return ((one.name == name && (change(one), true)) || ...); }, copy.all);
        if (!is_known) throw std::invalid_argument("the list has no option with this name");
        return copy;
    }
};

template <class... Options>
constexpr option_list<Options...> options(const Options&... all) {
    return {{all...}};
}

// One list behind the other: for a configuration that has the options of its base, too.
template <class... First, class... Second>
constexpr option_list<First..., Second...> operator+(const option_list<First...>& first, const option_list<Second...>& second) {
    return {std::tuple_cat(first.all, second.all)};
}

// The configuration of something that has none.
struct no_config {
    static constexpr auto options() { return sdk::options(); }
};

namespace detail {

struct named_unit {
    std::string_view name;
    std::uint64_t factor;
};

// An integer that is followed by one of the units, multiplied by its factor.
constexpr std::optional<std::uint64_t> quantity_of(std::string_view text, std::span<const named_unit> units) noexcept {
    std::uint64_t number = 0;
    std::size_t at = 0;
    for (; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at) {
        const auto digit = static_cast<std::uint64_t>(text[at] - '0');
        if (number > (UINT64_MAX - digit) / 10) return {};
        number = number * 10 + digit;
    }
    if (at == 0) return {};
    std::string_view suffix = text.substr(at);
    while (suffix.starts_with(' ')) suffix.remove_prefix(1);
    for (const named_unit& one : units)
        if (suffix == one.name) return number > UINT64_MAX / one.factor ? std::nullopt : std::optional(number * one.factor);
    return {};
}

// 64, "64", "64k", "64 MiB": k, M, G are powers of 1000, KiB, MiB, GiB of 1024.
constexpr std::optional<std::uint64_t> size_of(std::string_view text) noexcept {
    constexpr named_unit units[] = {{"", 1},          {"k", 1000},      {"M", 1000'000}, {"G", 1000'000'000},
                                    {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}};
    return quantity_of(text, units);
}

// In milliseconds, the largest first.
inline constexpr named_unit time_units[] = {{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}, {"ms", 1}};
// Ten years. A count of nanoseconds can hold it.
inline constexpr std::uint64_t max_duration_ms = 3650 * time_units[0].factor;

// The largest unit of which a duration is a multiple.
constexpr named_unit time_unit_of(std::uint64_t milliseconds) noexcept {
    for (const named_unit& one : time_units)
        if (milliseconds >= one.factor && milliseconds % one.factor == 0) return one;
    return {"s", 1000};
}

// The schema of such a duration has an integer, and the host offers the name without its suffix.
constexpr bool counts_milliseconds(const option_traits& traits) noexcept { return traits.name.ends_with("_ms"); }

template <class T>
concept has_options = requires {
    T::options();
};

// The host tells such a configuration which of its values come from files: broker/secrets.hpp.
template <class T>
concept rereads_secrets = requires(T config) {
    config.secret_files;
};
inline constexpr std::string_view secret_files_key = "x-mqb-secret-files";

template <class T>
struct is_optional : std::false_type {};
template <class T>
struct is_optional<std::optional<T>> : std::true_type {};
template <class T>
struct is_vector : std::false_type {};
template <class T>
struct is_vector<std::vector<T>> : std::true_type {};
template <class T>
struct is_map : std::false_type {};
template <class T>
struct is_map<std::map<std::string, T>> : std::true_type {};
template <class T>
struct is_duration : std::false_type {};
template <class Rep, class Period>
struct is_duration<std::chrono::duration<Rep, Period>> : std::true_type {};
template <class T>
concept holds_duration = is_duration<T>::value || is_duration<typename T::value_type>::value;

// std::string, or a class for which a plugin has specialised write_type. The parser assigns a string to it.
template <class T>
concept takes_text = std::is_assignable_v<T&, const std::string&> && !std::same_as<T, std::string_view>;
// The types of members, apart from containers and structs with options.
template <class T>
concept is_single_value = std::is_arithmetic_v<T> || std::is_enum_v<T> || is_duration<T>::value || takes_text<T> ||
    std::same_as<T, json_value> || std::same_as<T, template_field> || std::same_as<T, child_field>;

}  // namespace detail

}  // namespace mqb::sdk
