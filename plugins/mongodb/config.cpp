#include "config.hpp"

#include "capture.hpp"
#include "change_event_format.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::mongodb {

namespace {

// Parsing the URL with the driver could look up DNS records.
bool asks_for_tls(std::string_view url) {
    const std::string text = base::lower_case(url);
    const auto has = [&](std::string_view part) { return text.find(part) != std::string::npos; };
    if (has("tls=false") || has("ssl=false")) return false;
    return text.starts_with("mongodb+srv:") || has("?tls") || has("&tls") || has("?ssl") || has("&ssl");
}

void check_position(const config& settings) {
    if (settings.start && settings.consume) throw sdk::bad_config("start: cannot be combined with consume; remove one of them");
    if (settings.resume && settings.reading() == mode::queue) throw sdk::bad_config("resume: cannot be combined with consume: delete");
    if (settings.resume == false && (settings.group || settings.checkpoint_store))
        throw sdk::bad_config("resume: false cannot be combined with group or checkpoint_store; remove one of them");
    if (settings.resume == true && !settings.group)
        throw sdk::bad_config("resume: true cannot be combined with group: null; remove one of them");
    if (settings.checkpoint_store && !settings.group) throw sdk::bad_config("checkpoint_store: needs group");
}

void check_capture_format(const config& settings) {
    const bool is_debezium = settings.format == form::debezium;
    if (settings.topic_prefix && !is_debezium) throw sdk::bad_config("topic_prefix: needs format: debezium");
    if (settings.connect_schema && !is_debezium) throw sdk::bad_config("connect_schema: needs format: debezium");
    if (is_debezium && settings.extended_json == json_style::plain)
        throw sdk::bad_config("extended_json: plain cannot be combined with format: debezium, which has its own JSON style");
    if (settings.reading() == mode::queue && (is_debezium || settings.deletes))
        throw sdk::bad_config(is_debezium ? "format: debezium" : "deletes:", " needs a capture, not consume: delete");
}

void check_event_input(const config& settings) {
    if (settings.format == form::connect) throw sdk::bad_config("format: connect is only for outputs; use change_event or debezium");
    if (settings.format != form::change_event) {
        if (settings.full_document) throw sdk::bad_config("full_document: needs format: change_event");
        if (settings.event_json) throw sdk::bad_config("event_json: needs format: change_event");
        if (settings.event_filter) throw sdk::bad_config("event_filter: needs format: change_event");
        return;
    }
    if (settings.reading() == mode::queue) throw sdk::bad_config("format: change_event needs a capture, not consume: delete");
    if (settings.receive_query) throw sdk::bad_config("receive_query: use event_filter with format: change_event");
    if (settings.extended_json != json_style::exact) throw sdk::bad_config("extended_json: use event_json with format: change_event");
    if (settings.event_filter && settings.reading() != mode::capture_new) throw sdk::bad_config("event_filter: needs start: latest");
    if (settings.full_document == "only" && settings.deletes.value_or("tombstone") != "tombstone")
        throw sdk::bad_config("deletes: must be tombstone or unset with full_document: only");
    (void)change_event_pipeline(settings);
}

void check_connector_output(const config& settings) {
    const bool is_record = settings.format == form::connect;
    if (settings.id_from && !is_record) throw sdk::bad_config("id_from: needs format: connect");
    if (settings.overwrite_id && !is_record) throw sdk::bad_config("overwrite_id: needs format: connect");
    if (!settings.has_connector_format()) return;
    if (settings.mirror || settings.on_truncate || config::is_set(settings.key))
        throw sdk::bad_config("format: connect and change_event cannot be combined with mirror, on_truncate or key");
    if (is_record && settings.on_delete == "delete" && !settings.takes_id_from_key())
        throw sdk::bad_config("on_delete: a tombstone has only a key, so set id_from to key or whole_key");
}

void check_change_output(const config& settings) {
    const std::string_view modes =
        settings.has_connector_format() ? "format: connect or change_event" : "mirror, on_delete or format: debezium";
    if (settings.on_truncate && !settings.applies_changes()) throw sdk::bad_config("on_truncate: needs ", modes);
    if (!settings.applies_changes()) return;
    const bool wraps = settings.format == form::envelope ? !settings.mirror
                                                         : settings.format == form::envelope_json || settings.format == form::envelope_text;
    if (wraps) throw sdk::bad_config(settings.mirror ? "mirror" : "on_delete", ": needs format: raw or format: debezium");
    const std::pair<std::string_view, bool> conflicts[] = {
        {"find", config::is_set(settings.find)},
        {"aggregate_query", config::is_set(settings.aggregate_query)},
        {"request_reply", settings.request_reply},
        {"report_outcome", settings.report_outcome},
        {"on_duplicate", settings.on_duplicate != duplicates::automatic},
    };
    for (const auto& [option, is_set] : conflicts)
        if (is_set) throw sdk::bad_config(option, ": cannot be combined with ", modes);
}

void check_time_series(const config& settings) {
    if (!settings.time_series) return;
    if (settings.format != form::raw && settings.format != form::connect)
        throw sdk::bad_config("time_series: needs format: raw or connect");
    const time_series_settings& series = settings.time_series.value();
    for (const std::string& name : {series.time_field, series.meta_field.value_or("")})
        if (name.find('.') != std::string::npos || name.starts_with('$') || name == "_id")
            throw sdk::bad_config("time_series: \"", name, "\" must be a top-level field other than _id");
    if (series.meta_field == series.time_field) throw sdk::bad_config("time_series: meta_field must differ from time_field");
    const bool skips_tombstones = settings.format == form::connect && settings.on_delete == "ignore";
    const std::pair<std::string_view, bool> conflicts[] = {
        {"key", config::is_set(settings.key)},
        {"mirror", settings.mirror},
        {"on_delete", settings.on_delete && !skips_tombstones},
        {"on_duplicate", settings.on_duplicate != duplicates::automatic},
        {"capped_size_bytes", settings.capped_size_bytes.has_value()},
        {"find", config::is_set(settings.find)},
        {"aggregate_query", config::is_set(settings.aggregate_query)},
        {"request_reply", settings.request_reply},
        {"report_outcome", settings.report_outcome},
    };
    for (const auto& [option, is_set] : conflicts)
        if (is_set) throw sdk::bad_config(option, ": cannot be combined with time_series, which only inserts and has no unique _id");
}

}  // namespace

bool is_collection_name(std::string_view name) noexcept {
    return !name.empty() && name.size() <= 190 && name.find_first_of("$\0", 0, 2) == name.npos && !name.starts_with("system.") &&
           !name.starts_with('.') && sdk::is_utf8(name);
}

void config::check(std::uint32_t side) const {
    pool::check_url(url, *this);
    broker::check_name_field("collection", collection, side);
    if (request_reply && collection.has_tokens()) throw sdk::bad_config("collection: cannot be a template with request_reply");
    if (tls.key_file && !tls.cert_file) throw sdk::bad_config("tls: key_file needs cert_file");
    if (database.size() > 63 || database.find_first_of("/\\. \"$") != database.npos)
        throw sdk::bad_config("database: a name has at most 63 bytes, and no space or any of / \\ . \" $");
    if (!collection.empty() && !is_collection_name(collection))
        throw sdk::bad_config("collection: \"", collection, "\" is not a valid collection name");
    if (side == MQB_SIDE_CONSUMER) {
        const document filter = filter_of(*this);
        if (reading() == mode::capture_new || reading() == mode::capture_all) (void)filter_of_changes(filter);
        check_position(*this);
        check_checkpoint_store(*this);
        check_capture_format(*this);
        check_event_input(*this);
    } else {
        check_time_series(*this);
        check_connector_output(*this);
        check_change_output(*this);
    }
    if (is_set(find) + is_set(aggregate_query) + request_reply + report_outcome > 1)
        throw sdk::bad_config("only one of find, aggregate_query, request_reply and report_outcome can be set");
    if (is_set(update) && !is_set(find)) throw sdk::bad_config("update: needs find");
    if (version_field && !is_set(update)) throw sdk::bad_config("version_field: needs update, because an insert never replaces a document");
    if (version_field && version_field->starts_with('$')) throw sdk::bad_config("version_field: must be the name of a field, without $");
    if (request_reply && is_set(key))
        throw sdk::bad_config("key: cannot be combined with request_reply, which stores each attempt as a separate document");
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    const base::url_parts parts = base::split_url(url);
    const bool is_socket = parts.host.ends_with(".sock");
    const bool sends_secret = !is_socket && (password || parts.user_info.contains(':'));
    warn_of_exposure(made.host(), parts.host, broker::encryption_if(tls.is_on() || asks_for_tls(url)), sends_secret);
    return out;
}

}  // namespace mqb::mongodb
