// Target: the output endpoint. One file, or for each message the file that it names.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

#include "config.hpp"
#include "publisher.hpp"
#include "target_files.hpp"

namespace mqb::file {

// Why a rendered path, whose name will grow by `suffix_bytes`, cannot be used; empty if it can.
std::string_view why_no_path(std::string_view path, std::size_t suffix_bytes);

// Everything answers at once. Of messages for several files as many as name no more than may be open are written together: all of them, or,
// as far as they can be taken back, none.
class target : public sdk::publisher {
public:
    target(const sdk::context& made, config chosen);
    ~target();
    target(const target&) = delete;
    target& operator=(const target&) = delete;
    static sdk::promises promise(const config& chosen);

    void connect();
    sdk::status send(sdk::send_call& call);

protected:
    // Whether the call may be completed only after commit().
    bool needs_commit(const sdk::send_call& call) const;
    std::optional<shared_sync::failure> commit();
    // How many files the last send has written together; 0 without a template.
    std::size_t files_of_last_send() const noexcept { return count_; }

private:
    // Of one file in the messages that are written together, in order.
    struct group {
        std::string path;
        std::vector<mqb_message> messages;
        std::vector<std::uint32_t> indexes;  // in the call
        std::vector<mqb_outcome> outcomes;
        std::vector<std::pair<std::uint32_t, std::string>> texts;  // by the place in the group
        std::string refused_why;                                   // not empty: there can be no such file
    };

    // done, or what keeps a file from being written.
    struct write_result {
        sdk::status answer;
        std::string why;
        bool is_locked = false;  // by another publisher
    };

    sdk::status send_to_files(sdk::send_call& call);
    // Sorts messages from `first` on by their files. The answer is behind the last of them.
    std::uint32_t gather(const sdk::send_call& call, std::uint32_t first);
    bool is_still_locked(const std::string& path);
    group& group_of(const std::string& path);
    // Empty, or why the path of this message, in path_, is none.
    std::string_view fault_of(const mqb_message& message);
    write_result write(group& g);
    void take_back(group& g, const std::string& why);
    static void tell(const sdk::send_call& call, const group& g);

    const config config_;
    output_syncs syncs_;
    std::optional<file::publisher> one_;  // where the path has no tokens
    target_files files_;
    std::vector<group> groups_;  // the first count_ are in use
    std::size_t count_ = 0;
    std::unordered_map<std::string, std::size_t> place_of_;       // of each path in groups_
    std::vector<std::pair<std::uint32_t, std::string>> refused_;  // messages without a path
    std::string path_;
    std::unordered_set<std::string> locked_paths_;  // that another publisher had open
    std::string lock_error_;                        // of the message at which gather has stopped, or empty
};

}  // namespace mqb::file
