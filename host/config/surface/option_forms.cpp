#include "host/config/surface/option_forms.hpp"

#include "core/registry.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/name_adapter.hpp"
#include "host/config/surface/option_tree.hpp"

namespace mqb::config {

namespace {

// `tls: true`, and any `tls` map that does not say otherwise, has `required: true`.
void expand_tls(node& map, const schema& against) {
    const entry* const given = map.find("tls");
    const property* const option = against.find("tls");
    if (!given || !option || option->what.takes(is_bool) || !option->what.find("required")) return;
    const entry flag = *given;
    if (flag.value->what == shape::map) {
        const entry* const required = flag.value->find("required");
        const bool is_unset = !required || required->value->what == shape::null;
        if (is_unset && option->what.find("required")->what.takes(is_bool))
            put_entry(map, "tls.required", {{}, flag.at, scalar_node("true", flag.at)});
        return;
    }
    const std::optional<bool> is_on = read_bool(flag.value->text);
    if (!is_on) return;
    erase_entry(map, "tls");
    if (*is_on) put_entry(map, "tls.required", {{}, flag.at, flag.value});
}

node_ptr field_token(const node_ptr& value) {
    if (value->what != shape::scalar || value->text.empty() || value->text.find("${") != std::string::npos) return value;
    if (!foreign_template_error(value->text, {"", true}).empty()) return value;  // the validation refuses it
    return with_text(value, "${payload:" + value->text + '}');
}

class normaliser {
public:
    normaliser(findings& found, const option_owner& owner, bool has_surface) : found_(found), owner_(owner), has_surface_(has_surface) {}

    [[nodiscard]] node_ptr value(const node_ptr& given, const schema& against, const place& where, const std::string& parents) const {
        if (!given || (against.is_endpoint && against.properties.empty()) || !against.store.empty()) return given;
        if (given->what == shape::map) return std::make_shared<const node>(map(*given, against, where, parents));
        if (given->what == shape::scalar) return against.takes_field_name ? field_token(given) : given;
        if (given->what != shape::list) return given;
        if (against.joins_list) return joined_list(given);
        if (!against.items) return given;
        auto list = std::make_shared<node>(*given);
        for (std::size_t i = 0; i < list->items.size(); ++i) {
            const place item{where.at, where.path + '[' + std::to_string(i) + ']', where.side};
            list->items[i] = value(list->items[i], *against.items, item, parents);
        }
        return list;
    }

private:
    [[nodiscard]] node map(const node& given, const schema& against, const place& where, const std::string& parents) const {
        const node adapted = with_own_names(given, against, where, has_surface_, found_);
        node result = adapted;
        result.entries.clear();
        for (entry member : adapted.entries) {
            const place here{member.at, joined(where.path, member.name()), where.side};
            if (!replace_retired(member, adapted, against, here, parents)) continue;
            const property* const option = against.find(member.key);
            if (option && !resolve_alias(member, *option, adapted, result, here)) continue;
            if (const schema* const inner = option ? &option->what : against.others.get())
                member.value = value(member.value, *inner, here, parents + member.key + '.');
            result.entries.push_back(std::move(member));
        }
        expand_tls(result, against);
        return result;
    }

    // False if the entry is to be left out.
    [[nodiscard]] bool replace_retired(entry& member, const node& map, const schema& against, const place& where,
                                       const std::string& parents) const {
        std::optional<retirement> retired = retirement_of(member, against, parents, owner_, &map, where.side);
        if (!retired) return true;
        found_.retired(member.at, where.path, std::move(retired->text));
        if (!retired->replacement || (retired->replacement->key != member.key && map.find(retired->replacement->key))) return false;
        member = std::move(*retired->replacement);
        return true;
    }

    // False after an error.
    [[nodiscard]] bool resolve_alias(entry& member, const property& option, const node& map, const node& earlier,
                                     const place& where) const {
        if (member.key == option.name) return true;
        if (member.key == option.what.consumer_alias && (where.side & core::consumer_side) == 0) {
            found_.error(member.at, where.path, "only for an input");
            return false;
        }
        if (const entry* const other = map.find(option.name) ? map.find(option.name) : earlier.find(option.name)) {
            found_.error(member.at, where.path, "is another name for \"" + other->name() + "\", which is also set; remove one of them");
            return false;
        }
        member.written_key = member.name();
        member.key = option.name;
        return true;
    }

    findings& found_;
    const option_owner& owner_;
    bool has_surface_;
};

}  // namespace

node_ptr normalised_options(const node_ptr& options, const schema& against, const place& where, findings& found,
                            const option_owner& owner) {
    return normaliser{found, owner, against.appearance && against.appearance->is_declared}.value(options, against, where, {});
}

node_ptr joined_list(const node_ptr& list) {
    auto result = std::make_shared<node>(*scalar_node({}, list->at));
    for (const node_ptr& item : list->items) {
        if (item->what != shape::scalar) return list;
        if (!result->text.empty()) result->text += ',';
        for (const file_span& file : item->files) result->files.push_back({file.path, result->text.size() + file.offset, file.size});
        result->text += item->text;
        result->is_secret = result->is_secret || item->is_secret;
    }
    return result;
}

}  // namespace mqb::config
