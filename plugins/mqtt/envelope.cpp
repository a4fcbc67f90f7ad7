// envelope: MQTT 3.1.1 has no headers. A message with metadata is a JSON object there, as a line of a file in the format `envelope`.
#include "message.hpp"

#include "support/repeated_headers.hpp"

#include <mqb/sdk/broker/envelope.hpp>

#include <set>

namespace mqb::mqtt {

namespace {

constexpr broker::dialect of_envelopes{"mqtt.", {}};

// Notes of the bridge itself are no reason for an envelope.
bool is_incidental(std::string_view key) {
    return key == broker::keys::original_format || key == broker::keys::hops || key == broker::binary_correlation_header;
}

void count_repeated_names(sdk::message_view message, broker::omissions& left_out) {
    std::set<std::string_view> names;
    const auto has_field = [](const sdk::metadata_entry&) { return false; };
    broker::each_header(of_envelopes, message, has_field, [&](std::string_view name, const sdk::metadata_entry&) {
        if (!names.insert(name).second) left_out.add(name, support::repeated_name_reason);
    });
}

}  // namespace

std::optional<std::string> open_envelope(std::string_view payload, broker::arrival& to, broker::omissions& left_out) {
    if (!payload.starts_with('{') || payload.find("\"message_id\"") == std::string_view::npos) return {};
    const auto envelope = broker::json_in(payload);
    if (!envelope) return {};
    return broker::read_envelope(of_envelopes, *envelope, to, left_out);
}

std::string envelope_of(sdk::message_view message, const broker::addressing* address, broker::id_policy ids, broker::omissions& left_out) {
    count_repeated_names(message, left_out);
    const broker::text_headers headers = broker::text_headers_of(of_envelopes, message, address);
    std::string json;
    if (!std::ranges::all_of(headers, is_incidental, &broker::text_headers::value_type::first) || ids == broker::id_policy::always)
        broker::append_envelope(json, message, headers);
    return json;
}

void omit_metadata(sdk::message_view message, const config& settings, broker::omissions& left_out) {
    const broker::header_selection selection(of_envelopes, message.metadata());
    for (const auto& [name, value] : broker::text_headers_of(of_envelopes, message, nullptr)) {
        const auto entry = settings.plain_headers ? message.metadata().get(name) : std::nullopt;
        if (entry && selection.is_internal(*entry)) continue;
        if (!is_incidental(name)) left_out.add(name, "MQTT 3.1.1 has no headers, and envelope is false");
    }
    count_repeated_names(message, left_out);
}

}  // namespace mqb::mqtt
