#include "host/state/server_store.hpp"

#include "core/mailbox.hpp"
#include "host/state/state_server.hpp"
#include "host/state/task_thread.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>

namespace mqb::state {

namespace {

// A table always has the same thread, so no write overtakes one of an earlier run of its route. The threads are never joined.
task_thread& thread_of_table(const std::string& table) {
    static auto* const threads = new std::array<task_thread, 8>;
    return (*threads)[std::hash<std::string>{}(table) % threads->size()];
}

class server_store final : public core::store {
public:
    server_store(std::shared_ptr<state_server> server, std::string table, const core::instance_context& context)
        : server_(std::move(server)), table_(std::move(table)), fence_(server_->fence_of(context.route)),
          is_replay_(!context.plugin_route.empty()), box_(context.box) {}
    server_store(const server_store&) = delete;
    server_store& operator=(const server_store&) = delete;
    ~server_store() override {
        for (const auto& pending : requests_) {
            const std::lock_guard lock{pending->mutex};
            if (pending->is_answered) box_.withdraw(*pending);
            pending->is_answered = true;
        }
    }

    core::status connect(core::call& call) override {
        auto probe = std::make_shared<request>();
        probe->operations.push_back({server_verb::get, table_});
        return submit(probe, call);
    }

    core::status apply(core::store_call& call) override {
        auto batch = std::make_shared<request>();
        batch->applied = &call;
        for (std::uint32_t i = 0; i < call.entries.count; ++i) {
            const core::store_entry entry = call.entries.copy(i);
            server_operation& operation = batch->operations.emplace_back();
            operation.verb = static_cast<server_verb>(entry.verb);
            operation.table = table_;
            operation.key = std::string_view{entry.key.data, entry.key.size};
            operation.value = entry.value.text();
            operation.condition = entry.condition;
            operation.version = entry.version;
            operation.expiry_ns = entry.expiry_ns;
            operation.limit = entry.limit;
            operation.is_optional = true;
            batch->writes |= entry.verb != core::store_verb::get && entry.verb != core::store_verb::scan;
        }
        return submit(batch, call);
    }

    // A write that has started runs to its end, because the outcomes must say what was done.
    void cancel(core::call& call) override {
        for (const auto& pending : requests_) {
            if (pending->caller != &call) continue;
            const std::lock_guard lock{pending->mutex};
            if (!pending->writes || !pending->has_started) answer(*pending, core::failure{core::status::cancelled, ""});
        }
    }

    core::status close(core::call&) override { return core::status::ok; }
    void listen(core::event_sink*) override {}

private:
    // The route and the table's thread share it. It is answered once, and that thread uses `owner` only until then.
    struct request : core::mail {
        server_store* owner = nullptr;
        core::call* caller = nullptr;
        core::store_call* applied = nullptr;  // null for a connect
        std::vector<server_operation> operations;
        bool writes = false;

        std::mutex mutex;  // guards the rest
        bool has_started = false;
        bool is_answered = false;
        core::result<server_reply> reply = server_reply{};
    };

    core::status submit(const std::shared_ptr<request>& pending, core::call& call) {
        pending->owner = this;
        pending->caller = &call;
        pending->deliver = [](core::mail& delivered) noexcept {
            auto& answered = static_cast<request&>(delivered);
            answered.owner->complete(answered);
        };
        requests_.push_back(pending);
        if (is_replay_) fence_ = server_->fence_of(fence_.route);  // its input raises it, after this store was created
        const fence held = pending->writes ? fence_ : fence{};
        thread_of_table(table_).post([pending, server = server_, held] { perform(*pending, *server, held); });
        return core::status::pending;
    }

    static void perform(request& pending, state_server& server, const fence& held) {
        std::unique_lock lock{pending.mutex};
        if (pending.is_answered) return;
        pending.has_started = true;
        lock.unlock();
        core::result<server_reply> reply = server.transact(std::move(pending.operations), held);
        lock.lock();
        answer(pending, std::move(reply));
    }

    // The caller holds the request's mutex.
    static void answer(request& pending, core::result<server_reply> reply) {
        if (pending.is_answered) return;
        pending.is_answered = true;
        pending.reply = std::move(reply);
        pending.owner->box_.put(pending);
    }

    void complete(request& answered) {
        const auto position = std::ranges::find_if(requests_, [&](const auto& pending) { return pending.get() == &answered; });
        const std::shared_ptr<request> kept = std::move(*position);
        requests_.erase(position);
        std::unique_lock lock{kept->mutex};  // the other thread has left the mailbox, which may end with this call
        lock.unlock();
        core::call& call = *kept->caller;
        if (!kept->reply) {
            const core::failure error = kept->reply.error();
            if (!error.text.empty()) call.texts.set(core::whole_call, error.text);
            return call.done(call, error.what);
        }
        if (kept->applied != nullptr) report(*kept->reply, *kept->applied);
        call.done(call, core::status::ok);
    }

    static void report(const server_reply& reply, core::store_call& call) {
        for (std::uint32_t i = 0; i < call.entries.count; ++i) {
            const server_outcome& outcome = reply.outcomes[i];
            for (const server_entry& entry : outcome.entries) {
                const core::buffer value{reinterpret_cast<const std::uint8_t*>(entry.value.data()), entry.value.size()};
                if (call.found != nullptr) call.found(call, i, entry.key, value, entry.version, entry.expires_in_ns);
            }
            call.outcomes[i].result = static_cast<std::int32_t>(outcome.result);
            call.outcomes[i].number = outcome.version;
        }
    }

    const std::shared_ptr<state_server> server_;
    const std::string table_;
    fence fence_;
    const bool is_replay_;
    core::mailbox& box_;
    std::vector<std::shared_ptr<request>> requests_;
};

core::result<std::unique_ptr<core::store>> open_server_store(const core::instance_context& context, const std::string& config) {
    std::shared_ptr<state_server> server = process_server();
    if (!server) return core::failure{core::status::bad_config, "this store needs the state server, which the top-level key state names"};
    const boost::json::value options = boost::json::parse(config);
    const boost::json::string& table = options.at("table").as_string();
    return std::unique_ptr<core::store>{
        std::make_unique<server_store>(std::move(server), std::string{table.data(), table.size()}, context)};
}

class server_store_factory final : public core::store_factory {
public:
    [[nodiscard]] std::string_view schema() const noexcept override {
        return R"({"type":"object","properties":{"table":{"type":"string"}},"required":["table"],"additionalProperties":false})";
    }
    [[nodiscard]] core::result<void> check(std::string_view) const override { return {}; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::store>>> make(core::instance_context context, std::string config) override {
        co_return open_server_store(context, config);
    }
};

}  // namespace

std::shared_ptr<core::store_factory> make_server_store_factory() { return std::make_shared<server_store_factory>(); }

}  // namespace mqb::state
