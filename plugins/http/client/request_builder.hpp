// Makes requests from messages. No value of a message can change the host, leave the configured path or add a header line.
#pragma once

#include "config.hpp"
#include "content_coding.hpp"
#include "mapping.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/send_call.hpp>

namespace mqb::http {

// Threads: one at a time.
class request_builder {
public:
    // `with` must outlive it.
    request_builder(sdk::host_ref host, const config& with);

    // Fills `to` from the first messages of this range, and returns the end of those it has used. The body may refer to `storage`.
    // Throws rejected if the first message cannot be sent.
    std::uint32_t build(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, http_client::request& to, std::string& storage);

private:
    struct custom_header {
        std::string name;  // in lower case
        sdk::broker::destination value;
    };

    void set_target(sdk::message_view message, http_client::request& to);
    std::string url_for(sdk::message_view message);
    void add_metadata(sdk::message_view message, http_client::request& to);
    std::uint32_t join_payloads(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, const http_client::request& first,
                                std::string& to);
    bool is_custom(std::string_view name) const noexcept;

    const config& settings_;
    const std::string method_, fixed_url_;
    std::string id_header_;
    bool is_path_open_ = false, is_query_open_ = false;
    sdk::broker::destination url_;
    std::vector<custom_header> custom_headers_;
    sdk::broker::omissions left_out_;
    body_encoder encoder_;
};

}  // namespace mqb::http
