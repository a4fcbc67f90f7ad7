#include "write/encoder.hpp"

#include "json/text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/url.hpp>

#include <strings.h>

#include <algorithm>

namespace mqb::http_bulk {

write_encoder::write_encoder(sdk::host_ref host, const write_settings& requests, const change_settings& rules)
    : host_(host), requests_(requests), rules_(rules), id_field_(requests_.remove ? requests_.remove->id_field : "id"),
      reader_(
          rules_.format, [host](const std::string& text) { host.warn(text); },
          changes::event_settings::for_documents(rules_.flattened, rules_.decode_values)) {}

const write_item& write_encoder::encode(sdk::message_view message) {
    item_.text.clear();
    item_.old_id.clear();
    item_.kind = write_kind::skip;
    const changes::change& change = reader_.read(message);
    switch (operation_of(message, change.action)) {
        case changes::operation::none: break;
        case changes::operation::truncate: encode_truncate(change); break;
        case changes::operation::tombstone: encode_delete(true); break;
        case changes::operation::remove: encode_delete(false); break;
        default: encode_row(message, change);
    }
    return item_;
}

bool write_encoder::needs_id_field(sdk::message_view message) try {
    const changes::operation captured = reader_.read(message).action;
    return captured != changes::operation::record || operation_of(message, captured) == changes::operation::remove;
} catch (const sdk::failure&) { return false; }

void write_encoder::set_id_field(std::string name) {
    id_field_ = std::move(name);
    knows_id_field_ = true;
}

changes::operation write_encoder::operation_of(sdk::message_view message, changes::operation captured) {
    using changes::operation;
    if (!rules_.operation || captured == operation::none || captured == operation::truncate) return captured;
    if (!host_.render(rules_.operation, message.raw(), rendered_)) return captured;
    rendered_.erase(rendered_.find_last_not_of(" \t\r\n") + 1);
    rendered_.erase(0, rendered_.find_first_not_of(" \t\r\n"));
    const auto is_named = [&](const std::string& name) { return ::strcasecmp(name.c_str(), rendered_.c_str()) == 0; };
    if (std::ranges::any_of(rules_.delete_values, is_named)) return operation::remove;
    if (is_named("truncate")) return operation::truncate;
    return captured == operation::tombstone ? captured : operation::record;
}

void write_encoder::encode_truncate(const changes::change& change) {
    if (rules_.on_truncate == "ignore") return;
    if (rules_.on_truncate != "delete") throw sdk::rejected("the source table was truncated, and its documents remain; set on_truncate");
    if (change.is_partition_truncate) throw sdk::rejected("a partition was truncated, and its documents cannot be told from the others");
    item_.kind = write_kind::truncate;
}

void write_encoder::encode_delete(bool is_tombstone) {
    if (rules_.on_delete == "ignore") return;
    if (is_tombstone && !rules_.on_delete) {
        if (rules_.format == changes::format::debezium) return;
        throw sdk::rejected("the message is a tombstone; set on_delete to delete or ignore");
    }
    if (!requests_.remove) throw sdk::rejected("the message is a deletion; configure the delete request, or set on_delete: ignore");
    if (!knows_id_field_) return;
    const std::string_view id = id_in(reader_.values({.key_column = id_field_}).row);
    if (id.empty()) throw sdk::rejected("the deletion has no string or number in its id field \"", id_field_, '"');
    item_.text = id_item(id);
    item_.kind = write_kind::remove;
}

void write_encoder::encode_row(sdk::message_view message, const changes::change& change) {
    const changes::row_values& values = reader_.values();
    const bool is_partial = !values.unchanged.empty();
    const bool has_new_key = !values.old_key.empty() || change.is_old_key_deleted || has_other_id_before(values);
    if (is_partial && (has_new_key || !requests_.update))
        throw sdk::rejected("the update omits the unchanged column \"", excerpt(values.unchanged.front()),
                            "\", which the document would lose; set REPLICA IDENTITY FULL on the source table");
    if (is_partial) report_merge(values.unchanged.front());
    if (knows_id_field_ && requests_.remove) report_partial_key(values);
    if (knows_id_field_ && has_new_key && !change.is_old_key_deleted && rules_.on_delete != "ignore") encode_old_id(values);
    mqb_message row = message.raw();
    row.payload = sdk::borrowed(values.row);
    encode_document(is_partial ? requests_.update.value() : requests_.upsert.value(), row);
    item_.kind = is_partial ? write_kind::update : write_kind::upsert;
}

bool write_encoder::has_other_id_before(const changes::row_values& values) {
    if (rules_.format != changes::format::debezium || values.before.empty()) return false;
    const std::string old_id(id_in(values.before));
    return !old_id.empty() && old_id != id_in(values.row);
}

// The old key gives the old id only if the new key gives the new id, which a transform may have replaced.
void write_encoder::encode_old_id(const changes::row_values& values) {
    const std::string new_id = unquoted(id_in(values.row));
    const bool is_id_in_key = values.key.empty() || unquoted(id_in(values.key)) == new_id;
    const std::string_view old_id = id_in(values.old_key.empty() ? values.before : values.old_key);
    if (!requests_.remove || !is_id_in_key || old_id.empty())
        throw sdk::rejected("the row's key has changed, and its old document cannot be deleted; ",
                            requests_.remove ? "set split_key_change: true on the capture" : "configure the delete request",
                            ", or set on_delete: ignore");
    if (unquoted(old_id) != new_id) item_.old_id = id_item(old_id);
}

void write_encoder::encode_document(const upsert_settings& request, const mqb_message& message) {
    if (request.action) {
        render_json(host_, "action", request.action.value(), message, rendered_);
        append_valid_json("action", rendered_, item_.text);
        item_.text += '\n';
    }
    const std::string_view document = checked_document(sdk::view(message.payload));
    if (!request.document) {
        json::append_on_one_line(item_.text, document);
        return;
    }
    // Values of the message are valid JSON or inside strings, so none of them can pass for the placeholder.
    constexpr std::string_view placeholder = "{document}";
    render_json(host_, "document", request.document.value(), message, rendered_);
    const std::size_t offset = find_outside_strings(rendered_, placeholder);
    if (offset == std::string::npos) throw sdk::rejected("document: the template must contain {document}, without quotes");
    rendered_.replace(offset, placeholder.size(), document);
    append_valid_json("document", rendered_, item_.text);
}

std::string_view write_encoder::checked_document(std::string_view payload) {
    const json::node document = parser_.try_read(payload);
    if (!document.exists()) throw sdk::rejected("the payload is not one JSON object: ", parser_.fault());
    if (!document.is_object()) throw sdk::rejected("the payload is not one JSON object: it is ", sdk::name_of(document.kind));
    if (!requests_.stored_fields.empty()) refuse_ignored_fields(document);
    const std::string_view id = requests_.has_string_ids ? document[id_field_].raw : std::string_view();
    if (!base::is_json_number(id)) return document.raw;
    rewritten_ = with_field(document, id_field_, sdk::join('"', id, '"')).value();
    return rewritten_;
}

void write_encoder::refuse_ignored_fields(const json::node& document) const {
    for (const json::node& field : document)
        if (!std::ranges::contains(requests_.stored_fields, field.name))
            throw sdk::rejected("the server does not store the top-level field \"", excerpt(field.name),
                                "\"; move or remove it with a transform");
}

// These APIs do not say whether a merge found its document.
void write_encoder::report_merge(std::string_view column) {
    if (has_reported_merge_) return;
    has_reported_merge_ = true;
    host_.warn(sdk::join("an update omits the unchanged column \"", excerpt(column),
                         "\"; if its document is missing, the server may create one without that value. Start the capture with a "
                         "snapshot, or set REPLICA IDENTITY FULL on the source table"));
}

void write_encoder::report_partial_key(const changes::row_values& values) {
    if (has_reported_partial_key_ || values.key.find(',') == std::string_view::npos) return;
    const std::string id(id_in(values.key));
    if (id.empty() || parser_.try_read(values.key).size() < 2 || id != id_in(values.row)) return;
    has_reported_partial_key_ = true;
    host_.warn(sdk::join("the id field \"", id_field_,
                         "\" is only a part of the source's key, so rows that share it overwrite and delete "
                         "each other's document; build the id from the whole key with a transform"));
}

std::string_view write_encoder::id_in(std::string_view object) {
    const std::string_view id = field_at(parser_.try_read(object), id_field_);
    return id.starts_with('"') || base::is_json_number(id) ? id : std::string_view();
}

// A server decodes a URL before it reads the list of ids, so percent-encoding does not keep an id from naming other documents.
std::string write_encoder::id_item(std::string_view id) const {
    if (requests_.remove.value().path.find("{ids}") == std::string::npos) return std::string(id);
    const std::string text = unquoted(id);
    const bool is_plain = text.find_first_of(" \t\r\n,*()[]{}&|\"'`\\") == text.npos && text.find_first_not_of('.') != text.npos;
    if (is_plain) return base::percent_encoded(text);
    const bool is_trimmed = !text.empty() && text.front() != ' ' && text.back() != ' ';
    const bool is_quotable = is_trimmed && text != "*" && text.find_first_of("`\\\t\r\n") == text.npos;
    if (requests_.has_backtick_quotes && is_quotable) return base::percent_encoded('`' + text + '`');
    throw sdk::rejected("the id ", excerpt(id), " could select other documents in the URL of the delete request");
}

}  // namespace mqb::http_bulk
