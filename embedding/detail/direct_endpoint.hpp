// direct_endpoint: an endpoint that an application uses without a route: made, connected, kept connected, served and closed by one
// coroutine on the bridge's threads. Private.
#pragma once

#include "core/chain_links.hpp"
#include "core/counters.hpp"
#include "core/mailbox.hpp"
#include "core/route/chain/route_chain.hpp"
#include "core/route/outage_log.hpp"
#include "core/timers.hpp"
#include "embedding/detail/occupant.hpp"
#include "embedding/detail/request.hpp"
#include "host/config/known_types.hpp"

#include <boost/asio/awaitable.hpp>

#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace mqb::embedding {

// start, submit, cancel, why_closed and what an occupant has: any thread. Everything else: its coroutine.
class direct_endpoint : public occupant, public std::enable_shared_from_this<direct_endpoint>, protected core::event_sink {
public:
    // `state_name` replaces the endpoint's own name in the state directory, unless it is empty.
    direct_endpoint(core::route_definition definition, std::shared_ptr<const config::known_types> types, const std::shared_ptr<engine>& in,
                    const std::string& state_name = {});

    void start();
    // Done at once, as failed, where it has ended or is closing.
    void submit(std::shared_ptr<request> what);
    // A request; the request still comes to its end.
    void cancel(request& what);
    // Empty while it is open.
    [[nodiscard]] std::string why_closed() const;
    [[nodiscard]] bool is_connected() const noexcept { return is_connected_.load(); }
    // After its end: whether another endpoint may take its place.
    [[nodiscard]] virtual bool may_reopen() const { return !is_given_up(); }

protected:
    // One stage of the chain: one of both.
    struct stage {
        core::consumer* from = nullptr;
        core::publisher* to = nullptr;
    };
    struct awaited : core::call {
        awaited() {
            done = [](core::call& self, core::status came) noexcept { static_cast<awaited&>(self).ends_with(came); };
        }
        void ends_with(core::status came) noexcept {
            answer = came;
            ended = came != core::status::pending;
        }
        core::status answer = core::status::pending;
        bool ended = false;
    };

    // Makes the chain and names its stages in stages_, innermost first, also those of a chain that could not be made whole.
    virtual boost::asio::awaitable<std::optional<core::failure>> make() = 0;
    // Takes what was submitted, and with it goes as far as it can. Called after each mail.
    virtual void take(std::shared_ptr<request> what) = 0;
    virtual void go_on() = 0;
    [[nodiscard]] virtual bool is_idle() const = 0;  // nothing of a request is in flight
    virtual void begin_closing() = 0;                // takes no new work; what is in flight is finished
    virtual void cancel_in_flight() = 0;             // the first deadline is over
    virtual boost::asio::awaitable<void> finish_up() = 0;
    [[nodiscard]] virtual bool is_at_rest() const = 0;
    virtual void stop_link() = 0;
    // It is closed: what is left of it is destroyed here, and not on a thread of the application.
    virtual void drop() = 0;

    [[nodiscard]] core::chain_parts parts();
    boost::asio::awaitable<void> until_mail();
    // It ends, and whoever asks is told why.
    void fail(std::string why);
    [[nodiscard]] bool is_stop_requested() const noexcept { return stop_requested_; }
    void on_state(bool connected, std::string_view cause) override;
    void on_link_state(std::string_view path, core::link_state state, std::string_view cause) override {
        outages_.record(path, state, cause);
    }
    void on_warning(std::string_view text) override;
    void on_bad_config(std::string_view text) override { fail(std::string{text}); }
    void on_misbehaviour(std::string_view text) override { fail(std::string{text}); }
    // Why the connection is not there, as far as that is known.
    [[nodiscard]] const std::string& lost_cause() const noexcept { return lost_cause_; }
    template <class Fill>
    void done_with(const std::shared_ptr<request>& what, Fill fill) {
        {
            std::lock_guard lock{requests_mutex_};
            open_.erase(what);
        }
        what->finish(std::move(fill));
    }

    const core::route_definition definition_;
    const std::shared_ptr<const config::known_types> types_;
    const core::instance_directories directory_of_;
    core::logger& log_;
    boost::asio::any_io_executor executor_;
    core::mailbox box_;
    core::asio_timers clock_;
    core::ledger_counters counters_;
    core::chain_links links_;
    std::vector<stage> stages_;
    bool is_ready_ = false;  // connected once
    bool is_closing_ = false;
    bool is_late_ = false;
    bool is_too_late_ = false;
    std::atomic<bool> has_reported_end_{false};  // a request has failed with why_closed()

private:
    struct wake_up : core::mail {
        std::atomic<bool> posted{false};
    };
    struct own_timer : core::timer {
        direct_endpoint* self = nullptr;
        bool pending = false;
    };
    static boost::asio::awaitable<void> run(std::shared_ptr<direct_endpoint> self);
    boost::asio::awaitable<bool> make_until_it_works();
    boost::asio::awaitable<bool> connect_all();
    boost::asio::awaitable<bool> close_all();
    boost::asio::awaitable<void> pause_for(std::uint64_t ns);
    void take_all();
    void look();
    void set_deadline();
    void wake();
    void keep_for_ever();
    void fail_all(const std::string& why);
    void begin_stop() override { stop_requested_ = true, wake(); }
    void abandon(const std::string& cause) override;
    void tell_blocked(const std::string& cause) override;

    std::atomic<bool> stop_requested_{false};
    std::atomic<bool> is_connected_{false};
    wake_up wake_;
    own_timer pause_;
    own_timer deadline_;
    std::string lost_cause_;
    core::outage_log outages_{log_, clock_, name()};

    mutable std::mutex requests_mutex_;  // guards what follows
    std::vector<std::shared_ptr<request>> incoming_;
    std::set<std::shared_ptr<request>> open_;
    std::string why_closed_;
};

}  // namespace mqb::embedding
