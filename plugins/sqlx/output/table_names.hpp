// Decides which table a message may be written to.
#pragma once

#include "dialects/dialects.hpp"
#include "options/config.hpp"
#include "outgoing.hpp"

namespace mqb::sqlx {

// Errors: rejected. Threads: one.
class table_names {
public:
    // `options` must outlive it.
    table_names(sdk::host_ref host, const config& options)
        : host_(host), config_(options), template_(host, "table", options.table), language_(dialect_of(options.url)) {}

    // The result of the template, as connection::describe takes it. Valid until the next call.
    const std::string& of(const outgoing& item);

private:
    void check_schema(const std::string& schema, const std::string& name);

    sdk::host_ref host_;
    const config& config_;
    broker::destination template_;
    std::string quoted_;
    const dialect& language_;
    bool has_warned_of_schema_ = false;
};

}  // namespace mqb::sqlx
