#include "host/config/surface/name_adapter.hpp"

#include "core/expressions/date_precision.hpp"
#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/option_forms.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

std::string canonical_text(const node& value) {
    const std::optional<bool> flag = read_bool(value.text);
    if (!flag) return value.text;
    return *flag ? "true" : "false";
}

std::optional<std::string> mapped_text(const core::expressions::program& mapping, const node& value) {
    const auto result = evaluate_on(mapping, R"({"value":)" + json_string(value.text) + '}');
    if (!result || result->is_null()) return std::nullopt;
    return node_of_json(*result, value.at)->text;
}

// Translates the entries of one map.
class map_translation {
public:
    map_translation(const node& source, const schema& against, const place& where, bool refuses_replaced, findings& found)
        : source_(source), against_(against), where_(where), refuses_replaced_(refuses_replaced), found_(found), result_(source) {}

    node run() {
        for (entry& member : result_.entries)
            if (!name_of(member)) member.value = translate_own(member);
        for (const entry& member : source_.entries) {
            if (const common_name* const name = name_of(member)) translate_common(member, *name);
            if (member.key == "tls") translate_tls(member);
        }
        return std::move(result_);
    }

private:
    // A name of the other side is translated too, so that the validation says to which side it belongs.
    [[nodiscard]] const common_name* name_of(const entry& member) const {
        if (!against_.appearance) return nullptr;
        const common_name* const name = against_.appearance->find(member.key, where_.side);
        return name || against_.find(member.key) ? name : against_.appearance->find(member.key, 3);
    }

    [[nodiscard]] place place_of(const entry& member) const { return {member.at, joined(where_.path, member.key), where_.side}; }

    void refuse(const entry& member, std::string text) const { found_.error(member.at, place_of(member).path, std::move(text)); }

    // The name that would take the value of an entry such as `timeout_ms: 5s`.
    [[nodiscard]] const common_name* misplaced_duration(const entry& member) const {
        if (!against_.appearance) return nullptr;
        for (const common_name& name : against_.appearance->names) {
            if (name.unit_ms == 0 || name.option != member.key || against_.find(member.key)->what.takes(is_string)) continue;
            if (!is_json_number(member.value->text) && core::expressions::read_duration(member.value->text)) return &name;
        }
        return nullptr;
    }

    // The name that would take the list that is written under an alias.
    [[nodiscard]] const common_name* misplaced_list(const entry& member) const {
        const property* const option = against_.find(member.key);
        if (!against_.appearance || !option || member.value->what != shape::list || option->what.takes(is_array)) return nullptr;
        const common_name* const name = against_.appearance->find(option->name, where_.side);
        return name && name->joins_list ? name : nullptr;
    }

    [[nodiscard]] node_ptr translate_own(const entry& member) const {
        const property* const option = against_.find(member.key);
        if (const common_name* const name = misplaced_duration(member)) {
            refuse(member, "takes a number without a unit; write \"" + name->name + ": " + member.value->text + '"');
            return own_value(member, *name, option->what);
        }
        if (const common_name* const name = misplaced_list(member)) {
            refuse(member, "does not take a list; rename it to \"" + name->name + "\", which does");
            return own_value(member, *name, option->what);
        }
        if (option) refuse_if_replaced(member, *option);
        return member.value;
    }

    void refuse_if_replaced(const entry& member, const property& option) const {
        if (!refuses_replaced_) return;
        const std::optional<common_option> spelling = common_spelling(against_, option, *member.value, where_.side);
        if (!spelling) return;
        if (spelling->key.empty()) return found_.retired(member.at, place_of(member).path, "has no effect; remove this option");
        const std::string& hint = against_.appearance->find(spelling->key, where_.side)->hint;
        const bool shows_value = spelling->value && !member.value->is_secret && !option.what.is_secret;
        const std::string replacement = '"' + spelling->key + (shows_value ? ": " + *spelling->value : "") + '"';
        found_.retired(member.at, place_of(member).path, "is a retired name; write " + replacement + (hint.empty() ? "" : "; " + hint));
    }

    void translate_common(const entry& member, const common_name& name) {
        if (!is_acceptable(member, name)) return erase_entry(result_, member.key);
        if (name.option.empty()) return;
        const property* const option = find_dotted(against_, name.option);
        if (name.name == name.option)
            refuse_if_replaced(member, *option);
        else
            erase_entry(result_, member.key);
        node_ptr value = option ? own_value(member, name, option->what) : member.value;
        if (name.name != name.option && !is_free(member, name.option)) return;
        put_entry(result_, name.option, {{}, member.at, std::move(value), member.key});
    }

    // Under the option's own name or a common one.
    [[nodiscard]] const entry* written_entry(const std::string& option) const {
        if (const entry* const own = find_entry(source_, option)) return own;
        for (const entry& member : source_.entries)
            if (const common_name* const name = name_of(member); name && name->option == option) return &member;
        return nullptr;
    }

    [[nodiscard]] bool is_acceptable(const entry& member, const common_name& name) const {
        if (member.value->what == shape::null) return true;
        for (const std::string& other : name.conflicts) {
            const entry* const given = written_entry(other);
            if (!given || given == &member || given->value->what == shape::null) continue;
            refuse(member, "cannot be combined with \"" + given->key + "\"; remove one of them");
            return false;
        }
        if ((name.sides & where_.side) == 0) {
            refuse(member, name.sides == 1 ? "only for an input" : "only for an output");
            return false;
        }
        if (!name.value_schema) return true;
        const std::size_t errors = found_.error_count();
        std::vector<std::string> secrets;
        (void)validation{found_, secrets}.check(*member.value, *name.value_schema, place_of(member));
        return found_.error_count() == errors;
    }

    [[nodiscard]] bool is_free(const entry& member, std::string_view option) const {
        const entry* const other = find_entry(result_, option);
        if (!other) return true;
        refuse(member, "is another name for \"" + other->name() + "\", which is also set; remove one of them");
        return false;
    }

    // A schema with `ca_file` or `cert_file` at its top also takes them under `tls`.
    void translate_tls(const entry& tls) {
        if (against_.find("tls")) return;
        if (against_.takes_others || (!against_.find("ca_file") && !against_.find("cert_file"))) return;
        erase_entry(result_, "tls");
        if (tls.value->what != shape::map || tls.value->entries.empty())
            return refuse(tls, "must be a map with the certificate files; a client uses TLS if its URL says so");
        for (const entry& file : tls.value->entries)
            if (is_free(tls, file.key)) put_entry(result_, file.key, {{}, file.at, file.value, "tls." + file.key});
    }

    [[nodiscard]] node_ptr own_value(const entry& member, const common_name& name, const schema& option) const {
        const node_ptr& value = member.value;
        if (value->what == shape::list && name.joins_list) return joined_list(value);
        if (value->what != shape::null && name.unit_ms != 0)
            return scalar_node(std::to_string(own_duration(member, name, option)), value->at);
        if (value->what != shape::scalar) return value;
        if (name.to_own) return with_text(value, mapped_text(*name.to_own, *value).value_or(value->text));
        for (const auto& [common, own] : name.values)
            if (common == canonical_text(*value)) return with_text(value, own);
        if (name.values.empty() || name.name == name.option) return value;
        std::string choices;
        for (const auto& pair : name.values) choices.append(choices.empty() ? "" : " or ").append(pair.first);
        refuse(member, "must be " + choices);
        return with_text(value, name.values.front().second);
    }

    // After an error, returns a value that causes no second one.
    [[nodiscard]] std::int64_t own_duration(const entry& member, const common_name& name, const schema& option) const {
        const core::result<std::int64_t> count = read_duration_option(member.value->text, option, name.unit_ms, name.unit_ms);
        if (count) return *count;
        refuse(member, count.error().text);
        return static_cast<std::int64_t>(std::clamp(option.minimum.value_or(1), 1.0, 1e15));
    }

    const node& source_;
    const schema& against_;
    const place& where_;
    bool refuses_replaced_;
    findings& found_;
    node result_;
};

std::optional<common_option> spelling_with(const common_name& name, const node& value) {
    common_option spelling{name.name};
    if (value.what != shape::scalar) return spelling;
    if (name.unit_ms != 0) {
        const char* const unit = name.unit_ms == 1 ? "ms" : "s";
        const auto count = base::parse_integer<std::int32_t>(value.text);
        spelling.value = count ? duration_spelling(*count * name.unit_ms) : value.text + (is_json_number(value.text) ? unit : "");
    } else if (name.from_own) {
        spelling.value = mapped_text(*name.from_own, value);
        if (!spelling.value) return std::nullopt;
    } else if (!name.values.empty()) {
        const auto pair = std::ranges::find(name.values, canonical_text(value), &std::pair<std::string, std::string>::second);
        if (pair == name.values.end()) return std::nullopt;
        spelling.value = pair->first;
    }
    if (spelling.value == value.text) spelling.value.reset();
    return spelling;
}

}  // namespace

node with_own_names(const node& map, const schema& against, const place& where, bool refuses_replaced, findings& found) {
    return map_translation{map, against, where, refuses_replaced, found}.run();
}

std::optional<common_option> common_spelling(const schema& map, const property& option, const node& value, std::uint32_t side) {
    if (is_without_effect(option.what)) return common_option{};
    if (!map.appearance) return std::nullopt;
    for (const common_name& name : map.appearance->names) {
        if (!name.replaces || name.option != option.name || (name.sides & side) == 0) continue;
        std::optional<common_option> spelling = spelling_with(name, value);
        if (spelling && (spelling->value || name.name != name.option)) return spelling;
    }
    return std::nullopt;
}

}  // namespace mqb::config
