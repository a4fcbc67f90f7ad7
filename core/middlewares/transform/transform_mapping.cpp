#include "core/middlewares/transform/transform_mapping.hpp"

#include "core/expressions/json_text.hpp"
#include "core/expressions/notation.hpp"
#include "core/middlewares/transform/transform_failure.hpp"

#include <algorithm>
#include <charconv>
#include <format>
#include <optional>
#include <utility>

namespace mqb::core {

namespace {

using expressions::json_document;

failure mapping_error(std::string text) { return {status::bad_config, std::move(text)}; }

constexpr std::size_t deepest = json_document::deepest;
// Of a document that is made; the one that it is made of is not bounded here.
constexpr std::size_t longest = 64u << 20;

// "a.b" as its names; none: one of them is empty.
std::optional<std::vector<std::string>> names_of(std::string_view key) {
    std::vector<std::string> out;
    for (;;) {
        const std::size_t dot = key.find('.');
        if (dot == 0 || key.empty()) return std::nullopt;
        out.emplace_back(key.substr(0, dot));
        if (dot == std::string_view::npos) return out;
        key.remove_prefix(dot + 1);
    }
}

// Empty if the text is a path.
std::string wrong_notation(std::string_view key, const std::string& text) {
    const expressions::notation written = text.starts_with("$[\"") ? expressions::notation::path : expressions::notation_of(text);
    if (written == expressions::notation::path) return {};
    if (written == expressions::notation::text_template) return '"' + text + "\" is a template, not a path; name the field without ${…}";
    std::string formula = text;
    for (std::size_t at = formula.find("$."); at != std::string::npos; at = formula.find("$.", at)) formula.erase(at, 2);
    return std::format(R"("{0}" is an expression, not a path; replace mapping with expression: '{{{1}: {2}, …}}', )"
                       R"(or write $["{0}"] for a field of that name)",
                       text, key, formula);
}

}  // namespace

// path    := "$" | ["$."] name ("." name | bracket)* | "$" bracket ("." name | bracket)*
// bracket := "[" digits "]" | '["' any name '"]'
result<transform_mapping::field> transform_mapping::read_field(const json_view& what) {
    field out;
    const auto path = what.is_object() ? what.find("path") : std::optional<json_view>{what};
    if (!path || !path->is_text()) return mapping_error("needs a path");
    if (const auto standard = what.find("default")) out.standard = standard->json();
    const auto required = what.find("required");
    out.is_required = required && required->is_true();
    out.path = path->text();
    std::string_view rest = out.path;
    const auto broken = [&](const std::string& why) { return mapping_error('"' + out.path + "\" is not a valid path: " + why); };
    if (rest == "$") return out;
    if (rest.starts_with("$."))
        rest.remove_prefix(2);
    else if (rest.starts_with("$["))
        rest.remove_prefix(1);
    if (rest.empty()) return broken("it is empty");
    for (bool wants_name = rest.front() != '['; !rest.empty();) {
        if (wants_name) {
            const std::string_view name = rest.substr(0, rest.find_first_of(".["));
            if (name.empty()) return broken("a name is missing");
            out.steps.emplace_back(std::string{name});
            rest.remove_prefix(name.size());
        } else if (rest.starts_with("[\"")) {
            const std::size_t end = rest.find("\"]", 2);
            if (end == std::string_view::npos) return broken("a name in brackets has no closing \"]");
            out.steps.emplace_back(std::string{rest.substr(2, end - 2)});
            rest.remove_prefix(end + 2);
        } else {
            rest.remove_prefix(1);
            std::uint64_t index = 0;
            const auto [end, failed] = std::from_chars(rest.data(), rest.data() + rest.size(), index);
            if (failed != std::errc{} || end == rest.data() + rest.size() || *end != ']')
                return broken("an index must be a number in brackets");
            out.steps.emplace_back(index);
            rest.remove_prefix(static_cast<std::size_t>(end - rest.data()) + 1);
        }
        if (rest.empty()) break;
        wants_name = rest.front() == '.';
        if (wants_name)
            rest.remove_prefix(1);
        else if (rest.front() != '[')
            return broken("an index must be followed by a dot, another index or the end of the path");
        if (rest.empty()) return broken("a name is missing");
    }
    if (out.steps.size() > deepest) return broken("it has more than " + std::to_string(deepest) + " segments");
    return out;
}

result<transform_mapping> transform_mapping::read(const json_view& fields) {
    transform_mapping out;
    branch top;
    for (const auto& [key, what] : fields.members()) {
        const auto path = what.is_object() ? what.find("path") : std::optional<json_view>{what};
        if (const std::string fault = path && path->is_text() ? wrong_notation(key, path->text()) : ""; !fault.empty())
            return mapping_error("mapping: \"" + key + "\": " + fault);
        auto made = read_field(what);
        if (!made) return mapping_error("mapping: \"" + key + "\": " + made.error().text);
        const auto names = names_of(key);
        if (!names || names->size() > deepest)
            return mapping_error("mapping: \"" + key + "\" is not a valid key: use names separated by dots");
        branch* at = &top;
        for (const std::string& name : *names) {
            if (at->field >= 0) return mapping_error("mapping: \"" + key + "\" is nested in another key that already has a value");
            at = &at->members[name];
        }
        if (at->field >= 0 || !at->members.empty())
            return mapping_error("mapping: \"" + key + "\" is already an object, because another key is nested in it");
        at->field = static_cast<int>(out.fields_.size());
        out.fields_.push_back(std::move(*made));
    }
    out.prepare(top, out.top_);
    out.has_all_defaults_ = std::ranges::none_of(out.fields_, [](const field& f) { return f.standard.empty(); });
    return out;
}

std::vector<expressions::path> transform_mapping::fields() const {
    std::vector<expressions::path> out;
    for (const field& f : fields_) {
        auto& steps = out.emplace_back().steps;
        for (const step& s : f.steps) {
            if (const auto* name = std::get_if<std::string>(&s))
                steps.emplace_back(*name);
            else
                steps.emplace_back(static_cast<std::uint32_t>(std::min<std::uint64_t>(std::get<std::uint64_t>(s), UINT32_MAX)));
        }
    }
    return out;
}

void transform_mapping::prepare(const branch& from, node& to) const {
    if (from.field >= 0) to.what = &fields_[static_cast<std::size_t>(from.field)];
    for (const auto& [name, member] : from.members) {
        node& made = to.members.emplace_back();
        made.name = name;
        made.key = ',';
        expressions::append_json(made.key, name);
        made.key += ':';
        made.first_key = '{' + made.key.substr(1);
        prepare(member, made);
    }
}

void transform_mapping::write(const json_document& from, expressions::arena& memory, text_pieces& to) const {
    write(top_, from, memory, to);
    if (has_all_defaults_ || std::ranges::any_of(fields_, [&](const field& f) { return place_of(f, from).has_value(); })) return;
    throw transform_failure("$", "missing_required",
                            "the message has none of the mapping's source fields, such as \"" + fields_.front().path +
                                "\"; correct the paths, or give each field a default");
}

// False: nothing of it is there, and nothing was written.
bool transform_mapping::write(const node& n, const json_document& from, expressions::arena& memory, text_pieces& to) const {
    bool is_first = true;
    for (const node& member : n.members) {
        const text_pieces::mark before = to.here();
        to.append(is_first ? member.first_key : member.key);
        if (member.what ? write(*member.what, from, memory, to) : write(member, from, memory, to))
            is_first = false;
        else
            to.back_to(before);
        if (to.size() > longest) throw transform_failure("$", "content", "the mapped document is larger than 64 MiB");
    }
    if (is_first) return false;
    to.append("}");
    return true;
}

std::optional<std::uint32_t> transform_mapping::place_of(const field& f, const json_document& from) {
    std::uint32_t place = 0;
    for (const step& s : f.steps) {
        if (const auto* name = std::get_if<std::string>(&s))
            place = from.is_object(place) ? from.place_of_member(place, *name) : 0;
        else
            place = from.is_list(place) ? from.place_of_element(place, std::get<std::uint64_t>(s)) : 0;
        if (place == 0) return std::nullopt;
    }
    return place;
}

bool transform_mapping::write(const field& f, const json_document& from, expressions::arena& memory, text_pieces& to) const {
    if (const auto place = place_of(f, from)) return to.append(from.json(*place, memory)), true;
    if (!f.standard.empty()) return to.append(f.standard), true;
    if (f.is_required) throw transform_failure(f.path, "missing_required", "the required field is missing");
    return false;
}

}  // namespace mqb::core
