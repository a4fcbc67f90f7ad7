#include "saved_time.hpp"

namespace mqb::timer {

std::unique_ptr<saved_time> saved_time::open(const sdk::context& context, const config& options) {
    if (!options.group) return nullptr;
    const support::checkpoint_context place{context};
    // Each route has its own state directory and default table, but routes can share a file.
    const bool is_named_file = options.checkpoint_store && !support::is_host_store(options.checkpoint_store);
    const std::string prefix = is_named_file ? sdk::join("timer:", place.route, '/') : "timer:";
    auto storage = place.storage(options.checkpoint_store, prefix + *options.group);
    if (!storage) {
        context.host().warning("group has no effect, because there is no state directory or checkpoint_store");
        return nullptr;
    }
    return std::make_unique<saved_time>(support::checkpoint{place, *options.group, std::move(storage), {"timer"}, parse_instant});
}

saved_time::~saved_time() {
    {
        const std::lock_guard lock{mutex_};
        is_stopping_ = true;
    }
    changed_.notify_one();
    if (thread_.joinable()) thread_.join();
}

template <class Call, class Work>
sdk::status saved_time::post(Call& call, Work work) {
    if (!thread_.joinable()) thread_ = sdk::start_thread([this] { run(); });
    const auto operation = std::make_shared<sdk::operation<Call>>(call.later());
    const std::lock_guard lock{mutex_};
    jobs_.emplace_back([operation, work] {
        try {
            work();
            operation->complete(sdk::status::done);
        } catch (const sdk::failure& error) { operation->complete(error); } catch (const std::exception& error) {
            operation->complete(sdk::status::disconnected, error.what());
        }
    });
    changed_.notify_one();
    return sdk::status::pending;
}

void saved_time::run() {
    while (true) {
        std::unique_lock lock{mutex_};
        changed_.wait(lock, [this] { return is_stopping_ || !jobs_.empty(); });
        if (jobs_.empty()) return;
        const std::function<void()> job = std::move(jobs_.front());
        jobs_.pop_front();
        lock.unlock();
        job();
    }
}

sdk::status saved_time::load(sdk::host_ref host, sdk::connect_call& call, instant initial, std::optional<instant>& result) {
    return post(call, [this, host, initial, &result] {
        const std::optional<std::string> position = checkpoint_.load();
        if (!position) checkpoint_.save(instant_text(initial));
        result = position ? parse_instant(*position) : initial;
        if (position)
            host.info("the schedule resumes after the saved time ", *position);
        else
            host.info("the schedule starts now, because no position is saved");
    });
}

sdk::status saved_time::save(sdk::settle_call& call, instant time) {
    return post(call, [this, call, time] {
        checkpoint_.save(instant_text(time));
        call.all_ok();
    });
}

sdk::status saved_time::control(sdk::control_call& call) {
    return commands_.start(call,
                           [this](const sdk::checkpoint_request& request) { return sdk::checkpoint_reports{checkpoint_.handle(request)}; });
}

}  // namespace mqb::timer
