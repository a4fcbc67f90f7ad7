// Fills `{cursor}`, `{since}` and `{limit}` into a request. No value can change the structure of the URL or the body.
#pragma once

#include <string>

namespace mqb::http_pages {

// As JSON.
struct placeholder_values {
    std::string cursor = "0", since = "0", limit = "0";
};

// Values are percent-encoded. A query parameter whose whole value is null is left out.
std::string fill_url(std::string_view pattern, const placeholder_values& values);
// A placeholder becomes a JSON value or, inside a string, escaped text.
std::string fill_body(std::string_view pattern, const placeholder_values& values);

}  // namespace mqb::http_pages
