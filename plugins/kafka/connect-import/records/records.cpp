// Translates converters, transforms and predicates.
#include "../translators.hpp"

namespace mqb::connect_import {

void translate_records(connector& subject) {
    for (const auto* key : {"key.converter", "value.converter"})
        subject.config.take_only(key, "org.apache.kafka.connect.storage.StringConverter");
}

}  // namespace mqb::connect_import
