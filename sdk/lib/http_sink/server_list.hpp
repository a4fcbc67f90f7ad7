// Chooses which of several equivalent servers gets the requests.
#pragma once

#include "http_sink/settings.hpp"

namespace mqb::http_sink {

// All requests go to one server until it fails, and then to the next. Threads: one.
class server_list {
public:
    void assign(const server& destination);
    // 0 unless there is a choice.
    std::size_t size() const noexcept { return hosts_.size(); }

    // Points a URL for any of the servers at the current one.
    void direct(std::string& url) const;
    // Returns whether the URL is for one of the servers.
    bool note_failure(std::string_view url);
    // Returns whether the current server has responded for the first time since it took over.
    bool note_response(std::string_view url);
    const std::string& current() const { return hosts_.at(current_); }

private:
    std::vector<std::string> hosts_;
    std::size_t current_ = 0, last_responding_ = 0;
};

}  // namespace mqb::http_sink
