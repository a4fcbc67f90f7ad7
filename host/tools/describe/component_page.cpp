#include "host/tools/describe/component_page.hpp"

#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/resolver.hpp"
#include "host/tools/describe/examples.hpp"
#include "host/tools/describe/option_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::string_view route_page_start =
    R"text(route: reads messages from an input, passes them through steps, and writes them to an output.

routes:
  large_orders:
    input:
      file: {path: orders.jsonl}
    steps:
      - filter: total >= 100 and status == "paid"
      - transform: '{id: id, customer: lower(customer.name), source: meta.source ?? "shop"}'
      - retry: {max_attempts: 5}
    output:
      file: {path: "${OUT_DIR:-.}/large-${payload:source}.jsonl"}
)text";

constexpr std::string_view route_page_end = R"text(
Beside `routes`:
  state_dir     The directory for dead letters and saved positions.
  log           Such as {level: debug, format: json}.
  metrics_addr  The address that serves metrics, health checks and the live page, such as 127.0.0.1:9090.
  endpoints     Endpoints by name, which a route uses as `ref: NAME`.
  tests         Test cases for `mqbridge test`; `mqbridge new route` writes one.

Values:
  duration, size  A number with a unit: 500ms, 5s, 10m, 2h, 7d; 64kB, 10MB, 1GiB.
  variable        ${NAME}, ${NAME:-default} and ${file:/path} are replaced when the file is loaded.
  template        ${payload:a.b}, ${metadata:key} and ${expr:lower(a)} are replaced for each message.
  expression      a.b[0] is a payload field, $root the JSON payload, $text any payload as text, and meta["key"] metadata.
                  Text: contains($text, "a"), lower(s), upper(s), trim(s), split(s, ","), replace(s, "a", "b"), matches(s, "^a").
                  Values: number(s), string(n), round(n, 2), parseJson(s), parseDate(s, "%d.%m.%Y"), formatDate(now(), "%Y-%m-%d").
                  Collections: merge($root, {a: 1}), omit($root, ["a"]), len(a), filter(a, #.n > 0), sum(map(a, #.n)).
                  `mqbridge eval` tries an expression.
  store           A URL such as redis://localhost. `mqbridge plugins` lists the schemes.

The route's name identifies its saved position. An input or an output can have `steps` of its own beside its type.
For several outputs, use `fanout` or `switch`. `mqbridge plugins` lists the endpoints and steps.
)text";

// Finds the default of an option by resolving the example without it, so that it is the one that the loader gives.
class example_defaults {
public:
    example_defaults(const component_page& page, const boost::json::value* example, core::side side) : page_(page), side_(side) {
        if (example && example->is_object()) example_ = *config::node_of_json(*example, {});
        if (page.place == component_place::standard_stream) config::put_entry(example_, "path", {{}, {}, config::scalar_node("-", {})});
        route_.definition.name = "route_name";
        resolver_.start_route(&route_);
    }

    void apply(option_row& row) {
        const std::vector<config::surface_rule>& rules = page_.options->appearance->rules;
        const auto rule = std::ranges::find_if(rules, [&](const config::surface_rule& each) { return decides_default(each, row); });
        if (rule == rules.end()) return;
        row.has_varying_default = rule->condition || rule->expression;
        config::node_ptr value = resolved_value(row);
        // Such a rule applies wherever the option has an effect, as for the options of CSV.
        if (!value && rule->description.empty() && !rule->value.is_null()) value = config::node_of_json(rule->value, {});
        if (value) {
            row.option.value.standard = row.option.spelling_of(*value);
            row.is_required = false;
            row.has_default_by_rule = row.option.value.standard.has_value();
        } else if (has_error_at(row.name)) {
            row.is_required = true;
        }
        std::string& description = row.option.value.description;
        if (!rule->description.empty()) description += ' ' + rule->description;
    }

private:
    [[nodiscard]] bool decides_default(const config::surface_rule& rule, const option_row& row) const {
        const bool fills = rule.what == config::surface_rule::action::set_default || rule.what == config::surface_rule::action::ask;
        return fills && (rule.sides & side_) != 0 && rule.option == row.own_name;
    }

    config::node_ptr resolved_value(const option_row& row) {
        auto options = std::make_shared<config::node>(example_);
        config::erase_entry(*options, row.own_name);
        config::erase_entry(*options, row.name);
        for (const config::common_name& name : page_.options->appearance->names)
            if (name.option == row.own_name) config::erase_entry(*options, name.name);
        config::typed_config component{page_.type, {}, options, ""};
        found_ = {};
        resolver_.resolve(component, page_.schema_text, side_);
        const config::entry* const option = config::find_entry(*component.config, row.own_name);
        return option ? option->value : nullptr;
    }

    [[nodiscard]] bool has_error_at(const std::string& name) const {
        return std::ranges::any_of(found_.sorted(),
                                   [&](const config::finding& each) { return each.how == config::severity::error && each.path == name; });
    }

    const component_page& page_;
    core::side side_;
    config::node example_;
    config::route_shape route_;
    config::known_types no_types_;
    config::references no_references_;
    config::findings found_;
    config::resolver resolver_{no_types_, no_references_, found_};
};

std::string placed_example(const component_page& page, const boost::json::value* example, std::uint32_t sides) {
    std::string text = sides == core::consumer_side ? "\ninput:\n" : "\noutput:\n";
    std::string prefix = "  ";
    if (page.place == component_place::route_step) {
        text = "\nsteps:\n";
        prefix = "  - ";
    } else if (page.place == component_place::endpoint_step) {
        text += "  steps:\n";
        prefix = "    - ";
    }
    return example ? text + example_yaml(prefix, page.type, *example) : text;
}

std::string page_section(const component_page& page, std::uint32_t sides) {
    static const boost::json::value no_options = boost::json::object{};
    const bool is_stream = page.place == component_place::standard_stream;
    const boost::json::value* const example = is_stream ? &no_options : find_example(*page.options, page.type, sides);
    std::vector<option_row> rows = option_rows(*page.options, sides);
    std::vector<std::string> common = page.options->appearance->common;
    if (is_stream) {
        std::erase_if(rows, [](const option_row& row) { return row.name == "path"; });
        common = {"format", "csv", "compression"};
    }
    if (page.shows_all) common.clear();
    example_defaults defaults{page, example, sides == core::publisher_side ? core::publisher_side : core::consumer_side};
    for (option_row& row : rows) defaults.apply(row);
    return placed_example(page, example, sides) + option_table(std::move(rows), common, sides);
}

}  // namespace

std::string component_page_text(const component_page& page) {
    component_page placed = page;
    const bool examples_differ =
        find_example(*page.options, page.type, core::consumer_side) != find_example(*page.options, page.type, core::publisher_side);
    if (page.place == component_place::route_step && examples_differ) placed.place = component_place::endpoint_step;
    std::string text;
    if (placed.place == component_place::route_step || page.sides != 3)
        text = page_section(placed, page.sides);
    else
        text = page_section(placed, core::consumer_side) + page_section(placed, core::publisher_side);
    if (const std::string& option = page.options->appearance->shorthand; !option.empty())
        text += fmt::format("\nA single value in place of the map sets `{}`.\n", option);
    return text + "\n`mqbridge describe route` shows a whole file.\n";
}

std::string route_page_text(bool shows_all) {
    std::vector<option_row> rows = option_rows(config::route_schema(), 3);
    option_row& output = *std::ranges::find(rows, "output", &option_row::name);
    output.is_required = true;
    std::vector<std::string> common{
        "input",        "steps", "output", "require", "concurrency", "order_by", "batch_size", "on_error", "dead_letters.endpoint",
        "exit_on_empty"};
    if (shows_all) common.clear();
    return fmt::format("{}{}{}", route_page_start, option_table(std::move(rows), common, 3), route_page_end);
}

}  // namespace mqb::host
