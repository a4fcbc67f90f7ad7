// Decodes a payload that is a whole file in a format of the format layer.
#pragma once

#include "config.hpp"

#include "formats/format.hpp"
#include "payload/byte_block.hpp"

#include <mqb/sdk/batch_pool.hpp>

#include <map>
#include <utility>

namespace mqb::splitting {

// The notations of records, by the index from which each applies.
using type_changes = std::map<std::size_t, std::string>;

// A payload gives all of its records or none, so that replaying its dead letter repeats nothing. Threads: one.
class record_decoder {
public:
    record_decoder(const sdk::context& context, const config& settings);

    // Sets `records` to views into `storage`. Returns why the payload cannot be decoded, or an empty string.
    std::string read(std::string_view file, payload::byte_block& storage, std::vector<std::string_view>& records);
    // Of the records of the last read.
    type_changes take_types() { return std::exchange(types_, {}); }

private:
    std::string decode(std::string_view file, payload::byte_block& storage, std::vector<std::size_t>& sizes);

    const std::uint64_t max_bytes_;
    std::unique_ptr<formats::format> format_;
    sdk::batch_pool<> batches_;
    type_changes types_;
};

}  // namespace mqb::splitting
