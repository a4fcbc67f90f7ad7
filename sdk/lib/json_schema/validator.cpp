#include "validator.hpp"

#include "compiled_schema.hpp"

#include <mqb/base/text.hpp>

#include <valijson/validator.hpp>

#include <algorithm>
#include <cctype>

namespace mqb::json_schema {

namespace {

using validation_error = valijson::ValidationResults::Error;

constexpr std::size_t max_schema_depth = 640;
constexpr std::uint64_t base_steps = 1'000'000;
constexpr std::uint64_t steps_per_byte = 16;
// Valijson keeps every error with its path, so the failing keyword is looked for only within these limits.
constexpr std::uint64_t max_explained_steps = 20'000;
constexpr std::uint64_t max_explained_path_bytes = 2u << 20;

// Valijson's errors that name its constraints instead of the payload's fault.
constexpr std::pair<std::string_view, std::string_view> reworded_errors[] = {
    {"Failed to validate against any schemas allowed by anyOf", "the value matches none of the schemas in anyOf"},
    {"Failed to validate against any child schemas allowed by oneOf", "the value matches none of the schemas in oneOf"},
    {"Failed to validate against exactly one child schema", "the value matches more than one of the schemas in oneOf"},
    {"Target should not validate against schema specified in 'not'", "the value matches the schema in 'not'"},
    {"Failed to any values against subschema in 'contains'", "no element matches the schema in 'contains'"},
};

// "$.items[0].id"
std::string path_text(const std::vector<std::string>& path) {
    std::string out = "$";
    for (std::size_t i = 1; i < path.size(); ++i) {
        const std::string name = path[i].substr(1, path[i].size() - 2);
        out += name.find_first_not_of("0123456789") == std::string::npos ? path[i] : '.' + name;
    }
    return shortened(std::move(out));
}

// Valijson writes "Expected number less than 5.000000".
std::string error_text(std::string text) {
    for (const auto& [start, plain] : reworded_errors)
        if (text.starts_with(start)) return std::string{plain};
    if (text.starts_with("Expected number")) text.erase(text.find_last_not_of('0') + 1);
    if (std::isupper(static_cast<unsigned char>(text.front())) == 0) return shortened(std::move(text));
    if (text.ends_with('.')) text.pop_back();
    text.front() = base::to_lower(text.front());
    return shortened(std::move(text));
}

// The first error is the innermost one. If it belongs to one of several alternatives, their summary is reported instead.
const validation_error& reported_error(const valijson::ValidationResults& errors) {
    const validation_error* chosen = &*errors.begin();
    for (const validation_error& error : errors) {
        const bool is_summary = error.description.starts_with("Failed to validate against any ");
        if (is_summary && std::ranges::mismatch(error.context, chosen->context).in1 == error.context.end()) chosen = &error;
    }
    return *chosen;
}

std::string describe(const validation_error& error) {
    return "failed at " + path_text(error.context) + ": " + error_text(error.description);
}

std::uint64_t steps_for(const adapter& value) {
    if (value.isArray()) return value.getArraySize();
    if (value.isObject()) return value.getObjectSize();
    return value.isString() ? value.getString().size() / 16 : 0;
}

}  // namespace

bool compiled_schema::matches(const valijson::Schema& schema, const target& at, const adapter& value, const std::string* key) {
    // Every value comes from this adapter; the library's callbacks pass only its base class.
    const auto& concrete = static_cast<const valijson::adapters::NlohmannJsonAdapter&>(value);
    if (at.errors == nullptr) return valijson::Validator{}.validate(schema, concrete, nullptr);
    valijson::ValidationResults errors;
    if (valijson::Validator{}.validate(schema, concrete, &errors)) return true;
    if (errors.numErrors() == 0) return false;
    spend(errors.numErrors() - 1);
    const validation_error& error = reported_error(errors);
    std::vector<std::string> path = at.path;
    if (key) path.push_back('[' + *key + ']');
    path.insert(path.end(), error.context.begin() + 1, error.context.end());
    at.errors->pushError(path, error.description);
    return false;
}

bool compiled_schema::run(std::size_t unit, std::size_t levels, const target& at, const adapter& value) {
    spend(1 + steps_for(value));
    if ((depth += levels) > max_schema_depth) throw std::runtime_error("is nested too deeply to validate against this recursive schema");
    const bool is_valid = matches(units[unit], at, value, nullptr);
    depth -= levels;
    return is_valid;
}

// It costs less than a reference, because each of many alternatives may look at the same large member.
bool compiled_schema::run_member(const valijson::Schema& schema, const target& at, const std::string& key, const adapter& value) {
    spend(steps_for(value) / 16);
    return matches(schema, at, value, &key);
}

validator::validator(const json& schema, bool decoded_content) {
    if (schema == json::object()) return;
    schema_ = std::make_unique<compiled_schema>();
    compile_schema(schema, decoded_content, *schema_);
}

validator::~validator() = default;

std::optional<std::string> validator::find_error(std::string_view payload) {
    if (!schema_) return std::nullopt;
    document parsed;
    const auto validate = [&](std::uint64_t steps, valijson::ValidationResults* errors) {
        const std::vector<std::string> top{"<root>"};
        const valijson::adapters::NlohmannJsonAdapter root{parsed.root};
        schema_->steps_left = steps;
        schema_->depth = 0;
        return schema_->run(0, 0, {root, top, errors}, root);
    };
    try {
        parsed = read_document(payload);
        if (validate(base_steps + steps_per_byte * payload.size(), nullptr)) return std::nullopt;
    } catch (const std::runtime_error& error) { return std::string{"the payload "} + error.what(); }

    valijson::ValidationResults errors;
    try {
        if (parsed.path_bytes <= max_explained_path_bytes && !validate(max_explained_steps, &errors) && errors.numErrors() != 0)
            return describe(*errors.begin());
    } catch (const std::runtime_error&) {
        // The verdict is known; only the location is not.
    }
    return "the payload does not match the schema, and is too large to locate the error";
}

}  // namespace mqb::json_schema
