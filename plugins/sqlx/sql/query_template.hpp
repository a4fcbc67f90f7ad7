// A statement from the route file, in which each token is a bound parameter.
#pragma once

#include "dialect.hpp"
#include "json_fields.hpp"

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/message.hpp>

namespace mqb::sqlx {

// Threads: one.
class query_template {
public:
    // Throws bad_config. A statement without tokens receives the payload in its one placeholder, if it has one.
    query_template(std::string_view option, std::string_view text, const dialect& language, std::string_view table);

    const std::string& sql() const noexcept { return sql_; }
    std::size_t parameter_count() const noexcept { return parameters_.size(); }
    // Valid until the next call. A missing value is NULL. Throws rejected if a token needs a JSON payload and there is none,
    // or if an expression fails.
    values bind(sdk::host_ref host, sdk::message_view message);

private:
    enum class origin { field, metadata, id, payload, expression };
    struct parameter {
        origin from;
        std::vector<std::string> path = {};  // of a field; one element for a metadata key
        std::string scratch = {};
        sdk::template_field expression = {};
    };

    void add_token(std::string_view option, std::string_view token);
    static value field(const parameter& wanted, json::node parent);
    value evaluate(parameter& wanted, sdk::host_ref host, sdk::message_view message);

    std::string sql_;
    std::vector<parameter> parameters_;
    std::vector<value> bound_;
    std::shared_ptr<json::document> payload_ = std::make_shared<json::document>(json_levels(UINT32_MAX));
    std::shared_ptr<json::document> result_ = std::make_shared<json::document>(json_levels(0));
};

}  // namespace mqb::sqlx
