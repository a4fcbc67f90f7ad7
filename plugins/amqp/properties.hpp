// properties: id and metadata of a message as the properties and headers of AMQP, both ways.
#pragma once

#include "config.hpp"
#include "field.hpp"

#include <deque>

namespace mqb::amqp {

// encoded_size: of the properties as they came.
void read_properties(const amqp_basic_properties_t& from, std::size_t encoded_size, sdk::host_ref host, broker::arrival& to,
                     broker::omissions& left_out);

// Threads: one.
class property_writer {
public:
    property_writer(sdk::host_ref host, const config& with, broker::omissions& left_out);
    property_writer(const property_writer&) = delete;
    ~property_writer() { empty_amqp_pool(&pool_); }

    // Valid until the next call, and as long as its arguments. `address` may be null.
    amqp_basic_properties_t& of(sdk::message_view message, const broker::addressing* address);

private:
    bool set_property(const sdk::metadata_entry& entry);
    bool set_text(std::string_view key, std::string_view value);
    void add_header(std::string_view name, const sdk::metadata_entry& entry);

    const sdk::host_ref host_;
    const config& config_;
    broker::omissions& left_out_;
    amqp_basic_properties_t made_{};
    std::vector<amqp_table_entry_t> headers_;
    std::deque<std::string> texts_;
    std::optional<std::int64_t> passed_expiry_ms_;
    amqp_pool_t pool_{};
    amqp_table_t original_{};  // the headers as an input of AMQP has got them
};

}  // namespace mqb::amqp
