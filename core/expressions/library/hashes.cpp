// Functions for hashes, HMAC and checksums.
#include "core/expressions/library/digests.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/fnv.hpp>

#include <openssl/crypto.h>
#include <boost/crc.hpp>

#include <stdexcept>

namespace mqb::core::expressions::text_library {

namespace {

enum class hash_encoding { hex, base64, base64url, bytes, number };
constexpr std::string_view hash_encodings[] = {"hex", "base64", "base64url", "bytes", "number"};

value encoded_hash(const call& c, std::size_t encoding_argument, const digest_bytes& digest) {
    c.by.spend(c.at, 16);
    switch (static_cast<hash_encoding>(read_choice(c, encoding_argument, hash_encodings))) {
        case hash_encoding::hex: return hex_value(c, digest.view());
        case hash_encoding::base64: return base64_value(c, digest.view(), false);
        case hash_encoding::base64url: return base64_value(c, digest.view(), true);
        case hash_encoding::bytes: return value::of(c.by.memory().copy(digest.view()), kind::bytes);
        case hash_encoding::number: break;
    }
    std::uint64_t leading = 0;
    for (const char byte : digest.view().substr(0, 8)) leading = leading << 8 | static_cast<unsigned char>(byte);
    return value::of(decimal::of(leading, 0, false));
}

// Without a key, this is the plain digest of argument 0.
digest_bytes digest_of_subject(const call& c, digest_algorithm algorithm, std::string_view key = {}) {
    const std::string_view data = read_bytes_or_scalar(c, 0);
    try {
        return key.empty() ? compute_digest(algorithm, data) : compute_hmac(algorithm, key, data);
    } catch (const std::runtime_error& error) { c.by.fail(c.at, error.what()); }
}

void check_available(const call_site& site, std::size_t i, digest_algorithm algorithm) {
    if (site.program.digests == digest_check::at_evaluation) return;
    try {
        (void)compute_digest(algorithm, "");
    } catch (const std::runtime_error& error) { site.fail(i, error.what()); }
}

template <digest_algorithm Algorithm>
constexpr function digest_function() {
    const auto run = [](const call& c) { return encoded_hash(c, 1, digest_of_subject(c, Algorithm)); };
    const auto prepare = [](const call_site& site) {
        check_available(site, 0, Algorithm);
        return prepare_choice<1, hash_encodings>(site);
    };
    return {digest_names[static_cast<std::size_t>(Algorithm)], 1, 2, false, true, run, prepare};
}

// The encoding follows the algorithm.
template <std::size_t Index>
prepared_data prepare_algorithm(const call_site& site) {
    check_choice(site, Index, digest_names);
    if (const auto name = site.literal_text(Index))
        check_available(site, Index, static_cast<digest_algorithm>(std::ranges::find(digest_names, *name) - digest_names.begin()));
    return prepare_choice<Index + 1, hash_encodings>(site);
}

value named_hash(const call& c) {
    const auto algorithm = static_cast<digest_algorithm>(read_choice(c, 1, digest_names));
    return encoded_hash(c, 2, digest_of_subject(c, algorithm));
}

// An empty key usually comes from a variable that is not set, and would let anyone compute the result.
prepared_data prepare_hmac(const call_site& site) {
    const auto key = site.literal_text(1);
    if (key && key->empty()) site.fail(1, "the key must not be empty");
    return prepare_algorithm<2>(site);
}

value keyed_hash(const call& c) {
    const std::string_view key = read_bytes(c, 1);
    if (key.empty()) reject(c, 1, "must not be empty");
    const auto algorithm = static_cast<digest_algorithm>(read_choice(c, 2, digest_names));
    return encoded_hash(c, 3, digest_of_subject(c, algorithm, key));
}

value encoded_checksum(const call& c, std::uint64_t checksum, std::size_t size) {
    digest_bytes digest{.size = size};
    for (std::size_t i = 0; i < size; ++i) digest.bytes[i] = static_cast<unsigned char>(checksum >> 8 * (size - 1 - i));
    return encoded_hash(c, 1, digest);
}

template <std::uint32_t Polynomial>
value crc_checksum(const call& c) {
    const std::string_view data = read_bytes_or_scalar(c, 0);
    boost::crc_optimal<32, Polynomial, 0xffffffff, 0xffffffff, true, true> crc;
    crc.process_bytes(data.data(), data.size());
    return encoded_checksum(c, crc.checksum(), 4);
}

value fnv_checksum(const call& c) { return encoded_checksum(c, base::fnv1a(read_bytes_or_scalar(c, 0)), 8); }

value secure_equals(const call& c) {
    const std::string_view left = read_bytes(c, 0);
    const std::string_view right = read_bytes(c, 1);
    return value::of(left.size() == right.size() && CRYPTO_memcmp(left.data(), right.data(), left.size()) == 0);
}

constexpr function hash_table[] = {
    digest_function<digest_algorithm::md5>(),
    digest_function<digest_algorithm::sha1>(),
    digest_function<digest_algorithm::sha256>(),
    digest_function<digest_algorithm::sha512>(),
    {"hash", 2, 3, false, true, &named_hash, &prepare_algorithm<1>},
    {"hmac", 2, 4, false, true, &keyed_hash, &prepare_hmac},
    {"crc32", 1, 2, false, true, &crc_checksum<0x04c11db7>, &prepare_choice<1, hash_encodings>},
    {"crc32c", 1, 2, false, true, &crc_checksum<0x1edc6f41>, &prepare_choice<1, hash_encodings>},
    {"fnv1a", 1, 2, false, true, &fnv_checksum, &prepare_choice<1, hash_encodings>},
    {"secureEquals", 2, 2, false, true, &secure_equals},
};

}  // namespace

std::span<const function> hash_functions() noexcept { return hash_table; }

}  // namespace mqb::core::expressions::text_library
