#include "host/config/validation.hpp"

#include "core/templates/template_code.hpp"
#include "core/templates/text_template.hpp"
#include "host/config/duration.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/home_path.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/config/secret_file.hpp"
#include "host/config/surface/vocabulary.hpp"
#include "host/config/text_place.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace mqb::config {

namespace {

// "a", "b" or "c"
std::string listed(const std::vector<std::string>& words) {
    std::string out;
    for (std::size_t i = 0; i < words.size(); ++i) out += (i == 0 ? "" : i + 1 == words.size() ? " or " : ", ") + words[i];
    return out;
}

std::string member(std::string_view name, const std::string& value) { return json_string(name) + ':' + value; }

// Appends `item` to the members or items in `list`.
void append(std::string& list, const std::string& item) { list += (list.empty() ? "" : ",") + item; }

std::string shown(const node& value, const schema& against, const place& where) {
    constexpr std::size_t longest = 60;
    if (against.is_secret || where.is_secret || value.is_secret || value.what != shape::scalar) return "the value ";
    return '"' + value.text.substr(0, longest) + (value.text.size() > longest ? "…\" " : "\" ");
}

// A JSON pointer one step on: `~` and `/` have a spelling of their own.
std::string step(const std::string& pointer, std::string_view key) {
    std::string out = pointer + '/';
    for (const char c : key) out += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
    return out;
}

// `given`: as it is written; `key`: its first name.
place inside(const place& where, const schema& around, const entry& given, std::string_view key) {
    return {given.at, joined(where.path, given.name()), where.side, where.is_secret || around.is_secret, step(where.pointer, key)};
}

void collect_scalars(const node& value, std::vector<std::string>& into) {
    if (value.what == shape::scalar && !value.text.empty()) into.push_back(value.text);
    for (const node_ptr& item : value.items) collect_scalars(*item, into);
    for (const entry& e : value.entries) collect_scalars(*e.value, into);
}

std::string parts_json(const node& value) {
    std::string parts;
    std::size_t done = 0;
    for (const file_span& file : value.files) {
        append(parts, json_string(value.text.substr(done, file.offset - done)));
        append(parts, '{' + member("file", json_string(file.path)) + '}');
        done = file.offset + file.size;
    }
    return '[' + parts + ',' + json_string(value.text.substr(done)) + ']';
}

bool has_tokens(const std::string& text) {
    if (text.find("${") == std::string::npos) return false;
    const auto made = core::templates::compile(text);
    return made && !made->is_constant();
}

// Empty unless the template has a token whose unknown prefix resembles a known one.
std::string mistyped_token_warning(std::string_view text) {
    const std::array<std::string, 6> known{"payload", "metadata", "message", "gen", "env", "expr"};
    for (std::size_t at = text.find("${"); at != text.npos; at = text.find("${", at + 2)) {
        const std::size_t colon = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz", at + 2);
        if (colon == text.npos || text[colon] != ':' || text.substr(0, at).ends_with('$')) continue;
        const std::string prefix{text.substr(at + 2, colon - at - 2)};
        if (prefix.size() < 3 || std::ranges::count(known, prefix) != 0) continue;
        std::string hint = did_you_mean(prefix, known);
        for (const std::string& name : known)
            if (name.starts_with(prefix) || prefix.starts_with(name)) hint = " (did you mean \"" + name + "\"?)";
        if (!hint.empty()) return "\"${" + prefix + ":…}\" is not a token and stays as it is written" + hint;
    }
    return {};
}

// The text of a variable is not checked, so that any name can be written.
std::string foreign_syntax_fault(const node& value, const schema& against, const place& where) {
    if (value.is_external || value.text.find_first_of("{%(") == std::string::npos) return {};
    const bool is_shorthand = where.pointer.empty() && against.appearance;
    const std::string& option = is_shorthand ? against.appearance->shorthand : where.pointer;
    const schema& own = is_shorthand && against.find(option) != nullptr ? against.find(option)->what : against;
    const bool takes_template = own.is_template || own.has_own_tokens || own.takes_field_name || option == "/order_by";
    if (!takes_template && option.starts_with("/metadata/")) return {};  // an expression
    return foreign_template_error(value.text, {option, takes_template, against.is_secret || where.is_secret});
}

std::string number_text(double number) {
    char text[32];
    std::snprintf(text, sizeof text, "%.15g", number);
    return text;
}

bool fits_64_bits(std::string_view integer) {
    errno = 0;
    if (integer.starts_with('-')) {
        (void)std::strtoll(std::string{integer}.c_str(), nullptr, 10);
    } else {
        (void)std::strtoull(std::string{integer}.c_str(), nullptr, 10);
    }
    return errno == 0;
}

// Where a property of a client library goes. Empty for a key without a dot.
std::string client_property_hint(std::string_view key, const schema& against) {
    std::vector<std::string> lists;
    for (const property& p : against.properties)
        if (p.what.is_pair_list()) lists.push_back(p.name);
    return lists.empty() || key.find('.') == key.npos ? "" : " (client properties go in " + listed(lists) + ')';
}

// At most five names: first those that contain the key or are part of it.
std::string candidates(std::string_view key, std::vector<std::string> names) {
    constexpr std::size_t most = 5;
    if (names.size() <= most) return listed(names);
    std::stable_partition(names.begin(), names.end(),
                          [&](const std::string& name) { return name.find(key) != name.npos || key.find(name) != key.npos; });
    names.resize(most);
    return "an option such as " + listed(names);
}

}  // namespace

std::string free_json(const node& value) {
    std::string out;
    switch (value.what) {
        case shape::null: return "null";
        case shape::scalar:
            if (value.is_quoted) return json_string(value.text);
            return value.text == "true" || value.text == "false" || is_json_number(value.text) ? value.text : json_string(value.text);
        case shape::list:
            for (const node_ptr& item : value.items) append(out, free_json(*item));
            return '[' + out + ']';
        case shape::map:
            for (const entry& e : value.entries) append(out, member(e.key, free_json(*e.value)));
            return '{' + out + '}';
    }
    return "null";
}

// Whether the value of a store option remains a string. A plugin that also takes a string keeps at least a file by itself.
static bool is_opened_by_plugin(const node& value, const schema& against) {
    if (against.own_schemes.empty()) return (against.types & is_string) != 0 && value.text.starts_with("file:");
    if (value.what != shape::scalar) return false;
    const base::url_parts url = base::split_url(value.text);
    return !url.has_scheme || std::ranges::count(against.own_schemes, url.scheme) != 0;
}

std::string validation::check(const node& value, const schema& against, const place& where) {
    if ((against.sides & where.side) == 0)
        to_.error(where.at, where.path, against.sides == 1 ? "only for an input" : "only for an output", finding_code::wrong_shape);
    if (against.is_secret) collect_scalars(value, secrets_);
    if (against.is_deprecated) to_.warning(where.at, where.path, "deprecated");
    if (against.is_endpoint) {
        // The schema's properties are options of the wrapper, and stand beside the endpoint's type.
        const auto endpoint = std::make_shared<node>(value);
        node options = value;
        std::erase_if(endpoint->entries, [&](const entry& member) { return against.find(member.key) != nullptr; });
        std::erase_if(options.entries, [&](const entry& member) { return against.find(member.key) == nullptr; });
        nested_.push_back({where.pointer, endpoint, where.at, where.path, against.endpoint_side});
        return options.entries.empty() ? "null" : object(options, against, where);
    }
    if (!against.store.empty() && !is_opened_by_plugin(value, against)) {
        collect_password(value.text, secrets_);
        nested_.push_back({where.pointer, std::make_shared<const node>(value), where.at, where.path, 0, against.store,
                           against.default_table, against.why_durable});
        return against.own_schemes.empty() ? "null" : "{}";
    }
    if (std::string fault = foreign_syntax_fault(value, against, where); !fault.empty()) {
        to_.error(value.at, where.path, std::move(fault));
        return "null";
    }
    if (against.is_template && value.what == shape::scalar && !is_template(value, against, where)) return "null";
    switch (value.what) {
        case shape::null: return against.takes(is_null) ? "null" : wrong_type(value, against, where);
        case shape::map:
            if (against.is_pair_list()) return pairs(value, against, where);
            if (!against.takes(is_object)) return wrong_type(value, against, where);
            return against.types == 0 && against.takes_others && !against.others ? free_json(value) : object(value, against, where);
        case shape::list: return against.takes(is_array) ? array(value, against, where) : wrong_type(value, against, where);
        case shape::scalar: return scalar(value, against, where);
    }
    return "null";
}

bool validation::is_template(const node& value, const schema& against, const place& where) {
    using core::templates::escaping;
    const escaping how = against.is_path_template ? escaping::path : against.is_url_template ? escaping::url : escaping::none;
    const auto made = core::templates::compile(value.text, how);
    if (made) {
        if (std::string text = mistyped_token_warning(value.text); !text.empty()) to_.warning(value.at, where.path, std::move(text));
        for (const auto& part : made->internal().parts) {
            if (!part.expression) continue;
            for (const core::expressions::mistake& warning : part.expression->warnings()) to_.warning(value.at, where.path, warning.text);
        }
        return true;
    }
    if (to_.repeat_error(value.at, where.path)) return false;  // its variables: it is as it was written
    const bool is_secret = against.is_secret || where.is_secret || value.is_secret;
    to_.error(position_in(value, made.error().offset, value.at), where.path, made.error().text,
              is_secret ? std::string{} : core::expressions::excerpt(value.text, made.error()));
    return false;
}

std::string validation::defaults(const schema& against, const place& where) {
    node nothing;
    nothing.at = where.at;
    if (!against.takes(is_object) || against.is_endpoint) return check(nothing, against, where);
    nothing.what = shape::map;
    return check(nothing, against, where);
}

// Null for a key means that nothing is said about it, unless null is a value there.
const entry* validation::pick(const node& value, const property& wanted, const place& where) {
    const entry* given = nullptr;
    for (const entry& e : value.entries) {
        const std::vector<std::string>& aliases = wanted.what.aliases;
        if (e.key != wanted.name && std::find(aliases.begin(), aliases.end(), e.key) == aliases.end()) continue;
        if (given) to_.error(e.at, joined(where.path, e.key), "is another name for \"" + given->key + "\", which is also set");
        given = &e;
    }
    const bool null_says_nothing = (!wanted.what.takes(is_null) && !wanted.what.is_endpoint) || !wanted.what.store.empty();
    return given && given->value->what == shape::null && null_says_nothing ? nullptr : given;
}

std::string validation::object(const node& value, const schema& against, const place& where) {
    std::string out;
    for (const property& p : against.properties) {
        const bool has_format = p.what.formats && resolve_format_ && (p.what.sides & where.side) != 0;
        if (const std::string options = has_format ? resolve_format_(value, p, where) : ""; !options.empty()) {
            append(out, member(p.name, options));
        } else if (const entry* given = pick(value, p, where)) {
            append(out, member(p.name, check(*given->value, p.what, inside(where, against, *given, p.name))));
        } else if (p.is_required) {
            to_.error(where.at, joined(where.path, p.name), "missing");
        } else if (p.what.standard && !p.what.is_default_implied && (p.what.sides & where.side) != 0 && !p.what.is_endpoint) {
            append(out, member(p.name, *p.what.standard));
        }
    }
    for (const entry& e : value.entries) {
        if (against.find(e.key)) continue;
        if (!against.takes_others) {
            unknown_key(e, against, where);
        } else {
            append(out, member(e.key,
                               against.others ? check(*e.value, *against.others, inside(where, against, e, e.key)) : free_json(*e.value)));
        }
    }
    return '{' + out + '}';
}

void validation::unknown_key(const entry& given, const schema& against, const place& where) {
    const std::vector<std::string> names = preferred_names(against, where.side);
    std::string hint = key_hint(given.key, names);
    if (hint.empty()) hint = did_you_mean(given.key, against.names());
    if (hint.empty()) hint = client_property_hint(given.key, against);
    if (hint.empty()) hint = names.empty() ? "; no keys are allowed here" : "; expected " + candidates(given.key, names);
    to_.error(given.at, joined(where.path, given.name()), "unknown key" + hint, finding_code::wrong_shape);
}

std::string validation::array(const node& value, const schema& against, const place& where) {
    std::string out;
    for (std::size_t i = 0; i < value.items.size(); ++i) {
        const node& item = *value.items[i];
        const place at{item.at, where.path + '[' + std::to_string(i) + ']', where.side, where.is_secret || against.is_secret,
                       step(where.pointer, std::to_string(i))};
        append(out, against.items ? check(item, *against.items, at) : free_json(item));
    }
    return '[' + out + ']';
}

std::string validation::pairs(const node& map, const schema& against, const place& where) {
    std::string out;
    std::size_t index = 0;
    for (const entry& e : map.entries) {
        place at = inside(where, against, e, std::to_string(index++));
        at.pointer += "/1";
        append(out, '[' + json_string(e.key) + ',' + check(*e.value, *against.items->items, at) + ']');
    }
    return '[' + out + ']';
}

std::string validation::scalar(const node& value, const schema& against, const place& where) {
    collect_password(value.text, secrets_);
    if (against.uri == "authority" || against.uri == "driver" || where.pointer.ends_with("url")) collect_login(value.text, secrets_);
    if (!value.files.empty()) append(secret_files_, member(where.pointer, parts_json(value)));
    const bool is_option = where.side != 3;  // of an endpoint or middleware, not of the route
    if (is_option && !against.is_template && !against.has_own_tokens && !value.is_secret && has_tokens(value.text))
        to_.warning(value.at, where.path, "looks like a template, but this field is used as literal text");
    if (std::string fault = fault_in_name(value.text); !fault.empty() && (!against.uri.empty() || !against.exclusive.empty())) {
        to_.error(value.at, where.path, std::move(fault));
        return "null";
    }
    if (std::string fault = home_path_fault(value.text); !fault.empty() && !value.is_secret && is_path_option(against, where.pointer)) {
        to_.error(value.at, where.path, std::move(fault));
        return "null";
    }
    if (!against.exclusive.empty()) exclusive_.push_back({value.text, against.exclusive, value.at, where.path});
    if (against.names_format) return typed(value, against, where);
    if (!against.choices.empty() && std::find(against.choices.begin(), against.choices.end(), value.text) == against.choices.end()) {
        std::string hint = did_you_mean(value.text, against.choices);
        if (hint.empty()) hint = "; expected " + listed(against.choices);
        to_.error(value.at, where.path, shown(value, against, where) + "is not a valid value" + hint);
        return "null";
    }
    return typed(value, against, where);
}

// A text that is quoted still counts as a number where only a number makes sense; the reverse holds too.
std::string validation::typed(const node& value, const schema& against, const place& where) {
    if (against.is_size) {
        const auto bytes = read_size(value.text);
        if (bytes) return is_within_bounds(static_cast<double>(*bytes), against, value.at, where) ? std::to_string(*bytes) : "null";
        to_.error(value.at, where.path,
                  shown(value, against, where) + "is not a size; expected a number of bytes, optionally with k, M, G, KiB, MiB or GiB");
        return "null";
    }
    if (against.duration_step_ms != 0) {
        const core::result<std::int64_t> milliseconds = read_duration_option(value.text, against, 1, against.duration_step_ms);
        if (milliseconds) return std::to_string(*milliseconds);
        to_.error(where.at, where.path, milliseconds.error().text);
        return "null";
    }
    if (against.types == 0) return free_json(value);
    const bool may_be_other = !value.is_quoted || !against.takes(is_string);
    if (may_be_other && against.takes(is_bool) && read_bool(value.text)) return *read_bool(value.text) ? "true" : "false";
    if (may_be_other && (against.types & (is_integer | is_number)) != 0) {
        const bool is_one = (against.types & is_number) != 0 ? is_json_number(value.text) : is_json_integer(value.text);
        if (is_one) return number(value, against, where);
    }
    if (!against.takes(is_string)) return wrong_type(value, against, where);
    if (value.text.size() < against.shortest) {
        to_.error(value.at, where.path,
                  against.shortest == 1 ? "is empty" : "is shorter than " + std::to_string(against.shortest) + " bytes");
        return "null";
    }
    return json_string(value.text);
}

bool validation::is_within_bounds(double about, const schema& against, position at, const place& where) {
    if (against.minimum && about < *against.minimum) {
        to_.error(at, where.path, "must be at least " + number_text(*against.minimum));
        return false;
    }
    if (against.maximum && about > *against.maximum) {
        to_.error(at, where.path, "must be at most " + number_text(*against.maximum));
        return false;
    }
    return true;
}

// The text stays as it was written, so that no digit is lost where a number fits no type of ours.
std::string validation::number(const node& value, const schema& against, const place& where) {
    if (!is_within_bounds(std::strtod(value.text.c_str(), nullptr), against, value.at, where)) return "null";
    if ((against.types & is_number) != 0 || fits_64_bits(value.text)) return value.text;
    to_.error(value.at, where.path, "does not fit in 64 bits");
    return "null";
}

std::string validation::wrong_type(const node& value, const schema& against, const place& where) {
    const char* given = value.what == shape::map    ? "a map "
                        : value.what == shape::list ? "a list "
                        : value.what == shape::null ? "null "
                                                    : "";
    std::string text = *given ? given : shown(value, against, where);
    to_.error(value.what == shape::map || value.what == shape::null ? where.at : value.at, where.path,
              text + "is not valid here; expected " + against.type_text() + (against.types == is_bool ? " (true or false)" : ""),
              finding_code::wrong_shape);
    return "null";
}

}  // namespace mqb::config
