// The output endpoint for `format: whole`. Each message replaces one file.
#pragma once

#include <set>

#include <mqb/sdk/blocking_publisher_edge.hpp>
#include <mqb/sdk/promises.hpp>

#include "destination.hpp"
#include "files/deletions.hpp"

namespace mqb::file::whole {

class message_output : public sdk::blocking_publisher {
public:
    message_output(const sdk::context& context, config settings);
    static sdk::promises promise(const config& settings);

    void connect();
    sdk::status send(sdk::send_call& call);

private:
    sdk::status write_messages(const sdk::send_call& call);
    // Sets `path_`. Returns why the message has no valid path, or an empty text.
    std::string choose_path(sdk::message_view message);
    // Returns 0 or errno.
    int write_payload(std::string_view payload) const;
    int remove_file() const;

    output_context context_;
    std::string path_;
    std::set<std::string> changed_directories_;  // of this send, each with its final slash
    std::uint64_t written_ = 0;
};

}  // namespace mqb::file::whole
