// Turns messages into the content of objects, with the file plugin's writers, and names the objects.
#pragma once

#include "codec/compressor.hpp"
#include "config.hpp"
#include "formats/record_writer.hpp"

#include <set>

namespace mqb::object_store {

// The text of one object. It has a writer of its own, because a CSV object takes its columns from its first record.
struct object_text {
    std::string bytes;
    std::optional<formats::record_writer> records;
};

// Threads: one.
class object_writer {
public:
    object_writer(sdk::host_ref host, const config& with);

    // Appends a record to the text of an object. Throws rejected.
    void append(sdk::message_view message, object_text& to);
    // Compresses and encrypts.
    std::string pack(std::string text);

    // With its dot.
    const std::string& extension() const noexcept { return extension_; }
    // Sorts after every name that this process has made before.
    std::string name_by_time() const;

private:
    sdk::host_ref host_;
    const formats::format_options formats_;
    const std::string date_format_;
    std::string extension_;
    std::set<std::string> warnings_;
    formats::text_buffer record_;
    std::unique_ptr<codec::compressor> compressor_;
    std::optional<codec::sealer> sealer_;
};

}  // namespace mqb::object_store
