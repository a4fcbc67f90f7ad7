#include "options.hpp"

#include "value.hpp"

namespace mqb::amqp1 {

void message_options::check_encoding() const {
    if (key && group_id) throw sdk::bad_config("group_id: cannot be combined with key; remove one of them");
    for (const auto& [property, name] : property_types) {
        const auto kind = codec::type_named(name);
        if (kind && !codec::is_compound(*kind)) continue;
        throw sdk::bad_config("property_types: \"", name, "\" is not a type for \"", property,
                              "\": use boolean, byte, short, int, long, float, double, string or another scalar AMQP type");
    }
}

}  // namespace mqb::amqp1
