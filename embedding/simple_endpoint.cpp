#include "embedding/simple_endpoint.hpp"

#include "embedding/detail/function_call.hpp"

#include <boost/asio/this_coro.hpp>

#include <exception>
#include <map>
#include <utility>

namespace mqb::embedding {

namespace {

using boost::asio::awaitable;
using core::status;

awaitable<std::vector<sent>> send_all(send_function one, std::vector<message> all, send_order order) {
    return send_batch_helper(std::move(one), std::move(all), order);
}

// Functions are called inside a coroutine: what they throw before they have one is thrown there.
awaitable<std::vector<sent>> sent_by(send_batch_function send, std::vector<message> all) {
    auto sending = send(std::move(all));
    co_return co_await std::move(sending);
}

awaitable<received_many> received_by(receive_batch_function receive, std::size_t most) {
    auto receiving = receive(most);
    co_return co_await std::move(receiving);
}

class function_publisher final : public core::publisher {
public:
    function_publisher(boost::asio::any_io_executor executor, core::mailbox& box, send_batch_function send)
        : executor_(std::move(executor)), box_(box), send_(std::move(send)) {}

    status connect(core::call&) override { return status::ok; }
    status send(core::send_call& c) override {
        if (c.messages.empty()) return status::ok;
        std::vector<message> all;
        all.reserve(c.messages.count);
        for (std::uint32_t i = 0; i < c.messages.count; ++i) all.emplace_back(c.messages.copy(i));
        const auto call = std::make_shared<function_call<std::vector<sent>>>(executor_, box_);
        calls_.emplace(&c, call);
        call->start(sent_by(send_, std::move(all)), [this, &c] { ended(c); });
        return status::pending;
    }
    void cancel(core::call& c) override {
        if (const auto at = calls_.find(&c); at != calls_.end()) at->second->cancel();
    }
    status close(core::call&) override { return status::ok; }
    void listen(core::event_sink*) override {}

private:
    void ended(core::send_call& c) {
        const auto at = calls_.find(&c);
        const auto call = std::move(at->second);
        calls_.erase(at);
        call->value.resize(c.outcomes.count);
        if (!call->thrown.empty()) {
            c.texts.set(core::whole_call, call->thrown);
            for (std::uint32_t i = 0; i < c.outcomes.count; ++i) c.outcomes[i].set(core::send_result::uncertain);
        } else {
            for (std::uint32_t i = 0; i < c.outcomes.count; ++i) {
                const sent& s = call->value[i];
                if (s.answer && c.answer) c.answer(c, i, s.answer->raw());
                if (!s.text.empty()) c.texts.set(i, s.text);
                c.outcomes[i].set(s.result);
                if (s.is_done()) c.outcomes[i].number = static_cast<std::uint64_t>(s.became);
            }
        }
        c.done(c, status::ok);
    }

    boost::asio::any_io_executor executor_;
    core::mailbox& box_;
    const send_batch_function send_;
    std::map<core::call*, std::shared_ptr<function_call<std::vector<sent>>>> calls_;
};

awaitable<bool> committed(batch_commit_function commit, std::vector<verdict> all) {
    auto committing = commit(std::move(all));
    co_await std::move(committing);
    co_return true;
}

class function_consumer final : public core::consumer {
public:
    function_consumer(boost::asio::any_io_executor executor, core::mailbox& box, receive_batch_function receive)
        : executor_(std::move(executor)), box_(box), receive_(std::move(receive)) {}

    status connect(core::call&) override { return status::ok; }
    status receive(core::receive_call& c) override {
        receiving_ = std::make_shared<function_call<received_many>>(executor_, box_);
        receiving_->start(received_by(receive_, c.max_messages), [this, &c] {
            const status answer = received(c);
            c.done(c, answer);
        });
        return status::pending;
    }
    status settle(core::settle_call& c) override {
        auto& held = *static_cast<batch*>(c.batch);
        std::vector<verdict> all(held.messages.size());
        for (std::uint32_t i = 0; i < c.entries.count; ++i) {
            const core::settle_entry e = c.entries.copy(i);
            verdict& v = all[e.index];
            v.what = e.what;
            if (e.reply) v.answer.emplace(*e.reply);
            v.reason = std::string_view{e.reason};
        }
        held.is_settled = true;
        const auto call = std::make_shared<function_call<bool>>(executor_, box_);
        call->start(committed(held.commit, std::move(all)), [call, &c, &held] {
            const bool is_kept = call->thrown.empty();
            held.is_settled = is_kept;
            if (!is_kept) c.texts.set(core::whole_call, call->thrown);
            for (std::uint32_t i = 0; i < c.outcomes.count; ++i)
                c.outcomes[i].set(is_kept ? core::settle_result::ok : core::settle_result::retry);
            c.done(c, status::ok);
        });
        return status::pending;
    }
    // What was not settled is given back with a nack, and nobody waits for that.
    void free_batch(void* which) override {
        const std::unique_ptr<batch> held{static_cast<batch*>(which)};
        if (held->is_settled) return;
        std::vector<verdict> all;
        for (std::size_t i = 0; i < held->messages.size(); ++i) all.push_back(verdict::nack());
        ++returning_;
        const auto call = std::make_shared<function_call<bool>>(executor_, box_);
        call->start(committed(held->commit, std::move(all)), [this] {
            --returning_;
            end_close();
        });
    }
    void cancel(core::call&) override {
        if (receiving_) receiving_->cancel();
    }
    status close(core::call& c) override {
        if (returning_ == 0) return status::ok;
        closing_ = &c;
        return status::pending;
    }
    void listen(core::event_sink*) override {}

private:
    struct batch {
        std::vector<message> messages;
        std::vector<core::message> raw;
        batch_commit_function commit;
        bool is_settled = false;
    };

    status received(core::receive_call& c) {
        const auto call = std::exchange(receiving_, nullptr);
        c.messages = {};
        c.batch = nullptr;
        if (!call->thrown.empty()) {
            if (call->was_aborted) return status::cancelled;
            c.texts.set(core::whole_call, call->thrown);
            return status::retry;
        }
        if (call->value.messages.empty()) return call->value.is_end ? status::end : status::ok;
        auto made = std::make_unique<batch>();
        made->messages = std::move(call->value.messages);
        made->commit = std::move(call->value.commit);
        for (const message& m : made->messages) made->raw.push_back(m.raw());
        c.messages = core::message_list{std::span<const core::message>{made->raw}};
        c.batch = made.release();
        return status::ok;
    }
    void end_close() {
        if (returning_ != 0 || !closing_) return;
        core::call& c = *std::exchange(closing_, nullptr);
        c.done(c, status::ok);
    }

    boost::asio::any_io_executor executor_;
    core::mailbox& box_;
    const receive_batch_function receive_;
    std::shared_ptr<function_call<received_many>> receiving_;
    std::uint32_t returning_ = 0;
    core::call* closing_ = nullptr;
};

class simple_factory final : public core::endpoint_factory {
public:
    explicit simple_factory(simple_functions of) : of_(std::move(of)) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override {
        return (of_.receive || of_.receive_batch ? core::consumer_side : 0u) | (of_.send || of_.send_batch ? core::publisher_side : 0u);
    }
    [[nodiscard]] std::string_view schema() const noexcept override { return of_.schema; }
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side which) const override {
        core::promises out;
        if (which == core::publisher_side) {
            if (of_.sends_side_by_side && !of_.keeps_order) out.flags |= core::promises::concurrent;
            if (of_.keeps_order) out.flags |= core::promises::ordered;
            if (of_.answers) out.flags |= core::promises::responds;
            return out;
        }
        if (of_.acknowledges) out.flags = core::promises::acknowledges;
        out.dispositions = core::bit(core::disposition::ack);
        if (of_.receive)
            out.dispositions |=
                core::bit(core::disposition::nack) | core::bit(core::disposition::reject) | core::bit(core::disposition::reply);
        else
            out.unit = core::settle_unit::batch;
        return out;
    }
    awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context, std::string options) override {
        const boost::asio::any_io_executor executor = co_await boost::asio::this_coro::executor;
        receive_batch_function receive;
        try {
            if (of_.receive)
                receive = [one = of_.receive(options)](std::size_t) { return receive_batch_helper(one); };
            else
                receive = of_.receive_batch(options);
        } catch (const std::exception& e) { co_return core::failure{status::retry, e.what()}; }
        co_return std::unique_ptr<core::consumer>{std::make_unique<function_consumer>(executor, context.box, std::move(receive))};
    }
    awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context, std::string options) override {
        const boost::asio::any_io_executor executor = co_await boost::asio::this_coro::executor;
        send_batch_function send;
        const send_order order = of_.keeps_order ? send_order::kept : send_order::any;
        try {
            if (of_.send)
                send = [one = of_.send(options), order](std::vector<message> all) { return send_all(one, std::move(all), order); };
            else
                send = of_.send_batch(options);
        } catch (const std::exception& e) { co_return core::failure{status::retry, e.what()}; }
        co_return std::unique_ptr<core::publisher>{std::make_unique<function_publisher>(executor, context.box, std::move(send))};
    }

private:
    const simple_functions of_;
};

}  // namespace

std::shared_ptr<core::endpoint_factory> simple_endpoint(simple_functions of) { return std::make_shared<simple_factory>(std::move(of)); }

}  // namespace mqb::embedding
