// dead_letter_source: reads dead letters as the messages that they were, so that a replay is an ordinary route.
#pragma once

#include "core/chain_links.hpp"
#include "core/consumer.hpp"
#include "core/mailbox.hpp"
#include "core/promises.hpp"
#include "core/registry.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/task_thread.hpp"

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>

namespace mqb::state {

class replay_claim;

// Decides whether a selected record is replayed. One that is not stays in the store untouched and counts towards the filter's limit.
// Called once for each record, on the source's own thread. Empty: all are replayed.
using letter_screen = std::function<bool(const letter&)>;

// What a replay derives from its route and its host.
struct replay_rules {
    std::vector<std::string> expiry_keys;  // of its outputs
    bool skips_delivered_branches = false;
    std::uint32_t rate = 0;                     // messages per second; 0: no limit
    std::shared_ptr<state_server> server = {};  // replaces the file
    bool is_redirected = false;                 // the dead letters are those of another route
    std::string fence_name = {};                // under which its stores write to `server`
    std::set<std::uint64_t> branches = {};      // the fingerprints of its fanouts' branches
};

// Gives each letter that the filter names once, in the order of their ids, and ends; letters that are stored meanwhile wait for the
// next replay. A message has the id, lane, payload and metadata that it had; its delivery_count is that of the attempts, this one
// included. ack deletes the letter. nack, reject (the reason becomes its error) and a free without any keep it for the next replay
// with one attempt more. The disk is used on a thread of its own.
class dead_letter_source final : public core::consumer {
public:
    // `clean` takes secrets out of an error before it is stored; on the thread. None: nothing is taken out.
    dead_letter_source(std::filesystem::path file, letter_filter filter, core::mailbox& box, text_filter clean = {},
                       letter_screen admits = {});
    ~dead_letter_source() override;

    [[nodiscard]] static core::promises promised() noexcept;

    void give_stamps() noexcept { gives_stamps_ = true; }  // before connect
    // Before connect. `receipts` are those of the replaying route, or null.
    void follow(replay_rules rules, std::shared_ptr<core::branch_receipts> receipts);

    core::status connect(core::call& c) override;
    core::status receive(core::receive_call& c) override;
    core::status settle(core::settle_call& c) override;
    void free_batch(void* batch) override;
    void cancel(core::call& c) override { (void)c; }  // every wait in here is short
    core::status close(core::call& c) override;
    void listen(core::event_sink* sink) override { (void)sink; }

private:
    struct batch;
    struct answer_mail;

    void run(core::call& c, core::status (dead_letter_source::*work)(core::call& c));
    // On the thread.
    core::status open_archive(core::call& c);
    core::status read(core::call& c);
    core::status record(core::call& c);
    core::status close_archive(core::call& c);
    [[nodiscard]] std::string cleaned(std::string_view error) const;
    void prepare(const letter& head, letter_content& content) const;
    [[nodiscard]] letter_archive::attempt attempt_of(const batch& from, std::size_t index, std::string error) const;
    [[nodiscard]] core::result<void> record_entries(core::settle_call& c);
    [[nodiscard]] core::result<bool> fill(batch& to, const core::receive_call& c);
    [[nodiscard]] core::status hold_claim(core::call& c);

    std::filesystem::path file_;
    letter_filter filter_;
    core::mailbox& box_;
    text_filter clean_;
    letter_screen admits_;
    bool gives_stamps_ = false;
    replay_rules rules_;
    std::shared_ptr<core::branch_receipts> receipts_;
    std::optional<letter_archive> archive_;  // used on the thread only, as are the next two
    std::optional<std::int64_t> last_;       // where the replay ends
    std::int64_t at_ = 0;                    // the last letter given
    std::uint64_t given_ = 0;
    std::chrono::steady_clock::time_point next_read_;  // that the rate allows
    std::unique_ptr<replay_claim> claim_;              // only on a state server
    task_thread thread_;                               // the last member: it ends before what it uses
};

// The endpoint over it, at inputs only. Its configuration: {"ids", "route", "endpoint", "class", "since", "until", "error", "limit"},
// all optional; since and until in ns since 1970.
class dead_letter_source_factory final : public core::endpoint_factory {
public:
    explicit dead_letter_source_factory(std::filesystem::path file, text_filter clean = {}, letter_screen admits = {})
        : file_(std::move(file)), clean_(std::move(clean)), admits_(std::move(admits)) {}
    void follow(replay_rules rules) { rules_ = std::move(rules); }  // before a consumer is made
    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::consumer_side; }
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] core::result<core::promises> promise(std::string_view config, core::side which) const override;
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                        std::string config) override;
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context,
                                                                                          std::string config) override;

private:
    std::filesystem::path file_;
    text_filter clean_;
    letter_screen admits_;
    replay_rules rules_;
};

// The filter as such a configuration, and back.
[[nodiscard]] std::string to_config(const letter_filter& filter);
[[nodiscard]] core::result<letter_filter> filter_of(std::string_view config);

}  // namespace mqb::state
