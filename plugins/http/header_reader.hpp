// Turns received headers into metadata that can neither control an output nor leak a credential.
#pragma once

#include "http_client/transfer.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::http {

// Header names are in lower case. Threads: one at a time.
class header_reader {
public:
    header_reader(sdk::host_ref host, std::vector<std::string> kept_names, std::optional<std::vector<std::string>> request_names = {})
        : host_(host), kept_names_(std::move(kept_names)), request_names_(std::move(request_names)) {}

    // `is_authorized`: the listener has verified the Authorization header, which is then dropped.
    void add_request(sdk::metadata_block& metadata, sdk::metadata_view headers, bool is_authorized);
    // For `plain_headers`, as sdk::broker::mark_headers. A header in keep_names may still set a field.
    void add_marks(sdk::metadata_block& metadata, sdk::metadata_view headers, std::string_view id_header) const;
    void add_query(sdk::metadata_block& metadata, std::string_view query);
    // The status, version and headers of a response. Several Set-Cookie headers become one value with a line for each.
    sdk::metadata_block response_metadata(const http_client::response& response, bool hides_credentials);

private:
    bool is_forwarded(std::string_view name) const noexcept;
    void add_header(sdk::metadata_block& metadata, std::string_view name, std::string_view value);
    void add_renamed(sdk::metadata_block& metadata, std::string_view name, std::string_view value, std::string_view danger);
    void add_hiding_credentials(sdk::metadata_block& metadata, std::string_view name, std::string_view value);
    void add_url(sdk::metadata_block& metadata, std::string_view name, std::string_view url);
    void warn_of_masking(std::string_view subject);

    const sdk::host_ref host_;
    const std::vector<std::string> kept_names_;
    const std::optional<std::vector<std::string>> request_names_;  // forward_headers
    bool has_warned_of_prefix_ = false, has_warned_of_masking_ = false;
};

}  // namespace mqb::http
