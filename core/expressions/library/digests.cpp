#include "core/expressions/library/digests.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <memory>
#include <stdexcept>
#include <string>

namespace mqb::core::expressions::text_library {

namespace {

// Looking up an algorithm takes a lock and longer than hashing a short string, so each thread keeps its contexts.
struct digest_contexts {
    std::unique_ptr<EVP_MD, void (*)(EVP_MD*)> method{nullptr, &EVP_MD_free};
    std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> unkeyed{nullptr, &EVP_MD_CTX_free};
    std::unique_ptr<EVP_MAC_CTX, void (*)(EVP_MAC_CTX*)> keyed{nullptr, &EVP_MAC_CTX_free};
};

digest_contexts& thread_contexts(digest_algorithm algorithm) {
    thread_local std::array<digest_contexts, digest_names.size()> contexts;
    return contexts[static_cast<std::size_t>(algorithm)];
}

const char* openssl_name(digest_algorithm algorithm) { return digest_names[static_cast<std::size_t>(algorithm)].data(); }

void require_openssl(bool is_done, digest_algorithm algorithm) {
    if (is_done) return;
    ERR_clear_error();  // a TLS connection on this thread would take the error for its own
    throw std::runtime_error{std::string{"OpenSSL cannot compute "} + openssl_name(algorithm) + "; check the providers in openssl.cnf"};
}

EVP_MAC_CTX* new_hmac_context(digest_algorithm algorithm) {
    EVP_MAC* const method = EVP_MAC_fetch(nullptr, "HMAC", nullptr);
    if (!method) return nullptr;
    EVP_MAC_CTX* const context = EVP_MAC_CTX_new(method);
    EVP_MAC_free(method);
    std::string name = openssl_name(algorithm);
    const OSSL_PARAM parameters[] = {OSSL_PARAM_construct_utf8_string("digest", name.data(), 0), OSSL_PARAM_construct_end()};
    if (context && EVP_MAC_CTX_set_params(context, parameters) == 1) return context;
    EVP_MAC_CTX_free(context);
    return nullptr;
}

}  // namespace

digest_bytes compute_digest(digest_algorithm algorithm, std::string_view data) {
    digest_contexts& contexts = thread_contexts(algorithm);
    if (!contexts.method) contexts.method.reset(EVP_MD_fetch(nullptr, openssl_name(algorithm), nullptr));
    if (!contexts.unkeyed) contexts.unkeyed.reset(EVP_MD_CTX_new());
    EVP_MD_CTX* const context = contexts.unkeyed.get();
    require_openssl(contexts.method && context, algorithm);
    digest_bytes digest;
    unsigned size = 0;
    require_openssl(EVP_DigestInit_ex(context, contexts.method.get(), nullptr) == 1, algorithm);
    require_openssl(EVP_DigestUpdate(context, data.data(), data.size()) == 1, algorithm);
    require_openssl(EVP_DigestFinal_ex(context, digest.bytes.data(), &size) == 1, algorithm);
    digest.size = size;
    return digest;
}

digest_bytes compute_hmac(digest_algorithm algorithm, std::string_view key, std::string_view data) {
    digest_contexts& contexts = thread_contexts(algorithm);
    if (!contexts.keyed) contexts.keyed.reset(new_hmac_context(algorithm));
    EVP_MAC_CTX* const context = contexts.keyed.get();
    require_openssl(context != nullptr, algorithm);
    digest_bytes digest;
    require_openssl(EVP_MAC_init(context, reinterpret_cast<const unsigned char*>(key.data()), key.size(), nullptr) == 1, algorithm);
    require_openssl(EVP_MAC_update(context, reinterpret_cast<const unsigned char*>(data.data()), data.size()) == 1, algorithm);
    require_openssl(EVP_MAC_final(context, digest.bytes.data(), &digest.size, digest.bytes.size()) == 1, algorithm);
    return digest;
}

}  // namespace mqb::core::expressions::text_library
