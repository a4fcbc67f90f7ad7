// Turns a complete body into messages, in steps that are short enough for a thread that serves other connections.
#pragma once

#include "content_coding.hpp"
#include "formats/format.hpp"
#include "net/inbox.hpp"

namespace mqb::http {

// It decompresses the whole body first, so a body that is too large yields no message. Threads: one at a time.
class body_reader {
public:
    enum class state { reading, complete, malformed, too_large };

    struct settings {
        std::string name;              // for warnings and dead letters
        sdk::metadata_block metadata;  // of each message
        std::uint64_t max_bytes = 0;   // after decompression
        codec::compression coding = codec::compression::none;
    };

    // The format must outlive it.
    body_reader(formats::format& format, std::string body, settings options);
    body_reader(const body_reader&) = delete;
    body_reader& operator=(const body_reader&) = delete;
    ~body_reader() = default;

    // The next messages, possibly none; only in the state `reading`. Throws for a failure that is not the body's fault.
    std::vector<net::incoming> read();
    state current_state() const noexcept { return state_; }
    // Why the body is malformed.
    const std::string& error() const noexcept { return error_; }
    std::size_t held_bytes() const noexcept { return compressed_.size() + bytes_.size(); }

private:
    void decompress_slice();
    void read_records(sdk::batch& records);
    net::incoming message_of(sdk::message_view record);

    formats::format& format_;
    settings settings_;
    std::string compressed_, bytes_, error_;
    std::string_view unread_;  // of compressed_
    std::unique_ptr<body_decoder> decoder_;
    formats::memory_source source_{std::string_view()};
    sdk::batch_pool<> batches_;
    std::unique_ptr<formats::reader> reader_;
    state state_ = state::reading;
    std::uint64_t count_ = 0;
};

}  // namespace mqb::http
