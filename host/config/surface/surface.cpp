#include "host/config/surface/surface.hpp"

#include "core/nested.hpp"
#include "host/config/surface/shared_rules.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <stdexcept>

namespace mqb::config {

namespace {

using core::expressions::purpose;

[[noreturn]] void refuse_surface(const std::string& problem) { throw std::runtime_error("x-mqb-surface: " + problem); }

std::string plain_text(const boost::json::value& value) {
    return value.is_string() ? std::string{value.get_string()} : boost::json::serialize(value);
}

// Unknown keys are ignored, so that a plugin for a later host still loads.
class keyword_reader {
public:
    explicit keyword_reader(const boost::json::value& keywords, const boost::json::value* terms = nullptr)
        : keywords_(keywords.as_object()), terms_(terms) {}

    [[nodiscard]] const boost::json::value* find(std::string_view key) const { return keywords_.if_contains(key); }
    [[nodiscard]] std::string text(std::string_view key) const { return find(key) ? plain_text(*find(key)) : std::string{}; }
    [[nodiscard]] bool flag(std::string_view key) const { return find(key) && find(key)->as_bool(); }

    [[nodiscard]] const boost::json::array& list(std::string_view key) const {
        static const boost::json::array none;
        return find(key) ? find(key)->as_array() : none;
    }

    [[nodiscard]] std::vector<std::string> texts(std::string_view key) const {
        std::vector<std::string> items;
        for (const boost::json::value& item : list(key)) items.push_back(plain_text(item));
        return items;
    }

    [[nodiscard]] std::uint32_t sides() const {
        const std::string side = text("side");
        if (side.empty()) return 3;
        if (side != "input" && side != "output") refuse_surface("a side must be input or output");
        return side == "input" ? 1 : 2;
    }

    [[nodiscard]] optional_expression expression(std::string_view key, purpose use = purpose::transform) const {
        if (!find(key)) return std::nullopt;
        // An option may have several types, so a rule compares them without failing.
        const std::string source = "asText(" + with_terms(text(key)) + "\n)";
        const auto compiled = core::expressions::compile(source, use, core::expressions::digest_check::at_evaluation);
        if (!compiled) refuse_surface(text(key) + ": " + compiled.error().text);
        return *compiled;
    }

private:
    // A term can use those before it.
    [[nodiscard]] std::string with_terms(std::string source) const {
        if (!terms_) return source;
        const boost::json::object& terms = terms_->as_object();
        for (std::size_t count = terms.size(); count > 0; --count) {
            const boost::json::key_value_pair& term = terms.begin()[count - 1];
            const std::string token = '<' + std::string{term.key()} + '>';
            const std::string meaning = '(' + plain_text(term.value()) + ')';
            for (std::size_t at = source.find(token); at != std::string::npos; at = source.find(token, at + meaning.size()))
                source.replace(at, token.size(), meaning);
        }
        return source;
    }

    const boost::json::object& keywords_;
    const boost::json::value* terms_;
};

std::uint32_t sides_of_option(const schema& options, const std::string& name) {
    const property* const option = find_dotted(options, name);
    if (!option) refuse_surface("there is no option " + name);
    return option->what.sides & options.find(name.substr(0, name.find('.')))->what.sides;
}

common_name read_name(const keyword_reader& from, const schema& options) {
    common_name name{from.text("name"), from.text("option"), from.sides()};
    if (!name.option.empty()) name.sides &= sides_of_option(options, name.option);
    name.joins_list = from.flag("list");
    name.replaces = options.find(name.option) != nullptr && !name.joins_list && !from.flag("keeps");
    if (from.find("unit")) name.unit_ms = from.text("unit") == "s" ? 1000 : 1;
    if (const boost::json::value* const values = from.find("values"))
        for (const auto& pair : values->as_object()) name.values.emplace_back(pair.key(), plain_text(pair.value()));
    name.to_own = from.expression("to");
    name.from_own = from.expression("from");
    name.conflicts = from.texts("conflicts");
    name.hint = from.text("hint");
    name.description = from.text("description");
    if (from.find("schema")) {
        const auto read = read_schema(from.text("schema"));
        if (!read) refuse_surface(name.name + ": " + read.error().text);
        name.value_schema = *read;
    }
    if (name.option.empty() && !name.value_schema) refuse_surface(name.name + " needs an option or a schema");
    return name;
}

void read_action(const keyword_reader& from, surface_rule& rule) {
    using action = surface_rule::action;
    for (const auto& [key, what] :
         {std::pair{"ask", action::ask}, {"error", action::error}, {"warning", action::warning}, {"fact", action::fact}}) {
        if (!from.find(key)) continue;
        rule.what = what;
        rule.text = from.text(key);
        return;
    }
    if (from.find("position")) {
        rule.what = action::position;
        rule.expression = from.expression("position");
        return;
    }
    rule.expression = from.expression("expression");
    if (from.find("value")) rule.value = *from.find("value");
    if (rule.option.empty() || (!rule.expression && rule.value.is_null())) refuse_surface("a default needs an option and a value");
}

void note_sources(const optional_expression& expression, surface_rule& rule) {
    if (!expression) return;
    for (const std::string& path : expression->payload_paths()) {
        rule.sources.push_back(path.substr(0, path.find_first_of(".[")));
        rule.is_about_replicas = rule.is_about_replicas || path == "route.replicated";
        for (const std::string_view fact :
             {"route.input", "route.output", "route.steps", "route.reads_source", "route.ordered", "route.repeatable"})
            rule.reads_route = rule.reads_route || path.starts_with(fact);
    }
}

// The facts of the input are known before those of the output.
bool reads_only_earlier_facts(const surface_rule& rule) {
    if (rule.sides != core::publisher_side || !rule.condition) return false;
    const auto is_known = [](const std::string& path) { return path == "route.input" || !path.starts_with("route."); };
    return std::ranges::all_of(rule.condition->payload_paths(), is_known);
}

surface_rule read_surface_rule(const keyword_reader& from, const schema& options, const surface& names) {
    surface_rule rule;
    rule.option = from.text("option");
    rule.sides = from.sides();
    const common_name* const name = names.find(rule.option, rule.sides);
    if (name && name->option.empty())
        rule.sides &= name->sides;
    else if (!rule.option.empty())
        rule.sides &= sides_of_option(options, rule.option);
    rule.condition = from.expression("when", purpose::filter);
    rule.description = from.text("description");
    rule.needs_route_name = from.flag("needs_route_name");
    rule.replaces_null = from.flag("replaces_null");
    read_action(from, rule);
    note_sources(rule.condition, rule);
    note_sources(rule.expression, rule);
    for (const std::string& source : rule.sources)
        if (source != "route" && source != "place" && source != "$root" && !options.find(source) && !names.find(source, 3))
            refuse_surface("a rule reads the unknown option " + source);
    if (rule.what == surface_rule::action::fact && rule.reads_route && !reads_only_earlier_facts(rule))
        refuse_surface("the fact " + rule.text + " depends on other facts");
    return rule;
}

// A released plugin can have rules for edition 1.
bool is_retired_rule(const keyword_reader& rule) { return rule.text("edition") == "1"; }

surface read_declared(const keyword_reader& from, const schema& options) {
    surface result;
    result.is_declared = true;
    result.summary = from.text("summary");
    result.shorthand = from.text("shorthand");
    result.common = from.texts("common");
    result.link = from.expression("link");
    if (const boost::json::value* const wildcards = from.find("wildcards")) {
        for (const auto& option : wildcards->as_object()) {
            const keyword_reader syntax{option.value()};
            const std::string separator = syntax.text("separator");
            if (separator.size() != 1) refuse_surface("the separator of wildcards must be one character");
            result.wildcards.emplace_back(option.key(), separator.front(), syntax.text("level"), syntax.text("rest"));
        }
    }
    for (const boost::json::value& item : from.list("examples")) {
        const keyword_reader example{item};
        result.examples.push_back({example.sides(), example.texts("types"), item.at("options")});
    }
    for (const boost::json::value& item : from.list("names")) result.names.push_back(read_name(keyword_reader{item}, options));
    add_vocabulary(options, result.names);
    const auto add_rules = [&](const boost::json::array& rules) {
        for (const boost::json::value& item : rules) {
            const keyword_reader rule{item, from.find("terms")};
            if (!is_retired_rule(rule)) result.rules.push_back(read_surface_rule(rule, options, result));
        }
    };
    static const boost::json::value shared = boost::json::parse(shared_rules);
    for (const auto& group : shared.as_object())
        if (options.find(group.key())) add_rules(group.value().as_array());
    add_rules(from.list("rules"));
    return result;
}

}  // namespace

const common_name* surface::find(std::string_view name, std::uint32_t side) const noexcept {
    const auto found = std::ranges::find_if(names, [&](const common_name& each) { return each.name == name && (each.sides & side) != 0; });
    return found == names.end() ? nullptr : &*found;
}

std::shared_ptr<const surface> read_surface(const boost::json::object& keywords, const schema& options) {
    if (const boost::json::value* const declared = keywords.if_contains("x-mqb-surface"))
        return std::make_shared<const surface>(read_declared(keyword_reader{*declared}, options));
    surface result;
    add_vocabulary(options, result.names);
    return result.names.empty() ? nullptr : std::make_shared<const surface>(std::move(result));
}

const property* find_dotted(const schema& options, std::string_view name) noexcept {
    const std::size_t dot = name.find('.');
    const property* const first = options.find(name.substr(0, dot));
    return first && dot != std::string_view::npos ? find_dotted(first->what, name.substr(dot + 1)) : first;
}

}  // namespace mqb::config
