// Decides which requests the listener serves.
#pragma once

#include "config.hpp"
#include "message.hpp"

namespace mqb::admin {

bool is_valid_token(std::string_view token);

// Threads: that of the listener.
class access_policy {
public:
    access_policy(const config& with, const std::string& listen_host, std::function<void(std::string_view)> warn);

    // Refuses what a page from another site has made a browser send.
    std::optional<response> check_origin(const request& one) const;
    std::optional<response> check_token(const request& one) const;
    bool has_token() const noexcept { return config_.token.has_value(); }

private:
    bool is_listed(std::string_view name) const;
    // False if its file is gone or holds no token, which is how an operator revokes it.
    bool reread_token() const;

    config config_;
    std::function<void(std::string_view)> warn_;
    mutable std::vector<std::string> authorizations_;  // of the last valid token
    std::string own_name_;
    bool checks_host_;
};

}  // namespace mqb::admin
