#include "net/tls.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace mqb::net {

namespace {

void require_loaded(int result, std::string_view option, const std::string& file) {
    if (result == 1) return;
    const unsigned long code = ERR_peek_error();
    const char* const reason = ERR_reason_error_string(code);
    const std::string text = ERR_SYSTEM_ERROR(code) ? std::generic_category().message(ERR_GET_REASON(code)) : reason ? reason : "invalid";
    ERR_clear_error();
    const bool lacks_descriptor = ERR_SYSTEM_ERROR(code) && (ERR_GET_REASON(code) == EMFILE || ERR_GET_REASON(code) == ENFILE);
    if (lacks_descriptor) throw sdk::retry_later("tls.", option, ": cannot open '", file, "': ", text);
    throw sdk::bad_config("tls.", option, ": cannot use '", file, "': ", text);
}

tls_context make_context(const tls_settings& with, const SSL_METHOD* method) {
    tls_context context(SSL_CTX_new(method), SSL_CTX_free);
    SSL_CTX* const raw = context.get();
    if (raw == nullptr) throw sdk::retry_later("cannot create a TLS context");
    ERR_clear_error();
    SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION);
    SSL_CTX_set_options(raw, SSL_OP_NO_RENEGOTIATION);
    if (with.ca_file) require_loaded(SSL_CTX_load_verify_file(raw, with.ca_file->c_str()), "ca_file", *with.ca_file);
    if (with.cert_file && with.key_file) {
        std::string password = with.cert_password.value_or("");  // without one, OpenSSL would prompt on the terminal
        SSL_CTX_set_default_passwd_cb_userdata(raw, password.data());
        require_loaded(SSL_CTX_use_certificate_chain_file(raw, with.cert_file->c_str()), "cert_file", *with.cert_file);
        require_loaded(SSL_CTX_use_PrivateKey_file(raw, with.key_file->c_str(), SSL_FILETYPE_PEM), "key_file", *with.key_file);
        require_loaded(SSL_CTX_check_private_key(raw), "key_file", *with.key_file);
        SSL_CTX_set_default_passwd_cb_userdata(raw, nullptr);
    }
    return context;
}

int select_protocol(SSL* /*connection*/, const unsigned char** chosen, unsigned char* size, const unsigned char* offered,
                    unsigned offered_size, void* protocols) {
    const sdk::byte_view ours = sdk::bytes_of(*static_cast<const std::string_view*>(protocols));
    const int result = SSL_select_next_proto(const_cast<unsigned char**>(chosen), size, ours.data(), static_cast<unsigned>(ours.size()),
                                             offered, offered_size);
    return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

}  // namespace

tls_context make_client_context(const tls_settings& with) {
    tls_context context = make_context(with, TLS_client_method());
    if (!with.ca_file) SSL_CTX_set_default_verify_paths(context.get());
    SSL_CTX_set_verify(context.get(), with.accept_invalid_certs ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
    return context;
}

bool expect_server(SSL* connection, const std::string& host) {
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(connection), host.c_str()) == 1) return true;
    SSL_ctrl(connection, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, const_cast<char*>(host.c_str()));
    return SSL_set1_host(connection, host.c_str()) == 1;
}

server_tls::server_tls(tls_settings with, const std::string_view* protocols) : settings_(std::move(with)), protocols_(protocols) { load(); }

void server_tls::refresh() try {
    if (modification_times() != loaded_) load();
} catch (const sdk::failure& error) {
    if (error.answer == sdk::status::retry) loaded_.clear();
    throw;
}

void server_tls::set_password(const std::optional<std::string>& password) {
    if (password == settings_.cert_password) return;
    settings_.cert_password = password;
    loaded_.clear();
}

std::vector<std::filesystem::file_time_type> server_tls::modification_times() const {
    std::vector<std::filesystem::file_time_type> times;
    std::error_code ignored;
    for (const auto* file : {&settings_.ca_file, &settings_.cert_file, &settings_.key_file})
        if (*file) times.push_back(std::filesystem::last_write_time(**file, ignored));
    return times;
}

void server_tls::load() {
    loaded_ = modification_times();
    tls_context context = make_context(settings_, TLS_server_method());
    SSL_CTX_set_alpn_select_cb(context.get(), select_protocol, const_cast<std::string_view*>(protocols_));
    // Without an id, OpenSSL fails the handshake of a client with a certificate that resumes a session.
    const sdk::byte_view id = sdk::bytes_of(std::string_view("mqbridge"));
    SSL_CTX_set_session_id_context(context.get(), id.data(), static_cast<unsigned>(id.size()));
    if (settings_.ca_file) SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    context_ = std::move(context);
}

}  // namespace mqb::net
