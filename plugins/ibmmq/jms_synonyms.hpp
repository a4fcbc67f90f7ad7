// A JMS field has two names: that in an MQRFH2, such as jms.Tms, and the synonym that MQINQMP returns, such as JMSTimestamp.
// Metadata has both, and an unpublished copy of the received value tells a writer which one the route has changed. Threads: all [any].
#pragma once

#include "properties.hpp"

namespace mqb::ibmmq {

// Gives a synonym the name and type that it has in an MQRFH2.
void normalize_jms_field(property& field);

// For a reader, whose properties are normalized.
void add_jms_synonyms(const std::vector<property>& properties, sdk::broker::arrival& head, sdk::broker::omissions& left_out);

// The value of a synonym that is more than the copy of a received field: another protocol has brought it, or the route has changed it.
// The metadata `canonical_key` has the same meaning, and hides a synonym that was not received from IBM MQ. Empty if there is none.
std::string given_jms_value(sdk::metadata_view metadata, std::string_view synonym, std::string_view canonical_key);

// For a writer, in this order. A synonym without its MQRFH2 counterpart stays as it is.
void apply_removed_synonyms(std::vector<property>& properties, sdk::metadata_view metadata);
void erase_unchanged_synonyms(std::vector<property>& properties, sdk::metadata_view metadata);
void apply_changed_synonyms(std::vector<property>& properties);

}  // namespace mqb::ibmmq
