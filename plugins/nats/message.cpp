#include "message.hpp"

#include "received_headers.hpp"
#include "support/prefixed_headers.hpp"

#include <mqb/sdk/broker/binary_correlation.hpp>

#include <malloc.h>
#include <climits>

namespace mqb::nats {

namespace {

constexpr broker::dialect dialect{"nats.", {}};
// It counts in a whole stream: forwarded as it is, it would make a copy under another subject a duplicate.
constexpr std::string_view deduplication = "Nats-Msg-Id";
// nats.c takes the next line for the value of an empty header. So none is written, and this one names them.
constexpr std::string_view empty_header = "mq_bridge.empty";

// The server acts on more names with this prefix in each release. Others travel under the second one, because NATS 2.9 also finds a
// name at the end of a longer one.
constexpr std::string_view server_prefix = "Nats-";
constexpr std::string_view inert_prefix = "mq_bridge.nats.";
constexpr const char* bucket_operation = "KV-Operation";

// Empty: it can be a header.
std::string_view why_no_header(std::string_view name, std::string_view value) {
    if (name.empty() || std::ranges::any_of(name, [](unsigned char c) { return c <= ' ' || c > '~' || c == ':'; }))
        return "a NATS header name must be ASCII without spaces or colons";
    if (value.find_first_of(std::string_view("\r\n\0", 3)) != value.npos) return "a NATS header value must be a single line";
    // Orders to the stream which it comes from: here they would refuse it, or remove others.
    return name.starts_with("Nats-Expected-") || name == "Nats-Rollup" ? "it was meant for another stream" : "";
}

// The first two affect only their own message, and no server reads the others. The key nats.header.NAME asks for the name itself.
bool needs_inert_name(std::string_view name, const sdk::metadata_entry& entry) {
    constexpr std::array<std::string_view, 4> harmless{deduplication, "Nats-TTL", "Nats-Service-Error", "Nats-Service-Error-Code"};
    return name.starts_with(server_prefix) && !std::ranges::contains(harmless, name) && !entry.key().starts_with(dialect.prefix);
}

// The server stores one when it has removed the last message of a subject.
bool is_removal_marker(const message& received) noexcept {
    return payload_of(received).empty() && !header_of(received, "Nats-Marker-Reason").empty();
}

bool is_in_bucket(const message& received) noexcept { return std::string_view(natsMsg_GetSubject(received.get())).starts_with("$KV."); }

// A bucket's client purges a key with both headers, and only Nats-Rollup makes the server erase the earlier values.
bool purges_key(sdk::message_view from, std::string_view subject) {
    const bool is_for_bucket = subject.starts_with("$KV.") || subject.contains(".$KV.");  // the second has the prefix of a domain
    if (!is_for_bucket) return false;
    const auto operation = from.metadata().get(bucket_operation);
    const auto rollup = from.metadata().get("Nats-Rollup");
    return operation && operation->value() == "PURGE" && rollup && rollup->value() == "sub";
}

// A binary id, such as a small integer, can happen to be UTF-8.
bool is_binary_id(const sdk::metadata_entry& id) {
    if (id.as_bytes()) return !id.value().empty();
    return id.as_text() && !why_no_header(broker::keys::correlation_id, id.value()).empty();
}

}  // namespace

std::string_view payload_of(const message& of) noexcept {
    return {natsMsg_GetData(of.get()), static_cast<std::size_t>(natsMsg_GetDataLength(of.get()))};
}

std::int64_t size_of(const message& received) noexcept { return static_cast<std::int64_t>(::malloc_usable_size(received.get())); }

std::string_view header_of(const message& of, const char* name) noexcept {
    const char* value = nullptr;
    return natsMsgHeader_Get(of.get(), name, &value) == NATS_OK ? value : "";
}

bool is_only_marker(const message& received) noexcept { return is_removal_marker(received) && !is_in_bucket(received); }

void read_message(const message& from, broker::arrival& to, broker::omissions& left_out) {
    to.clear();
    for (const auto& [name, value] : received_headers(from, left_out)) {
        if (name.starts_with(server_prefix) && value.starts_with(chain_id_prefix)) continue;
        if (name == empty_header)
            to.header(dialect, value, "", left_out);
        else if (name == deduplication)
            to.any("nats.msg_id", value);
        else
            to.header(dialect, name, value, left_out);
    }
    if (is_removal_marker(from) && is_in_bucket(from) && header_of(from, bucket_operation).empty()) to.text(bucket_operation, "DEL");
    broker::restore_binary_correlation(to);
}

message write_message(sdk::message_view from, const std::string& subject, const char* reply, const config& with,
                      broker::omissions& left_out, std::optional<sdk::message_view> request) {
    if (from.payload().size() > INT_MAX / 2) throw sdk::rejected(from.payload().size(), " bytes exceed the limit of any NATS server");
    natsMsg* made = nullptr;
    if (natsMsg_Create(&made, subject.c_str(), reply, from.text().data(), static_cast<int>(from.text().size())) != NATS_OK)
        throw std::bad_alloc();
    message out(made);
    const auto add = [&](std::string_view name, std::string value) {
        if (const std::string_view why = why_no_header(name, value); !why.empty()) return left_out.add(name, why);
        if (value.find_first_not_of(" \t\v\f") == value.npos) value = std::exchange(name, empty_header);
        if (natsMsgHeader_Add(made, std::string(name).c_str(), value.c_str()) != NATS_OK) throw std::bad_alloc();
    };
    const auto add_entry = [&](std::string_view name, const sdk::metadata_entry& entry) {
        if (needs_inert_name(name, entry)) return add(sdk::join(inert_prefix, name.substr(server_prefix.size())), sdk::text_form(entry));
        if (name != broker::keys::correlation_id || !is_binary_id(entry)) return add(name, sdk::text_form(entry));
        const std::string encoded = broker::encode_correlation(entry.value());
        add(name, encoded);
        add(broker::binary_correlation_header, encoded);
    };
    const auto request_id = request ? request->metadata().get(broker::keys::correlation_id) : std::nullopt;
    if (request_id) add_entry(broker::keys::correlation_id, *request_id);
    support::each_header_with_prefixed(
        with, dialect, from, left_out, [](const sdk::metadata_entry&) { return false; },
        [&](std::string_view name, const sdk::metadata_entry& entry) {
            const bool is_replaced = (request && name == broker::keys::reply_to) || (request_id && name == broker::keys::correlation_id);
            if (!is_replaced) add_entry(name, entry);
        });
    if (purges_key(from, subject) && natsMsgHeader_Add(made, "Nats-Rollup", "sub") != NATS_OK) throw std::bad_alloc();
    if (broker::is_tombstone(from)) add(broker::keys::tombstone, "true");
    broker::each_id_header(with, from, with.message_id_header, add);
    if (with.deduplicate && from.has_id() && !from.metadata().get(deduplication))
        add(deduplication, sdk::join(broker::hex_of(from.id().data()), '@', subject));
    return out;
}

}  // namespace mqb::nats
