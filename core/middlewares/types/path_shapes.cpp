#include "core/middlewares/types/path_shapes.hpp"

#include <algorithm>

namespace mqb::core::shapes {

namespace {

using expressions::collections::path_segment;
using path_form = path_segment::form;

// The name of the member that the path enters. Removes the segments that it has used.
std::string_view take_name(const shape& parent, field_path& path) {
    const path_segment& head = path.front();
    const bool is_dotted = !head.dotted_key.empty() && parent.find(head.dotted_key);
    path = is_dotted ? field_path{} : path.subspan(1);
    return is_dotted ? head.dotted_key : head.name;
}

// Whether the types say anything about the place, even `unknown`.
bool is_described(const shape& root, field_path path) {
    if (path.empty() || !root.is(type_kind::object)) return true;
    const shape* const member = root.find(take_name(root, path));
    return member && is_described(*member, path);
}

// A container is visited with the remainders of the paths that lead into it.
class shape_selection {
public:
    enum class action : std::uint8_t { omit, pick, update };

    explicit shape_selection(action effect, const shape_change* change = nullptr) : effect_(effect), change_(change) {}

    [[nodiscard]] shape visit(const shape& container, const path_list& paths) const {
        if (container.is(type_kind::object)) return visit_object(container, paths);
        if (container.type.is_repeated()) return visit_repeated(container, paths);
        const auto is_direct = [](field_path path) { return path.front().what != path_form::any_depth; };
        return container.is(type_kind::interval) && std::ranges::any_of(paths, is_direct) ? shape{} : container;
    }

private:
    [[nodiscard]] shape visit_object(shape object, const path_list& paths) const {
        for (const field_path path : paths)
            if (object.rest == others::typed && path.front().what == path_form::name && !object.find(path.front().name))
                object.put(path.front().name, empty_object(others::typed));
        for (const shape& member : std::exchange(object.children, {})) {
            path_list remainders;
            for (field_path path : paths) {
                if (path.front().what == path_form::any_depth) remainders.push_back(std::exchange(path, path.subspan(1)));
                const path_segment& head = path.front();
                if (head.what == path_form::any_child || head.name == member.name) remainders.push_back(path.subspan(1));
                if (!head.dotted_key.empty() && head.dotted_key == member.name) remainders.emplace_back();
            }
            if (auto child = visit_child(member, remainders)) object.children.emplace_back(std::move(*child)).name = member.name;
        }
        return object;
    }

    // One shape stands for all children, of which an index or a key selects only some.
    [[nodiscard]] shape visit_repeated(shape container, const path_list& paths) const {
        const bool is_list = container.is(type_kind::list);
        path_list for_all;
        path_list for_some;
        for (field_path path : paths) {
            const bool is_recursive = path.front().what == path_form::any_depth;
            if (is_recursive || (is_list && path.front().what == path_form::name && !path.front().index)) for_all.push_back(path);
            if (is_recursive) path = path.subspan(1);
            if (path.front().what == path_form::any_child)
                for_all.push_back(path.subspan(1));
            else if (!is_list || path.front().index)
                for_some.push_back(path.subspan(1));
            const bool may_be_key = !is_list && !path.front().dotted_key.empty() && !container.children.back().type.is_nested();
            if (may_be_key) for_some.emplace_back();
        }
        const shape& child = container.children.back();
        std::optional<shape> result = visit_child(child, for_all);
        for (const field_path path : for_some) {
            const std::optional<shape> selected = visit_child(child, {path});
            if (selected && (effect_ != action::omit || for_all.empty())) result = result ? either(*result, *selected) : *selected;
        }
        container.children.back() = result.value_or(shape{});
        return container;
    }

    // None removes the child.
    [[nodiscard]] std::optional<shape> visit_child(const shape& child, const path_list& remainders) const {
        if (std::ranges::any_of(remainders, [](field_path rest) { return rest.empty(); })) {
            if (effect_ == action::omit) return std::nullopt;
            return change_ ? nullable((*change_)(child)) : child;
        }
        if (effect_ != action::pick) return remainders.empty() ? child : visit(child, remainders);
        if (remainders.empty() || !(child.type.is_nested() || child.is_any_json())) return std::nullopt;
        shape result = nullable(visit(child, remainders));
        if (result.is(type_kind::object) && result.children.empty()) return std::nullopt;
        return result;
    }

    action effect_;
    const shape_change* change_;  // only of `update`
};

}  // namespace

shape read_at(const shape& root, const expressions::path& path) {
    std::optional<shape> current;
    for (const expressions::step& step : path.steps) {
        const shape& parent = current ? *current : root;
        const auto* const name = std::get_if<std::string>(&step);
        current = name ? member_of(parent, *name) : element_of(parent);
    }
    return current.value_or(root);
}

shape read_at(const shape& root, field_path path) {
    if (path.empty()) return root;
    if (root.is(type_kind::list)) return path.front().index ? read_at(element_of(root), path.subspan(1)) : shape{};
    const shape member = member_of(root, take_name(root, path));
    return read_at(member, path);
}

shape written_at(shape root, field_path path, shape content) {
    if (path.empty()) return content;
    if (root.is_any_json()) return root;
    root.is_computed = false;
    if (root.type.is_repeated()) {
        shape& child = root.children.back();
        child = either(child, written_at(child, path.subspan(1), std::move(content)));
        return root;
    }
    if (!root.is(type_kind::object)) {
        if (path.front().index) return {};
        root = empty_object(root.is(type_kind::null) ? others::none : others::possible);
    }
    const bool is_written = content.is_written;
    const std::string_view name = take_name(root, path);
    root.put(name, written_at(member_of(root, name), path, std::move(content))).is_written = is_written;
    return root;
}

shape omitted(const shape& root, const path_list& paths) { return shape_selection{shape_selection::action::omit}.visit(root, paths); }

shape picked(const shape& root, const path_list& paths) { return shape_selection{shape_selection::action::pick}.visit(root, paths); }

shape updated(const shape& root, const path_list& paths, const shape_change& change) {
    return shape_selection{shape_selection::action::update, &change}.visit(root, paths);
}

// A target keeps its value if the source is absent.
shape renamed(const shape& root, const path_list& paths) {
    path_list sources;
    for (std::size_t i = 0; i < paths.size(); i += 2) sources.push_back(paths[i]);
    shape result = omitted(root, sources);
    for (std::size_t i = 0; i + 1 < paths.size(); i += 2) {
        const field_path target = paths[i + 1];
        const bool overwrites = is_described(result, target);
        if (!overwrites && !is_described(root, paths[i])) continue;
        shape content = read_at(root, paths[i]);
        if (overwrites && !content.is_required && !content.is_written) content = either(content, read_at(result, target));
        result = written_at(std::move(result), target, std::move(content));
    }
    return result;
}

shape enriched(shape root, std::string_view into) {
    expressions::arena memory{expressions::workspace::most_memory};
    const field_path path = into == "$" ? field_path{} : expressions::collections::parse_field_path(into, memory);
    if (expressions::collections::has_wildcard(path)) return {};
    return written_at(std::move(root), path, {});
}

}  // namespace mqb::core::shapes
