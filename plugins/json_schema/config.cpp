#include "config.hpp"

#include "json_schema/document.hpp"
#include "json_schema/validator.hpp"

#include <mqb/base/text_decoding.hpp>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>

namespace mqb::json_schema {

namespace {

constexpr std::uintmax_t max_schema_bytes = 16u << 20;

json converted(const sdk::json_value& value) {
    switch (value.kind) {
        case sdk::json_kind::null: return nullptr;
        case sdk::json_kind::boolean: return value.boolean;
        case sdk::json_kind::number: return read_document(value.text).root;
        case sdk::json_kind::text: return value.text;
        case sdk::json_kind::array:
        case sdk::json_kind::object: break;
    }
    json out = value.is(sdk::json_kind::array) ? json::array() : json::object();
    for (const sdk::json_value& item : value.items) out.push_back(converted(item));
    for (const sdk::json_member& member : value.members) out[member.name] = converted(member.value);
    return out;
}

// Worded as in `transform`, which reads the same file, so that `check` reports a problem once.
json schema_in_file(const std::string& path) {
    std::error_code failed;
    if (!std::filesystem::is_regular_file(path, failed)) throw std::runtime_error(failed ? failed.message() : "is not a regular file");
    if (std::filesystem::file_size(path, failed) > max_schema_bytes || failed) throw std::runtime_error("is larger than 16 MiB");
    std::ifstream file{path, std::ios::binary};
    if (!file) throw std::runtime_error(std::generic_category().message(errno));
    const auto text = base::decode_text(std::string{std::istreambuf_iterator<char>{file}, {}});
    if (!text) throw std::runtime_error(text.error().message());
    return read_document(*text).root;
}

class validation_step final : public payload::stateless_step {
public:
    validation_step(const json& schema, bool decoded_content) : validator_(schema, decoded_content) {}
    void apply(const mqb_message& message, payload::step_result& result) override {
        result.error = validator_.find_error(sdk::view(message.payload));
    }

private:
    validator validator_;
};

}  // namespace

payload::step_factory config::make_factory() const {
    if (schema.is(sdk::json_kind::null) == !schema_file) throw sdk::bad_config("needs exactly one of schema and schema_file");
    const std::string place = schema_file ? "schema_file: " + *schema_file + ": " : "schema: ";
    std::shared_ptr<const json> source;
    try {
        source = std::make_shared<const json>(schema_file ? schema_in_file(*schema_file) : converted(schema));
    } catch (const std::runtime_error& error) { throw sdk::bad_config(place + error.what()); }
    return [source, place, is_decoded = decoded_content](const payload::step_context&) {
        try {
            return std::make_unique<validation_step>(*source, is_decoded);
        } catch (const std::runtime_error& error) { throw sdk::bad_config(place + error.what()); }
    };
}

}  // namespace mqb::json_schema
