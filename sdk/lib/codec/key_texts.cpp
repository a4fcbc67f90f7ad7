#include "codec/key_texts.hpp"

#include "codec/base64_key.hpp"

namespace mqb::codec {
namespace {

std::string mistake_of_id(std::string_view where, std::string_view id) {
    if (id.empty() || id.size() > longest_key_id)
        return std::string(where) + ": a key id must have 1 to " + std::to_string(longest_key_id) + " bytes";
    if (static_cast<unsigned char>(id.front()) < 0x20) return std::string(where) + ": a key id must not begin with a control character";
    return {};
}

std::string mistake_of_key(std::string_view where, std::string_view key) {
    return key_from_base64(key) ? std::string{} : std::string(where) + ": must be exactly 32 bytes in base64";
}

}  // namespace

key_texts::~key_texts() {
    wipe(key);
    for (auto& [id, other] : decrypt_keys) wipe(other);
}

std::string key_texts::mistake() const {
    if (std::string wrong = mistake_of_id("key_id", key_id); !wrong.empty()) return wrong;
    if (std::string wrong = mistake_of_key("key", key); !wrong.empty()) return wrong;
    for (const auto& [id, other] : decrypt_keys) {
        if (std::string wrong = mistake_of_id("decrypt_keys", id); !wrong.empty()) return wrong;
        if (std::string wrong = mistake_of_key("decrypt_keys", other); !wrong.empty()) return wrong;
    }
    return {};
}

codec::sealer key_texts::sealer() const { return {cipher, key_id, key_from_base64(key).value()}; }

codec::opener key_texts::opener() const {
    codec::opener all;
    all.add(key_id, key_from_base64(key).value());
    for (const auto& [id, other] : decrypt_keys) all.add(id, key_from_base64(other).value());
    return all;
}

}  // namespace mqb::codec
