// Writes JSON to Avro files, with a declared schema, that of a Kafka Connect record, or a derived one.
#pragma once

#include "container.hpp"
#include "derived_schemas.hpp"

#include "avro/to_types.hpp"

#include <atomic>
#include <set>

namespace mqb::avro_format {

struct record_schema;
using shared_schema = std::shared_ptr<const record_schema>;

// Keeps the schemas, so that the many open files of a partitioned output share them. Threads: any.
class format {
public:
    static constexpr sdk::format_traits traits{.extensions = ".avro", .media_type = "application/avro", .flags = MQB_FORMAT_COMPRESSES};

    format(format_config options, const sdk::format_settings& settings);

    [[nodiscard]] const format_config& options() const noexcept { return options_; }
    [[nodiscard]] block_codec codec() const noexcept { return codec_; }
    [[nodiscard]] const std::optional<declared_schema>& declared() const noexcept { return declared_; }
    derived_schemas& derived() noexcept { return derived_; }
    // Throws schema_registry::invalid.
    shared_schema schema_for(const std::string& connect_text);
    [[nodiscard]] bool needs_envelopes() const noexcept { return needs_envelopes_; }
    void require_envelopes() noexcept { needs_envelopes_ = true; }
    // Many files give the same warning, which is logged once.
    void warn(std::string_view text);

private:
    format_config options_;
    sdk::format_settings settings_;
    block_codec codec_;
    std::optional<declared_schema> declared_;
    derived_schemas derived_;
    std::atomic<bool> needs_envelopes_;
    std::mutex mutex_;
    shared_schema latest_;
    std::set<std::string> warnings_;
};

// The first accepted record sets `file_`, and without a declared schema either `connect_` or `derived_`. A refused record changes nothing.
// Threads: one at a time.
class writer {
public:
    writer(format& owner, sdk::byte_sink sink, std::uint32_t flags);

    sdk::append_result append(std::string_view payload, std::string_view notation);
    [[nodiscard]] std::uint64_t buffered() const noexcept { return file_ ? file_->buffered() : 0; }
    void finish();

private:
    sdk::append_result append_declared(std::string_view payload, std::string_view notation);
    sdk::append_result append_envelope(std::string_view payload);
    sdk::append_result append_derived(json::node row, std::string_view notation);
    json::node parse(std::string_view payload);
    sdk::append_result add(std::string_view schema, std::string_view record);

    format& format_;
    sdk::byte_sink sink_;
    bool is_only_file_;
    std::optional<avro::typed_encoder> declared_;
    shared_schema connect_;
    shared_file_schema derived_;
    json::document document_{{.max_values = json::max_converted_values}};
    std::optional<container> file_;
};

}  // namespace mqb::avro_format
