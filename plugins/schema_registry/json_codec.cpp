// JSON Schema: the body is the JSON itself.
#include "codec.hpp"
#include "json_tree.hpp"
#include "json_types.hpp"

#include "json_schema/document.hpp"
#include "json_schema/validator.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace mqb::schema_registry {

namespace {

using json = nlohmann::json;
using locations = std::map<std::string, std::string, std::less<>>;  // from the name of a schema to its JSON pointer

void redirect_references(json& node, const std::string& own, const locations& others) {
    if (!node.is_structured()) return;
    for (json& child : node) redirect_references(child, own, others);
    if (!node.is_object() || !node.contains("$ref") || !node["$ref"].is_string()) return;
    auto& target = node["$ref"].get_ref<std::string&>();
    const std::size_t hash = std::min(target.find('#'), target.size());
    const auto other = others.find(std::string_view(target).substr(0, hash));
    if (hash == 0 || other != others.end()) target.replace(0, hash + 1, hash == 0 ? own : other->second);
}

// The validator fetches nothing, so referenced schemas become definitions of the main one.
json bundled(const schema_set& schemas) {
    json main = json_schema::read_document(schemas.back().text).root;
    if (schemas.size() == 1 || !main.is_object()) return main;
    json definitions;
    locations others;
    for (std::size_t i = 0; i + 1 < schemas.size(); ++i) {
        const std::string key = "mqb-reference-" + std::to_string(i), location = "#/$defs/" + key;
        json& one = definitions[key] = json_schema::read_document(schemas[i].text).root;
        if (one.is_object()) one.erase("$id"), one.erase("$schema");
        others[schemas[i].name] = location;
        redirect_references(one, location, others);
    }
    redirect_references(main, "#", others);
    main["$defs"].update(definitions);
    return main;
}

std::string title_of(std::string_view schema) try { return text_at(read_json_tree(schema), "title"); } catch (const invalid&) {
    return {};
}

class json_codec final : public codec {
public:
    explicit json_codec(schema_set schemas) : schemas_(std::move(schemas)), title_(title_of(schemas_.back().text)) {}

    record_details decode(std::string_view body, std::string& to) override try {
        (void)json_schema::read_document(body);
        to += body;
        return {title_, {}, {}};
    } catch (const std::runtime_error& error) { throw invalid(std::string("the record ") + error.what()); }

    std::string_view result_types() override {
        if (!notation_) notation_ = json_schema_types(schemas_.back().text);
        return *notation_;
    }

    // Not in the constructor: an input must read records whose schema uses a keyword that the validator does not support.
    void prepare_encoding() override try {
        validator_ = std::make_unique<json_schema::validator>(bundled(schemas_), false);
    } catch (const std::exception& error) { throw invalid(error.what()); }

    void encode(std::string_view text, std::string& to, const encoding_hints&) override {
        try {
            (void)json_schema::read_document(text);  // an empty schema accepts any bytes
        } catch (const std::runtime_error& error) { throw invalid(std::string("the payload ") + error.what()); }
        if (const auto error = validator_->find_error(text)) throw invalid(*error);
        to += text;
    }

private:
    const schema_set schemas_;
    const std::string title_;
    std::optional<std::string> notation_;
    std::unique_ptr<json_schema::validator> validator_;
};

}  // namespace

std::unique_ptr<codec> make_json_codec(const schema_set& schemas) { return std::make_unique<json_codec>(schemas); }

}  // namespace mqb::schema_registry
