// The warning rules of the option `url`, which are generated because a rule cannot express alternatives.
#pragma once

#include <array>
#include <string_view>

namespace mqb::http {

// Warns if a listener that accepts any method feeds an output that has its own path or credentials, but no method.
class url_warnings {
public:
    constexpr explicit url_warnings(std::string_view other_rules) {
        append("[");
        append(other_rules);
        for (const std::string_view input : {R"("input":"http",)", R"("input":"https",)"})
            for (const std::string_view listener : listeners)
                for (const std::string_view target : own_targets) append_rule(input, listener, target);
        append("]");
    }

    constexpr std::string_view text() const noexcept { return {text_.data(), size_}; }

private:
    static constexpr std::string_view listeners[] = {R"("input_without":["method","mode"],)",
                                                     R"("input_without":["method"],"input_with":{"mode":"listen"},)"};
    static constexpr std::string_view own_targets[] = {
        R"("matches":"*://*[/@?]?*",)", R"("with":{"path":"*"},)",   R"("with":{"token":"*"},)",  R"("with":{"basic_auth":"*"},)",
        R"("with":{"username":"*"},)",  R"("with":{"oauth2":"*"},)", R"("with":{"headers":"*"},)"};

    constexpr void append_rule(std::string_view input, std::string_view listener, std::string_view target) {
        append(R"(,{"sides":["publisher"],"without":["method","forward_method","batch_format","format"],)");
        append(input);
        append(listener);
        append(target);
        append(R"("text":"each caller of the listener chooses the method of this request and reads the response. )"
               R"(Set method: POST, or forward_method: true to accept that"})");
    }

    constexpr void append(std::string_view text) {
        for (const char c : text) text_.at(size_++) = c;
    }

    std::array<char, 12288> text_{};
    std::size_t size_ = 0;
};

}  // namespace mqb::http
