// Creates Connect's transforms and predicates from their properties.
#pragma once

#include "record.hpp"
#include "settings.hpp"

#include <functional>

namespace mqb::connect {

// The parts of a record that a transform or a predicate uses, as bits.
namespace access {
inline constexpr unsigned key = 1, value = 2, reads_topic = 4, writes_topic = 8, position = 16, timestamp = 32;
}

// A transform returns false to drop the record, and throws rejected. A predicate returns whether it holds.
using record_function = std::function<bool(record&)>;

struct step {
    record_function apply;
    unsigned uses = 0;
};

// The property `type` is a class name, with or without its package. Both throw setting_error; the caller checks `unread`.
step make_transform(settings& properties);
step make_predicate(settings& properties);

}  // namespace mqb::connect
