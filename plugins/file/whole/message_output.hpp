// The output endpoint for `format: whole`. Each message replaces one file.
#pragma once

#include <set>

#include <mqb/sdk/blocking_publisher_edge.hpp>
#include <mqb/sdk/promises.hpp>

#include "destination.hpp"
#include "files/deletions.hpp"
#include "output/shared_sync.hpp"

namespace mqb::file::whole {

class message_output : public sdk::blocking_publisher {
public:
    message_output(const sdk::context& context, config settings);
    ~message_output();
    message_output(const message_output&) = delete;
    message_output& operator=(const message_output&) = delete;
    static sdk::promises promise(const config& settings);

    void connect();
    sdk::status send(sdk::send_call& call);

private:
    bool syncs_at_end() const noexcept { return context_.syncs && !context_.syncs_batches; }
    sdk::status sync_directories(const sdk::send_call& call, sdk::status answer) const;
    sdk::status sync_deferred(const sdk::send_call& call, sdk::status answer);
    sdk::status write_messages(const sdk::send_call& call);
    // Sets `path_`. Returns why the message has no valid path, or an empty text.
    std::string choose_path(sdk::message_view message);
    // Returns 0 or errno.
    int create_directories();
    int write_payload(std::string_view payload);
    int remove_file();

    output_context context_;
    std::string path_;
    std::set<std::string> changed_directories_;  // of this send, each with its final slash
    shared_sync deferred_;                       // only for a sync at the end
    std::uint64_t deferred_bytes_ = 0;
    std::uint64_t written_ = 0;
};

}  // namespace mqb::file::whole
