#include "host/tools/state/idle_route.hpp"

#include "host/server/exit_code.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>

#include <algorithm>
#include <cstdlib>
#include <iostream>

namespace mqb::host {

namespace {

template <class Call>
struct awaited_call : Call {
    awaited_call() {
        this->done = [](core::call& completed, core::status outcome) noexcept {
            auto& self = static_cast<awaited_call&>(completed);
            self.result = outcome;
            self.is_done = true;
        };
    }

    [[nodiscard]] std::string reason() const {
        const std::string_view text = this->texts.best(this->texts.first_index());
        return std::string{text.empty() ? core::to_text(result) : text};
    }

    core::status result = core::status::pending;
    bool is_done = false;
};

struct awaited_entries : awaited_call<core::store_call> {
    std::vector<state::server_entry> values;
};

// Provides an input with stores that are connected already, since the input's own connect is never called.
class connected_stores final : public core::nested_endpoints {
public:
    std::vector<std::string> all() const override { return {}; }
    core::result<core::promises> promise(std::string_view, core::side) const override { return missing(); }
    std::string type(std::string_view) const override { return {}; }
    std::string path(std::string_view) const override { return {}; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(std::string) override { co_return missing(); }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(std::string) override { co_return missing(); }
    boost::asio::awaitable<core::result<std::unique_ptr<core::store>>> make_store(std::string where) override {
        if (!stores[where]) co_return missing();
        co_return std::move(stores[where]);
    }

    std::map<std::string, std::unique_ptr<core::store>> stores;  // by JSON pointer

private:
    static core::failure missing() { return {core::status::bad_config, "a nested component is not available to this command"}; }
};

}  // namespace

// The mailbox is polled, because it takes one waiter and a creation may be that one.
void idle_route::run_until(const bool& is_done) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes{1};
    const auto work = boost::asio::make_work_guard(io_);
    io_.restart();
    while (!is_done) {
        if (io_.run_one_for(std::chrono::milliseconds{2}) == 0) box_.deliver_all();
        if (std::chrono::steady_clock::now() < deadline) continue;
        std::cerr << "mqbridge: the input or its store did not respond within a minute\n";
        std::_Exit(exit_failed);
    }
}

template <class Instance>
std::unique_ptr<Instance> idle_route::create(boost::asio::awaitable<core::result<std::unique_ptr<Instance>>> creation) {
    core::result<std::unique_ptr<Instance>> instance;
    std::exception_ptr exception;
    bool is_done = false;
    boost::asio::co_spawn(io_, std::move(creation), [&](const std::exception_ptr& thrown, core::result<std::unique_ptr<Instance>> result) {
        exception = thrown;
        instance = std::move(result);
        is_done = true;
    });
    run_until(is_done);
    if (exception) std::rethrow_exception(exception);
    if (!instance) throw checkpoint_error(instance.error().text);
    return std::move(*instance);
}

template <class Call>
core::status idle_route::finish(Call& call, core::status started) {
    if (started == core::status::pending)
        run_until(call.is_done);
    else
        call.result = started;
    return call.result;
}

template <class Instance>
void idle_route::close(Instance& instance) {
    awaited_call<core::call> call;
    finish(call, instance.close(call));
}

core::instance_context idle_route::context_of(const core::endpoint_definition& endpoint) {
    return {box_, clock_, *this, name_, endpoint.path, name_ + '.' + endpoint.path + "#checkpoint", directories_(name_, endpoint.path)};
}

std::unique_ptr<core::store> idle_route::connect_store(const core::nested_definition& definition) {
    std::unique_ptr<core::store> store = create(definition.store->make(context_of(definition.endpoint), definition.endpoint.config));
    awaited_call<core::call> call;
    const core::status result = finish(call, store->connect(call));
    if (result == core::status::ok || result == core::status::unsupported) return store;
    close(*store);
    throw checkpoint_error(definition.endpoint.path + ": " + call.reason());
}

std::optional<std::string> idle_route::control(core::endpoint_factory& factory, const core::endpoint_definition& input, std::string id,
                                               std::string request) {
    const auto nested = std::make_shared<connected_stores>();
    for (const core::nested_definition& definition : input.nested)
        if (definition.store) nested->stores[definition.where] = connect_store(definition);
    core::instance_context context = context_of(input);
    context.nested = nested;
    const std::unique_ptr<core::consumer> consumer = create(factory.make_consumer(std::move(context), input.config));
    awaited_call<core::control_call> call;
    call.id = std::move(id);
    call.request = std::move(request);
    const core::status result = finish(call, consumer->control(call));
    close(*consumer);
    if (result == core::status::unsupported) return {};
    if (result == core::status::ok) return std::move(call.answer);
    throw checkpoint_error(input.path + ": " + call.reason(), result == core::status::rejected ? exit_bad_input : exit_failed);
}

std::optional<std::string> idle_route::apply(const core::nested_definition& store, const core::store_entry& entry) {
    const std::unique_ptr<core::store> instance = connect_store(store);
    std::vector<state::server_entry> found;
    try {
        found = apply_all(*instance, store.endpoint.path, std::span<const core::store_entry>{&entry, 1});
    } catch (const checkpoint_error&) {
        close(*instance);
        throw;
    }
    close(*instance);
    if (found.empty()) return std::nullopt;
    return std::move(found.front().value);
}

std::vector<state::server_entry> idle_route::apply_all(core::store& store, const std::string& path,
                                                       std::span<const core::store_entry> entries) {
    std::vector<core::outcome> outcomes(entries.size());
    awaited_entries call;
    call.entries = entries;
    call.outcomes = std::span<core::outcome>{outcomes};
    call.found = [](core::store_call& self, std::uint32_t, std::string_view key, const core::buffer& value, std::uint64_t version,
                    std::uint64_t expires_in_ns) {
        static_cast<awaited_entries&>(self).values.push_back({std::string{key}, std::string{value.text()}, version, expires_in_ns});
    };
    const core::status result = finish(call, store.apply(call));
    const auto undone = std::ranges::count(outcomes, static_cast<std::int32_t>(core::store_result::not_done), &core::outcome::result);
    if (result != core::status::ok || undone != 0) throw checkpoint_error(path + ": " + call.reason());
    return std::move(call.values);
}

void idle_route::close_store(core::store& store) { close(store); }

}  // namespace mqb::host
