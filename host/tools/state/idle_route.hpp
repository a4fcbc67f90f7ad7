// Creates single inputs and stores of a route that is not running, and calls them synchronously.
#pragma once

#include "core/route.hpp"
#include "host/state/state_server.hpp"
#include "host/tools/state/checkpoint_request.hpp"

#include <boost/asio/io_context.hpp>

namespace mqb::host {

// Errors: checkpoint_error. A call that takes more than a minute ends the process, because a plugin still refers to it.
class idle_route final : private core::logger {
public:
    idle_route(std::string name, core::instance_directories directories) : name_(std::move(name)), directories_(std::move(directories)) {}

    // Sends a control to a new instance of `input`, which is not connected. Returns the response, or nothing if it is not supported.
    std::optional<std::string> control(core::endpoint_factory& factory, const core::endpoint_definition& input, std::string id,
                                       std::string request);
    // Applies one entry to the store, and returns the value that it found.
    std::optional<std::string> apply(const core::nested_definition& store, const core::store_entry& entry);

    std::unique_ptr<core::store> connect_store(const core::nested_definition& definition);
    // Returns what the entries found. `path` names the store in an error.
    std::vector<state::server_entry> apply_all(core::store& store, const std::string& path, std::span<const core::store_entry> entries);
    void close_store(core::store& store);

private:
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::host_misbehaves; }
    void write(core::log_level, std::string_view, std::string_view, std::string_view) noexcept override {}

    core::instance_context context_of(const core::endpoint_definition& endpoint);
    void run_until(const bool& is_done);
    template <class Instance>
    std::unique_ptr<Instance> create(boost::asio::awaitable<core::result<std::unique_ptr<Instance>>> creation);
    template <class Call>
    core::status finish(Call& call, core::status started);
    template <class Instance>
    void close(Instance& instance);

    const std::string name_;
    const core::instance_directories directories_;
    core::mailbox box_;
    boost::asio::io_context io_;
    core::asio_timers clock_{io_.get_executor(), box_};
};

}  // namespace mqb::host
