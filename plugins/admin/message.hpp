// The parts of HTTP messages that the admin listener uses.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace mqb::admin {

struct request {
    std::string method, target;
    std::string host, origin, authorization, fetch_site, fetch_mode;  // headers; empty if absent
    std::string body;
};

struct response {
    unsigned status = 200;
    std::string body;
    std::string_view content_type = "text/plain; charset=utf-8";
    std::string extra_header = {};  // a whole line without its end
};

// Called once, on the listener's thread.
using responder = std::function<void(response)>;

}  // namespace mqb::admin
