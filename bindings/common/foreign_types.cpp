#include "bindings/common/foreign_types.hpp"

#include "core/handlers/handler_function.hpp"
#include "core/stateful/batch_stage.hpp"
#include "embedding/detail/function_call.hpp"
#include "embedding/simple_endpoint.hpp"

#include <boost/asio/this_coro.hpp>

#include <atomic>
#include <stdexcept>
#include <utility>

namespace mqb::bindings {

namespace {

using boost::asio::awaitable;
using core::handled;

constexpr std::string_view any_options = R"({"type": "object", "additionalProperties": true})";

// An object of the runtime, which makes it for its first job.
struct instance {
    instance(std::shared_ptr<exchange> by, const std::string& type, const core::instance_context& context, const std::string& options)
        : with(std::move(by)) {
        static std::atomic<std::uint64_t> count{0};
        header = {{"instance", ++count}, {"type", type}, {"route", context.route}, {"options", options}};
        header["name"] = context.plugin_route.empty() ? context.route : context.plugin_route;  // in a replay, that of the original route
    }
    [[nodiscard]] packet request(const char* operation) const {
        packet out{header};
        out.header["op"] = operation;
        return out;
    }

    std::shared_ptr<exchange> with;
    boost::json::object header;
};

[[noreturn]] void throw_cancelled() { throw boost::system::system_error(boost::asio::error::operation_aborted); }

awaitable<packet> run(std::shared_ptr<exchange> with, packet request) {
    exchange::job job{std::move(with), std::move(request)};
    auto waiting = job.result();
    std::optional<packet> result = co_await std::move(waiting);
    if (!result) throw_cancelled();
    co_return std::move(*result);
}

// An outcome is the number of messages that it takes from the result, or {"retry": TEXT}, {"unavailable": TEXT} or {"reject": TEXT}.
// The default is 1.
core::handled_list outcomes_of(packet result, std::size_t count) {
    core::handled_list out;
    out.reserve(count);
    const std::string error = result.text("error");
    const boost::json::value* const outcomes = result.header.if_contains("outcomes");
    const boost::json::value one_message = 1;
    for (std::size_t next = 0; out.size() < count;) {
        if (!error.empty()) {
            out.push_back(result.is_set("closed")        ? handled::untried()
                          : result.is_set("unavailable") ? handled::rejected_unless_outage(error)
                          : result.is_set("permanent")   ? handled::rejected(error)
                                                         : handled::again(error));
            continue;
        }
        const boost::json::value& one = outcomes != nullptr ? outcomes->at(out.size()) : one_message;
        if (const boost::json::object* const failure = one.if_object()) {
            std::string why{std::string_view{failure->begin()->value().as_string()}};
            if (failure->contains("unavailable"))
                out.push_back(handled::rejected_unless_outage(std::move(why)));
            else
                out.push_back(failure->contains("retry") ? handled::again(std::move(why)) : handled::rejected(std::move(why)));
            continue;
        }
        std::vector<core::owned_message> messages(one.to_number<std::size_t>());
        for (core::owned_message& message : messages) message = std::move(result.messages.at(next++));
        out.emplace_back(std::move(messages));
    }
    return out;
}

awaitable<core::handled_list> run_batch(std::shared_ptr<exchange> with, packet request) {
    const std::size_t count = request.messages.size();
    auto running = run(std::move(with), std::move(request));
    packet result = co_await std::move(running);
    co_return outcomes_of(std::move(result), count);
}

awaitable<std::vector<embedding::sent>> send_to(std::shared_ptr<const instance> output, std::vector<embedding::message> messages) {
    packet request = output->request("send_batch");
    for (const embedding::message& one : messages) request.messages.emplace_back(one.raw());
    auto running = run_batch(output->with, std::move(request));
    const core::handled_list outcomes = co_await std::move(running);
    std::vector<embedding::sent> out;
    for (const handled& one : outcomes) out.push_back({one.said().sent(), core::became::delivered, one.why()});
    co_return out;
}

struct input : instance {
    using instance::instance;
    std::optional<exchange::job> receiving;  // outlives a cancelled receive, so that its messages are not lost
};

awaitable<void> commit_at(std::shared_ptr<input> from, std::uint64_t batch, std::vector<embedding::verdict> verdicts) {
    packet request = from->request("commit");
    request.header["batch"] = batch;
    request.header["ack"] = verdicts.front().what == core::disposition::ack;
    auto running = run(from->with, std::move(request));
    const packet result = co_await std::move(running);
    // An application that exits cannot commit, and its source redelivers.
    if (!result.text("error").empty() && !result.is_set("closed")) throw std::runtime_error(result.text("error"));
}

awaitable<embedding::received_many> receive_from(std::shared_ptr<input> from, std::size_t most) {
    if (!from->receiving) {
        packet request = from->request("receive_batch");
        request.header["max"] = most;
        from->receiving.emplace(from->with, std::move(request));
    }
    co_await boost::asio::this_coro::throw_if_cancelled(false);
    auto waiting = from->receiving->result();
    std::optional<packet> result = co_await std::move(waiting);
    if (!result) {  // a stopping route waits a moment, because the source may not redeliver what it is about to return
        auto grace = from->receiving->result(std::chrono::seconds(1));
        result = co_await std::move(grace);
    }
    if (!result) throw_cancelled();
    from->receiving.reset();
    if (!result->text("error").empty()) throw std::runtime_error(result->text("error"));
    embedding::received_many out;
    for (const core::owned_message& one : result->messages) out.messages.emplace_back(one.get());
    out.commit = [from, batch = result->number("job")](std::vector<embedding::verdict> all) {
        return commit_at(from, batch, std::move(all));
    };
    out.is_end = result->is_set("end");
    co_return out;
}

class endpoint_type final : public core::endpoint_factory {
public:
    endpoint_type(std::shared_ptr<exchange> with, std::string type, bool acknowledges)
        : with_(std::move(with)), type_(std::move(type)), acknowledges_(acknowledges) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::consumer_side | core::publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return any_options; }
    [[nodiscard]] core::result<core::promises> promise(std::string_view options, core::side which) const override {
        return bound_to(nullptr)->promise(options, which);
    }
    awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context, std::string options) override {
        const auto factory = bound_to(std::make_shared<input>(with_, type_, context, options));
        auto making = factory->make_consumer(std::move(context), std::move(options));
        co_return co_await std::move(making);
    }
    awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context, std::string options) override {
        const auto factory = bound_to(std::make_shared<input>(with_, type_, context, options));
        auto making = factory->make_publisher(std::move(context), std::move(options));
        co_return co_await std::move(making);
    }

private:
    [[nodiscard]] std::shared_ptr<core::endpoint_factory> bound_to(const std::shared_ptr<input>& one) const {
        embedding::simple_functions functions;
        functions.keeps_order = true;
        functions.acknowledges = acknowledges_;
        functions.send_batch = [one](const std::string&) -> embedding::send_batch_function { return std::bind_front(send_to, one); };
        functions.receive_batch = [one](const std::string&) -> embedding::receive_batch_function {
            return std::bind_front(receive_from, one);
        };
        return embedding::simple_endpoint(std::move(functions));
    }

    const std::shared_ptr<exchange> with_;
    const std::string type_;
    const bool acknowledges_;
};

// Each worker of a route keeps up to two batches queued in the runtime, which handles them in order and so does not wait for the route.
class handler_type final : public core::handler_factory {
public:
    handler_type(std::shared_ptr<exchange> with, std::uint64_t handle) : with_(std::move(with)), handle_(handle), checks_(for_worker(0)) {}

    [[nodiscard]] std::string_view schema() const noexcept override { return checks_->schema(); }
    [[nodiscard]] core::result<core::promises> promise(std::string_view config) const override { return checks_->promise(config); }
    awaitable<core::result<std::unique_ptr<core::publisher>>> make(core::instance_context context, std::string config) override {
        const auto factory = for_worker(++workers_);
        auto making = factory->make(std::move(context), std::move(config));
        co_return co_await std::move(making);
    }

private:
    [[nodiscard]] std::shared_ptr<core::handler_factory> for_worker(std::uint64_t worker) const {
        core::handler_function function;
        function.takes_batches = true;
        function.suspends = [with = with_, handle = handle_, worker](std::span<const core::message_view> batch) {
            return run_batch(with, {{{"op", "handle"}, {"handle", handle}, {"worker", worker}},
                                    std::vector<core::owned_message>(batch.begin(), batch.end())});
        };
        return core::make_handler(std::move(function), {.concurrent = true, .max_concurrent = 2});
    }

    const std::shared_ptr<exchange> with_;
    const std::uint64_t handle_;
    const std::shared_ptr<core::handler_factory> checks_;
    std::atomic<std::uint64_t> workers_{0};
};

class foreign_stage final : public core::batch_stage {
public:
    foreign_stage(const std::string& type, const core::instance_context& context, instance of, boost::asio::any_io_executor executor)
        : batch_stage(type, context), of_(std::move(of)), hook_(context.inner.dispositions != 0 ? "on_receive" : "on_send"),
          executor_(std::move(executor)), box_(context.box) {}

private:
    struct arrival : core::awaited_end {
        arrival() { came_ = core::status::pending; }
        using awaited_end::end;
    };

    core::errand work(std::span<core::stage_item* const> items, const core::attachments&, core::cancellation& by) override {
        if (items.empty()) co_return core::status::ok;
        packet request = of_.request(hook_);
        for (const core::stage_item* one : items) request.messages.emplace_back(one->given);
        const auto call = std::make_shared<embedding::function_call<core::handled_list>>(executor_, box_);
        arrival result;
        call->start(run_batch(of_.with, std::move(request)), [&result] { result.end(core::status::ok); });
        by.ends_wait = [&call] { call->cancel(); };
        co_await arrival::awaiter{result, &by};
        if (!call->thrown.empty()) co_return core::status::cancelled;
        for (std::size_t i = 0; i < items.size(); ++i) apply_outcome(call->value[i], *items[i]);
        co_return core::status::ok;
    }

    static void apply_outcome(const handled& outcome, core::stage_item& to) {
        if (outcome.said().sent() == core::send_result::unsent) return;
        to.why = outcome.why();
        if ((outcome.said().flags & core::suspect_flag) != 0) to.origin = core::failure_origin::unknown;
        if (outcome.said().sent() != core::send_result::done)
            return void(to.what = outcome.said().sent() == core::send_result::refused ? core::verdict::refused : core::verdict::again);
        to.what = outcome.published().empty() ? core::verdict::filtered : core::verdict::goes_on;
        if (outcome.published().empty()) return;
        const core::message& changed = outcome.published().front().get();
        if (!changed.payload.is_null()) to.change.payload = changed.payload.text();
        to.change.whole_metadata = changed.metadata.text();
    }

    const instance of_;
    const char* const hook_;  // only an input takes dispositions
    const boost::asio::any_io_executor executor_;
    core::mailbox& box_;
};

class middleware_type final : public core::batch_stage_factory {
public:
    middleware_type(std::shared_ptr<exchange> with, std::string type) : with_(std::move(with)), type_(std::move(type)) {}
    [[nodiscard]] std::string_view schema() const noexcept override { return any_options; }

private:
    awaitable<core::result<std::unique_ptr<core::batch_stage>>> make(const core::instance_context& context, const std::string& options,
                                                                     core::attachments&) override {
        const auto executor = co_await boost::asio::this_coro::executor;
        co_return std::unique_ptr<core::batch_stage>{
            std::make_unique<foreign_stage>(type_, context, instance{with_, type_, context, options}, executor)};
    }

    const std::shared_ptr<exchange> with_;
    const std::string type_;
};

}  // namespace

std::shared_ptr<core::handler_factory> foreign_handler(std::shared_ptr<exchange> with, std::uint64_t handle) {
    return std::make_shared<handler_type>(std::move(with), handle);
}

std::shared_ptr<core::endpoint_factory> foreign_endpoint(std::shared_ptr<exchange> with, std::string type, bool acknowledges) {
    return std::make_shared<endpoint_type>(std::move(with), std::move(type), acknowledges);
}

std::shared_ptr<core::middleware_factory> foreign_middleware(std::shared_ptr<exchange> with, std::string type) {
    return std::make_shared<middleware_type>(std::move(with), std::move(type));
}

}  // namespace mqb::bindings
