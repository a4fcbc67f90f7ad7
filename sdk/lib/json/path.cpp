#include "json/path.hpp"

#include "json/text.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::json {

namespace {

std::string unescape_pointer_token(std::string_view token) {
    std::string name;
    while (!token.empty()) {
        const bool is_slash = token.starts_with("~1");
        name += is_slash ? '/' : token.front();
        token.remove_prefix(is_slash || token.starts_with("~0") ? 2 : 1);
    }
    return name;
}

// Removes the first name from a path and returns it.
std::string_view take_name(std::string_view& path) {
    const std::string_view name = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(path.size(), name.size() + 1));
    return name;
}

// Appends `value` inside one object for each name of the path.
void append_nested(std::string& output, std::string_view path, std::string_view value) {
    std::size_t depth = 0;
    for (; !path.empty(); ++depth) {
        output += '{';
        sdk::append_json_text(output, take_name(path));
        output += ':';
    }
    append_on_one_line(output, value);
    output.append(depth, '}');
}

}  // namespace

node value_at(node root, std::string_view pointer) {
    while (!pointer.empty() && root.exists()) {
        pointer.remove_prefix(1);
        const std::string_view token = pointer.substr(0, pointer.find('/'));
        pointer.remove_prefix(token.size());
        root = token.find('~') == token.npos ? root[token] : root[unescape_pointer_token(token)];
    }
    return root;
}

std::string_view field_at(node root, std::string_view path) {
    while (!path.empty()) {
        const std::string_view dotted_key = path;
        const node child = root[take_name(path)];
        const bool may_be_dotted = !child.exists() && !path.empty();
        root = may_be_dotted ? root[dotted_key] : child;
        if (may_be_dotted) break;
    }
    return root.is_null() ? std::string_view() : root.raw;
}

std::optional<std::string> with_field(const node& root, std::string_view path, std::string_view value) {
    node target = root;
    for (std::string_view rest = path; !rest.empty(); path = rest) {
        const node child = target[take_name(rest)];
        if (!child.exists()) break;
        target = child;
    }
    const auto offset = static_cast<std::size_t>(target.raw.data() - root.raw.data());
    std::string output(root.raw.substr(0, offset));
    if (path.empty() || target.is_null()) {
        append_nested(output, path, value);
    } else if (target.is_object()) {
        output += target.raw.substr(0, target.raw.size() - 1);
        if (target.begin() != target.end()) output += ',';
        sdk::append_json_text(output, take_name(path));
        output += ':';
        append_nested(output, path, value);
        output += '}';
    } else {
        return {};
    }
    output += root.raw.substr(offset + target.raw.size());
    return output;
}

void check_path(std::string_view option, std::string_view path) {
    const bool has_empty_name = path.empty() || path.starts_with('.') || path.ends_with('.') || path.find("..") != path.npos;
    const bool is_expression = path.find_first_of("{}()[]*+?") != path.npos || path.find(" - ") != path.npos ||
                               path.find(" / ") != path.npos || path.starts_with("$.");
    if (has_empty_name || is_expression)
        throw sdk::bad_config(option, ": \"", path, "\" is not a field path such as order.total; compute other values in a transform step");
}

}  // namespace mqb::json
