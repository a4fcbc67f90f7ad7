// Where an input's next request goes after links and redirects, and whether it may carry credentials.
#pragma once

#include "http_client/transfer.hpp"

namespace mqb::http_pages {

// Follows the error of a request that was not trusted.
inline constexpr std::string_view anonymous_note = "; the request had no credentials, because this is not the origin of url";

// Invariant: only a request to the origin of the configured URL is trusted with credentials, configured headers or a body.
// The functions throw rejected for a target that cannot be requested under that rule.
class request_target {
public:
    explicit request_target(bool has_client_certificate) noexcept : has_client_certificate_(has_client_certificate) {}

    void begin(std::string configured_url, std::string method, std::string body);
    void follow_link(std::string_view reference);
    // False if the response is not a redirect.
    bool follow_redirect(const http_client::response& response);

    // The absolute form of a link in the current response, without the configured credentials.
    std::string absolute(std::string_view reference) const;
    // Sets the method, the URL and the body, which stays owned by this object.
    void apply(http_client::request& request) const;
    bool is_trusted() const noexcept { return is_trusted_; }

private:
    std::string configured_url_, url_, method_, body_;
    int redirects_ = 0;
    bool has_client_certificate_;
    bool is_trusted_ = true;
};

}  // namespace mqb::http_pages
