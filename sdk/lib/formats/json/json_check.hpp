// Json check: is a text JSON? Boost.JSON's parser with nobody listening.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace mqb::formats {

// Kept for many texts, since its parser keeps its stack. One thread at a time.
class json_check {
public:
    json_check();
    ~json_check();

    // One value, perhaps with white space around it, in UTF-8, at most 512 levels deep.
    bool is_json(std::string_view text);
    // The same for a text in pieces. An empty piece ends it.
    bool is_json_stream(const std::function<std::string()>& next_piece);
    // For a text that is not JSON: the cause, as a clause such as "it has a trailing comma at byte 7".
    std::string why_not(std::string_view text);

private:
    struct parser;
    std::unique_ptr<parser> parser_;
};

}  // namespace mqb::formats
