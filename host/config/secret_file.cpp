#include "host/config/secret_file.hpp"

#include "host/config/home_path.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/text_decoding.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace mqb::config {

namespace {

struct opened {
    int number;
    ~opened() {
        if (number >= 0) ::close(number);
    }
};

core::failure failed(const std::string& path, const std::string& why) {
    return {core::status::bad_config, path + " cannot be read: " + why};
}

}  // namespace

core::result<std::string> read_small_file(const std::string& path, std::size_t largest) {
    if (const std::string fault = fault_in_name(path); !fault.empty()) return failed(path.substr(0, path.find('\0')) + "…", fault);
    const opened file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)};  // a pipe must not hold us up
    if (file.number < 0) {
        const std::string reason = std::strerror(errno);
        return failed(path, home_path_fault(path).empty() ? reason : R"("~" is not expanded; write the full path)");
    }
    struct stat about {};
    if (::fstat(file.number, &about) != 0) return failed(path, std::strerror(errno));
    if (!S_ISREG(about.st_mode)) return failed(path, "is not a file");
    std::string text(largest + 1, '\0');
    std::size_t size = 0;
    while (size < text.size()) {
        const ssize_t n = ::read(file.number, text.data() + size, text.size() - size);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return failed(path, std::strerror(errno));
        if (n == 0) break;
        size += static_cast<std::size_t>(n);
    }
    if (size > largest) return failed(path, "is larger than " + std::to_string(largest) + " bytes");
    text.resize(size);
    return text;
}

core::result<std::string> read_secret_file(const std::string& path, std::size_t largest) {
    auto bytes = read_small_file(path, largest);
    if (!bytes) return bytes;
    auto text = base::decode_text(*bytes);
    if (!text) return failed(path, text.error().message());
    if (text->ends_with('\n')) text->pop_back();
    if (text->ends_with('\r')) text->pop_back();
    return std::move(*text);
}

// Elsewhere a login without a password may be a token. `prefix` ends with the URL's scheme.
static bool has_named_logins(std::string_view prefix) {
    constexpr std::array sql_schemes{"postgres", "postgresql", "mysql", "mariadb"};
    return std::ranges::any_of(sql_schemes, [&](std::string_view scheme) { return prefix.ends_with(scheme); });
}

// scheme://user:password@host, for each URL of a list.
void collect_password(std::string_view text, std::vector<std::string>& into) {
    // Drivers also take one as a parameter, such as password= or tlsCertificateKeyFilePassword=.
    constexpr std::string_view parameter = "assword=";
    for (std::size_t at = text.find('?', text.find("://")); (at = text.find(parameter, at)) != std::string_view::npos;) {
        at += parameter.size();
        if (const std::string_view value = text.substr(at, text.find('&', at) - at); !value.empty()) into.emplace_back(value);
    }
    for (std::size_t scheme = text.find("://"); scheme != std::string_view::npos; scheme = text.find("://", scheme + 3)) {
        std::string_view authority = text.substr(scheme + 3);
        authority = authority.substr(0, authority.find_first_of("/?"));
        const std::size_t at = authority.rfind('@');
        if (at == std::string_view::npos) continue;
        const std::string_view user = authority.substr(0, at);
        const std::size_t colon = user.find(':');
        if (colon == std::string_view::npos && has_named_logins(text.substr(0, scheme))) continue;
        const std::string_view password = colon == std::string_view::npos ? user : user.substr(colon + 1);
        if (!password.empty()) into.emplace_back(password);
    }
}

// A short password would be found in any text, so it is looked for together with what stands around it.
void collect_login(std::string_view address, std::vector<std::string>& into) {
    constexpr std::size_t min_secret_bytes = 6;
    const std::size_t at = address.rfind('@');
    const std::size_t colon = address.substr(0, at).find(':');
    if (at == std::string_view::npos || colon == std::string_view::npos || address.contains("://")) return;
    const std::string_view password = address.substr(colon + 1, at - colon - 1);
    into.emplace_back(password.size() >= min_secret_bytes ? password : at >= min_secret_bytes ? address.substr(0, at) : address);
}

}  // namespace mqb::config
