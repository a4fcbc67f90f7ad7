// sqlite_dead_letters: the host's store of dead letters and waiting messages, in a SQLite database or on a state server.
#pragma once

#include "core/dead_letters.hpp"
#include "core/result.hpp"
#include "core/waiting_store.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/letter_limits.hpp"

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace mqb::state {

class letter_writer;
class state_server;

// A letter is on the disk (synced) before bury answers ok. A bound that is reached, a file system that is full or read-only and a
// damaged database answer retry, with a text that says what to do; they are tried anew with each call. The stores that it opens
// are used no longer than it lives.
class sqlite_dead_letters final : public core::dead_letter_stores, public core::waiting_stores {
public:
    // `file`: state_directory::letters_file(). Fails where it cannot be used: a route would learn so only with its first dead letter.
    [[nodiscard]] static core::result<std::unique_ptr<sqlite_dead_letters>> open(const std::filesystem::path& file,
                                                                                 letter_limits limits = {});
    // Does not connect. An outage and an outdated fence answer retry.
    [[nodiscard]] static std::unique_ptr<sqlite_dead_letters> on_server(std::shared_ptr<state_server> server, letter_limits limits);
    ~sqlite_dead_letters() override;
    std::unique_ptr<core::dead_letter_store> open(const std::string& route, std::uint64_t max_bytes, core::mailbox& box,
                                                  core::logger& log) override;
    std::unique_ptr<core::waiting_store> open_waiting(const std::string& route, std::uint64_t max_bytes, core::mailbox& box,
                                                      core::logger& log) override;
    // Before the route starts. Its waiting messages record this text, by which a later start notices that their keys are outdated.
    void set_order_by(const std::string& route, std::string order_by);
    // The same store, except that it skips a message that the route has stored already, with equal id, metadata and payload. For routes
    // whose aborted transactions make the source redeliver such messages.
    [[nodiscard]] core::dead_letter_stores* without_repeats() noexcept { return without_repeats_.get(); }

private:
    explicit sqlite_dead_letters(std::unique_ptr<letter_writer> writer);

    std::unique_ptr<letter_writer> writer_;
    std::unique_ptr<core::dead_letter_stores> without_repeats_;
    std::mutex order_by_mutex_;
    std::map<std::string, std::string> order_by_;  // by route
};

}  // namespace mqb::state
