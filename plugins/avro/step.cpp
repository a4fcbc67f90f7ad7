#include "step.hpp"

#include "container.hpp"

#include "avro/to_types.hpp"

namespace mqb::avro_format {

namespace {

std::string_view advice_for(std::string_view undecodable) {
    if (undecodable.starts_with(file_magic)) return "; it is a container file, which `split: {format: avro}` reads";
    if (undecodable.starts_with("\xc3\x01")) return "; the header of the single-object encoding is not supported";
    if (undecodable.starts_with(std::string_view("\0\0", 2))) return "; if it begins with a schema id, use the `schema_registry` step";
    return {};
}

class record_decoder final : public conversion::converter {
public:
    explicit record_decoder(const step_config& options) : schema_(options.load_schema()), gives_types_(options.source_types) {}

    void convert(std::string_view payload, std::string& result) override try {
        const schema_registry::record_details details = avro::decode(schema_->parsed.root(), payload, result);
        if (gives_types_) notation_ = types_.notation(schema_->parsed.root(), details, result);
        if (const std::string warning = types_.take_warning(); !warning.empty()) warn(warning);
        if (details.has_counts && !std::exchange(has_reported_counts_, true)) warn(std::string(avro::count_warning));
    } catch (const schema_registry::invalid& error) {
        throw sdk::rejected("the payload is not a record of schema_file: ", error.what(), advice_for(payload));
    }

    std::string_view result_types() const override { return notation_; }

private:
    std::shared_ptr<const declared_schema> schema_;
    bool gives_types_;
    bool has_reported_counts_ = false;
    avro::decoded_types types_;
    std::string_view notation_;
};

class record_encoder final : public conversion::converter {
public:
    explicit record_encoder(const step_config& options) : schema_(options.load_schema()) {}

    void set_source_types(std::string_view notation) override { notation_ = notation; }

    void convert(std::string_view payload, std::string& result) override try {
        encoder_.encode(payload, result, schema_->hints_for(notation_));
    } catch (const schema_registry::invalid& error) { throw sdk::rejected(error.what()); }

private:
    std::shared_ptr<const declared_schema> schema_;
    avro::typed_encoder encoder_{schema_->parsed.root()};
    std::string_view notation_;
};

}  // namespace

std::shared_ptr<const declared_schema> step_config::load_schema() const {
    return loaded_schema ? loaded_schema : std::make_shared<const declared_schema>(schema_file, ambiguous_union);
}

std::unique_ptr<conversion::converter> step_config::make_converter() const {
    if (to == conversion::direction::to_json) return std::make_unique<record_decoder>(*this);
    return std::make_unique<record_encoder>(*this);
}

}  // namespace mqb::avro_format
