// Encryption config: the block `encryption`.
#pragma once

#include <mqb/sdk/option.hpp>

#include "codec/key_texts.hpp"

namespace mqb::file {

struct encryption_config : codec::key_texts {
    static constexpr auto options() {
        return sdk::options(sdk::option("key", &encryption_config::key)
                                .required()
                                .secret()
                                .doc("32 bytes as base64. Keep it in a variable: `${file:/path}`."),
                            sdk::option("cipher", &encryption_config::cipher)
                                .by_default("xchacha20poly1305")
                                .value("xchacha20poly1305", codec::cipher::xchacha20poly1305)
                                .value("aes256gcm", codec::cipher::aes256gcm)
                                .doc("What an output seals with; an input sees it in the file."),
                            sdk::option("key_id", &encryption_config::key_id)
                                .by_default("default")
                                .not_empty()
                                .doc("The name of `key`, which stands in the file."),
                            sdk::option("decrypt_keys", &encryption_config::decrypt_keys)
                                .by_default_json("{}")
                                .secret()
                                .doc("Other keys that an input opens with, by their names."));
    }
    // Throws bad_config, without a word of a key.
    void check() const;
};

}  // namespace mqb::file
