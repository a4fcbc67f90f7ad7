#include "server/reply.hpp"

#include "body_digest.hpp"
#include "credentials.hpp"

namespace mqb::http {

outcome reply_writer::of(const sdk::settle_entry& entry, sdk::message_view request, codec::compression accepted) {
    outcome result{without_id(entry, request, accepted), entry.reply() != nullptr};
    if (const std::string& name = service_.id_header(); !name.empty() && !result.answer.headers.view().get(name)) {
        std::array<char, sdk::uuid_text_size> id;
        sdk::put_uuid(id.data(), request.id().data());
        result.answer.headers.text(name, {id.data(), id.size()});
    }
    return result;
}

// The reason for a failure stays in the log and the dead letter, because it may describe internal systems.
response reply_writer::without_id(const sdk::settle_entry& entry, sdk::message_view request, codec::compression accepted) {
    if (service_.settings().fire_and_forget) return service::accepted();
    if (entry.reply() != nullptr) return reply(sdk::message_view(entry.reply()), request, accepted);
    if (entry.disposition() == MQB_REJECT) return text_response(422, "Message rejected");
    if (entry.disposition() == MQB_NACK) {
        response failed = text_response(service_.settings().pass_through_status ? 502 : 500, "Message processing failed");
        if (entry.delay_ns() > 0) failed.headers.text("retry-after", std::to_string((entry.delay_ns() - 1) / 1'000'000'000 + 1));
        return failed;
    }
    return entry.reason() == "dead_lettered" ? text_response(422, "Message dead-lettered") : text_response(202, "Message processed");
}

response reply_writer::reply(sdk::message_view message, sdk::message_view request, codec::compression accepted) {
    const sdk::metadata_view metadata = message.metadata(), of_request = request.metadata();
    response made{200, {}, {}, {}};
    made.headers.reserve(160);
    const std::string_view type = content_type_of(metadata);
    made.headers.text("content-type", type.empty() ? "application/octet-stream" : type);
    if (metadata.raw().data != of_request.raw().data || metadata.raw().size != of_request.raw().size)
        add_metadata(made, metadata, of_request);
    if (const auto id = of_request.get(keys::correlation_id); id && !made.headers.view().get(keys::correlation_id))
        add_checked_header(made.headers, keys::correlation_id, *id, left_out_);
    const config& with = service_.settings();
    if (with.compression_enabled) made.headers.text("vary", "accept-encoding");
    if (accepted != codec::compression::none && message.text().size() >= with.compression_threshold_bytes &&
        !made.headers.view().get("content-encoding")) {
        made.headers.text("content-encoding", codec::name_of(accepted));
        made.body = encoder_.compress(accepted, message.text());
    } else {
        made.body = message.text();
    }
    if (!made.body.empty()) drop_stale_digests(made.headers, made.body, left_out_);
    return made;
}

void reply_writer::add_metadata(response& to, sdk::metadata_view metadata, sdk::metadata_view of_request) {
    sdk::metadata_block headers;
    const bool is_plain = service_.settings().plain_headers;
    const sdk::metadata_block plain = is_plain ? plain_metadata(metadata, left_out_) : sdk::metadata_block();
    add_outgoing_headers(headers, is_plain ? plain.view() : metadata, of_request, left_out_);
    // The reply of a `reader` is another sender's message, whose credentials were not meant for this caller.
    if (metadata.get("mqb.reader.message_id")) {
        const sdk::metadata_block all = std::exchange(headers, {});
        for (const sdk::metadata_entry header : all.view())
            add_without_credentials(headers, header, service_.settings().keep_names, left_out_);
    }
    // The connection sets the date, the id is that of the request, and the types are for outputs.
    to.headers.append_without(headers.view(),
                              [&](std::string_view name) { return name == "date" || name == "mqb.types" || name == service_.id_header(); });
    std::string name;
    for (const sdk::metadata_entry entry : metadata) {
        if (entry.key() == keys::status) to.status = status_of(entry);
        if (!entry.key().starts_with(keys::trailer_prefix)) continue;
        net::assign_lower_case(name, entry.key().substr(keys::trailer_prefix.size()));
        if (!net::is_connection_header(name)) add_checked_header(to.trailers, name, entry, left_out_);
    }
}

int reply_writer::status_of(const sdk::metadata_entry& entry) {
    const std::int64_t status = sdk::broker::number_of(entry).value_or(0);
    if (status >= 200 && status <= 599) return static_cast<int>(status);
    if (!std::exchange(has_warned_of_status_, true))
        host_.warn("a reply's http_status_code is not a number from 200 to 599, so the status is 500; this is reported once");
    return 500;
}

}  // namespace mqb::http
