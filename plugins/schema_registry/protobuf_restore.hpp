// Restores what Protobuf's JSON form drops or adds, such as unknown fields and the absence of a proto2 field, in a record that a route has edited.
#pragma once

#include <google/protobuf/message.h>

namespace mqb::schema_registry {

// `unedited` is `original` after a conversion to JSON and back. Each part of `edited` that equals it is taken from `original`, which is
// consumed. An edited message does not get back the fields that JSON does not show, because the route could not remove them.
void restore_unedited_parts(google::protobuf::Message& original, const google::protobuf::Message& unedited,
                            google::protobuf::Message& edited);

}  // namespace mqb::schema_registry
