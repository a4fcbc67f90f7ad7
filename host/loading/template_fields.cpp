// Where a configuration holds templates: they are compiled, and numbers stand for them in what the plugin gets.
#include "core/expressions/code.hpp"
#include "core/expressions/json_document.hpp"
#include "core/expressions/json_text.hpp"
#include "core/schema/component_description.hpp"
#include "core/templates/expression_token.hpp"
#include "core/templates/renderer.hpp"
#include "host/loading/host_object.hpp"
#include "host/loading/services.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace mqb::loading {

namespace {

namespace json = boost::json;
using core::expressions::json_document;
using core::expressions::value;

struct numbered_template {
    core::templates::text_template text;
    bool accepts_null = false;
};
using templates_list = std::vector<numbered_template>;

struct template_field {
    std::uint32_t place;            // in the document
    std::string_view kind;          // "path", "url", "json", "optional", "expressions", or empty
    const json::value* separators;  // null: it names no destination
    bool takes_any_name;
};

class search {
public:
    explicit search(const json_document& in) : in_(in) {}

    void look(const json::value& schema, std::uint32_t place) {
        if (!schema.is_object()) return;
        const json::object& s = schema.get_object();
        const value v = in_.at(place);
        if (const json::value* mark = s.if_contains("x-mqb-template"); mark && is_set(*mark) && v.is_text())
            found.push_back({place, mark->is_string() ? mark->get_string().c_str() : "", s.if_contains("x-mqb-separators"),
                             has_mark(s, "x-mqb-any-name")});
        if (has_mark(s, "x-mqb-expressions") && v.is_text()) found.push_back({place, "expressions", nullptr, false});
        if (const json::value* items = s.if_contains("items"); items && v.is_list())
            in_.each_element(place, [&](std::uint32_t item) { look(*items, item); });
        if (!v.is_object()) return;
        const json::value* properties = s.if_contains("properties");
        const json::value* others = s.if_contains("additionalProperties");
        in_.each_member(place, [&](std::uint32_t key, std::uint32_t member) {
            const std::string name = text_of(in_.at(key));
            const json::value* known = properties && properties->is_object() ? properties->get_object().if_contains(name) : nullptr;
            if (!known) known = others;
            if (known) look(*known, member);
        });
    }
    [[nodiscard]] static std::string text_of(const value& v) {
        std::string out{v.view()};
        if (v.what == core::expressions::kind::raw_text) out.resize(core::expressions::unescape(v.view(), out.data()));
        return out;
    }

    std::vector<template_field> found;  // in the order of the document

private:
    [[nodiscard]] static bool is_set(const json::value& mark) { return !mark.is_null() && !(mark.is_bool() && !mark.get_bool()); }
    [[nodiscard]] static bool has_mark(const json::object& schema, const char* keyword) {
        const json::value* mark = schema.if_contains(keyword);
        return mark && is_set(*mark);
    }
    const json_document& in_;
};

// One for each thread that renders.
struct workplace {
    core::templates::renderer by;
    std::string text;
};

workplace& thread_workplace() {
    thread_local workplace here;
    return here;
}

core::status render(const templates_list& all, std::uint32_t number, const core::message& m, std::span<char> room, std::size_t& size) {
    constexpr std::size_t most_kept = 1u << 20;
    size = 0;
    if (number >= all.size()) return core::status::rejected;
    workplace& here = thread_workplace();
    if (here.text.capacity() > most_kept) here.text = {};
    here.text.clear();
    const auto result = here.by.append(here.text, all[number].text, m);
    if (all[number].accepts_null ? result.has_failed() : !result.is_whole()) {
        const std::string why = core::templates::why_not(all[number].text, result);
        if (why.size() < room.size()) size = why.copy(room.data(), why.size());
        return core::status::rejected;
    }
    size = here.text.size();
    if (size > room.size()) return core::status::retry;
    std::ranges::copy(here.text, room.begin());
    return core::status::ok;
}

// For a plugin that reads the other tokens itself: replaces each `${expr:…}` with `${expr#N}`, where template N gives its value as JSON.
core::result<std::string> number_expressions(std::string_view text, templates_list& templates) {
    std::string numbered;
    while (!text.empty()) {
        if (!core::templates::starts_expression_token(text)) {
            numbered += text.front();
            text.remove_prefix(1);
            continue;
        }
        const std::string_view token = text.substr(0, std::min(core::templates::token_end(text), text.size()) + 1);
        auto compiled = core::templates::compile(token, core::templates::escaping::json);
        if (!compiled)
            return core::failure{core::status::bad_config, compiled.error().text, core::expressions::excerpt(token, compiled.error())};
        if (compiled->internal().parts.front().through != core::templates::token_filter::none)
            return core::failure{core::status::bad_config,
                                 std::string{token} + " cannot have a filter here; use a function such as base64()"};
        numbered += "${expr#" + std::to_string(templates.size()) + '}';
        templates.push_back({std::move(*compiled), true});
        text.remove_prefix(token.size());
    }
    return numbered;
}

bool reads_payload(const core::templates::template_part& part) {
    using core::templates::token_source;
    if (part.expression) return part.expression->internal().reads_payload;
    return part.from == token_source::payload_field || part.from == token_source::message_payload;
}

}  // namespace

std::string_view take_template_warning() {
    const core::expressions::mistake* warning = thread_workplace().by.take_warning();
    return warning ? std::string_view{warning->text} : std::string_view{};
}

core::result<prepared_config> prepare_templates(std::string_view schema, std::string_view config) {
    if (schema.find("x-mqb-template") == schema.npos && schema.find("x-mqb-expressions") == schema.npos)
        return prepared_config{std::string{config}, {}};
    const json::value& s = core::description_of(schema).schema;
    if (s.is_null()) return core::failure{core::status::bad_config, "its schema is not valid JSON"};
    json_document document;
    if (!document.read(config).empty()) return core::failure{core::status::bad_config, "its configuration is not valid JSON"};
    search fields{document};
    fields.look(s, 0);
    prepared_config out;
    auto all = std::make_shared<templates_list>();
    std::size_t done = 0;
    const bool is_clock_driven = schema.find("x-mqb-clock-driven") != schema.npos;
    for (const template_field& f : fields.found) {
        const std::string text = search::text_of(document.at(f.place));
        const std::string_view raw = document.raw(f.place);
        const auto begin = static_cast<std::size_t>(raw.data() - config.data());
        out.json += config.substr(done, begin - done);
        done = begin + raw.size();
        if (f.kind == "expressions") {
            const auto numbered = number_expressions(text, *all);
            if (!numbered) return numbered.error();
            core::expressions::append_json(out.json, *numbered);
            continue;
        }
        const std::string_view escaping = is_clock_driven && core::templates::starts_as_json(text) ? "json" : f.kind;
        auto made = f.separators && f.separators->is_string()
                        ? core::templates::compile_destination(text, f.separators->get_string().c_str(), f.takes_any_name)
                        : core::templates::compile(text, core::templates::escaping_named(escaping));
        if (!made) return core::failure{core::status::bad_config, made.error().text, core::expressions::excerpt(text, made.error())};
        if (is_clock_driven && std::ranges::any_of(made->internal().parts, reads_payload))
            return core::failure{core::status::bad_config,
                                 "a template of this input has no payload to read; use ${metadata:…} or ${gen:…}"};
        if ((f.kind == "path" || f.kind == "url" || f.kind == "optional") && made->is_constant()) {
            core::expressions::append_json(out.json, made->constant());
        } else {
            out.json += std::to_string(all->size());
            all->push_back({std::move(*made)});
        }
    }
    out.json += config.substr(done);
    if (!all->empty())
        out.render = [all](std::uint32_t number, const core::message& m, std::span<char> room, std::size_t& size) {
            return render(*all, number, m, room, size);
        };
    return out;
}

}  // namespace mqb::loading
