// Encryption config: the block `encryption`.
#pragma once

#include <mqb/sdk/option.hpp>

#include "codec/key_texts.hpp"

namespace mqb::formats {

struct encryption_config : codec::key_texts {
    static constexpr auto options() {
        return sdk::options(sdk::option("key", &encryption_config::key)
                                .required()
                                .secret()
                                .doc("The 32-byte key as base64. Load it from a file with `${file:/path}`."),
                            sdk::option("cipher", &encryption_config::cipher)
                                .by_default("xchacha20poly1305")
                                .value("xchacha20poly1305", codec::cipher::xchacha20poly1305)
                                .value("aes256gcm", codec::cipher::aes256gcm)
                                .doc("The cipher that an output encrypts with. An input reads it from the file."),
                            sdk::option("key_id", &encryption_config::key_id)
                                .by_default("default")
                                .not_empty()
                                .doc("The name of `key`, which is stored in each encrypted block."),
                            sdk::option("decrypt_keys", &encryption_config::decrypt_keys)
                                .by_default_json("{}")
                                .secret()
                                .doc("Previous keys by name, which an input can decrypt with."));
    }
    // Throws bad_config, without a word of a key.
    void check() const;
};

}  // namespace mqb::formats
