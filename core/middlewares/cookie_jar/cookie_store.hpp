// cookie_store: the cookies and other values of one session, shared by all middlewares that have this jar.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace mqb::core {

// Any thread. Bounded by who sets: most cookies, and as many values as there are names of them in route files.
class cookie_store {
public:
    // What is in it at one moment; never changed.
    struct content {
        std::string header;  // "a=1; b=2" in the order of the names; empty: there is none
        std::map<std::string, std::string, std::less<>> cookies;
        std::map<std::string, std::string, std::less<>> values;

        // Null: there is none of that name.
        [[nodiscard]] const std::string* cookie(std::string_view name) const noexcept;
        [[nodiscard]] const std::string* value(std::string_view name) const noexcept;
    };

    // Above `most` (0 is 1) those are dropped that were set longest ago.
    void set_cookie(std::string_view name, std::string_view value, std::size_t most);
    void remove_cookie(std::string_view name);
    void set_value(std::string_view name, std::string_view value);
    // The same object as long as nothing changes.
    [[nodiscard]] std::shared_ptr<const content> now();

private:
    struct dated_value {
        std::string text;
        std::uint64_t set = 0;  // a number that grows
    };
    using cookie_map = std::map<std::string, dated_value, std::less<>>;
    void erase(cookie_map::iterator at);

    std::mutex mutex_;
    cookie_map cookies_;
    std::map<std::uint64_t, cookie_map::iterator> by_age_;
    std::map<std::string, std::string, std::less<>> values_;
    std::uint64_t next_ = 0;
    std::shared_ptr<const content> content_;  // null: not made since the last change
};

}  // namespace mqb::core
