#include "stored_form.hpp"

#include "support/prefixed_headers.hpp"
#include "support/repeated_headers.hpp"

namespace mqb::mongodb {

namespace {

namespace keys = broker::keys;

constexpr broker::dialect dialect{"mongodb.", {}};
constexpr std::size_t largest_document = 16 << 20, room_for_a_claim = 64;

// One with other members is somebody's document, which would lose them.
bool is_wrapped(value stored) {
    constexpr std::string_view ours[] = {"_id", "payload", "metadata", "insert_order", "locked_until", "claim_token", "created_at"};
    bool is = (stored["_id"].is_uuid() || stored["insert_order"].is_uuid()) && stored["payload"].exists() &&
              stored["metadata"].is(BSON_TYPE_DOCUMENT);
    if (is) stored.each([&](std::string_view key, value) { is = is && std::ranges::count(ours, key) != 0; });
    if (is) stored["metadata"].each([&](std::string_view, value one) { is = is && one.is(BSON_TYPE_UTF8); });
    return is;
}

void require_size(std::size_t bytes, std::size_t limit) {
    if (bytes > limit) throw sdk::rejected(bytes, " bytes exceed the document limit of ", largest_document);
}

bool has_no_field(const sdk::metadata_entry& /*entry*/) noexcept { return false; }

// The output acts on these entries, so it does not lose them.
bool describes_change(std::string_view key) noexcept {
    constexpr std::string_view prefixes[] = {"cdc.", "postgres.", "mysql.", "__debezium."};
    return std::ranges::any_of(prefixes, [key](std::string_view prefix) { return key.starts_with(prefix); });
}

// Nothing if the text is not JSON, or has a number that would be read back as {"$numberDecimal": …}.
std::optional<parsed_json> as_stored_json(std::string_view text) try {
    return parsed_json(text, fractions::exact_doubles);
} catch (const sdk::failure&) { return std::nullopt; }

}  // namespace

value document_writer::of(sdk::message_view message, const broker::addressing* address) {
    const bool is_bare = config_.format == form::raw && !address;  // a request or a reply needs its metadata
    const bool needs_json = is_bare || config_.key.is(sdk::json_kind::text);
    if (needs_json && broker::is_tombstone(message))
        throw sdk::rejected("the message is a tombstone; with format: raw, set on_delete to delete or ignore");
    require_size(message.payload().size(), 8 * largest_document);  // JSON may be that much longer
    std::optional<parsed_json> parsed;
    if (needs_json) parsed.emplace(message.text());
    whole_.clear();
    add_id(message, parsed);
    if (is_bare)
        add_fields(message, parsed->object());
    else
        wrap(message, address);
    const value made = whole_.whole();
    require_size(made.bytes().size() + (is_bare ? 0 : room_for_a_claim), largest_document);
    return made;
}

// An `_id` from the option `key` replaces that of the payload, which keeps its form even if its type has an encoding.
void document_writer::add_fields(sdk::message_view message, value fields) {
    const auto parse = [](std::string_view json) { return document::copy_of(parsed_json(json).object()); };
    const std::optional<document> typed = types_.apply(message, message.text(), parse);
    if (typed && whole_.is_empty() && fields["_id"].exists()) whole_.add("_id", fields["_id"]);
    if (typed) fields = *typed;
    if (whole_.is_empty()) {
        whole_.add_members(fields);
        return;
    }
    document rest;
    fields.each([&](std::string_view key, value one) { rest.add(key, key == "_id" ? value() : one); });
    whole_.add_members(rest);
}

void document_writer::count_left_out(sdk::message_view message) {
    if (config_.format != form::raw && !config_.applies_changes()) {
        const auto count_repeated = [&](std::string_view /*name*/, const sdk::metadata_entry& entry) {
            support::is_replaced_field(message, entry, left_out_);
        };
        return broker::each_header(dialect, message, has_no_field, count_repeated);
    }
    // Most routes want only the document, so this gives no warning.
    const auto count = [&](std::string_view name, const sdk::metadata_entry& /*entry*/) {
        const bool is_document_key = name == keys::key && config_.applies_changes();
        if (!is_document_key && !describes_change(name)) host_.count("headers_left_out", 1);
    };
    broker::each_header({.plain_headers = true}, dialect, message, left_out_, has_no_field, count);
}

void document_writer::add_id(sdk::message_view message, const std::optional<parsed_json>& parsed) {
    if (const auto number = config_.key.as_integer<std::uint32_t>()) {
        if (!host_.render({number}, message.raw(), text_)) {
            const std::string why = host_.why_not_rendered({number}, message.raw());
            throw sdk::rejected("key: the message lacks a value that the template needs", why.empty() ? "" : ": ", why);
        }
        whole_.add("_id", text_);
    } else if (config::is_set(config_.key)) {
        const value id = parsed->object()[config_.key.text.c_str()];
        if (!id.exists() || id.is(BSON_TYPE_NULL)) throw sdk::rejected("key: the payload has no \"", config_.key.text, '"');
        whole_.add("_id", id);
    }
}

// As texts; of repeated ones the last. The answer is its `type`.
std::optional<std::string> document_writer::add_metadata(sdk::message_view message, const broker::addressing* address) {
    headers_.clear();
    support::each_header_with_prefixed({}, dialect, message, left_out_, has_no_field,
                                       [&](std::string_view name, const sdk::metadata_entry& entry) {
                                           std::erase_if(headers_, [&](const auto& earlier) { return earlier.first == name; });
                                           if (name.find('\0') == name.npos && (!address || !address->replaces(name)))
                                               headers_.emplace_back(name, entry);
                                       });
    std::optional<std::string> type;
    metadata_.clear();
    for (const auto& [name, entry] : headers_) {
        const std::string_view text = entry.as_text() ? entry.value() : (text_ = sdk::text_form(entry));
        metadata_.add(name, text);
        if (name == keys::type) type = text;
    }
    if (broker::is_tombstone(message)) metadata_.add(keys::tombstone, "true");
    if (address && address->reply_to) metadata_.add(keys::reply_to, *address->reply_to);
    if (address && address->correlation_id) metadata_.add(keys::correlation_id, *address->correlation_id);
    if (address && broker::carries_id(message, broker::id_policy::always))
        metadata_.add(broker::id_header, broker::hex_of(message.id().data()));
    return type;
}

void document_writer::wrap(sdk::message_view message, const broker::addressing* address) {
    const std::optional<std::string> type = add_metadata(message, address);
    // The `type` of a message stays. What would be read back as something else beside it is stored as bytes.
    value payload = value::binary(message.payload());
    const std::optional<parsed_json> parsed = config_.format == form::envelope_json ? as_stored_json(message.text()) : std::nullopt;
    if (parsed && !parsed->get().is(BSON_TYPE_BINARY)) {
        if (!type) metadata_.add(keys::type, "json");
        if (!type || type == "json" || !parsed->get().is(BSON_TYPE_UTF8)) payload = parsed->get();
    } else if (config_.format == form::envelope_text && sdk::is_utf8(message.text())) {
        if (!type) metadata_.add(keys::type, "text");
        if (type != "json") payload = message.text();
    }
    sdk::message_id order;
    sdk::make_uuid(order.data());
    const value unique = value::binary(order, BSON_SUBTYPE_UUID);
    if (whole_.is_empty()) whole_.add("_id", address || !message.has_id() ? unique : value::binary(message.id(), BSON_SUBTYPE_UUID));
    whole_.add("payload", payload).add("metadata", metadata_.whole()).add("insert_order", unique).add("locked_until", nullptr);
    std::int64_t ms = 0;  // with which a UUIDv7 begins
    for (const std::uint8_t byte : std::span(order).first<6>()) ms = ms << 8 | byte;
    whole_.add("created_at", value::date(ms));
}

void document_reader::read(value stored) try {
    head.clear();
    if (is_wrapped(stored)) return unwrap(stored);
    head.text(keys::original_format, "raw");
    if (config_.reading() == mode::queue && stored["claim_token"].exists()) {
        document own;
        stored.each([&](std::string_view key, value one) { own.add(key, key == "locked_until" || key == "claim_token" ? value() : one); });
        payload = as_json(own, config_.extended_json);
    } else {
        payload = as_json(stored, config_.extended_json);
    }
} catch (const sdk::failure& why) {
    payload = stored.bytes();
    head.set_fault(sdk::join("the BSON of a document of ", config_.name(), ": ", why.what()));
}

void document_reader::unwrap(value stored) {
    std::ranges::copy(sdk::bytes_of(stored[stored["_id"].is_uuid() ? "_id" : "insert_order"].bytes()), head.id.emplace().begin());
    stored["metadata"].each([&](std::string_view name, value one) { head.header(dialect, name, one.bytes(), left_out_); });
    const value body = stored["payload"];
    const bool is_plain = body.is(BSON_TYPE_BINARY) || (body.is(BSON_TYPE_UTF8) && stored["metadata.type"].bytes() != "json");
    // It was JSON before, whose numbers others store as int64.
    const json_style style = config_.extended_json == json_style::exact ? json_style::relaxed : config_.extended_json;
    payload = is_plain ? body.bytes() : as_json(body, style);
}

std::string_view document_reader::as_json(value content, json_style style) {
    constexpr std::size_t max_kept_bytes = 4 << 20;
    text_.clear();
    if (text_.capacity() > max_kept_bytes) text_.shrink_to_fit();
    append_json(text_, content, style);
    return text_;
}

}  // namespace mqb::mongodb
