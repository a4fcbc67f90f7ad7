// Makes requests from messages. No value of a message can change the host, leave the configured path or add a header line.
// With url_from, the caller replaces the URL with link_of().
#pragma once

#include "client/allowed_hosts.hpp"
#include "config.hpp"
#include "content_coding.hpp"
#include "mapping.hpp"
#include "net/secret_watch.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/send_call.hpp>

namespace mqb::http {

// Threads: one at a time.
class request_builder {
public:
    struct refusal {
        std::uint32_t index;  // in the send
        std::string reason;
    };

    // The settings, their watch and the optional format must outlive it. Create a new builder when a secret has changed.
    request_builder(sdk::host_ref host, const config& with, const net::secret_watch& secrets, formats::format* format);

    // Fills `to` from the first messages of this range, and returns the end of those it has used. The body may refer to `storage`.
    // Throws rejected if the first message cannot be sent.
    std::uint32_t build(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, http_client::request& to, std::string& storage);
    // The messages that the last build() has used, but that do not fit the format and are not in the body.
    const std::vector<refusal>& refusals() const noexcept { return refusals_; }
    // The hosts of a templated URL, if it lists several.
    const std::optional<http_sink::server>& rendered_servers() const noexcept { return rendered_servers_; }

    // Empty without url_from.
    const std::optional<allowed_hosts>& link_hosts() const noexcept { return link_hosts_; }
    // Throws rejected.
    allowed_url link_of(sdk::message_view message) { return link_hosts_->of_message(link_.of(message)); }

    // True if the message chooses the resource or the method of its request.
    bool selects_target(sdk::message_view message) const noexcept;
    // True if the message, and not the configuration, is the source of the request's credentials.
    bool selects_credentials(sdk::message_view message) const noexcept;

private:
    struct custom_header {
        std::string name;     // in lower case
        std::string pointer;  // of the option
        sdk::broker::destination value;
    };

    void set_target(sdk::message_view message, http_client::request& to);
    std::string url_for(sdk::message_view message);
    void remove_other_hosts(std::string& url);
    std::string query_for(sdk::metadata_view metadata);
    void compress(http_client::request& to, std::string& storage);
    bool is_method_open() const noexcept;
    sdk::metadata_block metadata_headers(sdk::message_view message);
    void add_metadata(sdk::message_view message, sdk::metadata_block headers, http_client::request& to);
    std::uint32_t join_payloads(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, const http_client::request& first,
                                std::string& to);
    std::uint32_t append_messages(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end, const http_client::request& first,
                                  formats::writer& writer);
    bool has_same_target(sdk::message_view message, const http_client::request& first);
    bool is_custom(std::string_view name) const noexcept;

    const sdk::host_ref host_;
    const config& settings_;
    const net::secret_watch& secrets_;
    const std::string method_, fixed_url_;
    std::string id_header_;
    bool is_path_open_ = false, is_query_open_ = false;
    sdk::broker::destination url_, link_;
    std::optional<allowed_hosts> link_hosts_;
    std::vector<custom_header> custom_headers_;
    sdk::broker::omissions left_out_;
    formats::format* const format_;
    const codec::compression coding_;
    const std::string joined_type_;  // the Content-Type of a body with several messages
    http_client::request next_target_;
    std::vector<refusal> refusals_;
    std::optional<http_sink::server> rendered_servers_;
    body_encoder encoder_;
    struct {
        std::string path, query, url;
    } previous_target_;  // from metadata, which usually repeats
};

}  // namespace mqb::http
