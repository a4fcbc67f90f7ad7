// The two directions of the protobuf middleware.
#include "schema.hpp"

#include "json/tree.hpp"
#include "protobuf_json/decoded_types.hpp"
#include "protobuf_json/encoder.hpp"
#include "protobuf_json/payload_adapter.hpp"
#include "protobuf_json/printer.hpp"
#include "types/json_nulls.hpp"

#include <utility>

namespace mqb::protobuf {

namespace {

class decoder final : public conversion::converter {
public:
    explicit decoder(const config& options) : schema_(options.load_schema()), style_(options.style()) {
        if (options.source_types) notation_ = protobuf_json::decoded_types(schema_->type, style_);
    }

    void convert(std::string_view payload, std::string& result) override try {
        if (payload.starts_with('\0'))
            throw sdk::rejected("a Protobuf message cannot start with a zero byte; if that is Confluent's header, use schema_registry");
        const protobuf_json::log_silencer quiet;
        protobuf_json::printed_message printed = printer_.print(schema_->type, payload, style_);
        result = std::move(printed.json);
        if (!notation_.empty()) result_types_ = types::with_all_nulls_marked(notation_, result, marked_notation_);
        if (printed.omits_data && !std::exchange(has_reported_omission_, true))
            warn(sdk::join("the JSON omits fields that ", schema_->type.full_name(),
                           " lacks, or values that JSON cannot express; check that record_name and schema_file match the producer's"));
    } catch (const protobuf_json::error& error) { throw sdk::rejected(error.what()); }

    std::string_view result_types() const override { return result_types_; }

private:
    const std::shared_ptr<const schema> schema_;
    const protobuf_json::json_style style_;
    protobuf_json::printer printer_{schema_->pool};
    std::string notation_, marked_notation_;
    std::string_view result_types_;  // one of the two
    bool has_reported_omission_ = false;
};

class encoder final : public conversion::converter {
public:
    explicit encoder(const config& options) : schema_(options.load_schema()) {}

    void set_source_types(std::string_view notation) override { notation_ = notation; }

    void convert(std::string_view payload, std::string& result) override try {
        const sdk::json_value& json = reader_.read(adapter_.adapt(payload, notation_));
        protobuf_json::encode(schema_->pool, schema_->type, json, result,
                              {.omits_defaults = true, .takes_numbers_as_text = !notation_.empty()});
    } catch (const protobuf_json::error& error) {
        throw sdk::rejected("the payload is not a valid ", schema_->type.full_name(), ": ", error.what());
    }

private:
    const std::shared_ptr<const schema> schema_;
    protobuf_json::payload_adapter adapter_{schema_->type};
    json::tree_reader reader_;
    std::string_view notation_;
};

}  // namespace

void config::check(std::uint32_t) const {
    protobuf_json::check_style(*this, source_types);
    (void)make_converter();
}

std::shared_ptr<const schema> config::load_schema() const { return loaded_schema ? loaded_schema : std::make_shared<const schema>(*this); }

std::unique_ptr<conversion::converter> config::make_converter() const {
    if (to == conversion::direction::to_json) return std::make_unique<decoder>(*this);
    return std::make_unique<encoder>(*this);
}

}  // namespace mqb::protobuf
