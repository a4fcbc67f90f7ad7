// Checks a schema of drafts 4 to 2020-12, and rewrites it to the part of draft 7 that Valijson evaluates correctly.
#include "compiled_schema.hpp"

#include <mqb/base/url.hpp>
#include <mqb/base/utf8.hpp>

#include <valijson/schema_parser.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace mqb::json_schema {

namespace {

using json_adapter = valijson::adapters::NlohmannJsonAdapter;
using pointer = json::json_pointer;

// In a rewritten schema: an index into compiled_schema::checks.
constexpr const char* checks_keyword = "x-checks";
// Nested references can name the same schemas many times.
constexpr std::size_t max_subschemas = 200'000;

class checks_constraint final : public valijson::constraints::PolyConstraint {
public:
    explicit checks_constraint(const std::vector<keyword_check>& all) : all_(&all) {}
    bool validate(const adapter& value, const std::vector<std::string>& path, valijson::ValidationResults* errors) const override {
        return std::ranges::all_of(*all_, [&](const keyword_check& check) { return check({value, path, errors}); });
    }

private:
    Constraint* cloneInto(void* place) const override { return new (place) checks_constraint(*all_); }
    [[nodiscard]] std::size_t sizeOf() const override { return sizeof(checks_constraint); }
    const std::vector<keyword_check>* all_;
};

class checks_builder final : public valijson::ConstraintBuilder {
public:
    explicit checks_builder(const compiled_schema& of) : of_(of) {}
    [[nodiscard]] valijson::constraints::Constraint* make(const adapter& index) const override {
        return new checks_constraint(of_.checks[static_cast<std::size_t>(index.getInteger())]);
    }

private:
    const compiled_schema& of_;
};

// The keywords `properties`, `patternProperties` and `additionalProperties` of one schema.
struct member_schemas {
    compiled_schema* all = nullptr;
    std::unordered_map<std::string, const valijson::Schema*> named;
    std::vector<std::pair<std::shared_ptr<const re2::RE2>, const valijson::Schema*>> matched;
    const valijson::Schema* others = nullptr;

    bool operator()(const target& t) const {
        const auto is_valid = [this, &t](const std::string& name, const adapter& member) { return accepts(t, name, member); };
        return !t.value.isObject() || t.value.applyToObject(is_valid);
    }

    [[nodiscard]] bool accepts(const target& object, const std::string& name, const adapter& member) const {
        const auto own = named.find(name);
        bool is_covered = own != named.end();
        if (is_covered && !all->run_member(*own->second, object, name, member)) return false;
        for (const auto& [pattern, schema] : matched) {
            if (!re2::RE2::PartialMatch(name, *pattern)) continue;
            if (!all->run_member(*schema, object, name, member)) return false;
            is_covered = true;
        }
        return is_covered || others == nullptr || all->run_member(*others, object, name, member);
    }
};

[[noreturn]] void refuse(const pointer& at, const std::string& problem) { throw std::runtime_error('#' + at.to_string() + ": " + problem); }

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> all) { return std::ranges::find(all, word) != all.end(); }

class compiler {
public:
    compiler(const json& root, bool decoded_content, compiled_schema& to) : root_(root), decoded_content_(decoded_content), to_(to) {}

    void run() {
        read_draft();
        parser_.addConstraintBuilder(checks_keyword, new checks_builder(to_));  // the parser deletes it
        units_.push_back({pointer{}, {}});
        if (!decoded_content_) unit_at_.emplace("", 0);
        for (std::size_t unit = 0; unit < units_.size(); ++unit) {
            const json plain = rewrite(units_[unit].at, {unit, 1, true, unit == 0 && decoded_content_});
            parser_.populateSchema(json_adapter{plain}, to_.units.emplace_back());
        }
        refuse_cycles();
    }

private:
    struct unit_source {
        pointer at;
        std::vector<std::size_t> referrers;  // the units that apply this one to the same value as themselves
    };
    struct scope {
        std::size_t unit;
        std::size_t level;
        bool is_same_value;  // as at the top of the unit
        bool is_decoded;     // transform reaches this schema

        [[nodiscard]] scope in_place() const { return {unit, level + 1, is_same_value, false}; }
        [[nodiscard]] scope child(bool decodes = false) const { return {unit, level + 1, false, is_decoded && decodes}; }
    };
    // One schema object while it is rewritten.
    struct rewriting {
        const json& from;
        const pointer& at;
        scope in;
        json out = json::object();
        std::vector<keyword_check> checks = {};
    };

    void read_draft() {
        if (!root_.contains("$schema")) return;
        const std::string uri = string_at(pointer{"/$schema"});
        const auto names = [&](const char* draft) { return uri.find(draft) != std::string::npos; };
        is_draft_4_ = names("/draft-04/");
        ref_hides_siblings_ = is_draft_4_ || names("/draft-06/") || names("/draft-07/");
        if (!ref_hides_siblings_ && !names("/2019-09/") && !names("/2020-12/") && !names("json-schema.org/schema"))
            refuse(pointer{"/$schema"}, "must name draft 4, 6, 7, 2019-09 or 2020-12");
    }

    json rewrite(const pointer& at, scope in) {
        if (++subschemas_ > max_subschemas) refuse(at, "the schema has more than 200000 subschemas");
        const json& schema = root_.at(at);
        if (!schema.is_object() && !schema.is_boolean()) refuse(at, "must be a schema: an object, true or false");
        rewriting r{schema, at, in};
        if (schema == false) {
            r.checks.emplace_back([](const target& t) { return t.fail("the schema allows no value here"); });
        } else if (in.is_decoded && schema.contains("contentMediaType") && schema["contentMediaType"] == "application/json") {
            return decoded(r);
        } else if (schema.contains("$ref") && ref_hides_siblings_) {
            add_reference(r);
        } else if (schema.is_object()) {
            for (const auto& member : schema.items()) add_keyword(r, member.key(), member.value());
            add_items(r);
            add_properties(r);
        }
        if (!r.checks.empty()) {
            r.out[checks_keyword] = to_.checks.size();
            to_.checks.push_back(std::move(r.checks));
        }
        return std::move(r.out);
    }

    // The string is gone: transform has checked its type, and put its content in its place.
    json decoded(const rewriting& r) {
        if (!r.from.contains("contentSchema")) return json::object();
        scope inside = r.in;
        inside.level += 2;
        json content = rewrite(r.at / "contentSchema", inside);
        if (!allows_null(r.from)) return content;
        return {{"if", json{{"type", "null"}}}, {"else", std::move(content)}};
    }

    void add_keyword(rewriting& r, const std::string& key, const json& value) {
        const pointer at = r.at / key;
        if (is_any_of(key, {"$dynamicRef", "$recursiveRef", "maxContains", "minContains", "unevaluatedItems", "unevaluatedProperties"})) {
            refuse(at, "this keyword is not supported");
        } else if (is_any_of(key, {"allOf", "anyOf", "oneOf"})) {
            for (json& one : schema_list(at, r.in.in_place())) r.out[key].push_back(std::move(one));
        } else if (is_any_of(key, {"else", "if", "not", "then"})) {
            r.out[key] = rewrite(at, r.in.in_place());
        } else if (is_any_of(key, {"maxItems", "maxProperties", "minItems", "minProperties"})) {
            r.out[key] = count_at(at);
        } else if (is_any_of(key, {"exclusiveMaximum", "exclusiveMinimum", "maximum", "minimum"})) {
            add_bound(r, key, value);
        } else if (is_any_of(key, {"dependencies", "dependentRequired", "dependentSchemas"})) {
            add_dependencies(r, at);
        } else if (key == "const" || key == "enum") {
            if (key == "enum" && !value.is_array()) refuse(at, "must be an array");
            add_choices(r, key == "enum" ? value : json::array({value}));
        } else if (key == "contains") {
            r.out[key] = rewrite(at, r.in.child());
        } else if (key == "required") {
            r.out[key] = names_at(at);
        } else if (key == "type") {
            add_type(r, value);
        } else if (key == "$ref") {
            add_reference(r);
        } else {
            add_value_check(r, key, value);
        }
    }

    // Other keywords are annotations, or are read by add_items and add_properties.
    void add_value_check(rewriting& r, const std::string& key, const json& value) {
        const pointer at = r.at / key;
        compiled_schema* const all = &to_;
        if (key == "pattern") {
            const std::string source = string_at(at);
            r.checks.emplace_back(
                [pattern = pattern_at(at, source), problem = "the string does not match the pattern " + source](const target& t) {
                    return !t.value.isString() || re2::RE2::PartialMatch(t.value.getString(), *pattern) || t.fail(problem);
                });
        } else if (key == "minLength" || key == "maxLength") {
            const bool is_min = key == "minLength";
            const auto limit = static_cast<std::size_t>(count_at(at));
            r.checks.emplace_back([is_min, limit](const target& t) {
                if (!t.value.isString()) return true;
                const std::size_t length = base::count_characters(t.value.getString());
                return (is_min ? length >= limit : length <= limit) ||
                       t.fail((is_min ? "expected a length of at least " : "expected a length of at most ") + std::to_string(limit));
            });
        } else if (key == "multipleOf") {
            if (!value.is_number() || value <= 0) refuse(at, "must be a number greater than 0");
            r.checks.emplace_back(
                [divisor = decimal_of(json_adapter{value}), problem = "expected a multiple of " + value.dump()](const target& t) {
                    return !t.value.isNumber() || is_multiple(decimal_of(t.value), divisor) || t.fail(problem);
                });
        } else if (key == "uniqueItems") {
            if (!value.is_boolean()) refuse(at, "must be true or false");
            if (value == true) r.checks.emplace_back([all](const target& t) { return has_unique_items(*all, t); });
        } else if (key == "propertyNames") {
            r.checks.emplace_back([all, unit = unit_of(at), level = r.in.level](const target& t) {
                return !t.value.isObject() || t.value.applyToObject([&](const std::string& name, const adapter&) {
                    const json text = name;
                    return all->run(unit, level, {t.value, t.path, nullptr}, json_adapter{text}) ||
                           t.fail("the name of the property '" + name + "' does not match propertyNames");
                });
            });
        }
    }

    static bool has_unique_items(compiled_schema& all, const target& t) {
        std::unordered_set<std::string> seen;
        return !t.value.isArray() || t.value.applyToArray([&](const adapter& element) {
            std::string form;
            append_canonical(form, element);
            all.spend(1 + form.size() / 16);
            return seen.insert(std::move(form)).second || t.fail("element " + std::to_string(seen.size()) + " repeats an earlier one");
        });
    }

    // In draft 4, exclusiveMinimum is a boolean that modifies minimum.
    static void add_bound(rewriting& r, const std::string& key, const json& value) {
        const bool is_exclusive = key.starts_with("exclusive");
        if (is_exclusive && value.is_boolean()) return;
        if (!value.is_number()) refuse(r.at / key, "must be a number");
        const std::string modifier = key == "minimum" ? "exclusiveMinimum" : "exclusiveMaximum";
        r.out[!is_exclusive && r.from.contains(modifier) && r.from[modifier] == true ? modifier : key] = value;
    }

    static bool allows_null(const json& schema) {
        const json type = schema.value("type", json("null"));
        return schema.value("nullable", json(false)) == true || std::find(type.begin(), type.end(), "null") != type.end();
    }

    // Valijson does not take 1.0 as an integer, and its error names no type. A wrong type is reported before the other checks.
    static void add_type(rewriting& r, const json& value) {
        type_set allowed;
        for (const json& name : value.is_array() ? value : json::array({value}))
            if (!name.is_string() || !allowed.add(name.get<std::string>()))
                refuse(r.at / "type", "must be one of null, boolean, integer, number, string, array and object, or a list of them");
        if (allows_null(r.from)) (void)allowed.add("null");
        r.checks.emplace(r.checks.begin(), [allowed](const target& t) {
            return allowed.has_type_of(t.value) || (t.errors != nullptr && t.fail(allowed.mismatch(t.value)));
        });
    }

    // Valijson's error does not name the values.
    static void add_choices(rewriting& r, const json& choices) {
        const std::string problem =
            shortened(choices.size() == 1 ? "expected " + choices.front().dump() : "expected one of " + choices.dump());
        r.checks.emplace_back([choices, problem](const target& t) {
            const auto is_value = [&](const json& choice) { return json_adapter{choice}.equalTo(t.value, true); };
            return std::any_of(choices.begin(), choices.end(), is_value) || t.fail(problem);
        });
    }

    void add_dependencies(rewriting& r, const pointer& at) {
        json all = json::object();
        for (const auto& one : object_at(at).items())
            all[one.key()] = one.value().is_array() ? names_at(at / one.key()) : rewrite(at / one.key(), r.in.in_place().in_place());
        r.out["allOf"].push_back(json{{"dependencies", std::move(all)}});
    }

    // Draft 2020-12 renamed the list form of items to prefixItems, and additionalItems to items.
    void add_items(rewriting& r) {
        const bool has_prefix = r.from.contains("prefixItems");
        if (!has_prefix && !r.from.contains("items")) return;
        if (!has_prefix && !r.from["items"].is_array()) {
            r.out["items"] = rewrite(r.at / "items", r.in.child(true));
            return;
        }
        r.out["items"] = schema_list(r.at / (has_prefix ? "prefixItems" : "items"), r.in.child());
        if (const char* const rest = has_prefix ? "items" : "additionalItems"; r.from.contains(rest))
            r.out["additionalItems"] = rewrite(r.at / rest, r.in.child());
    }

    // Valijson would match the names with std::regex, and copy the path twice for each member, even for one without a schema.
    void add_properties(rewriting& r) {
        member_schemas members;
        members.all = &to_;
        if (r.from.contains("properties"))
            for (const auto& one : object_at(r.at / "properties").items())
                members.named.emplace(one.key(), member_schema(r.at / "properties" / one.key(), r.in.child(true)));
        if (r.from.contains("patternProperties"))
            for (const auto& one : object_at(r.at / "patternProperties").items()) {
                const pointer at = r.at / "patternProperties" / one.key();
                auto pattern = pattern_at(at, one.key());
                members.matched.emplace_back(std::move(pattern), member_schema(at, r.in.child()));
            }
        if (r.from.contains("additionalProperties")) members.others = member_schema(r.at / "additionalProperties", r.in.child());
        if (!members.named.empty() || !members.matched.empty() || members.others != nullptr) r.checks.emplace_back(std::move(members));
    }

    const valijson::Schema* member_schema(const pointer& at, scope in) {
        const json plain = rewrite(at, in);
        parser_.populateSchema(json_adapter{plain}, to_.members.emplace_back());
        return &to_.members.back();
    }

    // The base URI that a schema declares, without its fragment.
    [[nodiscard]] std::string base_of(const json& schema) const {
        const auto id = schema.find(is_draft_4_ ? "id" : "$id");
        const std::string uri = id != schema.end() && id->is_string() ? id->get<std::string>() : "";
        return uri.substr(0, uri.find('#'));
    }

    void add_reference(rewriting& r) {
        const pointer at = r.at / "$ref";
        const std::string uri = string_at(at);
        const std::size_t hash = std::min(uri.find('#'), uri.size());
        const std::string fragment = base::percent_decoded(std::string_view{uri}.substr(std::min(hash + 1, uri.size())));
        if (hash != 0 && uri.substr(0, hash) != base_of(root_))
            refuse(at, "refers to another document, which is never fetched; copy that schema into $defs and refer to #/$defs/NAME");
        for (pointer up = r.at; hash == 0 && !up.empty(); up = up.parent_pointer())
            if (!base_of(root_.at(up)).empty()) refuse(at, "is inside a nested $id, which is not supported; remove that $id");
        std::size_t unit = 0;
        try {
            const pointer referenced{fragment};
            (void)root_.at(referenced);
            unit = unit_of(referenced);
        } catch (const json::exception&) { refuse(at, "must be a JSON pointer to a part of this schema, such as #/$defs/NAME"); }
        if (r.in.is_same_value) units_[unit].referrers.push_back(r.in.unit);
        r.checks.emplace_back([all = &to_, unit, level = r.in.level](const target& t) { return all->run(unit, level, t, t.value); });
    }

    std::size_t unit_of(const pointer& at) {
        const auto found = unit_at_.try_emplace(at.to_string(), units_.size());
        if (found.second) units_.push_back({at, {}});
        return found.first->second;
    }

    // Removes the units that refer to nothing but removed ones. Any that remain lead into a cycle.
    void refuse_cycles() const {
        std::vector<std::size_t> references(units_.size()), ready;
        for (const unit_source& unit : units_)
            for (const std::size_t from : unit.referrers) ++references[from];
        for (std::size_t unit = 0; unit < units_.size(); ++unit)
            if (references[unit] == 0) ready.push_back(unit);
        for (std::size_t i = 0; i < ready.size(); ++i)
            for (const std::size_t from : units_[ready[i]].referrers)
                if (--references[from] == 0) ready.push_back(from);
        for (std::size_t unit = units_.size(); unit-- > 0;)
            if (references[unit] != 0) refuse(units_[unit].at, "its $ref leads into a cycle that never descends into the payload");
    }

    json schema_list(const pointer& at, scope in) {
        if (!root_.at(at).is_array() || root_.at(at).empty()) refuse(at, "must be an array of one or more schemas");
        json out = json::array();
        for (std::size_t i = 0; i < root_.at(at).size(); ++i) out.push_back(rewrite(at / i, in));
        return out;
    }

    [[nodiscard]] const json& object_at(const pointer& at) const {
        if (!root_.at(at).is_object()) refuse(at, "must be an object");
        return root_.at(at);
    }

    [[nodiscard]] std::string string_at(const pointer& at) const {
        if (!root_.at(at).is_string()) refuse(at, "must be a string");
        return root_.at(at).get<std::string>();
    }

    [[nodiscard]] json names_at(const pointer& at) const {
        const json& names = root_.at(at);
        if (!names.is_array() || !std::all_of(names.begin(), names.end(), [](const json& name) { return name.is_string(); }))
            refuse(at, "must be an array of property names");
        return names;
    }

    [[nodiscard]] std::int64_t count_at(const pointer& at) const {
        const double count = root_.at(at).is_number() ? root_.at(at).get<double>() : -1;
        if (count < 0 || std::trunc(count) != count) refuse(at, "must be an integer of at least 0");
        return static_cast<std::int64_t>(std::min(count, 1e18));
    }

    static std::shared_ptr<const re2::RE2> pattern_at(const pointer& at, const std::string& source) {
        auto pattern = compile_pattern(source);
        if (!pattern->ok()) refuse(at, "is not a valid RE2 pattern, which has no lookaround or backreferences: " + pattern->error());
        return pattern;
    }

    const json& root_;
    const bool decoded_content_;
    compiled_schema& to_;
    valijson::SchemaParser parser_{valijson::SchemaParser::kDraft7};
    bool is_draft_4_ = false;
    bool ref_hides_siblings_ = false;
    std::deque<unit_source> units_;
    std::map<std::string, std::size_t> unit_at_;
    std::size_t subschemas_ = 0;
};

}  // namespace

void compile_schema(const json& schema, bool decoded_content, compiled_schema& to) { compiler{schema, decoded_content, to}.run(); }

}  // namespace mqb::json_schema
