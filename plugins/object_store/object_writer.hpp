// Turns messages into the content of objects.
#pragma once

#include "codec/compressor.hpp"
#include "config.hpp"
#include "formats/format.hpp"

namespace mqb::object_store {

// One unfinished object. It must stay in place once it has a writer.
struct object_text {
    std::uint64_t size() const { return sink.bytes.size() + records->buffered(); }

    formats::string_sink sink;
    std::unique_ptr<formats::writer> records;
};

// Threads: one.
class object_writer {
public:
    object_writer(const sdk::context& context, const config& options);

    formats::append_result append(sdk::message_view message, object_text& object);
    // Completes, compresses and encrypts the object.
    std::string finish(object_text& object);

    // Discards the format's state, while no object is open.
    void reset_format() { format_ = formats::make_format(host_, format_->options(), MQB_SIDE_PUBLISHER, table_); }
    formats::format& format() noexcept { return *format_; }
    // With its dot.
    const std::string& extension() const noexcept { return extension_; }

private:
    sdk::host_ref host_;
    const mqb_format* const table_;  // null for a built-in format
    std::unique_ptr<formats::format> format_;
    std::string extension_;
    std::unique_ptr<codec::compressor> compressor_;
    std::optional<codec::sealer> sealer_;
};

}  // namespace mqb::object_store
