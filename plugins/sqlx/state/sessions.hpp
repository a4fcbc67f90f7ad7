// The options of the state server, and the few connections that the threads of a host share.
#pragma once

#include "drivers/postgres.hpp"

#include <condition_variable>
#include <list>
#include <mutex>
#include <thread>

namespace mqb::sqlx::shared_state {

struct server_config : server_settings {
    std::string deployment;
    int pool_size = 4;

    static constexpr auto options() {
        return sdk::options(sdk::option("url", &server_config::url)
                                .required()
                                .uri_driver()
                                .doc("The database that holds the state, as `postgres://HOST/DATABASE`."),
                            sdk::option("deployment", &server_config::deployment)
                                .by_default("default")
                                .doc("The name of the deployment. Hosts with the same name share their state."),
                            sdk::option("pool_size", &server_config::pool_size)
                                .by_default(4)
                                .at_least(1)
                                .doc("The maximum number of connections that one process opens."),
                            sdk::option("request_timeout", &server_config::query_timeout_ms)
                                .duration()
                                .by_default(15'000)
                                .at_least(1)
                                .doc("How long the server may stay silent before the connection counts as lost.")) +
               login_options() + connection_options();
    }
    void check(std::uint32_t side) const;
};

// Connects, and creates the table if it is missing.
struct server_session {
    explicit server_session(server_config with);

    support::interrupter cancellation;
    std::unique_ptr<postgres> database;
};

// Threads: any. Invariant: the borrowed and the idle sessions together are at most pool_size.
class sessions {
public:
    explicit sessions(server_config with) : config_(std::move(with)) {}

    // If `work` throws, its session is closed, which rolls it back.
    void use(const std::function<void(postgres&)>& work);
    const server_config& settings() const noexcept { return config_; }

private:
    // Null: the caller may connect.
    std::unique_ptr<server_session> borrow();
    void give_back(std::unique_ptr<server_session> session);

    const server_config config_;
    std::mutex mutex_;
    std::condition_variable returned_;
    std::vector<std::unique_ptr<server_session>> idle_;
    int borrowed_ = 0;
    std::list<std::thread::id> waiters_;  // in the order of arrival, so that busy routes cannot starve others
};

}  // namespace mqb::sqlx::shared_state
