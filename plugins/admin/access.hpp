// Decides which requests the listener serves.
#pragma once

#include "config.hpp"
#include "message.hpp"

namespace mqb::admin {

class access_policy {
public:
    access_policy(const config& with, const std::string& listen_host);

    // Refuses what a page from another site has made a browser send.
    std::optional<response> check_origin(const request& one) const;
    std::optional<response> check_token(const request& one) const;
    bool has_token() const noexcept { return !authorizations_.empty(); }

private:
    bool is_listed(std::string_view name) const;

    std::vector<std::string> allowed_hosts_, authorizations_;
    std::string own_name_;
    bool checks_host_;
};

}  // namespace mqb::admin
