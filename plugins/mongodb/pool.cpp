#include "pool.hpp"

#include <mqb/base/url.hpp>

#include <sys/mman.h>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace mqb::mongodb {

namespace {

using uri = broker::owned<mongoc_uri_t, mongoc_uri_destroy>;

// When it is loaded the library makes a file for its counters, which would stay after each crash.
[[gnu::constructor]] void unlink_counters() { ::shm_unlink(sdk::join("/mongoc-", ::getpid()).c_str()); }

// The library prints what it does not return, such as an option that it does not know.
thread_local bool has_complained = false;

uri parse_uri(const std::string& url) {
    static std::once_flag started;
    std::call_once(started, [] {
        mongoc_log_set_handler(
            [](mongoc_log_level_t level, const char*, const char* text, void*) {
                has_complained = has_complained || (level == MONGOC_LOG_LEVEL_WARNING && std::strstr(text, "Unsupported"));
            },
            nullptr);
        mongoc_init();
    });
    has_complained = false;
    uri made(mongoc_uri_new_with_error(url.c_str(), nullptr));
    // Its own texts repeat parts of the URL.
    if (!made)
        throw sdk::bad_config(
            "url: is not a valid connection string, such as mongodb://host:27017/?replicaSet=name; in a password, @ : / % are written %40 "
            "%3A %2F %25");
    if (has_complained) throw sdk::bad_config("url: has an option that libmongoc ", mongoc_get_version(), " does not know");
    if (!mongoc_write_concern_is_acknowledged(mongoc_uri_get_write_concern(made.get())))
        throw sdk::bad_config("url: w=0 is not supported, because writes would not be acknowledged");
    return made;
}

// libmongoc refuses an authMechanism that needs a user if the URL has none, before the user can be set.
std::string with_user(std::string url) {
    const base::url_parts parts = base::split_url(url);
    if (url.find("authMechanism=") == url.npos || !parts.has_scheme || !parts.user_info.empty()) return url;
    return url.insert(url.size() - parts.after_scheme.size(), "user@");
}

void set_defaults(mongoc_uri_t* in, int connect_timeout_ms) {
    const std::pair<const char*, int> timeouts[] = {{MONGOC_URI_SERVERSELECTIONTIMEOUTMS, connect_timeout_ms},
                                                    {MONGOC_URI_CONNECTTIMEOUTMS, connect_timeout_ms},
                                                    {MONGOC_URI_WAITQUEUETIMEOUTMS, connect_timeout_ms},
                                                    {MONGOC_URI_SOCKETTIMEOUTMS, 10'000}};
    for (const auto& [name, ms] : timeouts)
        if (!mongoc_uri_has_option(in, name)) mongoc_uri_set_option_as_int32(in, name, ms);
    if (!mongoc_uri_get_appname(in)) mongoc_uri_set_appname(in, "mqbridge");
    const broker::owned<mongoc_write_concern_t, mongoc_write_concern_destroy> concern(
        mongoc_write_concern_copy(mongoc_uri_get_write_concern(in)));
    if (mongoc_write_concern_get_w(concern.get()) == MONGOC_WRITE_CONCERN_W_DEFAULT)
        mongoc_write_concern_set_w(concern.get(), MONGOC_WRITE_CONCERN_W_MAJORITY);
    mongoc_uri_set_write_concern(in, concern.get());
}

}  // namespace

collection_url collection_url::read(const std::string& text) {
    const std::size_t end = std::min(text.find('?'), text.size()), first = std::min(text.find('/', text.find("://") + 3), end),
                      second = std::min(text.find('/', first + 1), end);
    const auto between = [&](std::size_t slash, std::size_t to) { return slash < to ? text.substr(slash + 1, to - slash - 1) : ""; };
    collection_url out{text.substr(0, second) + text.substr(end), between(first, second), between(second, end)};
    parse_uri(with_user(out.url));
    return out;
}

void pool::check_url(const std::string& url, const broker::settings& with) { parse_uri(with.username ? with_user(url) : url); }

std::shared_ptr<pool> pool::of(const std::string& url, const broker::settings& with, bool is_shared) {
    if (!is_shared) return std::make_shared<pool>(url, with);
    const broker::tls_settings& tls = with.tls;
    // A certificate that was replaced needs a new pool.
    std::string versions;
    for (const auto& file : {tls.ca_file, tls.cert_file, tls.key_file})
        if (std::error_code failed; file)
            versions += sdk::join(std::filesystem::last_write_time(*file, failed).time_since_epoch().count(), ' ');
    const std::vector<std::optional<std::string>> key{
        url,           versions,          with.username,
        with.password, tls.ca_file,       tls.cert_file,
        tls.key_file,  tls.cert_password, sdk::join(int{tls.required}, int{tls.accept_invalid_certs}, with.connect_timeout_ms)};
    static std::mutex mutex;
    static std::map<std::vector<std::optional<std::string>>, std::weak_ptr<pool>> all;
    std::lock_guard lock(mutex);
    std::erase_if(all, [](const auto& one) { return one.second.expired(); });
    std::shared_ptr<pool> found = all[key].lock();
    if (!found || found->is_retired_) all[key] = found = std::make_shared<pool>(url, with);
    return found;
}

pool::pool(const std::string& url, const broker::settings& with) {
    with.check_files();
    const uri all = parse_uri(with.username ? with_user(url) : url);
    if (const char* name = mongoc_uri_get_srv_hostname(all.get())) servers_ = name;
    for (const auto* one = mongoc_uri_get_hosts(all.get()); one; one = one->next)
        servers_.append(servers_.empty() ? "" : ",").append(one->host_and_port);
    set_defaults(all.get(), with.connect_timeout_ms);
    if (with.username) mongoc_uri_set_username(all.get(), with.username->c_str());
    if (with.password) mongoc_uri_set_password(all.get(), with.password->c_str());
    if (with.tls.is_on() || mongoc_uri_get_tls(all.get())) set_tls(all.get(), with.tls);
    bson_error_t error{};
    handle_.reset(mongoc_client_pool_new_with_error(all.get(), &error));
    if (!handle_) throw sdk::retry_later(std::string_view(error.message));  // such as a name of mongodb+srv that is not found
    mongoc_client_pool_set_error_api(get(), MONGOC_ERROR_API_VERSION_2);
}

void pool::set_tls(mongoc_uri_t* in, const broker::tls_settings& tls) {
    mongoc_uri_set_option_as_bool(in, MONGOC_URI_TLS, true);
    if (tls.accept_invalid_certs) mongoc_uri_set_option_as_bool(in, MONGOC_URI_TLSINSECURE, true);
    if (tls.ca_file) mongoc_uri_set_option_as_utf8(in, MONGOC_URI_TLSCAFILE, tls.ca_file->c_str());
    if (!tls.cert_file) return;
    std::ostringstream both;
    both << std::ifstream(*tls.cert_file).rdbuf() << '\n';
    if (tls.key_file) both << std::ifstream(*tls.key_file).rdbuf();
    certificate_.reset(::fdopen(::memfd_create("certificate", MFD_CLOEXEC), "w"));
    if (!certificate_ || std::fputs(both.str().c_str(), certificate_.get()) < 0 || std::fflush(certificate_.get()) != 0)
        throw sdk::retry_later("out of file descriptors");
    mongoc_uri_set_option_as_utf8(in, MONGOC_URI_TLSCERTIFICATEKEYFILE, sdk::join("/proc/self/fd/", ::fileno(certificate_.get())).c_str());
    mongoc_uri_set_option_as_utf8(in, MONGOC_URI_TLSCERTIFICATEKEYFILEPASSWORD, tls.cert_password.value_or("").c_str());
}

}  // namespace mqb::mongodb
