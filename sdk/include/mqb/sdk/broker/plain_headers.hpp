// The option `plain_headers`: a receiver gets the sender's headers and id, and none of the bridge's own metadata
// (docs/components/headers-keys-and-ids.md).
#pragma once

#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/internal_keys.hpp>
#include <mqb/sdk/option.hpp>

namespace mqb::sdk::broker {

// Threads: all [any].
namespace keys {
// Followed by a name, it repeats the value of a received header that an output could mistake for a field.
inline constexpr std::string_view header_mark = "mqb.src.header.";
// The id as the sender wrote it, or empty if only its 16 bytes are known.
inline constexpr std::string_view received_id = "mqb.src.message_id";
// Carries the sender's id through a protocol that has no field for it.
inline constexpr std::string_view plain_id = "message_id";
// The topic, subject, routing key, stream or address that a message came from.
inline constexpr std::string_view origin = "mqb.src.topic";
}  // namespace keys

struct header_settings {
    bool plain_headers = false;

    static constexpr auto header_options() {
        return sdk::options(option("plain_headers", &header_settings::plain_headers)
                                .by_default(false)
                                .doc("Passes on the sender's headers and message id as they were sent, and omits the metadata that only "
                                     "describes a transport or a step. Set it on both the input and the output."));
    }
};

// The standard keys that applications also use as names of their own headers.
inline bool is_ambiguous_key(std::string_view key) noexcept {
    return key == keys::type || key == keys::priority || key == keys::timestamp || key == keys::expiry || key == keys::persistent;
}

// For an input whose protocol has no field `type`, after the last header and before it derives an id. Other fields are never strings.
inline void mark_headers(arrival& received) {
    metadata_block marks;
    if (received.id) marks.text(keys::received_id, "");
    const metadata_view entries = received.metadata();
    for (const metadata_entry entry : entries) {
        if (!entry.as_text() && !entry.as_bytes()) continue;
        if (is_ambiguous_key(entry.key())) marks.entry(join(keys::header_mark, entry.key()), entry);
        const bool is_id = entry.key() == keys::plain_id || entry.key() == "nats.msg_id";
        if (is_id && !received.id && !entry.value().empty()) received.id = id_from_text(entry.value());
    }
    for (const metadata_entry mark : marks.view()) received.entry(mark);
}

struct sender_id {
    bool exists = false;
    // Borrowed from the message. Empty if the id is binary, or if the message has another id by now, as the parts of a split do.
    std::string_view text;

    explicit sender_id(message_view message) noexcept {
        static constexpr std::string_view names[] = {keys::received_id, keys::plain_id, "amqp_message_id", "amqp1.message_id",
                                                     "nats.msg_id",     "message-id",   "grpc.id",         "ibmmq.message_id"};
        for (const metadata_entry entry : message.metadata()) {
            if (!is_listed_key(entry.key(), names)) continue;
            exists = true;
            if (!entry.as_text() || entry.value().empty()) continue;
            const message_id id = id_from_text(entry.value());
            if (id == message_id{} || std::ranges::equal(id, message.id())) text = entry.value();
        }
    }
};

// For an output with an id field. Empty: it sends the message's 16 bytes as usual.
inline std::string_view plain_id_of(const header_settings& settings, message_view message,
                                    id_policy policy = id_policy::automatic) noexcept {
    return settings.plain_headers && policy != id_policy::never ? sender_id(message).text : std::string_view();
}

// For an output without an id field: calls `add(name, std::string)` for the headers that carry the id.
void each_id_header(const header_settings& settings, message_view message, id_policy policy, const auto& add) {
    if (settings.plain_headers && policy != id_policy::never) {
        const sender_id id(message);
        const auto header = id.exists ? message.metadata().get(keys::plain_id) : std::nullopt;
        if (!id.text.empty() && !header) add(keys::plain_id, std::string(id.text));
        const bool is_carried = !id.text.empty() && (!header || header->value() == id.text);
        if (policy == id_policy::automatic && (is_carried || !id.exists)) return;
    }
    if (carries_id(message, policy)) add(id_header, hex_of(message.id().data()));
}

// For an output whose id field cannot hold any text: the entry that carries the sender's id, or nothing.
inline metadata_block plain_id_header(const header_settings& settings, message_view message) {
    metadata_block header;
    const std::string_view text = plain_id_of(settings, message);
    if (!text.empty() && !message.metadata().get(keys::plain_id)) header.text(keys::plain_id, text);
    return header;
}

// Decides how the metadata entries of one message appear in one protocol. It borrows both.
class header_selection {
public:
    header_selection(const dialect& target, metadata_view metadata) noexcept
        : target_(target), metadata_(metadata), is_from_http_(metadata.get("http_version").has_value()) {}

    // The name of the header that the entry was received as, if its key would give another name or a field. Otherwise empty.
    [[nodiscard]] std::string_view original_name(const metadata_entry& entry) const {
        if (is_ambiguous_key(entry.key())) return is_marked(entry) ? entry.key() : std::string_view();
        const std::string_view name = unescaped_name(entry.key());
        if (name.empty() || entry.key().starts_with(target_.prefix)) return name;
        // An HTTP caller is not trusted, and the route behind the broker would act on the bare name.
        if (entry.key().starts_with("http.")) return name == keys::timestamp && !time_of(entry) ? name : std::string_view();
        if (name == id_header || name == keys::tombstone || name.starts_with(keys::source_prefix)) return {};
        return is_taken(name) ? std::string_view() : name;
    }

    // For an entry that has no original name, and that no field has taken.
    [[nodiscard]] bool is_internal(const metadata_entry& entry) const noexcept {
        const std::string_view key = entry.key();
        if (key == keys::timestamp) return entry.as_time().has_value();
        if (key == keys::persistent) return entry.as_bool().has_value();
        if (key == keys::key) return is_null_key(entry);
        if (key == key_form) return entry.value() != "bytes";
        if (const std::string_view name = unescaped_name(key); !name.empty()) return name == id_header;
        const bool leaves_http = is_from_http_ && target_.prefix != "http.";
        return is_internal_key(key) || (leaves_http && describes_http_exchange(entry, metadata_));
    }

    // Whether the entry is a field of the source whose name one of the sender's headers needs.
    [[nodiscard]] bool is_displaced(const metadata_entry& entry) const {
        if (!is_ambiguous_key(entry.key())) return false;
        for (const metadata_entry other : metadata_)
            if (other.key() != entry.key() && original_name(other) == entry.key()) return true;
        return false;
    }

private:
    static constexpr std::string_view key_form = "kafka.key_form";

    // A value that a step has changed no longer matches its mark.
    [[nodiscard]] bool is_marked(const metadata_entry& entry) const noexcept {
        for (const metadata_entry mark : metadata_) {
            const bool has_name = mark.key().starts_with(keys::header_mark) && mark.key().substr(keys::header_mark.size()) == entry.key();
            if (has_name && mark.value() == entry.value()) return true;
        }
        return false;
    }

    [[nodiscard]] bool is_null_key(const metadata_entry& key) const noexcept {
        const auto form = metadata_.get(key_form);
        return key.is_null() || (key.value().empty() && form && form->value() == "null");
    }

    // A header must not pass for the key or the reply address, which travel under the same name.
    [[nodiscard]] bool is_taken(std::string_view name) const noexcept {
        if (is_ambiguous_key(name) || target_.owns(name)) return false;
        const auto field = metadata_.get(name);
        return field && !is_internal(*field);
    }

    const dialect& target_;
    metadata_view metadata_;
    bool is_from_http_;
};

inline constexpr std::string_view displaced_field_reason = "the protocol has no such field, and one of the sender's headers has its name";

// As each_header in headers.hpp, which it is without `plain_headers`.
void each_header(const header_settings& settings, const dialect& target, message_view message, omissions& left_out, const auto& field,
                 const auto& header) {
    if (!settings.plain_headers) return each_header(target, message, field, header);
    const header_selection selection(target, message.metadata());
    const auto plain_field = [&](const metadata_entry& entry) { return selection.original_name(entry).empty() && field(entry); };
    const auto plain_header = [&](std::string_view name, const metadata_entry& entry) {
        const std::string_view original = name == entry.key() ? selection.original_name(entry) : name;
        if (original.empty() && selection.is_internal(entry)) return;
        if (original.empty() && selection.is_displaced(entry)) return left_out.add(name, displaced_field_reason);
        header(original.empty() ? name : original, entry);
    };
    each_header(target, message, plain_field, plain_header);
}

}  // namespace mqb::sdk::broker
