// code_route_test: for tests, a real route from a list of messages through a handler to a list of messages.
#pragma once

#include "core/handlers/handler_stage.hpp"
#include "core/metadata_edit.hpp"
#include "core/owned_message.hpp"
#include "core/route.hpp"

#include <boost/asio/thread_pool.hpp>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core {

class silent_logger final : public logger {
public:
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level, std::string_view, std::string_view, std::string_view) noexcept override {}
};

// What was given, settled and published; behind the route's endpoints.
struct code_store {
    struct settled_one {
        std::string payload, reason;
        disposition how = disposition::ack;
    };
    struct published_one {
        std::string id, payload, correlation, kind;
    };
    std::vector<owned_message> in;
    std::size_t next = 0;
    std::uint32_t batch_at_most = 512;
    bool ends = true;
    std::mutex mutex;
    std::vector<settled_one> settled;
    std::vector<published_one> out;
};

class listed_source final : public consumer {
public:
    explicit listed_source(code_store& of, mailbox& box) : of_(of), box_(box) {
        cancelled_.self = this;
        cancelled_.deliver = [](mail& m) noexcept {
            auto& self = *static_cast<note&>(m).self;
            call& waiting = *std::exchange(self.waiting_, nullptr);
            waiting.done(waiting, status::cancelled);
        };
    }
    status connect(call&) override { return status::ok; }
    status receive(receive_call& c) override {
        if (of_.next == of_.in.size()) {
            if (of_.ends) return status::end;
            waiting_ = &c;
            return status::pending;
        }
        auto batch = std::make_unique<std::vector<message>>();
        while (of_.next < of_.in.size() && batch->size() < std::min(c.max_messages, of_.batch_at_most))
            batch->push_back(of_.in[of_.next++].get());
        c.messages = message_list{std::span<const message>{*batch}};
        c.batch = batch.get();
        batches_[batch.get()] = std::move(batch);
        return status::ok;
    }
    status settle(settle_call& c) override {
        std::lock_guard lock{of_.mutex};
        for (std::uint32_t k = 0; k < c.entries.count; ++k) {
            const settle_entry e = c.entries.copy(k);
            const auto& batch = *static_cast<std::vector<message>*>(c.batch);
            of_.settled.push_back({std::string{batch[e.index].payload.text()}, std::string{std::string_view{e.reason}}, e.what});
            c.outcomes[k].set(settle_result::ok);
        }
        return status::ok;
    }
    void free_batch(void* batch) override { batches_.erase(batch); }
    void cancel(call& c) override {
        if (waiting_ == &c) box_.put(cancelled_);
    }
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    struct note : mail {
        listed_source* self = nullptr;
    };
    code_store& of_;
    mailbox& box_;
    note cancelled_;
    call* waiting_ = nullptr;
    std::map<void*, std::unique_ptr<std::vector<message>>> batches_;
};

class listing_sink final : public publisher {
public:
    explicit listing_sink(code_store& of) : of_(of) {}
    status connect(call&) override { return status::ok; }
    status send(send_call& c) override {
        std::lock_guard lock{of_.mutex};
        for (std::uint32_t k = 0; k < c.messages.count; ++k) {
            const message m = c.messages.copy(k);
            of_.out.push_back({message_view{m}.id_text(), std::string{m.payload.text()}, std::string{text_of(m.metadata, "correlation_id")},
                               std::string{text_of(m.metadata, "kind")}});
            c.outcomes[k].set(send_result::done);
        }
        return status::ok;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    code_store& of_;
};

class listed_factory final : public endpoint_factory {
public:
    explicit listed_factory(code_store& of) : of_(of) {}
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] result<promises> promise(std::string_view, side which) const override {
        promises out;
        out.flags = which == publisher_side ? promises::ordered | promises::ordered_retry | promises::concurrent | promises::idempotent
                                            : promises::acknowledges | promises::stable_identity | promises::finite;
        out.dispositions = bit(disposition::ack);
        return out;
    }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context context, std::string) override {
        co_return std::unique_ptr<consumer>{std::make_unique<listed_source>(of_, context.box)};
    }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context, std::string) override {
        co_return std::unique_ptr<publisher>{std::make_unique<listing_sink>(of_)};
    }

private:
    code_store& of_;
};

class code_route : public code_store {
public:
    explicit code_route(std::shared_ptr<handler_factory> handler) {
        endpoints_.add("listed", std::make_shared<listed_factory>(*this));
        definition.name = "r";
        definition.input = {"listed", "{}", "input", {}, {}};
        definition.output = {"listed", "{}", "output", {}, {}};
        definition.output.middlewares.push_back(handler_entry(std::move(handler), "code"));
        definition.drain = true;
        definition.on_error = error_policy::stop;
        definition.first_again = std::chrono::milliseconds{1};
    }
    // Of these payloads; their ids count from 1.
    void add(const std::vector<std::string>& payloads) {
        for (const std::string& text : payloads) add(text, {});
    }
    owned_message& add(std::string_view payload, std::string_view kind) {
        owned_message& made = in.emplace_back(payload);
        const std::size_t number = in.size();
        made.set_id({0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, static_cast<std::uint8_t>(number >> 24), static_cast<std::uint8_t>(number >> 16),
                     static_cast<std::uint8_t>(number >> 8), static_cast<std::uint8_t>(number)});
        if (!kind.empty()) made.set("kind", kind);
        return made;
    }
    void start() {
        route_ = std::make_unique<route>(definition, route_environment{endpoints_, middlewares_, log_, pool_.get_executor()});
        route_->start([this] { ended_.set_value(); });
    }
    void stop() { route_->stop(); }
    // The end of it. After a minute the test is over.
    [[nodiscard]] route_snapshot wait() {
        if (ended_.get_future().wait_for(std::chrono::minutes{1}) != std::future_status::ready) std::abort();
        route_snapshot end = route_->snapshot();
        route_.reset();
        return end;
    }
    [[nodiscard]] route_snapshot run() { return start(), wait(); }
    [[nodiscard]] std::vector<std::string> payloads() const {
        std::vector<std::string> all;
        for (const published_one& m : out) all.push_back(m.payload);
        return all;
    }

    route_definition definition;

private:
    silent_logger log_;
    CustomEndpointFactory endpoints_;
    CustomMiddlewareFactory middlewares_;
    std::promise<void> ended_;
    std::unique_ptr<route> route_;
    boost::asio::thread_pool pool_{2};  // ends before what it works on
};

}  // namespace mqb::core
