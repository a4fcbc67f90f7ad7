// The option `lookup_query`: a query whose tokens become typed parameters.
#pragma once

#include "json/tree.hpp"
#include "sql.hpp"

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/message.hpp>

namespace mqb::clickhouse {

// Threads: one.
class lookup_query {
public:
    // Throws bad_config.
    explicit lookup_query(std::string_view text);

    // A statement for the first row. Throws rejected.
    statement bind(sdk::host_ref host, sdk::message_view message);

private:
    enum class origin { field, metadata, id, payload, expression };
    struct token {
        origin source;
        std::string selector;
    };

    static token parse_token(std::string_view text);
    sdk::json_value evaluate(const token& wanted, sdk::host_ref host, sdk::message_view message);

    std::vector<std::string> fragments_;  // the SQL around the tokens
    std::vector<token> tokens_;
    json::tree_reader reader_;
};

}  // namespace mqb::clickhouse
