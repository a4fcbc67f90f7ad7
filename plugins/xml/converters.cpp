// The two directions of the xml middleware, as its options select them.
#include "config.hpp"
#include "element_decoder.hpp"
#include "encoding.hpp"
#include "prefixes.hpp"

#include "json/tree.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::xml {

namespace {

bool has_only_whitespace(pugi::xml_node element) {
    const auto has_text = [](pugi::xml_node node) { return node.type() != pugi::node_comment && !is_blank(node.value()); };
    return element.find_child(has_text).empty();
}

class decoder final : public conversion::converter {
public:
    explicit decoder(const config& options)
        : root_(options.root), has_arrays_(!options.arrays.empty()), transcoder_(options.encoding),
          elements_(options, [this](const std::string& text) { warn(text); }) {}

    void convert(std::string_view payload, std::string& result) override {
        const pugi::xml_node root = elements_.parse(transcoder_.to_utf8(payload));
        const std::string_view key = elements_.key_of(root.name());
        if (root_ && key != *root_)
            throw sdk::rejected("the root element is ", sdk::broker::quoted(key), ", but `root` is ", sdk::broker::quoted(*root_));
        if (!root_) result.append("{\"").append(key).append("\":");
        elements_.append(result, root);
        if (!root_) result += '}';
        const bool is_empty_list = root_ && has_arrays_ && result.starts_with('"') && has_only_whitespace(root);
        if (is_empty_list) result = "{}";
    }

    void release_memory() override { elements_.release_memory(); }

private:
    const std::optional<std::string> root_;
    const bool has_arrays_;
    transcoder transcoder_;
    element_decoder elements_;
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

}  // namespace

void config::check(std::uint32_t) const {
    if (root && !is_name(*root)) throw sdk::bad_config("root: ", sdk::broker::quoted(*root), " is not an XML name");
    check_paths();
    (void)make_converter();
}

std::unique_ptr<conversion::converter> config::make_converter() const {
    if (to == conversion::direction::to_json) return std::make_unique<decoder>(*this);
    return std::make_unique<encoder>(*this);
}

}  // namespace mqb::xml
