#include "embedding/detail/direct_endpoint.hpp"

#include "embedding/detail/engine.hpp"
#include "host/state/step_directories.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/detached.hpp>

#include <exception>
#include <filesystem>
#include <utility>

namespace mqb::embedding {

namespace {

using core::status;

constexpr std::uint64_t first_pause_ns = 100'000'000;

std::uint64_t nanoseconds(std::chrono::milliseconds time) {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::nanoseconds>(time).count());
}

core::instance_directories directories_of(const std::shared_ptr<engine>& owner, const core::route_definition& definition,
                                          const std::string& state_name) {
    const std::weak_ptr<engine> in = owner;
    const auto plain = [in](std::string_view name, std::string_view path) {
        const auto still = in.lock();
        return still ? still->instance_directory(name, path) : std::string{};
    };
    const core::instance_directories directories = state::adopting_step_directories(plain, definition, owner->log());
    return [in, directories, state_name](std::string_view name, std::string_view path) -> std::string {
        const auto still = in.lock();
        if (!still) return {};
        const std::string own = directories(name, path);
        if (own.empty() || state_name.empty()) return own;
        const std::string lasting = directories(state_name, path);
        if (lasting.empty()) return {};
        // Release 0.5.0 saved every position under the endpoint's own name.
        std::error_code error;
        std::filesystem::copy(own, lasting, std::filesystem::copy_options::recursive | std::filesystem::copy_options::skip_existing, error);
        if (!error) return lasting;
        still->log().write(core::log_level::warning, name, path, "cannot copy the saved positions from " + own + ": " + error.message());
        return {};
    };
}

}  // namespace

direct_endpoint::direct_endpoint(core::route_definition definition, std::shared_ptr<const config::known_types> types,
                                 const std::shared_ptr<engine>& in, const std::string& state_name)
    : occupant(definition.name, definition.shutdown_timeout, channels_of(definition), in), definition_(std::move(definition)),
      types_(std::move(types)), directory_of_(directories_of(in, definition_, state_name)), log_(in->log()), executor_(in->executor()),
      clock_(executor_, box_) {
    wake_.deliver = [](core::mail& m) noexcept { static_cast<wake_up&>(m).posted = false; };
    pause_.deliver = [](core::mail& m) noexcept { static_cast<own_timer&>(m).pending = false; };
    deadline_.self = this;
    deadline_.deliver = [](core::mail& m) noexcept {
        auto& t = static_cast<own_timer&>(m);
        t.pending = false;
        if (t.was_cancelled) return;
        direct_endpoint& self = *t.self;
        if (std::exchange(self.is_late_, true)) {
            self.is_too_late_ = true;
            return;
        }
        self.cancel_in_flight();
        self.links_.stop();
        self.stop_link();
        self.set_deadline();
    };
}

void direct_endpoint::start() { boost::asio::co_spawn(executor_, run(shared_from_this()), boost::asio::detached); }

void direct_endpoint::submit(std::shared_ptr<request> what) {
    std::string why;
    {
        std::lock_guard lock{requests_mutex_};
        why = why_closed_;
        if (why.empty()) {
            open_.insert(what);
            incoming_.push_back(what);
        }
    }
    if (!why.empty()) has_reported_end_ = true;
    why.empty() ? wake() : what->fail(why);
}

void direct_endpoint::cancel(request& what) {
    what.is_cancelled = true;
    wake();
}

std::string direct_endpoint::why_closed() const {
    std::lock_guard lock{requests_mutex_};
    return why_closed_;
}

void direct_endpoint::wake() {
    if (!wake_.posted.exchange(true)) box_.put(wake_);
}

void direct_endpoint::fail_all(const std::string& why) {
    std::set<std::shared_ptr<request>> left;
    {
        std::lock_guard lock{requests_mutex_};
        if (why_closed_.empty()) why_closed_ = why;
        left.swap(open_);
        incoming_.clear();
    }
    if (!left.empty()) has_reported_end_ = true;
    for (const auto& each : left) each->fail(why);
}

core::chain_parts direct_endpoint::parts() {
    return {definition_, types_->endpoints, types_->middlewares, log_, box_, clock_, counters_, &links_, &directory_of_};
}

boost::asio::awaitable<void> direct_endpoint::run(std::shared_ptr<direct_endpoint> self) {
    bool clean = false;
    try {
        const bool made = co_await self->make_until_it_works();
        if (made) {
            const bool connected = co_await self->connect_all();
            self->is_ready_ = connected;
            while (connected && !(self->is_closing_ && self->is_idle()) && !self->is_too_late_) {
                self->look();
                if (self->is_closing_ && self->is_idle()) break;
                co_await self->until_mail();
            }
        }
        self->stop_requested_ = true;
        self->look();
        if (made && !self->is_too_late_) co_await self->finish_up();
        self->links_.stop();
        self->stop_link();
        self->outages_.stop();
        const auto is_quiet = [&] { return self->is_at_rest() && self->links_.is_at_rest() && self->outages_.is_at_rest(); };
        while (!self->is_too_late_ && !(is_quiet() && self->is_idle())) {
            self->look();
            co_await self->until_mail();
        }
        clean = !self->is_too_late_;
        if (clean) clean = co_await self->close_all();
    } catch (const std::exception& e) { self->fail(std::string{"internal error: "} + e.what()); }
    clean ? self->drop() : self->keep_for_ever();
    self->fail_all(clean ? "the endpoint is closed" : "the endpoint was abandoned: a call into it did not return");
    self->end(!clean);
}

boost::asio::awaitable<bool> direct_endpoint::make_until_it_works() {
    core::backoff pauses{first_pause_ns, nanoseconds(definition_.reconnect_interval)};
    while (!stop_requested_) {
        auto making = make();
        const std::optional<core::failure> why = co_await std::move(making);
        for (const stage& s : stages_) s.from ? s.from->listen(this) : s.to->listen(this);
        if (!why) co_return true;
        const bool closed = co_await close_all();
        if (!closed) co_return false;
        if (why->what == status::bad_config) {
            fail(why->text);
            co_return false;
        }
        log_.write(core::log_level::warning, name(), {}, why->text);
        lost_cause_ = why->text;
        co_await pause_for(pauses.next());
    }
    co_return false;
}

boost::asio::awaitable<void> direct_endpoint::pause_for(std::uint64_t ns) {
    pause_.pending = true;
    clock_.wait_until(core::later(clock_.now_steady(), ns), pause_);
    while (pause_.pending) {
        look();
        if (stop_requested_) clock_.cancel(pause_);
        co_await until_mail();
    }
}

boost::asio::awaitable<bool> direct_endpoint::connect_all() {
    for (const stage& s : stages_) {
        auto connecting = std::make_unique<awaited>();
        connecting->ends_with(s.from ? s.from->connect(*connecting) : s.to->connect(*connecting));
        bool has_cancelled = false;
        while (!connecting->ended && !is_too_late_) {
            look();
            if (stop_requested_ && !std::exchange(has_cancelled, true)) s.from ? s.from->cancel(*connecting) : s.to->cancel(*connecting);
            if (!connecting->ended) co_await until_mail();
        }
        if (!connecting->ended) {
            (void)connecting.release();  // the plugin may still complete it
            co_return false;
        }
        if (connecting->answer == status::ok || connecting->answer == status::unsupported) continue;
        const auto text = connecting->texts.best(core::whole_call);
        if (!stop_requested_) fail("cannot connect: " + std::string{text.empty() ? to_text(connecting->answer) : text});
        co_return false;
    }
    lost_cause_.clear();
    is_connected_ = true;
    co_return !stop_requested_;
}

// Outermost first.
boost::asio::awaitable<bool> direct_endpoint::close_all() {
    while (!stages_.empty()) {
        const stage s = stages_.back();
        auto closing = std::make_unique<awaited>();
        closing->ends_with(s.from ? s.from->close(*closing) : s.to->close(*closing));
        while (!closing->ended && !is_too_late_) {
            if (stop_requested_) set_deadline();
            co_await until_mail();
        }
        if (!closing->ended) {
            (void)closing.release();  // the plugin may still come back to it
            co_return false;
        }
        stages_.pop_back();
    }
    if (deadline_.pending) clock_.cancel(deadline_);
    while (stop_requested_ && deadline_.pending) co_await until_mail();
    while (box_.deliver_all()) {}
    co_return true;
}

boost::asio::awaitable<void> direct_endpoint::until_mail() {
    if (!box_.has_mail()) {
        auto wait = box_.async_wait(boost::asio::deferred);
        co_await std::move(wait);
    }
    box_.deliver_all();
}

void direct_endpoint::take_all() {
    std::vector<std::shared_ptr<request>> all;
    {
        std::lock_guard lock{requests_mutex_};
        all.swap(incoming_);
    }
    for (auto& each : all) take(std::move(each));
}

void direct_endpoint::look() {
    take_all();
    if (stop_requested_ && !is_closing_) {
        is_closing_ = true;
        {
            std::lock_guard lock{requests_mutex_};
            if (why_closed_.empty()) why_closed_ = "the endpoint is closed";
        }
        take_all();
        links_.end_pauses();
        begin_closing();
        set_deadline();
    }
    go_on();
}

// The first deadline leaves a fifth of the time for what was cancelled to come back.
void direct_endpoint::set_deadline() {
    if (deadline_.pending) return;
    const std::uint64_t timeout = nanoseconds(definition_.shutdown_timeout);
    deadline_.pending = true;
    clock_.wait_until(core::later(clock_.now_steady(), is_late_ ? timeout / 5 : timeout / 5 * 4), deadline_);
}

void direct_endpoint::fail(std::string why) {
    log_.write(core::log_level::error, name(), {}, "failed: " + why);
    fail_all("the endpoint has failed: " + why);
    stop_requested_ = true;
    wake();
}

void direct_endpoint::on_state(bool connected, std::string_view cause) {
    is_connected_ = connected;
    lost_cause_ = connected ? std::string{} : std::string{cause.empty() ? "disconnected" : cause};
    if (!connected && !outages_.has_logged(cause)) log_.write(core::log_level::warning, name(), {}, lost_cause_);
}

void direct_endpoint::on_warning(std::string_view text) { log_.write(core::log_level::warning, name(), {}, text); }

void direct_endpoint::abandon(const std::string& cause) { fail_all("the endpoint was abandoned: " + cause); }

void direct_endpoint::tell_blocked(const std::string& cause) {
    if (!cause.empty()) log_.write(core::log_level::warning, name(), "", cause);
}

// Something of it is still inside a plugin.
void direct_endpoint::keep_for_ever() {
    static std::mutex guard;
    static auto& kept = *new std::vector<std::shared_ptr<direct_endpoint>>;
    std::lock_guard lock{guard};
    kept.push_back(shared_from_this());
}

}  // namespace mqb::embedding
