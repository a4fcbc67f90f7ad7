// Translates the properties of a Java Kafka client into the options of a kafka endpoint.
#pragma once

#include "../connector.hpp"

namespace mqb::connect_import {

enum class client_role { consumer, producer };

/// One client's properties, which a connector's configuration holds under several prefixes. A later prefix overrides an earlier one.
class client_properties {
public:
    client_properties(connector& subject, client_role role, std::vector<std::string> prefixes);

    /// The full key that is in effect.
    [[nodiscard]] std::string key(std::string_view name) const;
    std::string take(std::string_view name, std::string_view fallback = {});
    std::string take_choice(std::string_view name, std::string_view fallback, names supported);
    /// `bootstrap.servers` without listener names, or an empty string.
    std::string servers();
    void ignore(names patterns);
    void refuse(std::string_view name, std::string_view reason);
    /// A variable for a part of a property. Connectors that inherit the property share the variable.
    std::string variable(std::string_view name, std::string_view suffix, std::string_view part);
    /// `consumer_options` or `producer_options`.
    node& native_options(node& endpoint) const;

private:
    connector& subject_;
    client_role role_;
    std::vector<std::string> prefixes_;
};

/// Adds TLS and the login.
void translate_security(client_properties& client, node& endpoint);
/// Adds the properties that limit or change what a client reads or writes, and lists its tuning.
void translate_consumer(client_properties& client, node& endpoint, std::string_view default_isolation);
void translate_producer(client_properties& client, node& endpoint);

}  // namespace mqb::connect_import
