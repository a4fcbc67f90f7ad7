// option_surface: writes the keyword x-mqb-surface (docs/extend/plugin-surface.md) from the options and the `about` of a configuration.
#pragma once

#include <mqb/sdk/option.hpp>

#include <concepts>
#include <string_view>
#include <type_traits>

namespace mqb::sdk::detail {

template <class Config>
concept has_about = std::same_as<decltype(Config::about), const about>;

template <class Member>
struct without_optional : std::type_identity<Member> {};
template <class Member>
struct without_optional<std::optional<Member>> : std::type_identity<Member> {};
template <class Option>
using option_value = typename without_optional<typename Option::member_type>::type;

// An option, and the blocks around it.
struct option_path {
    const option_traits& last;
    const option_path* outer = nullptr;
};

// Includes the options of blocks, but not those of lists and maps.
template <class Config, class Visit>
constexpr void visit_options(const Visit& visit, const option_path* outer = nullptr) {
    constexpr auto list = Config::options();
    list.each([&]<class Option>(const Option& one) {
        const option_path path{.last = one, .outer = outer};
        visit(path);
        if constexpr (has_options<option_value<Option>>) visit_options<option_value<Option>>(visit, &path);
    });
}

enum class example_side : std::uint8_t { input, output };

constexpr bool has_side(const option_traits& one, example_side side) noexcept {
    return one.side != (side == example_side::input ? "publisher" : "consumer");
}

constexpr bool has_side(const option_path& path, example_side side) noexcept {
    return has_side(path.last, side) && (path.outer == nullptr || has_side(*path.outer, side));
}

// Empty if the option has none on this side.
constexpr std::string_view example_of(const option_path& path, example_side side) noexcept {
    if (!has_side(path, side)) return {};
    return side == example_side::input ? path.last.example_as_input : path.last.example_as_output;
}

constexpr bool is_marked_for_surface(const option_traits& one) noexcept {
    const bool has_example = !one.example_as_input.empty() || !one.example_as_output.empty();
    return one.is_common || one.is_shorthand || has_example || !one.default_expression.empty();
}

// Whether an example is JSON as it stands. Otherwise it is a string.
template <class Value>
constexpr bool is_json_example(std::string_view text) noexcept {
    if constexpr (std::is_arithmetic_v<Value>)
        return text == "true" || text == "false" || text.find_first_not_of("-.0123456789") == std::string_view::npos;
    else if constexpr (is_vector<Value>::value || is_map<Value>::value || has_options<Value> || std::same_as<Value, json_value> ||
                       std::same_as<Value, child_field>)
        return text.starts_with('{') || text.starts_with('[');
    else
        return false;
}

template <class Config, class Test>
constexpr bool any_option(const Test& test, const option_path* outer = nullptr) {
    bool is_found = false;
    visit_options<Config>([&](const option_path& path) { is_found = is_found || test(path); }, outer);
    return is_found;
}

template <class Config>
constexpr bool declares_surface() {
    return has_about<Config> || any_option<Config>([](const option_path& path) { return is_marked_for_surface(path.last); });
}

// `Writer` is a schema_writer.
template <class Config, class Writer>
class surface_writer {
public:
    constexpr explicit surface_writer(Writer& out) noexcept : out_(out) {}

    constexpr void write() {
        out_.put(R"("x-mqb-surface":{)");
        write_common();
        write_examples();
        write_rules();
        write_shorthand();
        if constexpr (has_about<Config>) write_about(Config::about);
        out_.put('}');
    }

private:
    constexpr void separate(bool& is_first) {
        if (!is_first) out_.put(',');
        is_first = false;
    }

    constexpr void write_key(std::string_view name) {
        out_.quoted(name);
        out_.put(':');
    }

    constexpr void write_dotted(const option_path& path) {
        if (path.outer != nullptr) {
            write_dotted(*path.outer);
            out_.put('.');
        }
        out_.escaped(path.last.name);
    }

    constexpr void write_name(const option_path& path) {
        out_.put('"');
        write_dotted(path);
        out_.put('"');
    }

    constexpr void write_common() {
        out_.put(R"("common":[)");
        bool is_first = true;
        visit_options<Config>([&](const option_path& path) {
            if (!is_marked_for_surface(path.last) && !(path.last.is_required && path.outer == nullptr)) return;
            separate(is_first);
            write_name(path);
        });
        out_.put(']');
    }

    constexpr void write_examples() {
        const auto differs = [](const option_path& path) {
            return example_of(path, example_side::input) != example_of(path, example_side::output);
        };
        const auto has_example = [](const option_path& path) { return !example_of(path, example_side::input).empty(); };
        const auto is_required = [](const option_path& path) { return path.last.is_required && path.outer == nullptr; };
        if (any_option<Config>(differs)) {
            out_.put(R"(,"examples":[{"side":"input","options":)");
            write_example<Config>(example_side::input, nullptr);
            out_.put(R"(},{"side":"output","options":)");
            write_example<Config>(example_side::output, nullptr);
            out_.put("}]");
        } else if (any_option<Config>(has_example) || !any_option<Config>(is_required)) {
            out_.put(R"(,"examples":[{"options":)");
            write_example<Config>(example_side::input, nullptr);
            out_.put("}]");
        }
    }

    template <class Block>
    constexpr void write_example(example_side side, const option_path* outer) {
        out_.put('{');
        bool is_first = true;
        constexpr auto list = Block::options();
        list.each([&]<class Option>(const Option& one) {
            write_example_of<option_value<Option>>({.last = one, .outer = outer}, side, is_first);
        });
        out_.put('}');
    }

    template <class Value>
    constexpr void write_example_of(const option_path& path, example_side side, bool& is_first) {
        if (const std::string_view text = example_of(path, side); !text.empty()) {
            separate(is_first);
            write_key(path.last.name);
            if (is_json_example<Value>(text))
                out_.put(text);
            else
                out_.quoted(text);
        } else if constexpr (has_options<Value>) {
            if (!any_option<Value>([&](const option_path& inner) { return !example_of(inner, side).empty(); }, &path)) return;
            separate(is_first);
            write_key(path.last.name);
            write_example<Value>(side, &path);
        }
    }

    constexpr void write_default_rule(const option_path& path) {
        const std::string_view expression = path.last.default_expression;
        out_.put(R"({"option":)");
        write_name(path);
        out_.put(R"(,"expression":)");
        out_.quoted(expression);
        const bool reads_name = expression.contains("route.name") || expression.contains("place.reader");
        if (reads_name && !expression.contains("route.named")) out_.put(R"(,"needs_route_name":true)");
        out_.put(R"(,"replaces_null":true})");
    }

    constexpr void write_rules() {
        out_.put(R"(,"rules":[)");
        bool is_first = true;
        visit_options<Config>([&](const option_path& path) {
            if (path.last.default_expression.empty()) return;
            separate(is_first);
            write_default_rule(path);
        });
        if constexpr (has_about<Config>) {
            for (const std::string_view rule : Config::about.rules()) {
                separate(is_first);
                out_.put(rule);
            }
        }
        out_.put(']');
    }

    constexpr void write_shorthand() {
        visit_options<Config>([&](const option_path& path) {
            if (!path.last.is_shorthand || path.outer != nullptr) return;
            out_.put(R"(,"shorthand":)");
            write_name(path);
        });
    }

    constexpr void write_about(const about& component) {
        out_.put(R"(,"summary":)");
        out_.quoted(component.summary());
        for (const about::surface_key& key : component.keys()) {
            out_.put(',');
            write_key(key.name);
            out_.put(key.json);
        }
    }

    Writer& out_;
};

}  // namespace mqb::sdk::detail
