// Writes records of Kafka Connect, each with `schema` and `payload`, to Avro files.
#pragma once

#include "container.hpp"

#include <mqb/sdk/option.hpp>

#include <mutex>

namespace mqb::avro_format {

struct record_schema;
using shared_schema = std::shared_ptr<const record_schema>;

// Keeps the latest schema, so that the many open files of a partitioned output share it. Threads: any.
class format {
public:
    static constexpr sdk::format_traits traits{.extensions = ".avro", .media_type = "application/avro", .flags = MQB_FORMAT_COMPRESSES};

    format(const sdk::no_config& /*options*/, const sdk::format_settings& settings) : codec_(codec_for(settings.compression)) {}

    [[nodiscard]] block_codec codec() const noexcept { return codec_; }
    // Throws schema_registry::invalid.
    shared_schema schema_for(const std::string& connect_text);

private:
    block_codec codec_;
    std::mutex mutex_;
    shared_schema latest_;
};

// The first accepted record sets both `schema_` and `file_`. A refused record changes nothing. Threads: one at a time.
class writer {
public:
    writer(format& owner, sdk::byte_sink sink, std::uint32_t flags)
        : format_(owner), sink_(sink), is_only_file_((flags & MQB_FORMAT_REWRITABLE) != 0) {}

    sdk::append_result append(std::string_view payload);
    [[nodiscard]] std::uint64_t buffered() const noexcept { return file_ ? file_->buffered() : 0; }
    void finish();

private:
    sdk::append_result add(const shared_schema& schema, std::string_view record);

    format& format_;
    sdk::byte_sink sink_;
    bool is_only_file_;
    shared_schema schema_;
    std::optional<container> file_;
};

}  // namespace mqb::avro_format
