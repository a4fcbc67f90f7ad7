// The two directions of the xml middleware, as its options select them.
#include "config.hpp"
#include "encoding.hpp"
#include "parser.hpp"

#include "json/tree.hpp"
#include "xml/json_mapper.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace mqb::xml {

namespace {

bool has_only_whitespace(pugi::xml_node element) {
    const auto has_text = [](pugi::xml_node node) { return node.type() != pugi::node_comment && !is_blank(node.value()); };
    return element.find_child(has_text).empty();
}

// The first name with several colons or an undeclared prefix, or nothing. `prefixes` has those of the enclosing elements.
std::string_view find_unbound_name(std::string_view name, const sdk::json_value& value, std::set<std::string_view>& prefixes) {
    constexpr std::string_view declaration = "@xmlns:";
    for (const sdk::json_value& item : value.items) {
        if (const std::string_view unbound = find_unbound_name(name, item, prefixes); !unbound.empty()) return unbound;
    }
    if (value.is(sdk::json_kind::array)) return {};
    std::vector<std::string_view> own_prefixes;
    for (const sdk::json_member& member : value.members) {
        if (!member.name.starts_with(declaration)) continue;
        const std::string_view prefix = std::string_view(member.name).substr(declaration.size());
        if (prefixes.insert(prefix).second) own_prefixes.push_back(prefix);
    }
    if (name.starts_with('@')) name.remove_prefix(1);
    const std::size_t colon = name.rfind(':');
    const std::string_view qualifier = name.substr(0, colon);
    if (colon != std::string_view::npos && qualifier != "xml" && qualifier != "xmlns" && !prefixes.contains(qualifier)) return name;
    for (const sdk::json_member& member : value.members) {
        if (const std::string_view unbound = find_unbound_name(member.name, member.value, prefixes); !unbound.empty()) return unbound;
    }
    for (const std::string_view prefix : own_prefixes) prefixes.erase(prefix);
    return {};
}

class decoder final : public conversion::converter {
public:
    explicit decoder(const config& options)
        : root_(options.root), arrays_(options.arrays), mixed_content_(options.mixed_content), transcoder_(options.encoding),
          parser_(options.max_depth, options.ignore_doctype), mapper_({.arrays = options.arrays,
                                                                       .strips_namespaces = options.namespaces == namespace_rule::strip,
                                                                       .trims = options.trim,
                                                                       .keeps_order = options.mixed_content == mixed_content_rule::keep,
                                                                       .max_depth = options.max_depth}) {}

    void convert(std::string_view payload, std::string& result) override {
        const pugi::xml_node root = parser_.parse(transcoder_.to_utf8(payload));
        const std::string_view key = mapper_.key_of(root.name());
        if (root_ && key != *root_)
            throw sdk::rejected("the root element is ", sdk::broker::quoted(key), ", but `root` is ", sdk::broker::quoted(*root_));
        if (!root_) result.append("{\"").append(key).append("\":");
        mapper_.append_root(result, root);
        if (!root_) result += '}';
        const bool is_empty_list = root_ && !arrays_.empty() && result.starts_with('"') && has_only_whitespace(root);
        if (is_empty_list) result = "{}";
        if (std::exchange(is_first_, false)) report_missing_prefix(root);
        report_lost_order(mapper_.reordered_element());
    }

    void release_memory() override {
        parser_.clear();
        mapper_.release_memory();
    }

private:
    void report_missing_prefix(pugi::xml_node root) const {
        for (const std::string& path : arrays_) {
            const std::string name = path.substr(path.rfind('/') + 1);
            const std::string suffix = ':' + name;
            const pugi::xml_node prefixed =
                root.find_node([&](pugi::xml_node node) { return mapper_.key_of(node.name()).ends_with(suffix); });
            if (prefixed.empty() || !root.find_node([&](pugi::xml_node node) { return name == node.name(); }).empty()) continue;
            warn(sdk::join("arrays: ", sdk::broker::quoted(path), " does not match ", sdk::broker::quoted(prefixed.name()),
                           "; add the prefix, or set `namespaces: strip`"));
        }
    }

    void report_lost_order(pugi::xml_node element) {
        if (element.empty() || mixed_content_ == mixed_content_rule::group) return;
        const std::string problem =
            sdk::join("the content of ", sdk::broker::quoted(element.path()),
                      " loses its order in a JSON object; set `mixed_content` to `keep`, or to `group` to accept that");
        if (mixed_content_ == mixed_content_rule::fail) throw sdk::rejected(problem);
        warn(problem);
        mixed_content_ = mixed_content_rule::group;
    }

    const std::optional<std::string> root_;
    const std::vector<std::string> arrays_;
    mixed_content_rule mixed_content_;
    bool is_first_ = true;
    transcoder transcoder_;
    parser parser_;
    json_mapper mapper_;
};

class encoder final : public conversion::converter {
public:
    explicit encoder(const config& options)
        : root_(options.root), options_{.max_depth = options.max_depth, .max_name_bytes = options.max_bytes},
          transcoder_(options.encoding) {
        if (options.declaration.value_or(!transcoder_.writes_utf8())) declaration_ = declaration_for(options.encoding.value_or("UTF-8"));
    }

    void convert(std::string_view payload, std::string& result) override {
        const sdk::json_value& json = reader_.read(payload);
        if (json.is(sdk::json_kind::array))
            throw sdk::rejected("the JSON is an array; put it under a key that names its elements, or split it");
        const bool names_root = json.members.size() == 1 && !json.members.front().value.is(sdk::json_kind::array);
        if (!root_ && !names_root)
            throw sdk::rejected("the JSON is not an object with one key for one root element; set `root` to name one");
        result = declaration_;
        const std::string& name = root_ ? root_.value() : json.members.front().name;
        const sdk::json_value& content = root_ ? json : json.members.front().value;
        append_document(result, name, content, options_);
        if (!has_reported_prefix_) report_unbound_prefix(name, content);
        transcoder_.from_utf8(result);
    }

private:
    void report_unbound_prefix(std::string_view root, const sdk::json_value& content) {
        std::set<std::string_view> prefixes;
        const std::string_view name = find_unbound_name(root, content, prefixes);
        if (name.empty()) return;
        has_reported_prefix_ = true;
        warn(sdk::join("the prefix of ", sdk::broker::quoted(name),
                       " is not declared, which most parsers reject; add an `@xmlns:PREFIX` key"));
    }

    const std::optional<std::string> root_;
    const write_options options_;
    transcoder transcoder_;
    std::string declaration_;
    json::tree_reader reader_;
    bool has_reported_prefix_ = false;
};

bool is_element_path(std::string path) {
    if (path.ends_with('/') || path.find("//") != std::string::npos) return false;
    std::erase(path, '/');
    return is_name(path);
}

}  // namespace

void config::check(std::uint32_t) const {
    if (root && !is_name(*root)) throw sdk::bad_config("root: ", sdk::broker::quoted(*root), " is not an XML name");
    for (const std::string& path : arrays) {
        if (!is_element_path(path))
            throw sdk::bad_config("arrays: ", sdk::broker::quoted(path), " is not an element name or a path such as order/item");
        if (namespaces == namespace_rule::strip && path.find(':') != std::string::npos)
            throw sdk::bad_config("arrays: write ", sdk::broker::quoted(path), " without prefixes, because `namespaces` is `strip`");
    }
    (void)make_converter();
}

std::unique_ptr<conversion::converter> config::make_converter() const {
    if (to == conversion::direction::to_json) return std::make_unique<decoder>(*this);
    return std::make_unique<encoder>(*this);
}

}  // namespace mqb::xml
