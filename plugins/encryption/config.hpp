// Config: what a route file may say of encryption.
#pragma once

#include "codec/key_texts.hpp"
#include "payload/part_consumer.hpp"

#include <mqb/sdk/option.hpp>

#include <string>
#include <vector>

namespace mqb::encrypting {

using payload::on_error;

struct config : codec::key_texts {
    std::vector<std::string> authenticate_metadata;
    on_error policy = on_error::fail;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("key", &config::key).required().secret().doc("32 bytes as base64. Keep it in a variable: `${file:/path}`."),
            sdk::option("cipher", &config::cipher)
                .by_default("xchacha20poly1305")
                .value("xchacha20poly1305", codec::cipher::xchacha20poly1305)
                .value("aes256gcm", codec::cipher::aes256gcm)
                .doc("What an output seals with; an input sees it in the payload."),
            sdk::option("key_id", &config::key_id).by_default("default").not_empty().doc("The name of `key`, which stands in the payload."),
            sdk::option("decrypt_keys", &config::decrypt_keys)
                .by_default_json("{}")
                .secret()
                .doc("Other keys that an input opens with, by their names."),
            sdk::option("authenticate_metadata", &config::authenticate_metadata)
                .by_default_json("[]")
                .doc("Keys of metadata whose values have to be the same when the payload is opened. They are not encrypted. The same list "
                     "on "
                     "both sides."),
            sdk::option("on_error", &config::policy)
                .by_default("fail")
                .value("fail", on_error::fail)
                .value("drop", on_error::drop)
                .doc("On an input, what becomes of a payload that does not open: `fail`, it goes the way of failures; `drop`, it is "
                     "discarded "
                     "and counted."));
    }
    // Throws bad_config, without a word of a key.
    void check(std::uint32_t side) const;
};

}  // namespace mqb::encrypting
