// Decrypts, decompresses and splits the bytes of one object into messages, with the file plugin's readers.
#pragma once

#include "../file/formats/text_decoder.hpp"
#include "../file/input/block.hpp"
#include "../file/input/intake.hpp"
#include "codec/member_reader.hpp"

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
    object_reader(sdk::host_ref host, const file::config& formats, std::string url, std::function<std::string()> next_chunk);

    // Adds messages until the batch is full or a time slice has expired. Returns true at the end of the object.
    // Throws undecodable, and what `next_chunk` throws.
    bool read(sdk::batch& to, const sdk::receive_call& call);

private:
    bool next_stored_bytes();
    std::optional<std::size_t> decompress(std::span<char> to);
    void read_text();
    bool knows_start();
    void keep_broken(const file::look& record);
    void report_notices();

    sdk::host_ref host_;
    const file::config& formats_;
    const std::string url_;
    std::function<std::string()> next_chunk_;
    std::optional<codec::member_reader> members_;
    std::unique_ptr<file::intake> intake_;
    file::text_decoder decoder_;
    std::string stored_;  // decrypted, but still compressed
    std::size_t consumed_ = 0;
    file::block text_;
    bool is_start_known_ = false, is_at_end_ = false;
    std::uint64_t records_ = 0;
    std::string broken_, broken_reason_;  // a record that cannot become a message; the reason is set when it is complete
};

}  // namespace mqb::object_store
