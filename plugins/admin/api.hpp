// Maps the listener's paths to the page's files and to requests for the host.
#pragma once

#include "access.hpp"

#include <boost/json/object.hpp>

namespace mqb::admin {

// Sends a JSON request to the host, and later passes the response to the callback on the listener's thread.
using host_channel = std::function<void(const std::string& request, std::function<void(const std::string&)> then)>;

// Threads: that of the listener.
class api {
public:
    api(access_policy access, host_channel host) : access_(std::move(access)), host_(std::move(host)) {}

    void handle(const request& one, const responder& respond) const;

private:
    using renderer = std::function<response(boost::json::object&)>;

    void handle_public(const request& one, std::string_view path, const responder& respond) const;
    void ask(const boost::json::object& question, const responder& respond, renderer render) const;

    const access_policy access_;
    const host_channel host_;
};

}  // namespace mqb::admin
