// headers: the rules by which the headers of any broker become metadata, and back (docs/components/brokers.md).
#pragma once

#include <mqb/sdk/batch.hpp>
#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::sdk::broker {

// The keys that a protocol has fields of its own for. A header of such a name is PREFIX + "header." + NAME in metadata.
struct dialect {
    std::string_view prefix;  // "kafka."
    std::span<const std::string_view> fields;
    bool owns(std::string_view key) const noexcept { return key.starts_with(prefix) || std::ranges::count(fields, key) != 0; }
};

// Tells of headers that cannot cross: of the first one in words, of all by a count. Threads: one at a time.
class omissions {
public:
    explicit omissions(host_ref host) noexcept : host_(host) {}
    void add(std::string_view name, std::string_view why) {
        host_.count("headers_left_out", 1);
        if (std::exchange(has_told_, true)) return;
        std::string shown;
        append_as_utf8(name.substr(0, 80), shown);
        host_.warn(join("the header \"", shown, "\" was dropped: ", why, "; further ones are only counted"));
    }

private:
    host_ref host_;
    bool has_told_ = false;
};

// Id and metadata of a message that comes in, within the bounds of the ABI whatever it brings. Threads: one at a time.
class arrival : public metadata_writer<arrival> {
public:
    void clear() noexcept { id.reset(), size_ = entries_ = 0, is_tombstone = is_too_large_ = false, fault_.clear(); }

    // As text if it is UTF-8, else as bytes; data null: as null.
    arrival& any(std::string_view key, std::string_view value) {
        return !value.data() ? null(key) : is_utf8(value) ? text(key, value) : raw_bytes(key, value);
    }
    // The key for a header, valid until the next call. Empty: it is none, or it was taken for what it means.
    std::string_view key_of(const dialect& in, std::string_view name, std::string_view value, omissions& left_out) {
        if (name == id_header && !value.empty()) return id = id_from_text(value), "";
        if (name == keys::tombstone && value == "true") return is_tombstone = true, "";
        if (name.starts_with(keys::source_prefix)) return "";
        if (name.empty() || name.size() > 65000 || name.find('\0') != name.npos || !is_utf8(name))
            return left_out.add(name, "its name is empty, too long or not UTF-8"), "";
        return in.owns(name) || name == MQB_META_BROKEN_KEY ? std::string_view(renamed_ = join(in.prefix, "header.", name)) : name;
    }
    void header(const dialect& in, std::string_view name, std::string_view value, omissions& left_out) {
        if (const std::string_view key = key_of(in, name, value, left_out); !key.empty()) any(key, value);
    }
    void put_entry(int type, std::string_view key, std::string_view value) {
        constexpr std::size_t spare_entries = 16, spare_bytes = 64 << 10;  // for what is added on its way
        is_too_large_ = is_too_large_ || ++entries_ > MQB_META_MAX_ENTRIES - spare_entries ||
                        size_ + key.size() + value.size() > MQB_META_MAX_SIZE - spare_bytes;
        if (is_too_large_) return;
        const std::size_t at = std::exchange(size_, size_ + 8 + key.size() + value.size());
        if (size_ > bytes_.size()) bytes_.resize(std::max<std::size_t>(2 * size_, 256));
        sdk::detail::write_entry(bytes_.data() + at, type, key, value);
    }

    metadata_view metadata() const noexcept { return metadata_view({bytes_.data(), size_, nullptr}); }
    bool is_null(std::string_view payload) const noexcept { return is_tombstone && payload.empty(); }
    // Why no message can be made of it; empty: one can.
    std::string_view fault() const noexcept {
        return is_too_large_ ? "the message has more than 4080 headers or more than 16 MiB of headers" : std::string_view(fault_);
    }
    void set_fault(std::string_view why) { fault_.clear(), append_as_utf8(why.substr(0, 4096), fault_); }
    // Copies. With a fault it is a broken record, which becomes a dead letter.
    added_message add_to(batch& to, std::string_view payload) const {
        added_message message = is_null(payload) ? to.add_null() : to.add(payload);
        if (id) message.id(id->data());
        if (fault().empty()) return message.metadata(metadata());
        return message.metadata(metadata_block().text(MQB_META_BROKEN_KEY, fault()).append(metadata()).view());  // only there it counts
    }

    std::optional<message_id> id;
    bool is_tombstone = false;

private:
    std::vector<std::uint8_t> bytes_;  // the first size_ of them
    std::string renamed_, fault_;
    std::size_t size_ = 0, entries_ = 0;
    bool is_too_large_ = false;
};

// The metadata of a message that goes out, in order. `field(entry)` is offered what the dialect owns; a canonical key for which it answers
// false is a header like the others, which go to `header(name, entry)`.
void each_header(const dialect& in, message_view message, const auto& field, const auto& header) {
    constexpr std::string_view renamed = "header.";
    const metadata_view all = message.metadata();
    for (const metadata_entry entry : all) {
        const std::string_view key = entry.key();
        if (entry.type() >= MQB_META_PRIVATE || key.starts_with(keys::source_prefix) || key == keys::tombstone) continue;
        const bool is_prefixed = key.starts_with(in.prefix);
        if (is_prefixed && key.substr(in.prefix.size()).starts_with(renamed))
            header(key.substr(in.prefix.size() + renamed.size()), entry);
        else if (!(in.owns(key) && field(entry)) && !is_prefixed)
            header(key, entry);
    }
}

// Its payload is null, or was before a transport that has no such thing.
inline bool is_tombstone(message_view message) noexcept {
    if (message.is_null() || !message.payload().empty()) return message.is_null();
    const auto mark = message.metadata().get(keys::tombstone);
    return mark && flag_of(*mark) == true;
}

// What a question or an answer has in the place of these two keys of its metadata.
struct addressing {
    std::optional<std::string> reply_to, correlation_id;
    static bool replaces(std::string_view key) noexcept { return key == keys::reply_to || key == keys::correlation_id; }

    static addressing of_answer_to(message_view question) {
        const auto id = question.metadata().get(keys::correlation_id);
        return {{}, id ? std::optional<std::string>(id->value()) : std::nullopt};
    }
};

// The reason for a dropped reply that is counted without a warning.
inline constexpr std::string_view no_reply_wanted = "the request has no reply_to";

// Where the answer to it goes. Throws rejected.
inline std::string reply_address(message_view question) {
    const auto to = question.metadata().get(keys::reply_to);
    if (!to) throw rejected(no_reply_wanted);
    if (to->value().empty()) throw rejected("the request has an empty reply_to");
    return std::string(to->value());
}

}  // namespace mqb::sdk::broker
