#include "host/server/plans/placeholders.hpp"

#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/absent_values.hpp"
#include "host/config/duration.hpp"
#include "host/config/surface/surface.hpp"
#include "host/server/plans/local_files.hpp"
#include "host/server/plans/option_place.hpp"

#include <mqb/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace mqb::host {

namespace {

using placeholder_list = std::vector<std::string>;

// The values that differ between variables, so that two of them do not seem to name the same file or server.
struct distinct_texts {
    std::string word;
    std::string number;  // valid as a port
    std::string host;
};

std::vector<std::string> example_values(const option_place& place) {
    std::vector<std::string> values;
    if (place.component == nullptr || !place.component->appearance) return values;
    for (const config::surface_example& example : place.component->appearance->examples) {
        if (!example.types.empty() && !std::ranges::contains(example.types, place.type)) continue;
        std::string value = core::lenient::text(example.options, place.key);
        if (!value.empty() && !std::ranges::contains(values, value)) values.push_back(std::move(value));
    }
    return values;
}

placeholder_list typed_placeholders(const config::schema& option) {
    placeholder_list values;
    if (option.standard) {
        const boost::json::value standard = core::lenient::parse(*option.standard);
        if (option.duration_step_ms != 0 && standard.is_int64())
            values.push_back(config::duration_spelling(standard.get_int64()));
        else if (!standard.is_null())
            values.push_back(standard.is_string() ? std::string{standard.get_string()} : *option.standard);
    }
    values.append_range(option.choices);
    if (option.takes(config::is_bool)) values.insert(values.end(), {"true", "false"});
    if (option.duration_step_ms != 0)
        values.insert(values.end(), {"1m", "1s"});
    else if (option.takes(config::is_integer | config::is_number))
        values.push_back(fmt::format("{}", std::max(option.minimum.value_or(1), 1.0)));
    return values;
}

// For the settings of the host that have no schema, and that no general placeholder suits. Empty for any other path.
placeholder_list setting_placeholders(std::string_view path, const distinct_texts& own) {
    if (path == "state.url") return {"postgres://" + own.host + '/' + own.word};
    if (path == "log.level") return {"info"};
    if (path == "log.format") return {"human"};
    if (path == "memory_limit") return {"none"};
    return {};
}

// What the option's schema and its component's examples suggest.
placeholder_list suggested_placeholders(const option_place& place, const config::absent_use& use, const distinct_texts& own) {
    if (!use.before.empty()) return {use.before.ends_with(':') ? own.number : own.word};
    if (placeholder_list of_setting = setting_placeholders(use.path, own); !of_setting.empty()) return of_setting;
    const config::schema* const option = place.option;
    if (option != nullptr && (!option->takes(config::is_string) || !option->choices.empty() || option->duration_step_ms != 0))
        return typed_placeholders(*option);
    const std::vector<std::string> examples = example_values(place);
    // A stand-in has no examples and accepts any text, but its mock renders only a URL that has a scheme.
    if (examples.empty() && place.key == "url") return {"https://" + own.host, own.word};
    placeholder_list urls;
    placeholder_list others{own.word};
    for (const std::string& example : examples) {
        const std::size_t scheme_end = example.find("://");
        if (scheme_end == std::string::npos) {
            others.push_back(example.contains(':') ? example : own.word + std::filesystem::path{example}.extension().string());
            continue;
        }
        const std::string origin = example.substr(0, scheme_end + 3) + own.host;
        urls.push_back(origin + example.substr(std::min(example.find('/', scheme_end + 3), example.size())));
        urls.push_back(origin + ':' + own.number);
    }
    urls.append_range(others);
    return urls;
}

placeholder_list general_placeholders(const distinct_texts& own) {
    const std::string key_of_32_bytes = fmt::format("{:A<43}=", own.number);  // in base64
    return {own.word, own.number, "1", "1m", "true", "https://" + own.host, "127.0.0.1:" + own.number, key_of_32_bytes, "00ff", "{}"};
}

std::string_view last_key_of(std::string_view path) { return path.substr(path.rfind('.') + 1); }

// Tries the placeholders for one absent value in turn. If each causes findings, it returns to the one with the fewest.
class placeholder_search {
public:
    placeholder_search(config::absent_value& value, std::size_t index, const config::known_types& types) : value_(value) {
        constexpr std::size_t first_port = 20'000;
        const std::string number = std::to_string(first_port + index % first_port);
        own_ = {value.placeholder, number, "unset-" + number};
        for (const config::absent_use& use : value.uses) {
            const option_place place = locate_option(use.path, types);
            if (!place.component_path.empty()) components_.insert(place.component_path);
            add(suggested_placeholders(place, use, own_));
        }
        suggested_ = candidates_.size();
        add(general_placeholders(own_));
        value_.placeholder = candidates_.front();
    }

    // Returns whether the placeholder has changed.
    bool advance(const std::vector<config::finding>& findings) {
        if (is_exhausted_) return false;
        std::size_t own = 0;
        std::size_t nearby = 0;
        for (const config::finding& found : findings) {
            const bool is_error = found.how == config::severity::error;
            if (is_about_value(found))
                own += is_error ? 100 : 1;
            else if (is_error && is_about_component(found))
                nearby += 10;
        }
        // An error elsewhere in the component can follow from a valid value, so only the other valid ones are tried for it.
        if (own == 0 && (nearby == 0 || current_ >= suggested_)) return false;
        if (own + nearby < lowest_cost_) {
            lowest_cost_ = own + nearby;
            best_ = current_;
        }
        const std::size_t previous = current_++;
        is_exhausted_ = current_ >= (own == 0 ? suggested_ : candidates_.size());
        if (is_exhausted_) current_ = best_;
        value_.placeholder = candidates_[current_];
        return current_ != previous;
    }

private:
    void add(const placeholder_list& more) {
        for (const std::string& text : more)
            if (!std::ranges::contains(candidates_, text)) candidates_.push_back(text);
    }

    // A shared part has another path where it is used, but keeps its line.
    [[nodiscard]] bool is_about_value(const config::finding& found) const {
        const auto is_there = [&](const config::absent_use& use) {
            if (config::joined(found.path, found.text).starts_with(use.path + ':')) return true;  // a plugin's text names the option
            return found.path == use.path || (found.at.line == use.at.line && last_key_of(found.path) == last_key_of(use.path));
        };
        return std::ranges::any_of(value_.uses, is_there) || found.text.contains('"' + value_.placeholder + "\" is not");
    }

    [[nodiscard]] bool is_about_component(const config::finding& found) const {
        return std::ranges::any_of(components_, [&](const std::string& path) { return found.path.starts_with(path); });
    }

    config::absent_value& value_;
    distinct_texts own_;
    std::set<std::string> components_;
    placeholder_list candidates_;
    std::size_t suggested_ = 0;  // the number of candidates before the general ones
    std::size_t current_ = 0;
    std::size_t best_ = 0;
    std::size_t lowest_cost_ = SIZE_MAX;
    bool is_exhausted_ = false;
};

loaded_routes load_again(const std::function<loaded_routes()>& load, config::absent_values& absent) {
    for (auto& [name, value] : absent.all()) value.uses.clear();
    return load();
}

loaded_routes search_placeholders(const std::function<loaded_routes()>& load, config::absent_values& absent,
                                  const config::known_types& types) {
    constexpr int max_loads = 40;
    std::vector<placeholder_search> searches;
    for (auto& [name, value] : absent.all())
        if (!value.is_required) searches.emplace_back(value, searches.size(), types);
    for (int loads = 1;; ++loads) {
        loaded_routes loaded = load_again(load, absent);
        const std::vector<config::finding> findings = loaded.found.sorted();
        bool has_changed = false;
        for (placeholder_search& search : searches) has_changed |= search.advance(findings);
        if (!has_changed || loads == max_loads) return loaded;
    }
}

std::string placeholder_note(const std::map<std::string, config::absent_value>& absent) {
    std::string names;
    for (const auto& [name, value] : absent) {
        if (!names.empty()) names += ", ";
        names += value.is_in_password ? "a variable in a password" : "${" + name + '}';
    }
    return "note: checked with placeholders for " + names;
}

bool is_stand_in(const config::schema& endpoint) noexcept { return endpoint.takes_others && endpoint.properties.empty(); }

// These parts stand beside the settings of the host, but routes use them.
bool is_shared_with_routes(std::string_view path) noexcept {
    return path.starts_with("env_vars.") || path.starts_with("envVars.") || path.starts_with("step_lists.") || path.contains(".steps[");
}

bool is_mocked_use(const config::absent_use& use, const config::known_types& types) {
    const option_place place = locate_option(use.path, types);
    switch (place.holder) {
        case option_holder::setting: return !is_shared_with_routes(use.path);
        case option_holder::route: return false;
        case option_holder::store: return true;
        case option_holder::step: return core::step_traits(place.type, types.middlewares).connects;  // a test has to skip it
        case option_holder::endpoint: return place.component == nullptr || is_stand_in(*place.component);
    }
    return false;
}

// The path of an option beside `ref` does not tell whether its endpoint is real, as a `switch` is. The planned routes do.
std::string options_of_real_endpoints(const loaded_routes& loaded) {
    std::string options;
    const auto add_if_real = [&](const core::endpoint_definition& endpoint) {
        const auto factory = loaded.types.endpoints.find(endpoint.type);
        if (!factory) return;
        const auto schema = config::read_schema(factory->schema());
        if (schema && !is_stand_in(**schema)) options += endpoint.config;
    };
    for (const config::planned_route& route : loaded.routes) {
        visit_endpoints(route.definition.input, add_if_real);
        visit_endpoints(route.definition.output, add_if_real);
    }
    return options;
}

bool has_word(std::string_view text, std::string_view word) noexcept {
    for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
        const std::string_view rest = text.substr(at + word.size());
        if (rest.empty() || (!base::is_alphanumeric(rest.front()) && rest.front() != '_')) return true;
    }
    return false;
}

}  // namespace

loaded_routes load_without_secrets(const std::function<loaded_routes()>& load) {
    config::absent_values absent;
    loaded_routes first = load();
    if (absent.all().empty()) return first;
    loaded_routes loaded = search_placeholders(load, absent, first.types);
    loaded.dialect_notes.push_back(placeholder_note(absent.all()));
    return loaded;
}

loaded_routes load_without_mocked_secrets(const std::function<loaded_routes()>& load) {
    config::absent_values absent;
    loaded_routes first = load();
    if (absent.all().empty()) return first;
    const auto is_mocked = [&](const config::absent_use& use) { return is_mocked_use(use, first.types); };
    const std::string real_options = options_of_real_endpoints(first);
    for (auto& [name, value] : absent.all())
        value.is_required = !std::ranges::all_of(value.uses, is_mocked) || has_word(real_options, value.placeholder);
    return search_placeholders(load, absent, first.types);
}

}  // namespace mqb::host
