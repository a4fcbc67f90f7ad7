// An input decodes records to JSON, and an output encodes JSON as records. Of a tombstone, only the key is converted.
#pragma once

#include "deriving_encoder.hpp"
#include "record_metadata.hpp"
#include "schema_cache.hpp"

#include "payload/consumer.hpp"
#include "payload/selective_publisher.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::schema_registry {

class consumer final : public payload::consumer {
public:
    consumer(const sdk::context& made, const config& with);

private:
    void begin_part() override { schemas_.begin_batch(); }
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override;
    [[nodiscard]] std::string_view rewritten_metadata() const override { return sdk::view(metadata_.buffer()); }
    [[nodiscard]] bool takes_null() const override { return parts_ != record_parts::value; }
    // Sets `json_`.
    record_details decode(const registered_schema& schema, std::string_view record);
    void decode_key(sdk::metadata_view metadata);

    const record_parts parts_;
    const bool gives_types_;
    schema_cache schemas_;
    std::string json_;
    sdk::metadata_block metadata_;
};

class publisher final : public payload::selective_publisher {
public:
    publisher(const sdk::context& made, config with);
    static void promise(const config&, sdk::promises& inner) noexcept { inner.clear(MQB_TRANSACTIONAL); }

private:
    void announce_message(const mqb_list&, std::uint32_t index) override {
        if (index == 0) schemas_.begin_batch();
    }
    std::optional<std::string> examine(mqb_message& message, std::vector<payload::byte_block>& made) override;
    [[nodiscard]] bool takes_null() const override { return config_.parts != record_parts::value; }
    void select_topic(const mqb_message& message);
    void set_topic(std::string_view topic);
    const registered_schema& schema_for(const schema_cache::key& subject);
    std::string record_of(const registered_schema& schema, std::string_view json, const encoding_hints& hints);
    std::string derived_record(std::string_view json, std::string_view notation);
    // None: the part is null.
    std::optional<std::string> encode(record_parts part, std::string_view json, encoding_hints hints);
    void encode_key(mqb_message& message, std::vector<payload::byte_block>& blocks);
    void encode_value(mqb_message& message, std::vector<payload::byte_block>& blocks);

    const config config_;
    sdk::broker::destination topics_{host(), "topic", config_.topic};
    schema_cache schemas_{host(), config_};
    std::optional<deriving_encoder> deriving_;
    std::string topic_;
    schema_cache::key key_subject_, value_subject_;
};

}  // namespace mqb::schema_registry
