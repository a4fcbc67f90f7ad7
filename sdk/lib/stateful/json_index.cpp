#include "stateful/json_index.hpp"

#include <simdjson.h>
#include <mqb/base/decimal.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::stateful {

namespace {

namespace ondemand = simdjson::ondemand;

constexpr std::string_view whitespace = " \t\r\n";

bool is_json_space(char byte) noexcept { return byte == ' ' || byte == '\n' || byte == '\r' || byte == '\t'; }

// Removes the first name from a path and returns it.
std::string_view take_name(std::string_view& path) {
    const std::string_view name = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(path.size(), name.size() + 1));
    return name;
}

// Appends `json` inside one object for each name of the path.
void append_nested(std::string& output, std::string_view path, std::string_view json) {
    std::size_t depth = 0;
    for (; !path.empty(); ++depth) {
        output += '{';
        sdk::append_json_text(output, take_name(path));
        output += ':';
    }
    append_on_one_line(output, json);
    output.append(depth, '}');
}

}  // namespace

void check_path(std::string_view option, std::string_view path) {
    const bool has_empty_name = path.empty() || path.starts_with('.') || path.ends_with('.') || path.find("..") != path.npos;
    const bool is_expression = path.find_first_of("{}()[]*+?") != path.npos || path.find(" - ") != path.npos ||
                               path.find(" / ") != path.npos || path.starts_with("$.");
    if (has_empty_name || is_expression)
        throw sdk::bad_config(option, ": \"", path, "\" is not a field path such as order.total; compute other values in a transform step");
}

void append_on_one_line(std::string& output, std::string_view json) {
    if (json.find('\n') == json.npos && json.find('\r') == json.npos) {
        output += json;
        return;
    }
    std::ranges::copy_if(json, std::back_inserter(output), [](char byte) { return byte != '\n' && byte != '\r'; });
}

// The text is parsed inside an array, because simdjson has a separate interface for scalar documents. Nodes are in document order,
// so node 0 is that array and node 1 the text's value. Numbers are not converted, because they need not fit a machine type.
struct json_index::document {
    struct node {
        std::string_view name;
        std::size_t begin = 0;
        std::size_t end = 0;
        std::size_t next = 0;  // the first node that is not inside this one
    };
    static constexpr std::size_t root = 1;
    static constexpr int max_depth = 128;

    ondemand::parser parser;
    std::string padded;
    std::vector<node> nodes;

    std::string_view slice(std::size_t begin, std::size_t end) const { return std::string_view(padded).substr(begin, end - begin); }
    std::string_view text_of(std::size_t index) const { return slice(nodes[index].begin, nodes[index].end); }

    // Returns the offset after the value, or 0 if it is invalid.
    std::size_t add(ondemand::value& value, std::string_view name, int depth) {
        std::string_view token = value.raw_json_token();
        while (!token.empty() && is_json_space(token.back())) token.remove_suffix(1);
        if (token.empty() || depth > max_depth) return 0;
        const std::size_t index = nodes.size();
        const auto begin = static_cast<std::size_t>(token.data() - padded.data());
        nodes.push_back({name, begin});
        std::size_t end = begin + token.size();
        if (token == "{" || token == "[") {
            end = token == "{" ? add_members(value, end, depth) : add_elements(value, end, depth);
            if (end == 0) return 0;
            end = padded.find_first_not_of(whitespace, end) + 1;
        } else if (token.front() == '"') {
            if (value.get_string().error()) return 0;
        } else if (!base::is_json_number(token) && token != "true" && token != "false" && token != "null") {
            return 0;
        }
        nodes[index].end = end;
        nodes[index].next = nodes.size();
        return end;
    }

    std::size_t add_members(ondemand::value& value, std::size_t end, int depth) {
        ondemand::object object;
        if (value.get_object().get(object)) return 0;
        for (auto field : object) {
            std::string_view name;
            ondemand::value member;
            if (field.unescaped_key().get(name) || field.value().get(member)) return 0;
            end = add(member, name, depth + 1);
            if (end == 0) break;
        }
        return end;
    }

    std::size_t add_elements(ondemand::value& value, std::size_t end, int depth) {
        ondemand::array array;
        if (value.get_array().get(array)) return 0;
        for (auto item : array) {
            ondemand::value element;
            if (item.get(element)) return 0;
            end = add(element, {}, depth + 1);
            if (end == 0) break;
        }
        return end;
    }

    // Returns 0 if there is no such member or element.
    std::size_t child(std::size_t parent, std::string_view name) const {
        const bool is_array = text_of(parent).front() == '[';
        std::size_t found = 0;
        std::size_t position = 0;
        for (std::size_t index = parent + 1; index < nodes[parent].next; index = nodes[index].next) {
            if (is_array ? std::to_string(position) == name : nodes[index].name == name) found = index;
            ++position;
        }
        return found;
    }
};

std::string_view json_index::cursor::json() const { return exists() ? owner_->text_of(index_) : std::string_view(); }
std::string_view json_index::cursor::name() const { return exists() ? owner_->nodes[index_].name : std::string_view(); }

json_index::cursor json_index::cursor::child(std::string_view key) const {
    const std::size_t found = exists() ? owner_->child(index_, key) : 0;
    return found == 0 ? cursor() : cursor(owner_, found, owner_->nodes[index_].next);
}

json_index::cursor json_index::cursor::first_child() const {
    return exists() ? cursor(owner_, index_ + 1, owner_->nodes[index_].next) : cursor();
}

json_index::cursor json_index::cursor::next_sibling() const {
    return exists() ? cursor(owner_, owner_->nodes[index_].next, end_) : cursor();
}

json_index::cursor json_index::top() const { return {document_.get(), document::root, document_->nodes.size()}; }

json_index::json_index() = default;
json_index::~json_index() = default;

bool json_index::read(std::string_view text) {
    constexpr std::size_t max_kept_capacity = 1 << 20;
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    if (!document_ || document_->padded.capacity() > std::max(max_kept_capacity, 4 * text.size())) document_ = std::make_unique<document>();
    std::string& padded = document_->padded;
    padded.assign(1, '[').append(text).push_back(']');
    const std::size_t size = padded.size();
    padded.append(simdjson::SIMDJSON_PADDING, ' ');
    auto& nodes = document_->nodes;
    nodes.clear();
    ondemand::document parsed;
    ondemand::value wrapper;
    if (document_->parser.iterate(padded.data(), size, padded.size()).get(parsed) || parsed.get_value().get(wrapper)) return false;
    return document_->add(wrapper, {}, 0) == size && nodes.size() > document::root && nodes[document::root].next == nodes.size();
}

std::string_view json_index::find(std::string_view path) const {
    std::size_t index = document::root;
    while (!path.empty() && index != 0) {
        const std::size_t parent = index;
        const std::string_view dotted_key = path;
        index = document_->child(parent, take_name(path));
        if (index != 0 || path.empty()) continue;
        index = document_->child(parent, dotted_key);
        break;
    }
    if (index == 0 || document_->text_of(index) == "null") return {};
    return document_->text_of(index);
}

std::optional<std::string> json_index::with_field(std::string_view path, std::string_view json) const {
    std::size_t index = document::root;
    for (std::string_view rest = path; !rest.empty(); path = rest) {
        const std::size_t child = document_->child(index, take_name(rest));
        if (child == 0) break;
        index = child;
    }
    const document::node& root = document_->nodes[document::root];
    const document::node& target = document_->nodes[index];
    const std::string_view old_value = document_->text_of(index);
    std::string output(document_->slice(root.begin, target.begin));
    if (path.empty() || old_value == "null") {
        append_nested(output, path, json);
    } else if (old_value.front() == '{') {
        output += old_value.substr(0, old_value.size() - 1);
        if (target.next > index + 1) output += ',';
        sdk::append_json_text(output, take_name(path));
        output += ':';
        append_nested(output, path, json);
        output += '}';
    } else {
        return {};
    }
    output += document_->slice(target.end, root.end);
    return output;
}

}  // namespace mqb::stateful
