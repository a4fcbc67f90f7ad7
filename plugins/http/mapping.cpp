#include "mapping.hpp"

namespace mqb::http {

namespace {

bool contains(sdk::metadata_view metadata, const sdk::metadata_entry& wanted) noexcept {
    for (const sdk::metadata_entry entry : metadata)
        if (entry.key() == wanted.key() && entry.value() == wanted.value()) return true;
    return false;
}

}  // namespace

bool is_own_key(std::string_view key) noexcept {
    return key.starts_with("http_") || key.starts_with("http.") || key.starts_with("tls_") ||
           key.starts_with(sdk::broker::keys::source_prefix) || key == MQB_META_BROKEN_KEY || key == sdk::broker::keys::tombstone;
}

sdk::metadata_block plain_metadata(sdk::metadata_view metadata, sdk::broker::omissions& left_out) {
    static constexpr sdk::broker::dialect dialect{"http.", {}};
    const sdk::broker::header_selection selection(dialect, metadata);
    sdk::metadata_block plain;
    plain.reserve(metadata.raw().size);
    for (const sdk::metadata_entry entry : metadata) {
        const std::string_view name = selection.original_name(entry);
        if (name.empty() && selection.is_internal(entry)) continue;
        if (name.empty() && selection.is_displaced(entry))
            left_out.add(entry.key(), sdk::broker::displaced_field_reason);
        else if (name.empty() || name == entry.key())
            plain.entry(entry);
        else
            plain.entry(sdk::join(keys::renamed_prefix, name), entry);
    }
    return plain;
}

void add_outgoing_headers(sdk::metadata_block& to, sdk::metadata_view metadata, sdk::metadata_view unchanged,
                          sdk::broker::omissions& left_out) {
    std::string name;
    for (const sdk::metadata_entry entry : metadata) {
        const bool is_renamed = entry.key().starts_with(keys::renamed_prefix);
        if (entry.type() >= MQB_META_PRIVATE || entry.is_null() || (!is_renamed && is_own_key(entry.key()))) continue;
        net::assign_lower_case(name, entry.key().substr(is_renamed ? keys::renamed_prefix.size() : 0));
        if (net::is_connection_header(name) || name == "content-type" || name == "content_type" || name == "accept-encoding") continue;
        if (!contains(unchanged, entry)) add_checked_header(to, name, entry, left_out);
    }
}

void add_checked_header(sdk::metadata_block& to, std::string_view name, const sdk::metadata_entry& value,
                        sdk::broker::omissions& left_out) {
    constexpr std::size_t max_header_bytes = 60 << 10;
    std::string converted;
    const bool is_string = value.as_text() || value.as_bytes();
    std::string_view text = is_string ? value.value() : std::string_view(converted = sdk::text_form(value));
    if (!net::is_token(name)) return left_out.add(name, "its name is not valid in HTTP");
    if (to.buffer().size + name.size() + text.size() > max_header_bytes) return left_out.add(name, "the headers would exceed 60 KiB");
    do {
        const std::string_view line = name == "set-cookie" ? net::pop_element(text, '\n') : std::exchange(text, {});
        if (!net::is_header_value(line)) return left_out.add(name, "its value contains a control character");
        to.text(name, net::trim_spaces(line));
    } while (!text.empty());
}

std::string_view content_type_of(sdk::metadata_view metadata) noexcept {
    std::string_view header, standard;
    for (const sdk::metadata_entry entry : metadata) {
        if (net::equals_ignoring_case(entry.key(), "content-type")) header = entry.as_text().value_or("");
        if (entry.key() == sdk::broker::keys::content_type) standard = entry.as_text().value_or("");
    }
    const std::string_view chosen = net::trim_spaces(standard.empty() ? header : standard);
    return net::is_header_value(chosen) && chosen.size() <= 1024 ? chosen : std::string_view();
}

std::optional<item_format> item_format_of(std::string_view media_types) noexcept {
    while (!media_types.empty()) {
        std::string_view element = net::pop_element(media_types);
        const std::string_view type = net::pop_element(element, ';');
        if (net::equals_ignoring_case(type, "text/event-stream")) return item_format::sse;
        for (const std::string_view known : {"application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines"})
            if (net::equals_ignoring_case(type, known)) return item_format::ndjson;
    }
    return std::nullopt;
}

std::optional<item_format> stream_format_of(sdk::metadata_view headers, const std::optional<std::string>& configured) {
    if (!configured) return item_format_of(net::value_of(headers, "content-type"));
    return *configured == "sse" ? item_format::sse : item_format::ndjson;
}

sdk::metadata_block stream_metadata(sdk::metadata_view base, std::string_view stream_id, std::string_view format) {
    sdk::metadata_block all;
    constexpr std::size_t max_header_bytes = 4096;  // each item gets a copy
    for (const sdk::metadata_entry entry : base) {
        const std::string_view key = entry.key();
        const bool fits = all.buffer().size + key.size() + entry.value().size() <= (key.starts_with("http_") ? 2 : 1) * max_header_bytes;
        if (fits && key != keys::correlation_id && key != "content-length" && key != "content-type" && key != "transfer-encoding")
            all.entry(entry);
    }
    stream_id = stream_id.substr(0, 1024);
    net::add_value(all, keys::correlation_id, stream_id);
    net::add_value(all, "http_stream_id", stream_id);
    all.text("http_stream_format", format);
    return all;
}

sdk::metadata_block item_metadata(const sdk::metadata_block& of_stream, std::uint64_t index, const item& one) {
    sdk::metadata_block all = of_stream;
    all.text("http_stream_index", std::to_string(index));
    if (one.id) net::add_value(all, "sse_id", *one.id);
    if (!one.event.empty()) net::add_value(all, "sse_event", one.event);
    return all;
}

}  // namespace mqb::http
