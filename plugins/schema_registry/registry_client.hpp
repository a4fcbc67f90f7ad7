// Fetches schemas with their references through the Confluent REST API.
#pragma once

#include "codec.hpp"
#include "config.hpp"

#include "http_client/blocking_client.hpp"

#include <atomic>
#include <set>

namespace mqb::schema_registry {

// The characters of a topic name, which a URL takes as they are.
inline bool is_unreserved(char c) noexcept {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_' || c == '.';
}

struct registered_schema {
    std::uint32_t id = 0;
    std::shared_ptr<codec> converter;
};

// A schema that a message needs, and where it belongs.
struct derivation {
    std::string topic;
    record_parts part;
    std::string schema;  // of Kafka Connect with `connect_schema`, and otherwise of Avro

    auto operator<=>(const derivation&) const = default;
};

// Calls block. They throw invalid if there is no such schema or one derived from types is refused, unusable_schema if it does not
// compile, and sdk::failure with the status retry in every other case. Threads: one at a time, and stop from any.
class registry_client {
public:
    explicit registry_client(config with);

    registered_schema by_id(std::uint32_t id);
    // The version that the configuration selects.
    registered_schema by_subject(const std::string& subject);
    registered_schema by_derivation(const derivation& source);
    // No further request is made.
    void stop() noexcept { is_stopped_ = true; }

private:
    sdk::json_value call(const std::string& path, const std::string& body = {});
    void add_references(const sdk::json_value& of, schema_set& to, std::set<std::string>& seen);
    std::shared_ptr<codec> compile(const sdk::json_value& description);
    [[nodiscard]] std::string registration(const std::string& schema, std::string type) const;

    config config_;
    const std::string local_schema_;
    http_client::blocking_client http_;
    std::atomic<bool> is_stopped_{false};
};

}  // namespace mqb::schema_registry
