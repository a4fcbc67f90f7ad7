// The id of the last settled server-sent event, in the state directory.
#pragma once

#include <filesystem>
#include <string>

namespace mqb::http {

// The file holds a hash of the URL and the id, each on a line. An id from another URL is ignored.
class event_position {
public:
    // Without a directory, nothing is stored.
    event_position(std::string_view directory, std::string_view url);

    // Both throw retry_later.
    std::string load() const;
    void store(std::string_view id) const;

private:
    std::filesystem::path file_;
    std::string url_hash_;
};

}  // namespace mqb::http
