// Selects the topics that a mirror copies.
#pragma once

#include "../config.hpp"

#include <functional>

namespace mqb::kafka::mirror {

// ECMAScript regular expressions, each for a whole name. Threads: any.
class name_patterns {
public:
    // Throws bad_config, which names the option.
    name_patterns(std::string_view option, const std::vector<std::string>& patterns);
    [[nodiscard]] bool matches(const std::string& name) const;

private:
    std::vector<std::function<bool(const std::string&)>> matchers_;
};

// Threads: any.
class topic_filter {
public:
    explicit topic_filter(const config& input);
    [[nodiscard]] bool selects(const std::string& topic) const;

private:
    std::vector<std::string> listed_;
    name_patterns included_, excluded_;
};

}  // namespace mqb::kafka::mirror
