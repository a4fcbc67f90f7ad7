// Reads the bytes as an envelope, and as a text that goes into one: a parsed envelope is all of its bytes; what was sealed is opened to the
// same text, and no longer once a byte of it is another one; what nobody sealed is not opened.
#include "codec/base64_key.hpp"
#include "codec/broken.hpp"
#include "codec/opener.hpp"
#include "codec/sealer.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

using namespace mqb::codec;

namespace {

secret_key fixed_key() {
    secret_key key;
    for (std::size_t i = 0; i < key_size; ++i) key.data()[i] = static_cast<unsigned char>(i);
    return key;
}

// The text, or that it is broken; the room is just as large as the promise says.
std::optional<std::string> opened(opener& by, std::string_view bytes, std::optional<std::string_view> bound) {
    std::vector<char> to(bytes.size());
    try {
        const std::size_t size = by.open(bytes, to.data(), bound);
        check(size <= bytes.size());
        return std::string(to.data(), size);
    } catch (const broken& why) {
        check(*why.what() != '\0');
        return std::nullopt;
    }
}

void check_parts(std::string_view all) {
    try {
        const envelope e = parse_envelope(all);
        check(std::string(e.head).append(e.ciphertext).append(e.tag) == all);
        check(e.tag.size() == tag_size && e.nonce.size() == nonce_size(e.cipher) && e.key_id.size() <= longest_key_id);
        check(e.head == std::string(all.substr(0, 3)).append(e.key_id).append(e.nonce));
        if (!e.key_id.empty() && static_cast<unsigned char>(e.key_id[0]) >= 0x20)
            check(looks_sealed(all.substr(0, telling_size), all.size()));
    } catch (const broken&) { check(all.size() < telling_size || !looks_sealed(all.substr(0, telling_size), all.size())); }
}

void check_sealed(std::string_view text, opener& by) {
    for (const cipher which : {cipher::xchacha20poly1305, cipher::aes256gcm})
        for (const bool is_bound : {false, true}) {
            sealer one(which, "k", fixed_key());
            std::string room(text.size() + one.overhead(), '\0');
            room.replace(one.head_size(), text.size(), text);
            const std::optional<std::string_view> bound = is_bound ? std::optional(text.substr(0, text.size() / 2)) : std::nullopt;
            one.seal(room, bound);
            check(opened(by, room, bound) == text);
            room[text.size() % room.size()] = static_cast<char>(room[text.size() % room.size()] ^ 0x10);
            check(!opened(by, room, bound));
        }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view all{reinterpret_cast<const char*>(data), size};
    static opener by = [] {
        opener made;
        made.add("k", fixed_key());
        made.add("", fixed_key());
        return made;
    }();
    check_parts(all);
    check(!opened(by, all, {}));
    check(!opened(by, all, "bound"));
    check_sealed(all, by);
    (void)key_from_base64(all);
    return 0;
}
