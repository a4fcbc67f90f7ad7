// keys: for the tests of this folder, two keys, and envelopes made by hand.
#pragma once

#include "codec/aead.hpp"
#include "codec/base64_key.hpp"

#include <string>
#include <string_view>

namespace mqb::encrypting {

// Bytes 0 to 31, and all 32 of them 7.
inline constexpr const char* key_a = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
inline constexpr const char* key_b = "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc=";

inline std::string with_key(std::string_view key, std::string_view more = "") {
    return R"({"key":")" + std::string(key) + "\"" + std::string(more) + "}";
}

// `head`: all in front of the nonce; associated: what is bound behind head and nonce, of version 2.
inline std::string envelope_of(std::string_view key, codec::cipher which, std::string head, std::string_view text,
                               std::string_view associated = {}) {
    head += std::string(codec::nonce_size(which), 'n');
    const std::string nonce(codec::nonce_size(which), 'n');
    std::string sealed(text), tag(codec::tag_size, '\0');
    codec::aead with(which, codec::key_from_base64(key).value());
    with.seal(nonce, head[0] == 2 ? head + std::string(associated) : std::string{}, sealed, tag.data());
    return head + sealed + tag;
}

}  // namespace mqb::encrypting
