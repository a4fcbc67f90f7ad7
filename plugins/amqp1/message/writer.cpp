#include "writer.hpp"

#include "body.hpp"
#include "outline.hpp"
#include "property.hpp"
#include "scalar.hpp"
#include "support/expired_message.hpp"

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/broker/destination.hpp>

namespace mqb::amqp1::codec {

namespace {

constexpr std::string_view java_object_content_type = "application/x-java-serialized-object";

// Writes a section that is a list or a map. Trailing null fields are omitted, and so is an empty section.
class section_builder {
public:
    section_builder(std::string& out, section kind, type content) : out_(out), start_(out.size()) {
        put_descriptor(out, kind);
        position_ = begin_compound(out, content);
    }

    // The caller appends one value to the result.
    std::string& next() {
        out_.append(skipped_, static_cast<char>(type::null));
        count_ += std::exchange(skipped_, 0) + 1;
        return out_;
    }
    std::string& entry(type key_type, std::string_view name) {
        put_variable(next(), key_type, name);
        return next();
    }
    void skip() noexcept { ++skipped_; }
    void number(type kind, std::optional<std::int64_t> field) {
        if (!field) return skip();
        put_fixed(next(), kind, *field);
    }
    void text(type kind, const std::optional<sdk::metadata_entry>& field) {
        if (!field) return skip();
        std::string scratch;
        put_variable(next(), kind, broker::bytes_form(*field, scratch));
    }
    void finish() {
        if (count_ == 0) return out_.resize(start_);
        end_compound(out_, position_, count_);
    }

private:
    std::string& out_;
    std::size_t start_, position_ = 0, count_ = 0, skipped_ = 0;
};

}  // namespace

// Each message is first outlined from its metadata. The options and the context then override fields, and the sections are written.
class delivery_encoder {
public:
    delivery_encoder(sdk::host_ref host, const message_options& options, broker::id_policy id_policy, broker::omissions& omissions)
        : host_(host), options_(options), id_policy_(id_policy), outline_(omissions) {
        if (options.message_id) message_id_template_.emplace(host, "message_id", *options.message_id);
        if (options.key) group_id_template_.emplace(host, "key", *options.key);
        if (options.group_id) group_id_template_.emplace(host, "group_id", *options.group_id);
        for (const auto& [property, name] : options.property_types) property_types_.emplace(property, type_named(name).value());
    }

    std::string_view encode(sdk::message_view message, const send_context& context) {
        constexpr std::size_t max_size = INT32_MAX;
        outline_.read(message, options_);
        values_.use_types(fields_.types);
        const auto client = context.request ? requester::of_request(*context.request) : requester::of_reply(message);
        const bool is_request = choose_addressing(message, context, client);
        const bool is_one_way = !context.addressing && !context.request;
        if (is_one_way && !fields_.ttl && fields_.expiry_ms && *fields_.expiry_ms <= now_ms())
            support::refuse_expired(message, *fields_.expiry_ms);
        choose_message_id(message, is_request);
        choose_body(message.text(), client && client->body ? client->body : fields_.ibm_mq_body);
        if (group_id_template_) fields_.group_id = render(*group_id_template_, message);
        if (broker::is_tombstone(message)) set_property(keys::tombstone, "true");

        reset_buffer(out_);
        put_header();
        put_annotations(context);
        put_properties();
        put_application_properties();
        body_.put(out_);
        put_footer();
        if (out_.size() > max_size) throw sdk::rejected("the message exceeds 2 GiB");
        return out_;
    }

private:
    static sdk::metadata_entry render(broker::destination& field, sdk::message_view message) {
        const std::string& text = field.of(message);
        if (!sdk::is_utf8(text)) field.reject("is not UTF-8");
        return text_entry(text);
    }

    void set_property(std::string_view name, std::string_view text) {
        std::erase_if(outline_.properties, [name](const named_entry& named) { return named.name == name; });
        outline_.properties.push_back({name, text_entry(text)});
    }

    // Returns whether the message is a request whose correlation id the bridge has chosen.
    bool choose_addressing(sdk::message_view message, const send_context& context, const std::optional<requester>& client) {
        if (!context.to.empty()) fields_.to = text_entry(context.to);
        correlation_id_type_ = values_.type_of(keys::correlation_id);
        if (!client && !context.addressing && !broker::association::is_request(message)) return false;

        correlation_id_type_ = {};
        fields_.reply_to_group_id.reset();
        fields_.reply_to_type = context.reply_to_type.value_or(destination_type::queue);
        if (client) {
            fields_.reply_to.reset();
            fields_.correlation_id = client->correlation_id;
            correlation_id_type_ = client->id_type;
            if (client->group_id) fields_.group_id = client->group_id;
        } else if (context.addressing) {
            fields_.reply_to.reset();
            fields_.correlation_id.reset();
            if (context.addressing->reply_to) fields_.reply_to = text_entry(*context.addressing->reply_to);
            if (context.addressing->correlation_id) fields_.correlation_id = text_entry(*context.addressing->correlation_id);
        }
        return fields_.reply_to && fields_.correlation_id;
    }

    void choose_message_id(sdk::message_view message, bool is_request) {
        message_id_type_ = {};
        const bool sends_own_id = message.has_id() && id_policy_ != broker::id_policy::never;
        sdk::put_uuid(own_id_.data(), message.id().data());
        if (message_id_template_) {
            fields_.message_id = render(*message_id_template_, message);
        } else if (is_request) {
            fields_.message_id = fields_.correlation_id;  // a JMS service answers with either
            if (sends_own_id) set_property(broker::id_header, own_id_);
        } else if (fields_.message_id && has_original_identity(message)) {
            message_id_type_ = values_.type_of(keys::message_id);
        } else {
            std::erase_if(outline_.properties, [](const named_entry& named) { return named.name == broker::id_header; });
            fields_.message_id.reset();
            const std::string_view sender_id = broker::plain_id_of(options_, message, id_policy_);
            if (sends_own_id) fields_.message_id = text_entry(sender_id.empty() ? std::string_view(own_id_) : sender_id);
        }
    }

    // The parts of a split inherit the metadata of their source. With its message-id, duplicate detection would keep only one of them.
    bool has_original_identity(sdk::message_view message) const {
        const sdk::metadata_entry source = message.metadata().get(keys::id_property).value_or(*fields_.message_id);
        const auto bytes = recorded_binary(source, values_.type_of(source.key()));
        const sdk::message_id original = sdk::id_from_text(bytes ? *bytes : source.value());
        const bool gave_no_identity = original == sdk::message_id{} || source.value().empty();
        return gave_no_identity || std::ranges::equal(original, message.id());
    }

    void choose_body(std::string_view payload, std::optional<body_type> fallback) {
        const bool is_configured = options_.body != body_type::automatic;
        const std::optional<body_type> wanted = is_configured ? options_.body : fields_.body ? fields_.body : fallback;
        format_ = {wanted.value_or(body_type::bytes), {}, {}};
        if (wanted == fields_.body) {
            format_.shape = fields_.body_shape;
            if (!is_configured || fields_.sections == "null") format_.sections = fields_.sections;
        }
        if (const auto problem = body_.prepare(payload, format_)) {
            if (is_configured) throw sdk::rejected("body_type is ", name_of(format_.kind), ", but the payload ", *problem);
            format_ = {sdk::is_utf8(payload) ? body_type::text : body_type::bytes, {}, {}};
            body_.prepare(payload, format_);
        }
        const bool is_unchanged = format_.kind == fields_.body;
        const bool was_undeclared = is_unchanged && !is_configured && fields_.is_jms == false;
        declares_jms_type_ = wanted && !was_undeclared;
        if (is_unchanged) return;
        if (format_.kind == body_type::object) fields_.content_type = text_entry(java_object_content_type);
        const bool claims_object = fields_.content_type && fields_.content_type->value() == java_object_content_type;
        if (claims_object && fields_.body == body_type::object) fields_.content_type.reset();
    }

    std::int64_t now_ms() const { return static_cast<std::int64_t>(host_.wall() / 1'000'000); }

    // RabbitMQ and Azure read only the ttl, and JMS clients read the absolute time, so a deadline is sent as both.
    std::optional<std::int64_t> time_to_live() const {
        if (fields_.ttl || !fields_.expiry_ms) return fields_.ttl;
        const std::int64_t now = now_ms();
        if (*fields_.expiry_ms <= now) return 1;  // 0 would mean no limit to some brokers
        if (*fields_.expiry_ms - now > UINT32_MAX) return std::nullopt;
        return *fields_.expiry_ms - now;
    }

    void put_header() {
        section_builder header(out_, section::header, type::list);
        put_boolean(header.next(), options_.persistent && fields_.is_durable.value_or(true));
        header.number(type::uint8, fields_.priority);
        header.number(type::uint32, time_to_live());
        header.finish();
    }

    void put_annotations(const send_context& context) {
        section_builder map(out_, section::message_annotations, type::map);
        if (declares_jms_type_) put_fixed(map.entry(type::symbol, jms_type_annotation), type::int8, jms_number_of(format_.kind));
        if (declares_jms_type_ && context.to_type)
            put_fixed(map.entry(type::symbol, jms_destination_annotation), type::int8, *context.to_type);
        if (fields_.reply_to && fields_.reply_to_type)
            put_fixed(map.entry(type::symbol, jms_reply_to_annotation), type::int8, *fields_.reply_to_type);
        for (const auto& [name, entry] : outline_.annotations)
            if (name != jms_type_annotation || !declares_jms_type_) values_.put(map.entry(type::symbol, name), entry);
        map.finish();
    }

    void put_properties() {
        section_builder list(out_, section::properties, type::list);
        const auto id_field = [&list](const std::optional<sdk::metadata_entry>& id, std::string_view type_name) {
            if (!id) return list.skip();
            put_id(list.next(), *id, type_name);
        };
        id_field(fields_.message_id, message_id_type_);
        list.skip();  // user-id
        list.text(type::string, fields_.to);
        list.text(type::string, fields_.subject);
        list.text(type::string, fields_.reply_to);
        id_field(fields_.correlation_id, correlation_id_type_);
        list.text(type::symbol, fields_.content_type);
        list.text(type::symbol, fields_.content_encoding);
        list.number(type::timestamp, fields_.ttl ? std::nullopt : fields_.expiry_ms);
        list.number(type::timestamp, fields_.creation_ms);
        list.text(type::string, fields_.group_id);
        list.number(type::uint32, fields_.group_sequence);
        list.text(type::string, fields_.reply_to_group_id);
        list.finish();
    }

    void put_application_properties() {
        if (outline_.properties.empty()) return;
        section_builder map(out_, section::application_properties, type::map);
        for (const auto& [name, entry] : outline_.properties) {
            std::string& out = map.entry(type::string, name);
            const auto configured = property_types_.find(name);
            if (configured == property_types_.end() || entry.is_null())
                values_.put(out, entry);
            else
                put_configured(out, name, entry, configured->second);
        }
        map.finish();
    }

    static void put_configured(std::string& out, std::string_view name, const sdk::metadata_entry& entry, type kind) {
        std::string scratch;
        const std::string_view text = broker::bytes_form(entry, scratch);
        if (kind == type::binary) return put_variable(out, kind, text);
        if (!put_parsed(out, kind, text))
            throw sdk::rejected("property_types: ", name, " is ", broker::quoted(text), ", which is not a valid ", name_of(kind));
    }

    void put_footer() {
        if (outline_.footer.empty()) return;
        section_builder map(out_, section::footer, type::map);
        for (const auto& [name, entry] : outline_.footer) values_.put(map.entry(type::symbol, name), entry);
        map.finish();
    }

    const sdk::host_ref host_;
    const message_options& options_;
    const broker::id_policy id_policy_;
    std::optional<broker::destination> message_id_template_, group_id_template_;
    std::map<std::string_view, type> property_types_;
    property_writer values_;
    body_writer body_;

    // Of the current message.
    outline outline_;
    message_fields& fields_ = outline_.fields;
    body_format format_;
    bool declares_jms_type_ = false;
    std::string_view message_id_type_, correlation_id_type_;
    std::string own_id_ = std::string(sdk::uuid_text_size, '0');
    std::string out_;
};

}  // namespace mqb::amqp1::codec

namespace mqb::amqp1 {

message_writer::message_writer(sdk::host_ref host, const message_options& options, broker::id_policy id_policy,
                               broker::omissions& omissions)
    : encoder_(std::make_unique<codec::delivery_encoder>(host, options, id_policy, omissions)) {}

message_writer::~message_writer() = default;

std::string_view message_writer::write(sdk::message_view message, const send_context& context) {
    return encoder_->encode(message, context);
}

}  // namespace mqb::amqp1
