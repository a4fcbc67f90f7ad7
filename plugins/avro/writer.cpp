#include "writer.hpp"

#include "avro/connect.hpp"
#include "json_tree.hpp"

namespace mqb::avro_format {

using schema_registry::invalid;

struct record_schema {
    explicit record_schema(std::string text)
        : connect_text(std::move(text)), avro_text(avro::from_connect_schema(connect_text).text),
          types({{"", avro_text}}, avro::json_style::connect) {}

    std::string connect_text;
    std::string avro_text;
    avro::schema types;
};

namespace {

constexpr const char* missing_schema =
    "an Avro file needs JSON with only `schema` and `payload`; set connect_schema on the input or its schema_registry. "
    "For plain JSON only, set format_options.infer_schema";

bool is_envelope(const json::node& row) {
    if (row.size() != 2 || !row["payload"].exists()) return false;
    const json::node schema = row["schema"];
    return schema["type"].exists() || (schema.exists() && schema.is_null());
}

}  // namespace

format::format(format_config options, const sdk::format_settings& settings)
    : options_(std::move(options)), settings_(settings),
      codec_(codec_for(settings.side == MQB_SIDE_CONSUMER ? "none" : settings.compression)), derived_(options_, settings),
      needs_envelopes_(options_.connect_schema == true) {
    if (options_.schema_file) declared_.emplace(*options_.schema_file, options_.ambiguous_union);
}

void format::warn(std::string_view text) {
    constexpr std::size_t max_remembered = 100;
    const std::scoped_lock lock(mutex_);
    if (warnings_.size() == max_remembered) warnings_.clear();
    if (warnings_.emplace(text).second) settings_.warn(sdk::join(text, " (logged once)"));
}

shared_schema format::schema_for(const std::string& connect_text) {
    const std::scoped_lock lock(mutex_);
    if (!latest_ || latest_->connect_text != connect_text) latest_ = std::make_shared<const record_schema>(connect_text);
    return latest_;
}

writer::writer(format& owner, sdk::byte_sink sink, std::uint32_t flags)
    : format_(owner), sink_(sink), is_only_file_((flags & MQB_FORMAT_REWRITABLE) != 0) {
    if (owner.declared()) declared_.emplace(owner.declared()->parsed.root());
}

sdk::append_result writer::append(std::string_view payload, std::string_view notation) {
    try {
        if (declared_) return append_declared(payload, notation);
        if (format_.needs_envelopes()) return append_envelope(payload);
        const bool takes_envelopes = format_.options().connect_schema != false;
        if (notation.empty() && !format_.options().infers_schema()) {
            if (takes_envelopes) return append_envelope(payload);
            throw invalid("the message has no types; declare them in a `types` step, or set format_options.infer_schema");
        }
        const json::node row = parse(payload);
        if (takes_envelopes && is_envelope(row)) return append_envelope(payload);
        return append_derived(row, notation);
    } catch (const invalid& error) { return sdk::append_result::refused(error.what()); } catch (const types::type_error& error) {
        return sdk::append_result::refused(error.what());
    }
}

sdk::append_result writer::append_declared(std::string_view payload, std::string_view notation) {
    std::string record;
    declared_->encode(payload, record, format_.declared()->hints_for(notation));
    return add(format_.declared()->text, record);
}

sdk::append_result writer::append_envelope(std::string_view payload) {
    const auto envelope = schema_registry::split_envelope(payload, missing_schema);
    if (derived_ && is_only_file_)
        throw invalid("the payload has `schema` and `payload`, but the file began with plain JSON; set format_options.connect_schema");
    const bool is_known = connect_ && connect_->connect_text == envelope.schema;
    const shared_schema schema = is_known ? connect_ : format_.schema_for(envelope.schema);
    format_.require_envelopes();
    std::string record;
    avro::encode(schema->types.root(), envelope.payload, record);
    if (!file_) connect_ = schema;
    if (schema == connect_ || (connect_ && schema->avro_text == connect_->avro_text)) return add(schema->avro_text, record);
    if (!is_only_file_) return sdk::append_result::needs_new_file();
    return sdk::append_result::refused("the schema has changed, and an Avro file has only one; write rolling files or objects");
}

sdk::append_result writer::append_derived(json::node row, std::string_view notation) {
    const std::shared_ptr<message_kind> kind = format_.derived().kind_of(notation);
    std::string rewritten;
    types::json_nulls nulls;
    const std::string_view plain = kind->stated.plain_payload(row.raw, rewritten, &nulls);
    if (!rewritten.empty()) row = parse(plain);
    std::string record;
    shared_file_schema schema = format_.derived().encode(*kind, row, nulls, derived_, is_only_file_, record);
    document_.clear();
    if (derived_ && derived_ != schema && derived_->text != schema->text) return sdk::append_result::needs_new_file();
    derived_ = std::move(schema);
    return add(derived_->text, record);
}

json::node writer::parse(std::string_view payload) try { return document_.read(payload); } catch (const sdk::failure& error) {
    throw invalid(error.what());
}

sdk::append_result writer::add(std::string_view schema, std::string_view record) {
    if (!file_) file_.emplace(sink_, format_.codec(), schema, record);
    file_->add(record);
    return sdk::append_result::accepted();
}

void writer::finish() {
    constexpr std::string_view empty_schema = R"({"type":"record","name":"Empty","fields":[]})";
    if (!file_) file_.emplace(sink_, format_.codec(), declared_ ? format_.declared()->text : empty_schema, "");
    file_->end_block();
}

}  // namespace mqb::avro_format
