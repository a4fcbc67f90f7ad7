// Delivers the records of an Avro file as JSON.
#pragma once

#include "container_reader.hpp"

#include "avro/to_types.hpp"

#include <functional>

namespace mqb::avro_format {

// A position is the number of a record, from 1. `unread_` begins with the record after `position_`. Threads: one at a time.
class reader {
public:
    reader(sdk::byte_source source, std::uint64_t position, std::size_t max_block_bytes);

    void read(sdk::format_batch& batch);

    std::function<void(std::string_view)> warn = [](std::string_view) {};

private:
    bool open_next_block();
    void read_record(sdk::format_batch& batch);
    void reject_rest_of_block(sdk::format_batch& batch, std::string_view problem);
    void set_types(sdk::format_batch& batch, std::string_view notation);

    container_reader file_;
    schema_registry::avro::schema schema_;
    schema_registry::avro::decoded_types types_;
    std::uint64_t start_;  // the records up to here are decoded only to find their ends
    std::uint64_t position_ = 0;
    std::string_view unread_;
    std::string json_;
    std::string batch_types_;
    bool has_reported_counts_ = false;
};

}  // namespace mqb::avro_format
