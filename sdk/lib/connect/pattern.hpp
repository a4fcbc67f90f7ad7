// Java's regular expressions and replacements, as far as RE2 can run them.
#pragma once

#include <memory>
#include <string>

namespace re2 {
class RE2;
}

namespace mqb::connect {

class pattern {
public:
    // Both throw setting_error for `key`.
    pattern(std::string_view expression, std::string_view key);
    void set_replacement(std::string_view replacement, std::string_view key);

    bool matches(const std::string& text) const;
    // Like RegexRouter: if the whole text matches, replaces the first match, which can be shorter.
    void rewrite(std::string& text) const;

private:
    int take_group(std::string_view& reference) const;

    std::shared_ptr<const re2::RE2> regex_;
    std::string replacement_;
};

}  // namespace mqb::connect
