// The authenticators of this library. Their settings must outlive them.
#pragma once

#include "http_auth/settings.hpp"

namespace mqb::http_auth {

std::unique_ptr<http_sink::authenticator> make_login(const login_settings& config, const http_sink::authenticator::context& owner);
std::unique_ptr<http_sink::authenticator> make_sigv4(const sigv4_settings& config, const http_sink::authenticator::context& owner);

}  // namespace mqb::http_auth
