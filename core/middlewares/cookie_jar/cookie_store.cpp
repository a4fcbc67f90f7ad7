#include "core/middlewares/cookie_jar/cookie_store.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

const std::string* found(const std::map<std::string, std::string, std::less<>>& in, std::string_view name) noexcept {
    const auto at = in.find(name);
    return at == in.end() ? nullptr : &at->second;
}

}  // namespace

const std::string* cookie_store::content::cookie(std::string_view name) const noexcept { return found(cookies, name); }
const std::string* cookie_store::content::value(std::string_view name) const noexcept { return found(values, name); }

void cookie_store::set_cookie(std::string_view name, std::string_view value, std::size_t most) {
    std::lock_guard lock{mutex_};
    auto at = cookies_.find(name);
    const bool is_new = at == cookies_.end();
    if (is_new)
        at = cookies_.emplace(std::string{name}, dated_value{}).first;
    else
        by_age_.erase(at->second.set);
    if (is_new || at->second.text != value) content_.reset();
    at->second.text.assign(value);
    at->second.set = next_++;
    by_age_.emplace(at->second.set, at);
    while (cookies_.size() > std::max<std::size_t>(most, 1)) erase(by_age_.begin()->second);
}

void cookie_store::remove_cookie(std::string_view name) {
    std::lock_guard lock{mutex_};
    if (const auto at = cookies_.find(name); at != cookies_.end()) erase(at);
}

void cookie_store::erase(cookie_map::iterator at) {
    by_age_.erase(at->second.set);
    cookies_.erase(at);
    content_.reset();
}

void cookie_store::set_value(std::string_view name, std::string_view value) {
    std::lock_guard lock{mutex_};
    const auto at = values_.find(name);
    if (at != values_.end() && at->second == value) return;
    content_.reset();
    if (at != values_.end())
        at->second.assign(value);
    else
        values_.emplace(name, value);
}

std::shared_ptr<const cookie_store::content> cookie_store::now() {
    std::lock_guard lock{mutex_};
    if (content_) return content_;
    auto made = std::make_shared<content>();
    for (const auto& [name, one] : cookies_) {
        made->header += (made->header.empty() ? "" : "; ") + name + '=' + one.text;
        made->cookies.emplace_hint(made->cookies.end(), name, one.text);
    }
    made->values = values_;
    content_ = std::move(made);
    return content_;
}

}  // namespace mqb::core
