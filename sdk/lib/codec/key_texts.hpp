// Key texts: the keys of a configuration as people write them, wiped when they are no longer needed.
#pragma once

#include <map>
#include <string>

#include "codec/opener.hpp"
#include "codec/sealer.hpp"

namespace mqb::codec {

struct key_texts {
    std::string key, key_id;
    codec::cipher cipher{};
    std::map<std::string, std::string> decrypt_keys;

    key_texts() = default;
    key_texts(const key_texts&) = default;
    key_texts(key_texts&&) = default;
    key_texts& operator=(const key_texts&) = default;
    key_texts& operator=(key_texts&&) = default;
    ~key_texts();

    // What is wrong, with the name of the member in front and without a word of a key; empty: nothing.
    [[nodiscard]] std::string mistake() const;

    // Of texts without a mistake.
    [[nodiscard]] codec::sealer sealer() const;
    [[nodiscard]] codec::opener opener() const;
};

}  // namespace mqb::codec
