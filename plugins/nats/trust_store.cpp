#include "trust_store.hpp"

#include <openssl/ssl.h>

namespace mqb::nats {

namespace {

thread_local SSL_CTX* newest_context = nullptr;

void remember_context(void* context, void*, CRYPTO_EX_DATA*, int, long, void*) { newest_context = static_cast<SSL_CTX*>(context); }

bool watch_contexts() {
    static const int callback_index = SSL_CTX_get_ex_new_index(0, nullptr, remember_context, nullptr, nullptr);
    newest_context = nullptr;
    return callback_index >= 0;
}

}  // namespace

bool starts_tls(const std::function<void()>& work) {
    const bool is_watching = watch_contexts();
    work();
    return !is_watching || newest_context != nullptr;
}

// nats.c adds the system's authorities to its context and has no accessor for it, so OpenSSL reports the context when it is created.
// The callback stays valid, because plugins are never unloaded.
natsStatus trust_only(natsOptions* options, const char* ca_file) {
    const bool is_watching = watch_contexts();
    const natsStatus status = natsOptions_SetSecure(options, true);
    if (status != NATS_OK) return status;
    if (!is_watching || newest_context == nullptr) return NATS_SSL_ERROR;
    X509_STORE* const empty_store = X509_STORE_new();
    if (empty_store == nullptr) return NATS_NO_MEMORY;
    SSL_CTX_set_cert_store(newest_context, empty_store);
    return natsOptions_LoadCATrustedCertificates(options, ca_file);
}

}  // namespace mqb::nats
