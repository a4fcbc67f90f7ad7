#include "message.hpp"

namespace mqb::messageq {

namespace {

namespace keys = broker::keys;
constexpr std::string_view class_key = "messageq.class", type_key = "messageq.type", endian_key = "messageq.endian";
// reply_to and the role have no field: the source of a message is always a queue of its sender.
constexpr std::string_view fields[] = {keys::correlation_id, keys::priority,        keys::persistent,
                                       keys::reply_to,       keys::original_format, "mqb.message_type"};
constexpr broker::dialect dialect{"messageq.", fields};

std::int16_t short_in(const sdk::metadata_entry& entry, std::int64_t highest) {
    const auto number = broker::number_of(entry);
    if (!number || *number < INT16_MIN || *number > highest)
        throw sdk::rejected("the metadata ", entry.key(), " must be an integer from ", INT16_MIN, " to ", highest);
    return static_cast<std::int16_t>(*number);
}

// False: its field cannot hold the value.
bool take_field(const sdk::metadata_entry& entry, int version, wire_message& to) {
    const std::string_view key = entry.key();
    if (key == class_key) to.message_class = short_in(entry, UINT16_MAX);
    if (key == type_key) to.type = short_in(entry, INT16_MAX);
    if (key == keys::priority)
        to.priority = static_cast<char>(std::clamp<std::int64_t>(broker::number_of(entry).value_or(0), 0, version >= 5 ? 99 : 1));
    if (key == keys::persistent) to.is_recoverable = broker::flag_of(entry).value_or(to.is_recoverable);
    if (key != keys::correlation_id) return true;
    std::string scratch;
    const std::string_view id = broker::bytes_form(entry, scratch);
    if (version < 5 || id.size() > to.correlation_id.size()) return false;
    to.correlation_id = {};
    id.copy(to.correlation_id.data(), id.size());
    return true;
}

}  // namespace

std::string text_of(pams::address address) { return sdk::join(address.group, '.', address.queue); }

std::optional<pams::address> address_in(std::string_view text) {
    const std::size_t dot = text.find('.');
    if (dot == std::string_view::npos) return {};
    const auto group = broker::number_in<std::uint16_t>(text.substr(0, dot)),
               queue = broker::number_in<std::uint16_t>(text.substr(dot + 1));
    return group && queue ? std::optional(pams::address{*queue, *group}) : std::nullopt;
}

void describe(const wire_message& message, broker::arrival& to) {
    to.clear();
    if (message.is_recoverable)
        to.id = sdk::id_from_text(
            sdk::join("messageq ", message.number[0], ' ', message.number[1], ' ', text_of(message.source), ' ', message.data));
    to.number(class_key, static_cast<std::uint16_t>(message.message_class)).number(type_key, message.type);
    to.number(keys::priority, message.priority)
        .flag(keys::persistent, message.is_recoverable)
        .text(keys::reply_to, text_of(message.source));
    if (message.endian == pams::little_endian || message.endian == pams::big_endian)
        to.text(endian_key, message.endian == pams::big_endian ? "big" : "little");
    std::string_view id(message.correlation_id.data(), message.correlation_id.size());
    id = id.substr(0, id.find_last_not_of('\0') + 1);
    if (!id.empty()) to.any(keys::correlation_id, id);
}

wire_message wire_message_of(sdk::message_view message, const config& with, broker::omissions& left_out) {
    const std::size_t limit = std::min(with.largest_message(), static_cast<std::size_t>(with.max_message_bytes));
    if (message.text().size() > limit) throw sdk::rejected(message.text().size(), " bytes exceed the maximum message size (", limit, ')');
    wire_message out{message.text(), static_cast<std::int16_t>(with.message_class), static_cast<std::int16_t>(with.message_type), 0,
                     with.persistent};
    broker::each_header(
        dialect, message, [&](const sdk::metadata_entry& entry) { return take_field(entry, with.version, out); },
        [&](std::string_view name, const sdk::metadata_entry& /*entry*/) {
            left_out.add(name,
                         name == keys::correlation_id ? "it needs version 5 and at most 32 bytes" : "MessageQ messages have no headers");
        });
    return out;
}

}  // namespace mqb::messageq
