// Decrypts, decompresses and splits the bytes of one object into messages, with the file plugin's readers.
#pragma once

#include "codec/member_reader.hpp"
#include "formats/intake/block.hpp"
#include "formats/intake/intake.hpp"
#include "formats/text_decoder.hpp"

#include <functional>

namespace mqb::object_store {

// The rest of the object cannot be read.
struct undecodable : std::runtime_error {
    using runtime_error::runtime_error;
};

// Threads: one.
class object_reader {
public:
    // `next_chunk` returns the bytes of the object in pieces, and then an empty string. `formats` must outlive the reader.
    object_reader(sdk::host_ref host, const formats::format_options& formats, std::string url, std::function<std::string()> next_chunk);

    // Adds messages until the batch is full or a time slice has expired. Returns true at the end of the object.
    // Throws undecodable, and what `next_chunk` throws.
    bool read(sdk::batch& to, const sdk::receive_call& call);

private:
    bool next_stored_bytes();
    std::optional<std::size_t> decompress(std::span<char> to);
    void read_text();
    bool knows_start();
    void keep_broken(const formats::look& record);
    void report_notices();

    sdk::host_ref host_;
    const formats::format_options& formats_;
    const std::string url_;
    std::function<std::string()> next_chunk_;
    std::optional<codec::member_reader> members_;
    std::unique_ptr<formats::intake> intake_;
    formats::text_decoder decoder_;
    std::string stored_;  // decrypted, but still compressed
    std::size_t consumed_ = 0;
    formats::block text_;
    bool is_start_known_ = false, is_at_end_ = false;
    std::uint64_t records_ = 0;
    std::string broken_, broken_reason_;  // a record that cannot become a message; the reason is set when it is complete
};

}  // namespace mqb::object_store
