#include "host/config/url_password.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

constexpr std::size_t not_found = std::string_view::npos;

// The position behind the first colon of the authority, where a password or a port begins. Variables have colons of their own.
std::size_t behind_user(std::string_view url) noexcept {
    const std::size_t scheme = url.find("://");
    if (scheme == not_found) return not_found;
    for (std::size_t i = scheme + 3; i < url.size() && !std::string_view{"/?|["}.contains(url[i]); ++i) {
        if (url[i] == ':') return i + 1;
        if (url.substr(i).starts_with("${")) i = std::min(url.find('}', i), url.size());
    }
    return not_found;
}

// `text` follows a colon.
bool begins_with_port(std::string_view text) noexcept {
    const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
    return end != 0 && (end == text.size() || std::string_view{"/?|,"}.contains(text[end]));
}

// The @ that ends a login: the last one before the path. A later one may belong to a parameter.
std::size_t login_end(std::string_view url, std::size_t password) noexcept {
    const std::size_t first = url.find('@', password);
    if (first == not_found) return not_found;
    const std::string_view rest = url.substr(first);
    return first + rest.substr(0, rest.find_first_of("/=")).rfind('@');
}

}  // namespace

bool may_be_in_password(std::string_view url, std::size_t position) noexcept {
    const std::string_view before = url.substr(0, position);
    const std::size_t parameter = before.rfind("assword=");
    if (parameter != not_found && before.contains("://") && !before.substr(parameter).contains('&')) return true;
    const std::size_t password = behind_user(url);
    if (password == not_found || position < password || begins_with_port(url.substr(password))) return false;
    const std::size_t end = login_end(url, password);
    return end != not_found && position < end;
}

bool has_cut_password(std::string_view uri) noexcept {
    const std::size_t password = behind_user(uri);
    const std::size_t end = password == not_found ? not_found : login_end(uri, password);
    if (end == not_found) return false;
    const std::string_view secret = uri.substr(password, end - password);
    const std::size_t cut = secret.find_first_of("?|");
    if (cut == not_found || secret.substr(0, cut).contains('/') || secret.starts_with("${")) return false;
    // HOST:PORT?user=a@b is valid, and so is a step behind HOST:PORT.
    return !begins_with_port(secret) || !secret.contains('=');
}

}  // namespace mqb::config
