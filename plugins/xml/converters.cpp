// The two directions of the xml middleware, as its options select them.
#include "config.hpp"
#include "encoding.hpp"
#include "parser.hpp"

#include "conversion/json_reader.hpp"
#include "xml/json_mapper.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::xml {

namespace {

class decoder final : public conversion::converter {
public:
    explicit decoder(const config& options)
        : root_(options.root), mixed_content_(options.mixed_content), transcoder_(options.encoding),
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
        report_lost_order(mapper_.reordered_element());
    }

private:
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
    mixed_content_rule mixed_content_;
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
        if (root_)
            append_document(result, *root_, json, options_);
        else
            append_document(result, json.members.front().name, json.members.front().value, options_);
        transcoder_.from_utf8(result);
    }

private:
    const std::optional<std::string> root_;
    const write_options options_;
    transcoder transcoder_;
    std::string declaration_;
    conversion::json_reader reader_;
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
