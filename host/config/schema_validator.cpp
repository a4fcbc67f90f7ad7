#include "host/config/schema_validator.hpp"

#include "host/config/scalar.hpp"

#include <memory>
#include <utility>

namespace mqb::config {

namespace {

// Null unless this is a transform that validates. The transform itself reports options that are missing or conflict.
node_ptr validator_options(const typed_config& middleware) {
    if (middleware.type != "transform" || !middleware.config) return nullptr;
    const node& given = *middleware.config;
    const auto set = [&](std::string_view key) {
        const entry* const found = given.find(key);
        return found && found->value->what != shape::null ? found : nullptr;
    };
    const entry* const validate = set("validate");
    const entry* const schema = set("schema") ? set("schema") : set("schema_file");
    if (!validate || !schema || !read_bool(validate->value->text).value_or(false)) return nullptr;

    auto options = std::make_shared<node>(given);
    options->entries = {*schema, {"decoded_content", validate->at, validate->value}};
    if (const entry* const policy = set("on_error"); policy && policy->value->text == "drop") options->entries.push_back(*policy);
    return options;
}

}  // namespace

// A message passes the list from its last entry to its first.
void add_schema_validators(std::vector<typed_config>& middlewares) {
    std::vector<typed_config> expanded;
    for (typed_config& one : middlewares) {
        if (node_ptr options = validator_options(one)) {
            expanded.push_back({"json_schema", one.at, std::move(options), one.path, one.place});
            expanded.back().keys = one.keys;
        }
        expanded.push_back(std::move(one));
    }
    middlewares = std::move(expanded);
}

}  // namespace mqb::config
