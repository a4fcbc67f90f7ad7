// Message digests and HMAC from libcrypto, which is initialised on first use. Any thread.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace mqb::core::expressions::text_library {

// OpenSSL knows the algorithms by the same names.
enum class digest_algorithm { sha256, md5, sha1, sha224, sha384, sha512, sha512_256, sha3_224, sha3_256, sha3_384, sha3_512 };
inline constexpr std::array<std::string_view, 11> digest_names = {"sha256",     "md5",      "sha1",     "sha224",   "sha384",  "sha512",
                                                                  "sha512-256", "sha3-224", "sha3-256", "sha3-384", "sha3-512"};

struct digest_bytes {
    std::array<unsigned char, 64> bytes{};
    std::size_t size = 0;
    [[nodiscard]] std::string_view view() const noexcept { return {reinterpret_cast<const char*>(bytes.data()), size}; }
};

// These throw std::runtime_error if OpenSSL refuses the algorithm, as it does MD5 in FIPS mode.
[[nodiscard]] digest_bytes compute_digest(digest_algorithm algorithm, std::string_view data);
// The key is not empty.
[[nodiscard]] digest_bytes compute_hmac(digest_algorithm algorithm, std::string_view key, std::string_view data);

}  // namespace mqb::core::expressions::text_library
