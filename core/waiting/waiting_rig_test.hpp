// For tests: a whole route with `retry` steps on a manual clock, whose source and store outlive it.
#pragma once

#include "core/middlewares/builtin.hpp"
#include "core/route.hpp"
#include "core/waiting_store.hpp"

#include <doctest/doctest.h>
#include <boost/asio/io_context.hpp>

#include <algorithm>
#include <deque>
#include <format>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <utility>

template <class Item>
struct doctest::StringMaker<std::vector<Item>> {
    static String convert(const std::vector<Item>& items) { return std::format("{}", items).c_str(); }
};

namespace mqb::core::waiting_test {

using names = std::vector<std::string>;

// What lasts from one run to the next. A message is named by its payload, such as "a1", whose first letter is its key.
struct world {
    std::deque<std::string> unread;
    names acknowledged;
    bool is_source_finite = false;
    bool is_source_in_process = false;
    bool has_ids = true;  // if not, the source gives a first delivery the count 1, as RabbitMQ does

    std::map<std::string, int> failures;  // how often a message still fails, by "OUTPUT:NAME"
    bool is_down = false;
    bool names_messages_when_down = false;
    bool fails_whole_sends = false;  // a failing message ends its send with `retry`
    int returns_after_failure = 0;   // so many sends behind a failure return unsent, as from an output with its own thread
    std::map<std::string, names> attempts, delivered;           // by output
    std::map<std::string, std::vector<std::uint64_t>> seconds;  // of the attempts, by "OUTPUT:NAME"

    std::list<waiting_message> stored;
    std::int64_t last_id = 0;
    std::size_t capacity = SIZE_MAX;
    bool is_shared = false;
    bool defers_take = false;  // the next one then completes when `complete_take` is called
    std::function<void()> complete_take;
    int released = 0;  // claims that have ended without a change
    std::vector<std::pair<std::string, failure_note>> dead;
};

class named_source final : public consumer {
public:
    explicit named_source(world& state) : world_(state) {}
    status connect(call& /*request*/) override { return status::ok; }
    status close(call& /*request*/) override { return status::ok; }
    void listen(event_sink* sink) override { listener = sink; }
    void cancel(call& /*request*/) override {}
    void lanes_done(std::uint64_t /*token*/) override { ++ended_lanes; }
    status receive(receive_call& request) override {
        if (world_.unread.empty())
            return world_.is_source_finite || (world_.is_source_in_process && request.drain) ? status::end : status::ok;
        batch& next = batches_.emplace_back();
        for (; !world_.unread.empty() && next.messages.size() < request.max_messages; world_.unread.pop_front()) {
            const std::string& name = next.open.emplace_back(world_.unread.front());
            message subject = next.owners.emplace_back(name).get();
            if (world_.has_ids) std::ranges::copy(name, subject.id.begin());
            if (!world_.has_ids) subject.delivery_count = redelivered_.erase(name) != 0 ? 0 : 1;
            subject.lane = lane;
            next.messages.push_back(subject);
        }
        request.messages = message_list{std::span<const message>{next.messages}};
        request.batch = &next;
        return status::ok;
    }
    status settle(settle_call& request) override {
        for (std::uint32_t position = 0; position < request.entries.count; ++position) {
            std::string& name = static_cast<batch*>(request.batch)->open.at(request.entries[position].index);
            world_.acknowledged.push_back(std::exchange(name, {}));
            request.outcomes[position].set(settle_result::ok);
        }
        return status::ok;
    }
    void free_batch(void* freed) override {
        for (const std::string& name : static_cast<batch*>(freed)->open)
            if (!name.empty()) world_.unread.push_back(name);
    }

    // What is not acknowledged is delivered again.
    void reconnect() {
        listener->on_link_state("input.named", link_state::down, "lost");
        for (batch& held : batches_)
            for (std::string& name : held.open) {
                if (name.empty()) continue;
                redelivered_.insert(name);
                world_.unread.push_back(std::exchange(name, {}));
            }
        listener->on_link_state("input.named", link_state::up, {});
    }

    std::uint64_t lane = 1;
    event_sink* listener = nullptr;
    int ended_lanes = 0;

private:
    struct batch {
        names open;
        std::vector<owned_message> owners;
        std::vector<message> messages;
    };
    world& world_;
    std::list<batch> batches_;
    std::set<std::string> redelivered_;
};

// If it keeps order, what follows a failure in a send stays unsent.
class named_output final : public publisher {
public:
    named_output(world& state, std::string name, const timers& clock, bool keeps_order)
        : world_(state), name_(std::move(name)), clock_(clock), keeps_order_(keeps_order) {}
    status connect(call& /*request*/) override { return status::ok; }
    status close(call& /*request*/) override { return status::ok; }
    void listen(event_sink* /*sink*/) override {}
    void cancel(call& /*request*/) override {}
    status send(send_call& request) override {
        if (world_.is_down && !request.messages.empty()) {
            if (world_.names_messages_when_down) request.outcomes[0].set(send_result::again);
            return status::retry;
        }
        if (returns_ != 0 && !request.messages.empty()) {
            --returns_;
            return status::retry;
        }
        for (std::uint32_t index = 0; index < request.messages.count; ++index) {
            const std::string name{request.messages[index].payload.text()};
            world_.attempts[name_].push_back(name);
            world_.seconds[name_ + ':' + name].push_back(clock_.now_steady() / 1'000'000'000 - 1);
            const bool fails = world_.failures[name_ + ':' + name]-- > 0;
            request.outcomes[index].set(fails ? send_result::again : send_result::done);
            if (fails) request.texts.set(index, "not now");
            if (fails) returns_ = world_.returns_after_failure;
            if (!fails) world_.delivered[name_].push_back(name);
            if (fails && world_.fails_whole_sends) return status::retry;
            if (fails && keeps_order_) break;
        }
        return status::ok;
    }

private:
    world& world_;
    const std::string name_;
    const timers& clock_;
    const bool keeps_order_;
    int returns_ = 0;
};

// The configuration is the name of an output. Names that begin with "ordered" keep order.
struct named_endpoints final : endpoint_factory {
    explicit named_endpoints(world& state) : all(state) {}
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] result<promises> promise(std::string_view config, side which) const override {
        const std::uint32_t kind = all.is_source_in_process ? promises::emptied_at_stop : 0U;
        if (which == consumer_side) return promises{.flags = promises::acknowledges | kind, .dispositions = bit(disposition::ack)};
        return promises{.flags = config.starts_with("ordered") ? promises::ordered | promises::ordered_retry : 0U};
    }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context /*context*/, std::string /*config*/) override {
        auto created = std::make_unique<named_source>(all);
        source = created.get();
        co_return std::unique_ptr<consumer>{std::move(created)};
    }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context context, std::string config) override {
        co_return std::unique_ptr<publisher>{std::make_unique<named_output>(all, config, context.clock, config.starts_with("ordered"))};
    }

    world& all;
    named_source* source = nullptr;
};

class listed_store final : public waiting_store, public dead_letter_store {
public:
    explicit listed_store(world& state) : world_(state) {}
    [[nodiscard]] bool is_shared() const noexcept override { return world_.is_shared; }
    void cancel(call& /*request*/) override {}
    status bury(bury_call& request) override {
        for (const dead_letter& letter : request.letters) world_.dead.emplace_back(letter.what->payload.text(), *letter.note);
        return status::ok;
    }
    status add(add_waiting_call& request) override {
        if (world_.stored.size() + request.messages.size() > world_.capacity) {
            request.texts.set(whole_call, "it is full");
            return status::retry;
        }
        for (const waiting_message& added : request.messages) world_.stored.emplace_back(copy_of(added)).id = ++world_.last_id;
        return status::ok;
    }
    status take_due(take_due_call& request) override {
        request.is_empty = world_.stored.empty();
        std::set<std::uint64_t> seen;
        for (auto head = world_.stored.begin(); head != world_.stored.end(); ++head) {
            if ((head->key && !seen.insert(*head->key).second) || claimed_.contains(head->id)) continue;
            for (auto next = head; next != world_.stored.end(); ++next) {
                if (next != head && (!head->key || next->key != head->key)) continue;
                if (next->due_at > request.now || request.messages.size() == request.max_messages) break;
                claimed_.insert(next->id);
                request.messages.push_back(copy_of(*next));
            }
        }
        if (!std::exchange(world_.defers_take, false)) return status::ok;
        world_.complete_take = [&request] { request.done(request, status::ok); };
        return status::pending;
    }
    status finish(finish_waiting_call& request) override {
        for (const waiting_change& change : request.changes) {
            CHECK(claimed_.erase(change.id) == 1);
            const auto found = std::ranges::find(world_.stored, change.id, &waiting_message::id);
            if (change.what == waiting_change::kind::release) ++world_.released;
            if (change.what == waiting_change::kind::remove) world_.stored.erase(found);
            if (change.what == waiting_change::kind::reschedule)
                *found = {change.id, std::move(found->content), change.key, change.due_at, change.note, change.resume};
            if (change.key && !std::ranges::contains(world_.stored, change.key, &waiting_message::key))
                request.emptied_keys.push_back(*change.key);
        }
        return status::ok;
    }
    status load_keys(waiting_keys_call& request) override {
        for (const waiting_message& waiting : world_.stored)
            if (waiting.key) request.keys.push_back(*waiting.key);
        return status::ok;
    }

private:
    static waiting_message copy_of(const waiting_message& from) {
        return {from.id, owned_message{from.content.get()}, from.key, from.due_at, from.note, from.resume};
    }

    world& world_;
    std::set<std::int64_t> claimed_;
};

struct rig final : world, waiting_stores, dead_letter_stores, logger {
    // Three attempts, 20 and 40 seconds apart.
    static middleware_definition retry(const std::string& owner, int first_ms = 20'000) {
        const std::string backoff = R"("initial_interval":)" + std::to_string(first_ms);
        return {"retry", "{" + backoff + R"(,"max_interval":3600000,"jitter":0,"on_exhausted":"fail"})", owner + ".steps[0]", {}};
    }

    explicit rig(waiting_place place, const std::string& output = "out") {
        add_builtin(middlewares);
        endpoints.add("named", named);
        definition.name = "orders";
        definition.input = {"named", "", "input", {}, {}};
        definition.output = {"named", output, "output", {retry("output")}, {}};
        definition.waits_in = place;
        definition.empty_batch_delay = std::chrono::milliseconds{100};
    }
    ~rig() override { stop(); }

    void order_by_key() {
        definition.order_by = [](const message& subject) { return std::uint64_t{*subject.payload.data}; };
    }
    void start() {
        route_environment environment{endpoints, middlewares, *this, events.get_executor(), this};
        environment.waiting = this;
        environment.clocks = [this](mailbox& box) {
            auto created = std::make_unique<manual_timers>(box);
            created->advance_to(now_ns);
            clock = created.get();
            return created;
        };
        running = std::make_unique<route>(definition, environment);
        running->start({});
        poll();
    }
    void poll() {
        events.restart();
        events.poll();
    }
    void wait_s(std::uint64_t duration) {
        const std::uint64_t end = now_ns + duration * 1'000'000'000;
        for (poll(); now_ns != end || clock->next() <= end; poll()) {
            now_ns = std::clamp(clock->next(), now_ns, end);
            clock->advance_to(now_ns);
        }
    }
    void feed(const names& messages) {
        unread.insert(unread.end(), messages.begin(), messages.end());
        wait_s(1);
    }
    void stop() {
        if (!running) return;
        running->stop();
        poll();
        const route_snapshot end = running->snapshot();
        CHECK_MESSAGE((end.state == route_state::stopped || end.state == route_state::completed), end.cause);
        CHECK(end.totals.in_flight == 0);
        running.reset();
    }
    void restart() {
        stop();
        start();
    }
    [[nodiscard]] names stored_names() const {
        names all;
        for (const waiting_message& waiting : stored) all.emplace_back(waiting.content.get().payload.text());
        return all;
    }

    std::unique_ptr<waiting_store> open_waiting(const std::string& /*route*/, std::uint64_t /*max_bytes*/, mailbox& /*box*/,
                                                logger& /*log*/) override {
        return std::make_unique<listed_store>(*this);
    }
    std::unique_ptr<dead_letter_store> open(const std::string& /*route*/, std::uint64_t /*max_bytes*/, mailbox& /*box*/,
                                            logger& /*log*/) override {
        return std::make_unique<listed_store>(*this);
    }
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level /*level*/, std::string_view /*route*/, std::string_view /*endpoint*/,
               std::string_view /*text*/) noexcept override {}

    const std::shared_ptr<named_endpoints> named = std::make_shared<named_endpoints>(*this);
    CustomEndpointFactory endpoints;
    CustomMiddlewareFactory middlewares;
    route_definition definition;
    boost::asio::io_context events;
    std::uint64_t now_ns = 1'000'000'000;
    manual_timers* clock = nullptr;
    std::unique_ptr<route> running;
};

}  // namespace mqb::core::waiting_test
