// An input decodes records to JSON, and an output encodes JSON as records. A null payload, which is a tombstone, passes unchanged.
#pragma once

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
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override;
    [[nodiscard]] std::string_view rewritten_metadata() const override { return sdk::view(metadata_.buffer()); }

    schema_cache schemas_;
    sdk::metadata_block metadata_;
};

class publisher final : public payload::selective_publisher {
public:
    publisher(const sdk::context& made, config with);
    static void promise(const config&, sdk::promises& inner) noexcept { inner.clear(MQB_TRANSACTIONAL); }

private:
    std::optional<std::string> examine(mqb_message& message, std::vector<payload::byte_block>& made) override;
    const registered_schema& schema_for(const mqb_message& message);

    const config config_;
    sdk::broker::destination topics_{host(), "topic", config_.topic};
    schema_cache schemas_{host(), config_};
    schema_cache::key subject_;
};

}  // namespace mqb::schema_registry
