// Finds the address and the credential of a storage account in the options, the URL and the environment.
#pragma once

#include "aws/signature.hpp"
#include "settings.hpp"

namespace mqb::object_store::azure {

// A client of Microsoft Entra ID. It has either a secret or an assertion file.
struct application {
    std::string token_url, client_id, client_secret, assertion_file;
};

// It has at most one credential.
struct account {
    std::string name, endpoint;  // the endpoint has no final slash
    std::string key;             // decoded
    aws::parameters signature;   // decoded
    std::string token;
    std::optional<application> client;
};

// Errors: bad_config, whose text repeats no secret.

// Checks what does not depend on the environment.
void check(const settings& options);
// `url_host` is the HOST of abfss://CONTAINER@HOST, or empty.
account find_account(settings options, const std::optional<std::string>& endpoint_url, const std::string& url_host);
account parse_connection_string(std::string_view text);

}  // namespace mqb::object_store::azure
