// Loads the message type that the options name.
#pragma once

#include "config.hpp"

#include "protobuf_json/library.hpp"

namespace mqb::protobuf {

namespace pb = google::protobuf;

struct schema {
    // Throws sdk::bad_config.
    explicit schema(const config& options);

    pb::DescriptorPool pool{pb::DescriptorPool::generated_pool()};  // which has the well-known types
    const pb::Descriptor& type;
};

}  // namespace mqb::protobuf
