// The id of the last settled server-sent event, in the state directory.
#pragma once

#include "config.hpp"

#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/context.hpp>

#include <filesystem>

namespace mqb::http {

// The file has two lines: the source and the id. The source is "source " and a hash of the URL without its credentials. In the older
// form it is a hash of the whole URL alone. Threads: one at a time. Every function throws retry_later for an I/O error.
class event_position {
public:
    // Without a state directory, or in another mode than `sse`, nothing is stored.
    event_position(const sdk::context& context, const config& settings);

    // Throws sdk::unusable_checkpoint for a file that is damaged or belongs to another URL.
    std::string load() const;
    void store(std::string_view id) const;
    // Until an id is stored, a second file of the same form has the first id that was received. Empty if there is none for this URL.
    std::string load_first() const;
    void store_first(std::string_view id) const;
    sdk::checkpoint_reports handle(const sdk::checkpoint_request& request) const;

private:
    sdk::checkpoint_report inspect(const std::filesystem::path& path) const;
    void write_id(const std::filesystem::path& path, std::string_view id) const;
    std::filesystem::path first_file() const { return file_.parent_path() / "first-event-id"; }

    sdk::host_ref host_;
    std::string route_, source_, whole_url_hash_;
    std::filesystem::path file_;
};

}  // namespace mqb::http
