#include "entry.hpp"

#include "aws/signature.hpp"

#include <mqb/base/text.hpp>

namespace mqb::aws {

namespace {

constexpr std::size_t max_attributes = 10;

// A group or deduplication id has up to 128 printable ASCII characters. Any other text is replaced by its hash.
std::string as_identifier(std::string_view text) {
    const bool is_valid = !text.empty() && text.size() <= 128 && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
    return is_valid ? std::string(text) : sha256_hex(text);
}

std::string rendered(sdk::host_ref host, std::string_view option, sdk::template_field field, sdk::message_view message) {
    std::string text;
    if (!host.render(field, message.raw(), text) || text.empty()) {
        const std::string why = host.why_not_rendered(field, message.raw());
        throw sdk::rejected(option, ": the message has no value for the template", why.empty() ? "" : ": ", why);
    }
    return as_identifier(text);
}

std::string text_parameter(sdk::host_ref host, std::string_view option, const sdk::name_field& field, sdk::message_view message) {
    if (!field.is_set()) return {};
    broker::destination parameter(host, option, field);
    const std::string& text = parameter.of(message);
    if (text.size() > 4096) parameter.reject("is too long");
    if (!is_allowed_text(text)) parameter.reject("is not UTF-8 or contains control characters");
    return text;
}

// The type that an input has kept no longer applies if a middleware has set a value that does not fit it.
std::string_view attribute_type(std::string_view name, std::string_view value, sdk::message_view message, const config& settings) {
    const auto configured = settings.attribute_types.find(std::string(name));
    if (configured != settings.attribute_types.end()) {
        const std::string& type = configured->second;
        if (!fits_attribute_type(type, value))
            throw sdk::rejected("attribute_types.", name, ": ", broker::quoted(value), " is not a ", type);
        return type;
    }
    const auto received = message.metadata().get(sdk::join(attribute_type_prefix, name));
    if (received && is_attribute_type(received->value()) && fits_attribute_type(received->value(), value)) return received->value();
    return is_allowed_text(value) ? "String" : "Binary";
}

}  // namespace

bool is_attribute_name(std::string_view name) {
    const std::string lower = base::lower_case(name.substr(0, 7));
    return !name.empty() && name.size() <= 256 &&
           name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.") == std::string_view::npos &&
           !name.starts_with('.') && !name.ends_with('.') && name.find("..") == std::string_view::npos && !lower.starts_with("aws.") &&
           lower != "amazon." && name != binary_marker;
}

entry::entry(std::uint64_t number, sdk::message_view message, const config& with, bool is_fifo, sdk::host_ref host,
             broker::omissions& left_out)
    : ticket(number) {
    // The service applies the lower limit of a queue or topic, which can change at any time.
    constexpr std::size_t max_bytes = 1 << 20;
    const std::string_view payload = message.text();
    if (payload.empty()) throw sdk::rejected("SQS and SNS do not accept an empty message");
    if (with.binary_payload_mode) {
        sdk::append_base64(body, payload.substr(0, max_bytes));
        attributes.push_back({std::string(binary_marker), "true"});
        bytes = sdk::base64_size(payload.size()) + binary_marker.size() + std::string_view("Stringtrue").size();
    } else {
        if (!is_allowed_text(payload))
            throw sdk::rejected("the payload is not UTF-8 or contains control characters; set binary_payload_mode: true");
        body = payload.substr(0, max_bytes);
        bytes = payload.size();
    }
    broker::each_header(
        with, aws_dialect, message, left_out, [](const sdk::metadata_entry&) { return false; },
        [&](std::string_view name, const sdk::metadata_entry& value) { add_attribute(name, value, message, with, left_out); });
    const sdk::metadata_block id_header = broker::plain_id_header(with, message);
    for (const sdk::metadata_entry id : id_header.view()) add_attribute(id.key(), id, message, with, left_out);
    if (bytes > max_bytes)
        throw sdk::rejected("the message has ", bytes, " bytes with its attributes, and the service accepts ", max_bytes);
    set_parameters(message, with, is_fifo, host);
    if (with.message_group()) group = rendered(host, with.key ? "key" : "message_group_id", with.message_group(), message);
    if (!is_fifo) return;
    const auto key = message.metadata().get(broker::keys::key);
    if (group.empty()) group = key && !key->value().empty() ? as_identifier(sdk::text_form(*key)) : "mqbridge";
    // The service silently drops a repeated id, so two different messages must not share one.
    deduplication_id = with.deduplication_id ? rendered(host, "deduplication_id", with.deduplication_id, message)
                                             : sha256_hex(sdk::join(sdk::view(message.id()), group, ' ', payload));
}

void entry::set_parameters(sdk::message_view message, const config& settings, bool is_fifo, sdk::host_ref host) {
    subject = text_parameter(host, "subject", settings.subject, message);
    trace_header = text_parameter(host, "trace_header", settings.trace_header, message);
    structure = settings.message_structure.value_or("");
    if (settings.delay_option().empty()) return;
    if (is_fifo) throw sdk::rejected(settings.delay_option(), ": ", fifo_delay_error);
    if (settings.delay) {
        delay_seconds = static_cast<int>(settings.delay->count());
        return;
    }
    broker::destination delay(host, "delay_seconds", settings.delay_seconds);
    delay_seconds = parse_delay(delay.of(message));
    if (!delay_seconds) delay.reject(delay_rule);
}

void entry::add_attribute(std::string_view name, const sdk::metadata_entry& value, sdk::message_view message, const config& settings,
                          broker::omissions& left_out) {
    std::string scratch;
    const std::string_view data = broker::bytes_form(value, scratch);
    if (!is_attribute_name(name)) return left_out.add(name, "it is not a valid attribute name");
    if (data.empty()) return left_out.add(name, "an attribute cannot be empty");
    if (std::ranges::find(attributes, name, &attribute::name) != attributes.end())
        return left_out.add(name, "an attribute cannot be repeated");
    if (attributes.size() == max_attributes) return left_out.add(name, "a message can have 10 attributes");
    const std::string_view type = attribute_type(name, data, message, settings);
    attribute& added = attributes.emplace_back(attribute{std::string(name), {}, std::string(type)});
    if (added.is_binary())
        sdk::append_base64(added.value, data);
    else
        added.value = data;
    bytes += name.size() + type.size() + data.size();
}

}  // namespace mqb::aws
