// The JMS header fields, which IBM MQ keeps in the property folders `jms` and `mcd`. Several of them have a second copy in the MQMD.
// JMS prefers the property and other programs read the MQMD, so a change must reach both. Threads: all [any].
#pragma once

#include "user_exit.hpp"

namespace mqb::ibmmq {

namespace jms {
inline constexpr std::string_view correlation_id = "jms.Cid";
inline constexpr std::string_view reply_to = "jms.Rto";
inline constexpr std::string_view priority = "jms.Pri";
inline constexpr std::string_view delivery_mode = "jms.Dlv";
inline constexpr std::string_view expiration = "jms.Exp";
inline constexpr std::string_view type = "mcd.Type";
inline constexpr std::string_view body_type = "mcd.Msd";
}  // namespace jms

// Valid until the properties change. Empty if there is no such string.
std::string_view jms_field(const std::vector<property>& properties, std::string_view name);
void set_jms_field(std::vector<property>& properties, std::string_view name, std::string_view value);
void erase_property(std::vector<property>& properties, std::string_view name);

// Whether `id` is "ID:" and the bytes of CorrelId in hexadecimal, and thus carries no information of its own.
bool spells_correl_id(std::string_view id, const MQMD& descriptor);
// Whether CorrelId holds the first 24 bytes of `id`.
bool starts_with_correl_id(std::string_view id, const MQMD& descriptor);
// Writes CorrelId or GroupId as JMS derives it from a string. Returns false, and changes nothing, for what set_jms_correlation_id refuses.
bool fill_jms_id(unsigned char (&field)[24], std::string_view id);
// Writes CorrelId and jms.Cid as JMS does. Returns false, and changes nothing, if `id` is empty or is not printable text.
// It also refuses another provider's "ID:…", because IBM's JMS cannot read a message in which that is not hexadecimal.
bool set_jms_correlation_id(wire_message& message, std::string_view id);

bool is_printable(std::string_view text);

}  // namespace mqb::ibmmq
