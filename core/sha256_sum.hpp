// sha256_sum: an incremental SHA-256 from libcrypto. It throws std::runtime_error if OpenSSL fails.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>

struct evp_md_ctx_st;

namespace mqb::core {

class sha256_sum {
public:
    sha256_sum();
    sha256_sum(const sha256_sum& other);
    sha256_sum& operator=(const sha256_sum& other);
    ~sha256_sum() = default;

    void add(const void* bytes, std::size_t n);
    // Lower-case hex. Once.
    [[nodiscard]] std::string finish();

private:
    std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

}  // namespace mqb::core
