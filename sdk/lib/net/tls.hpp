// OpenSSL contexts for servers and clients.
#pragma once

#include "net/settings.hpp"

#include <openssl/types.h>

#include <filesystem>
#include <memory>

namespace mqb::net {

using tls_context = std::shared_ptr<SSL_CTX>;

// Throws bad_config for a file that cannot be used, and retry_later if the process has no free descriptor.
tls_context make_client_context(const tls_settings& with);
// Sets the name or IP address that the server's certificate must have, and sends a name with SNI. False: it is not a valid name.
bool expect_server(SSL* connection, const std::string& host);

// The context of a listener, which follows a renewed certificate. Threads: one at a time.
class server_tls {
public:
    // `protocols` is an ALPN list in wire format and order of preference, with static lifetime. Throws bad_config.
    server_tls(tls_settings with, const std::string_view* protocols);

    SSL_CTX* context() const noexcept { return context_.get(); }
    // Reads the files again if one has changed. Throws bad_config, once for each change, and then keeps the old context.
    void refresh();
    // Takes effect at the next refresh.
    void set_password(const std::optional<std::string>& password);

private:
    std::vector<std::filesystem::file_time_type> modification_times() const;
    void load();

    tls_settings settings_;
    const std::string_view* protocols_;
    std::vector<std::filesystem::file_time_type> loaded_;
    tls_context context_;
};

}  // namespace mqb::net
