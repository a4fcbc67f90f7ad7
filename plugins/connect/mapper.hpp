// Reads a message as a Connect record, runs the transforms, and writes the result back.
#pragma once

#include "config.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::connect {

// A key or value that nothing uses or converts is not parsed. Threads: one at a time.
class mapper {
public:
    mapper(sdk::host_ref host, const config& options);

    // The changed message points into `storage`. Returns false if a transform dropped it. Throws rejected.
    bool map(mqb_message& message, std::vector<payload::byte_block>& storage);

private:
    record read_record(sdk::message_view message);
    void read_metadata(sdk::metadata_view metadata, record& item);
    datum read_key(sdk::metadata_view metadata);
    datum read_part(std::optional<std::string_view> bytes, record_parts part);
    std::optional<std::string> write_part(datum& data, record_parts part) const;
    bool has_numeric_decimals(record_parts part) const noexcept;
    bool has_uncertain_order(const datum& key) const;
    void write_types(const datum& value);
    void write_metadata(record& item, bool has_new_timestamp);

    sdk::host_ref host_;
    config config_;
    chain chain_;
    bool maps_key_, maps_value_;
    bool outdates_types_;     // those that a message arrives with
    bool had_types_ = false;  // the current message
    schema_ptr typed_schema_;
    std::string notation_;  // of `typed_schema_`
    datum_reader reader_;
    std::vector<sdk::metadata_entry> entries_;
    sdk::metadata_block metadata_;
    std::set<std::string_view> warnings_;
};

}  // namespace mqb::connect
