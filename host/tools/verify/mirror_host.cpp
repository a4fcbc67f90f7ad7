#include "host/tools/verify/mirror_host.hpp"

#include "core/text/lenient_json.hpp"
#include "host/server/admin/client.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/routes/table_status.hpp"
#include "host/server/state/position_guard.hpp"
#include "host/server/supervisor/supervisor.hpp"
#include "host/tools/common/state_place.hpp"
#include "host/tools/verify/mirror_plan.hpp"

#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>

#include <cstdlib>
#include <future>

namespace mqb::host {

// A supervisor on a thread of its own, with the lock of the state directory.
class mirror_host::own_host {
public:
    own_host(std::vector<config::planned_route> routes, host_state state, const verify_context& context)
        : clean_(context.clean), state_(std::move(state)), routes_(
                                                               std::move(routes), context.loaded.types, context.log,
                                                               [] { std::_Exit(exit_failed); }, &state_, context.loaded.helpers.leases) {
        routes_.keep_running(true);
        run_ = std::async(std::launch::async, [this] { routes_.run(); });
    }
    ~own_host() {
        boost::asio::post(routes_.control(), [this] { routes_.stop_all(); });
        run_.wait();
    }

    void check_signals() const {
        if (run_.wait_for(std::chrono::seconds::zero()) == std::future_status::ready) throw verify_interrupted{};
    }

    // After a signal, no response comes, and the wait ends with the routes.
    std::string ask(const boost::json::value& request) {
        const auto promise = std::make_shared<std::promise<std::string>>();
        std::future<std::string> response = promise->get_future();
        const auto respond = [this, promise](std::string text) {
            if (!routes_.is_stopping()) promise->set_value(std::move(text));
        };
        boost::asio::post(routes_.control(), [this, request, respond] {
            if (routes_.is_stopping()) return;
            if (core::lenient::text(request, "do") == "repair") return admin::request_repair(routes_, request, clean_, respond);
            routes_.ask_lags([this, respond] { respond(status_json({}, routes_.reports(), clean_, std::chrono::system_clock::now())); });
        });
        while (response.wait_for(std::chrono::milliseconds{50}) != std::future_status::ready) check_signals();
        return response.get();
    }

private:
    const scrubber& clean_;
    host_state state_;
    supervisor routes_;
    std::future<void> run_;
};

mirror_host::mirror_host(const verify_context& context) : context_(context) {}
mirror_host::~mirror_host() = default;

bool mirror_host::is_running() const {
    if (own_) return true;
    const auto response = admin::ask(context_.directory.socket_file(), R"({"do":"health"})");
    return !response || response->has_value();
}

void mirror_host::start(std::vector<config::planned_route> routes) {
    core::result<host_state> state = open_host_state(context_.directory.path(), context_.clean);
    if (!state) throw verify_error{state.error().text};
    position_guard guard{state->directory, context_.log};
    for (const config::finding& finding : guard.check(context_.loaded))
        if (finding.how == config::severity::error) throw verify_error{finding.line()};
    own_ = std::make_unique<own_host>(std::move(routes), std::move(*state), context_);
}

void mirror_host::stop() { own_.reset(); }

void mirror_host::check_signals() const {
    if (own_) own_->check_signals();
}

boost::json::value mirror_host::ask(const boost::json::object& request) const {
    if (own_) return core::lenient::parse(own_->ask(request));
    const auto response = admin::ask(context_.directory.socket_file(), boost::json::serialize(request), std::chrono::minutes{5});
    if (!response) throw verify_error{response.error().text};
    if (!*response) throw verify_error{why_nobody_answers(context_.directory)};
    return core::lenient::parse(**response);
}

boost::json::value mirror_host::status_of(const std::string& route) const {
    boost::json::object request;
    request["do"] = "status";
    const boost::json::value response = ask(request);
    const boost::json::value& status = core::lenient::member(core::lenient::member(response, "routes"), route);
    if (status.is_null()) throw verify_error{"the running host has no route \"" + route + "\"; reload it, or stop it"};
    return status;
}

}  // namespace mqb::host
