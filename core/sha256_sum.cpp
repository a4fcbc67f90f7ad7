#include "core/sha256_sum.hpp"

#include <mqb/base/hex.hpp>

#include <openssl/err.h>
#include <openssl/evp.h>

#include <new>
#include <stdexcept>

namespace mqb::core {

namespace {

void require_sha256(int openssl_status) {
    if (openssl_status == 1) return;
    ERR_clear_error();
    throw std::runtime_error{"OpenSSL cannot compute sha256; check the providers in openssl.cnf"};
}

}  // namespace

sha256_sum::sha256_sum() : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
    if (!context_) throw std::bad_alloc{};
    require_sha256(EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr));
}

sha256_sum::sha256_sum(const sha256_sum& other) : sha256_sum() { *this = other; }

sha256_sum& sha256_sum::operator=(const sha256_sum& other) {
    if (this != &other) require_sha256(EVP_MD_CTX_copy_ex(context_.get(), other.context_.get()));
    return *this;
}

void sha256_sum::add(const void* bytes, std::size_t n) { require_sha256(EVP_DigestUpdate(context_.get(), bytes, n)); }

std::string sha256_sum::finish() {
    std::array<unsigned char, 32> digest{};
    require_sha256(EVP_DigestFinal_ex(context_.get(), digest.data(), nullptr));
    return base::to_hex(digest);
}

}  // namespace mqb::core
