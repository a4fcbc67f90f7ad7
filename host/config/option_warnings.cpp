#include "host/config/option_warnings.hpp"

#include "core/expressions/program.hpp"
#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <fnmatch.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace mqb::config {

namespace {

// The value of an option as text, with a boolean in its JSON spelling. None: the route file does not set it.
std::optional<std::string> given_value(const node& options, const schema& against, std::string_view name) {
    const property* const wanted = against.find(name);
    for (const entry& one : options.entries) {
        if (!wanted || against.find(one.key) != wanted || one.value->what == shape::null) continue;
        if (const auto milliseconds = milliseconds_of(one.value->text, wanted->what)) return std::to_string(*milliseconds);
        const auto flag = wanted->what.types == is_bool ? read_bool(one.value->text) : std::nullopt;
        return flag ? *flag ? "true" : "false" : one.value->text;
    }
    return {};
}

bool has_options(const node& options, const schema& against, const std::vector<std::pair<std::string, std::string>>& present,
                 const std::vector<std::string>& absent) {
    const auto has = [&](const auto& sibling) {
        const auto given = given_value(options, against, sibling.first);
        return given && (sibling.second == "*" || *given == sibling.second);
    };
    const auto lacks = [&](const std::string& sibling) { return !given_value(options, against, sibling); };
    return std::ranges::all_of(present, has) && std::ranges::all_of(absent, lacks);
}

bool applies(const warning_rule& rule, const std::string& value, const node& options, const schema& against) {
    if (value != rule.equals.value_or(value) || !value.starts_with(rule.prefix)) return false;
    const auto size = read_size(value);
    const double number = size ? static_cast<double>(*size) : std::strtod(value.c_str(), nullptr);
    if ((rule.below && number >= *rule.below) || (rule.above && number <= *rule.above)) return false;
    if (!rule.pattern.empty() && ::fnmatch(rule.pattern.c_str(), value.c_str(), 0) != 0) return false;
    return has_options(options, against, rule.with, rule.without);
}

bool fits_input(const warning_rule& rule, const input_options* input) {
    if (rule.input_type.empty()) return true;
    if (!input || input->type != rule.input_type) return false;
    return has_options(input->options, *input->against, rule.input_with, rule.input_without);
}

bool warns_in_route(const warning_rule& rule, route_traits route) {
    if (rule.needs_one_process || rule.is_limit || rule.listens || rule.is_about_filter || rule.is_about_loss) return false;
    if (rule.is_about_local_state && !route.is_exclusive) return false;
    return fits_input(rule, route.input);
}

bool ends_with_empty_item(const node& value) {
    if (value.items.empty() && value.entries.empty()) return false;
    const node& last = value.items.empty() ? *value.entries.back().value : *value.items.back();
    return last.what == shape::scalar && last.text.empty();
}

// `written` is null if the route file does not have the key.
bool warns_of_form(const warning_rule& rule, const entry* written) {
    const bool has_value = written && written->value->what != shape::null;
    if (rule.is_about_null) return written && !has_value;
    if (rule.is_unset) return rule.warns_if_unset && !has_value;
    return has_value && (!rule.has_empty_item || ends_with_empty_item(*written->value));
}

bool holds_credential(const schema& option) {
    return option.is_secret || std::ranges::any_of(option.properties, [](const property& part) { return holds_credential(part.what); });
}

// As a route file would spell it.
std::optional<std::string> default_value(const schema& option) {
    if (!option.standard || *option.standard == "null") return std::nullopt;
    const std::string& json = *option.standard;
    if (json.starts_with('"')) return json.substr(1, json.size() - 2);
    const std::uint64_t bytes = option.is_size ? read_size(json).value_or(0) : 0;
    if (bytes == 0 || bytes % (1U << 20) != 0) return json;
    return bytes % (1U << 30) == 0 ? std::to_string(bytes >> 30) + " GiB" : std::to_string(bytes >> 20) + " MiB";
}

// Rules compare a duration in milliseconds, but a reader needs its unit.
std::string written_value(const std::string& value, const schema& option) {
    const auto milliseconds = option.duration_step_ms != 0 ? base::parse_integer<std::int64_t>(value) : std::nullopt;
    return milliseconds ? duration_spelling(*milliseconds) : value;
}

std::string warning_text(const warning_rule& rule) {
    if (!rule.is_about_local_state) return rule.text;
    return "the route is exclusive, but " + rule.text +
           ". Unless all hosts share that disk, a host that takes over continues from its own copy, and repeats or skips messages";
}

// NAME and /NAME are tables for an input that also opens the URLs of databases.
bool names_checkpoint_file(const schema& option, const std::string& value) {
    if (option.own_schemes.empty() || value.empty()) return false;
    if (base::has_scheme(value)) return value.starts_with("file:");
    return option.own_schemes.size() == 1 || value.find('/', 1) != std::string::npos || value.ends_with(".json");
}

// A file by its canonical path, and a URL by its host and port.
std::string resource_name(std::string value, const schema& of) {
    std::error_code ignored;
    if (of.address == "path") return std::filesystem::weakly_canonical(std::filesystem::absolute(value, ignored), ignored);
    value = std::string{base::split_url(value).after_scheme};
    const std::size_t slash = value.find('/');
    return slash == 0 || slash == std::string::npos || value[slash - 1] == ':' ? value : value.substr(0, slash);
}

// Visits the options of this side that are written or have rules. The entry is null for one that is not written.
template <class Visitor>
void visit_checked_options(const node& options, const schema& against, const place& where, const Visitor& visitor) {
    for (const property& option : against.properties) {
        if ((option.what.sides & where.side) == 0) continue;
        const auto found = std::ranges::find(options.entries, &option, [&](const entry& given) { return against.find(given.key); });
        const entry* const written = found == options.entries.end() ? nullptr : &*found;
        if (!written && option.what.warnings.empty()) continue;
        const std::string name = written ? written->name() : option.name;
        const place here{.at = written ? written->at : where.at, .path = joined(where.path, name), .side = where.side};
        visitor(option, written, here);
    }
}

}  // namespace

void warn_of_options(const node& options, const schema& against, const place& where, route_traits route, findings& to) {
    visit_checked_options(options, against, where, [&](const property& option, const entry* written, const place& here) {
        const std::string value = given_value(options, against, option.name).value_or("");
        bool has_warned = false;
        for (const warning_rule& rule : option.what.warnings) {
            if ((rule.sides & where.side) == 0 || !warns_in_route(rule, route) || !warns_of_form(rule, written)) continue;
            if (!applies(rule, value, options, against)) continue;
            to.warning(here.at, here.path, warning_text(rule));
            has_warned = true;
        }
        if (!written) return;
        if (written->value->what == shape::map) warn_of_options(*written->value, option.what, here, route, to);
        if (written->value->what == shape::null && !has_warned && holds_credential(option.what))
            to.warning(here.at, here.path, "has no value, so it is switched off; give it a value, or remove the key if that is intended");
    });
}

void add_local_state(const node& options, const schema& against, const place& where, std::vector<state_item>& inventory) {
    visit_checked_options(options, against, where, [&](const property& option, const entry* written, const place& here) {
        if (written && written->value->what == shape::map) add_local_state(*written->value, option.what, here, inventory);

        const std::string value = given_value(options, against, option.name).value_or("");
        const auto rule = std::ranges::find_if(option.what.warnings, [&](const warning_rule& one) {
            const bool is_relevant = one.is_about_local_state && (one.sides & where.side) != 0;
            return is_relevant && warns_of_form(one, written) && applies(one, value, options, against);
        });
        const bool has_rule = rule != option.what.warnings.end();
        if (!has_rule && !names_checkpoint_file(option.what, value)) return;
        state_item item{state_kind::file, here.path, here.at, "the position is saved in a file"};
        if (has_rule) item.text = rule->text;
        item.has_backlog = has_rule && rule->has_backlog;
        if (has_rule && rule->is_in_state_directory)
            item.kind = state_kind::position;
        else if (option.name == "path" || option.what.uri == "path" || !option.what.store.empty())
            item.local_path = value.starts_with("file://") ? value.substr(7) : value;
        inventory.push_back(std::move(item));
    });
}

void warn_of_filter(const node& options, const place& where, const input_options& input, findings& to) {
    const entry* const expression = options.find("expression");
    const auto program =
        core::expressions::compile(expression ? expression->value->text : options.text, core::expressions::purpose::filter);
    if (!program || !program->needs_payload() || !program->metadata_keys().empty()) return;
    for (const property& option : input.against->properties)
        for (const warning_rule& rule : option.what.warnings) {
            if (!rule.is_about_filter) continue;
            const auto value = given_value(input.options, *input.against, option.name);
            if (rule.is_unset == value.has_value()) continue;
            if (applies(rule, value.value_or(""), input.options, *input.against)) to.warning(where.at, where.path, rule.text);
        }
}

namespace {

std::vector<std::string> option_notes(const node& options, const schema& against, std::uint32_t side, bool are_about_crash,
                                      const input_options* input) {
    std::vector<std::string> notes;
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            if (!rule.is_limit || rule.is_about_crash != are_about_crash || (rule.sides & option.what.sides & side) == 0) continue;
            if (!fits_input(rule, input)) continue;
            auto value = given_value(options, against, option.name);
            if (!value && !rule.is_unset) value = default_value(option.what);
            if (rule.is_unset == value.has_value() || !applies(rule, value.value_or(""), options, against)) continue;
            std::string note = rule.text;
            if (const std::size_t at = note.find("{}"); at != std::string::npos)
                note.replace(at, 2, written_value(value.value_or(""), option.what));
            if (std::ranges::count(notes, note) == 0) notes.push_back(std::move(note));
        }
    return notes;
}

}  // namespace

std::vector<std::string> limit_notes(const node& options, const schema& against, std::uint32_t side, const input_options* input) {
    return option_notes(options, against, side, false, input);
}

std::vector<std::string> crash_notes(const node& options, const schema& against, std::uint32_t side) {
    return option_notes(options, against, side, true, nullptr);
}

std::optional<std::string> listening_address(const node& options, const schema& against, std::uint32_t side) {
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            if (!rule.listens || (rule.sides & side) == 0) continue;
            const auto value = given_value(options, against, option.name);
            if (value && applies(rule, *value, options, against)) return resource_name(*value, option.what);
        }
    return std::nullopt;
}

void add_process_resources(const node& options, const schema& against, const place& where, const std::string& route,
                           std::vector<process_resource>& to) {
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            auto value = rule.needs_one_process ? given_value(options, against, option.name) : std::nullopt;
            if (!value || (rule.sides & where.side) == 0 || !applies(rule, *value, options, against)) continue;
            value = resource_name(*value, option.what);
            if (value->ends_with(":0")) continue;  // the system chooses a free port
            to.push_back({&option, *value, rule.text, route, joined(where.path, option.name), where.at});
        }
}

std::string loss_cause(const node& options, const schema& against, std::uint32_t side) {
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            if (!rule.is_about_loss || (rule.sides & side) == 0) continue;
            const auto value = given_value(options, against, option.name);
            if (rule.is_unset == value.has_value() || !applies(rule, value.value_or(""), options, against)) continue;
            if (!rule.prefix.empty()) return rule.text;  // the option's name alone would not explain it
            return option.name + " is " + (value ? rule.equals.value_or("set") : "not set");
        }
    return {};
}

}  // namespace mqb::config
