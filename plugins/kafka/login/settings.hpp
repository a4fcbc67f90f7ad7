// The options that select a source of OAUTHBEARER tokens.
#pragma once

#include "http_client/oauth2.hpp"

namespace mqb::kafka {

struct oauth2_settings : http_client::oauth2_settings {
    std::optional<std::string> ca_file;

    static constexpr auto options() {
        return http_client::oauth2_settings::options() +
               sdk::options(
                   sdk::option("ca_file", &oauth2_settings::ca_file)
                       .not_empty()
                       .doc("A PEM file with the CA certificates of the token endpoint. The default is the system's trust store."));
    }
};

struct msk_iam_settings {
    std::optional<std::string> region, profile, access_key, secret_key, session_token;

    static constexpr auto options() {
        using sdk::option;
        using self = msk_iam_settings;
        return sdk::options(
            option("region", &self::region).not_empty().doc("The AWS region, if it is not in `url`, the environment or the profile."),
            option("profile", &self::profile).not_empty().doc("The profile in the AWS configuration files. The default is `AWS_PROFILE`."),
            option("access_key", &self::access_key)
                .not_empty()
                .doc("The access key id. Without it, credentials come from the environment, a profile or a role."),
            option("secret_key", &self::secret_key).not_empty().secret().doc("The secret access key."),
            option("session_token", &self::session_token).not_empty().secret().doc("The session token of temporary credentials."));
    }
};

}  // namespace mqb::kafka
