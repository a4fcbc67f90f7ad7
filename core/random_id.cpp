#include "core/random_id.hpp"

#include <mqb/base/hex.hpp>

#include <pthread.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace mqb::core {

namespace {

// Saves a system call for each id. Only the forking thread survives a fork, so the child need only empty that thread's pool.
struct entropy_pool {
    std::array<unsigned char, 256> bytes{};  // the most that getentropy returns
    std::size_t unused = 0;
};
thread_local entropy_pool thread_entropy;

void refill_entropy() {
    static const int fork_error = ::pthread_atfork(nullptr, nullptr, [] { thread_entropy.unused = 0; });
    if (fork_error != 0) throw std::system_error{fork_error, std::generic_category(), "cannot get random bytes"};
    if (::getentropy(thread_entropy.bytes.data(), thread_entropy.bytes.size()) != 0)
        throw std::system_error{errno, std::generic_category(), "cannot get random bytes"};
    thread_entropy.unused = thread_entropy.bytes.size();
}

}  // namespace

void fill_random(std::span<unsigned char> bytes) {
    entropy_pool& pool = thread_entropy;
    for (unsigned char& byte : bytes) {
        if (pool.unused == 0) refill_entropy();
        byte = pool.bytes[--pool.unused];
    }
}

uuid_text versioned_uuid(uuid_bytes bytes, unsigned version) noexcept {
    bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0fu) | version << 4);
    bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3fu) | 0x80u);
    uuid_text text{};
    char* next = text.data();
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        if (i == 4 || i == 6 || i == 8 || i == 10) *next++ = '-';
        *next++ = base::hex_digit(bytes[i] / 16U);
        *next++ = base::hex_digit(bytes[i]);
    }
    return text;
}

uuid_bytes time_ordered_bytes(std::int64_t unix_ms) {
    uuid_bytes bytes{};
    for (std::size_t i = 0; i < 6; ++i) bytes[i] = static_cast<std::uint8_t>(unix_ms >> (40 - 8 * i));
    fill_random(std::span{bytes}.subspan(6));
    return bytes;
}

uuid_text random_uuid_v4() {
    uuid_bytes bytes{};
    fill_random(bytes);
    return versioned_uuid(bytes, 4);
}

uuid_text random_uuid_v7(std::int64_t unix_ms) { return versioned_uuid(time_ordered_bytes(unix_ms), 7); }

}  // namespace mqb::core
