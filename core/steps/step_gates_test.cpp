// Seeded runs of the gates around a step that splits, fails and answers late. The delivery count of a message is its number.
#include "core/errand.hpp"
#include "core/passing.hpp"
#include "core/stateful/holding_consumer.hpp"
#include "core/steps/step_adapter.hpp"
#include "core/steps/step_keys.hpp"

#include <doctest/doctest.h>

#include <list>
#include <random>

namespace mqb::core {

namespace {

constexpr unsigned message_count = 60;

struct gate_world final : logger {
    explicit gate_world(unsigned seed) : random(seed), policy(static_cast<step_error_policy>(seed % 3)) {
        middleware_definition step{"fake", "{}", "steps[0]", {}};
        step.on_error = policy;
        auto keys = std::make_shared<step_keys>(step, context);
        keys->condition = *expressions::compile("$text != 'bypass'", expressions::purpose::filter);
        keys->splits = true;
        context.keys = keys;
        context.links = &links;
        for (unsigned number = 0; number < message_count; ++number) {
            constexpr std::array<std::string_view, 5> kinds{"bypass", "bypass", "good", "good", "bad"};
            const std::string_view kind = kinds[below(kinds.size())];
            messages.push_back({{}, 0, number, 0, {reinterpret_cast<const std::uint8_t*>(kind.data()), kind.size()}, {}});
        }
    }
    log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level, std::string_view, std::string_view, std::string_view) noexcept override {}

    unsigned below(std::size_t limit) { return static_cast<unsigned>(random() % limit); }
    errand maybe_wait() {
        alarm_clock alarm{clock};
        if (below(2) == 0) co_await alarm.after(std::uint64_t{1} << below(30));
        co_return status::ok;
    }
    void run(const errand& work) {
        while (!work.has_ended()) {
            if (box.deliver_all()) continue;
            REQUIRE(clock.next() != UINT64_MAX);
            clock.advance_to(clock.next());
        }
    }

    static bool is_refused_later(unsigned number) { return number % 7 == 3; }
    [[nodiscard]] bool is_removed(unsigned number) const {
        return messages[number].payload.text() == "bad" && policy != step_error_policy::pass;
    }
    // The step gives a good message the ids 1 to `parts`.
    void check(unsigned parts) const {
        std::vector<std::pair<unsigned, unsigned>> expected;
        for (unsigned number = 0; number < message_count; ++number) {
            std::string fate = is_refused_later(number) ? "later" : "reply " + std::to_string(number);
            if (is_removed(number))
                fate = policy == step_error_policy::drop ? "discarded" : "own";
            else if (messages[number].payload.text() != "good")
                expected.emplace_back(number, 0);
            else
                for (unsigned part = 1; part <= parts; ++part) expected.emplace_back(number, part);
            REQUIRE(fates[number] == fate);
        }
        REQUIRE(arrivals == expected);
    }

    std::mt19937 random;
    const step_error_policy policy;
    mailbox box;
    manual_timers clock{box};
    chain_links links;
    instance_context context{box, clock, *this, "r", "steps[0]", "", ""};
    std::vector<message> messages;
    std::vector<std::pair<unsigned, unsigned>> arrivals;
    std::array<std::string, message_count> fates;
};

struct random_source final : passing_consumer {
    explicit random_source(gate_world& in) : passing_consumer(static_cast<consumer&>(*this)), world(in) {}
    status receive(receive_call& request) override { return read(request).start_for(request); }
    errand read(receive_call& request) {
        co_await world.maybe_wait();
        const unsigned count = std::min(1 + world.below(12), message_count - next);
        if (count == 0) co_return status::end;
        request.messages = std::span<const message>{world.messages}.subspan(next, count);
        request.batch = &world.messages[next];
        next += count;
        ++open_batches;
        co_return status::ok;
    }
    status settle(settle_call& request) override {
        for (std::uint32_t index = 0; index < request.entries.count; ++index) {
            const settle_entry& entry = request.entries[index];
            std::string& fate = world.fates.at(static_cast<message*>(request.batch)->delivery_count + entry.index);
            fate += entry.reply ? "reply " + std::to_string(entry.reply->delivery_count) : std::string{std::string_view{entry.reason}};
        }
        return status::ok;
    }
    void free_batch(void*) override { --open_batches; }
    void cancel(call&) override {}

    gate_world& world;
    unsigned next = 0;
    int open_batches = 0;
};

// Returns the two parts of a message in separate batches. The second one settles it.
struct splitting_step final : holding_consumer {
    splitting_step(consumer& inner, gate_world& in) : holding_consumer(inner, in.context, "fake", {}), world(in) {}
    struct part_batch : given_batch {
        taken_message whole;
    };
    errand fill(receive_call& request) override {
        for (;;) {
            co_await world.maybe_wait();
            if (reading_.is_requested) co_return status::cancelled;
            if (!source || next == 2 * source->messages.count) {
                source.reset();
                next = 0;
                const status answer = co_await take(request, source);
                if (!source) co_return answer;
            }
            auto batch = std::make_unique<part_batch>();
            batch->whole = {source, next / 2};
            batch->messages.emplace_back(batch->whole.get()).id[0] = static_cast<std::uint8_t>(1 + next % 2);
            ++next;
            if (batch->whole.get().payload.text() == "good") co_return give(request, std::move(batch));
            ++next;
            settlements failure;
            failure.add(source, batch->whole.index, disposition::reject, "own");
            pass_on(std::move(failure));
        }
    }
    void settled(given_batch& batch, std::span<const settle_entry> entries) override {
        const taken_message& whole = static_cast<part_batch&>(batch).whole;
        settlements result;
        if (batch.messages[0].id[0] == 2) result.add(whole.in, whole.index, entries[0]);
        pass_on(std::move(result));
    }

    gate_world& world;
    taken_ptr source;
    std::uint32_t next = 0;
};

errand receive_all(gate_world& world, consumer& gate) {
    for (status answer = status::ok; answer != status::end;) {
        errand_call<receive_call> request;
        request.max_messages = 1 + world.below(10);
        cancellation stop{world.below(8) == 0, {}};
        answer = co_await request.started(gate.receive(request)).ended(gate, stop);
        if (!request.batch) continue;
        CHECK(request.messages.count <= request.max_messages);
        const auto batch = std::make_shared<taken_batch>(gate, request);
        settlements entries;
        for (std::uint32_t index = 0; index < request.messages.count; ++index) {
            const message& arrived = request.messages[index];
            world.arrivals.emplace_back(arrived.delivery_count, arrived.id[0]);
            if (gate_world::is_refused_later(arrived.delivery_count))
                entries.add(batch, index, disposition::reject, "later");
            else
                entries.add(batch, index, {0, disposition::reply, 0, &arrived, {}});
        }
        errand settling = settlements::pass_on(std::move(entries));
        co_await settling;
    }
    co_return status::ok;
}

// Keeps ordered_retry: after a temporary failure, it takes nothing until that send has completed.
struct random_sink final : passing_publisher {
    explicit random_sink(gate_world& in) : passing_publisher(static_cast<publisher&>(*this)), world(in) {}
    status send(send_call& request) override { return write(request).start_for(request); }
    errand write(send_call& request) {
        CHECK((pending == 0 || world.context.inner.flags != 0));
        const bool was_blocked = is_blocked;
        for (std::uint32_t index = 0; index < request.messages.count && !is_blocked; ++index) {
            const message& arrived = request.messages[index];
            is_blocked = world.context.inner.has(promises::ordered_retry) && world.below(15) == 0;
            request.outcomes[index].set(send_result::again);
            if (is_blocked) break;
            world.arrivals.emplace_back(arrived.delivery_count, arrived.id[0]);
            const bool refuses = gate_world::is_refused_later(arrived.delivery_count);
            request.outcomes[index].set(refuses ? send_result::refused : send_result::done);
            if (refuses)
                request.texts.set(index, "later");
            else
                request.answer(request, index, arrived);
        }
        const bool blocks = is_blocked && !was_blocked;
        ++pending;
        co_await world.maybe_wait();
        --pending;
        if (blocks) is_blocked = false;
        co_return status::ok;
    }
    void cancel(call&) override {}

    gate_world& world;
    int pending = 0;
    bool is_blocked = false;
};

// Sends each message alone, after the one before it has completed.
struct slow_step final : passing_publisher {
    slow_step(publisher& inner, gate_world& in) : passing_publisher(inner), world(in) {}
    struct part_send : errand_call<send_call> {
        send_call* whole = nullptr;
        std::uint32_t index = 0;
    };
    static void on_response(send_call& self, std::uint32_t, const message& response) {
        const auto& part = static_cast<part_send&>(self);
        part.whole->answer(*part.whole, part.index, response);
    }
    status send(send_call& request) override { return forward(request).start_for(request); }
    errand forward(send_call& request) {
        for (std::uint32_t index = 0; index < request.messages.count; ++index) {
            co_await world.maybe_wait();
            message changed = request.messages[index];
            changed.id[0] = 1;
            if (changed.payload.text() == "bad") {
                request.outcomes[index].set(send_result::refused);
                request.texts.set(index, "own");
                continue;
            }
            part_send part;
            part.whole = &request;
            part.index = index;
            part.messages = std::span<const message>{&changed, 1};
            part.outcomes = request.outcomes.part(index, 1);
            part.answer = on_response;
            co_await part.started(inner_.send(part)).ended();
            request.texts.set(index, part.texts.best(0));
            if (part.outcomes[0].sent() == send_result::again || part.outcomes[0].sent() == send_result::unsent) break;
        }
        co_await world.maybe_wait();
        co_return status::ok;
    }
    void cancel(call&) override {}

    gate_world& world;
};

struct recorded_send : errand_call<send_call> {
    recorded_send(gate_world& in, std::span<const message> batch) : world(in), results(batch.size()) {
        messages = batch;
        outcomes = std::span<outcome>{results};
        answer = [](send_call& self, std::uint32_t index, const message& response) {
            static_cast<recorded_send&>(self).fate_of(index) += "reply " + std::to_string(response.delivery_count);
        };
    }
    std::string& fate_of(std::uint32_t index) { return world.fates.at(messages[index].delivery_count); }
    void record() {
        for (std::uint32_t index = 0; index < messages.count; ++index) {
            if (results[index].sent() == send_result::refused) fate_of(index) += texts.best(index);
            if (results[index].sent() == send_result::done && !results[index].delivered()) fate_of(index) += "discarded";
        }
    }

    gate_world& world;
    std::vector<outcome> results;
};

errand send_all(gate_world& world, publisher& gate) {
    const std::size_t window = world.context.inner.flags == 0 ? 1 : 3;
    for (std::vector<message> rest = world.messages; !rest.empty();) {
        std::list<recorded_send> sends;
        for (std::span<const message> unsent{rest}; !unsent.empty() && sends.size() < window;) {
            recorded_send& request = sends.emplace_back(world, unsent.first(std::min<std::size_t>(1 + world.below(12), unsent.size())));
            unsent = unsent.subspan(request.messages.count);
            const status answer = gate.send(request);
            request.started(answer);
            if (answer != status::pending) break;
        }
        for (recorded_send& request : sends) {
            cancellation stop{world.context.inner.has(promises::ordered_retry) && world.below(8) == 0, {}};
            co_await request.ended(gate, stop);
            request.record();
        }
        std::erase_if(rest, [&](const message& subject) { return !world.fates.at(subject.delivery_count).empty(); });
    }
    co_return status::ok;
}

// Asks again until it gets messages.
struct polling_step final : passing_consumer {
    using passing_consumer::passing_consumer;
    status receive(receive_call& request) override {
        for (int attempt = 0; attempt < 1000; ++attempt)
            if (const status answer = inner_.receive(request); answer != status::ok || request.batch) return answer;
        return status::end;
    }
};

errand expect_refusal(consumer& gate) {
    for (;;) {
        errand_call<receive_call> request;
        request.max_messages = message_count;
        const status answer = co_await request.started(gate.receive(request)).ended();
        if (request.batch) gate.free_batch(request.batch);
        if (answer == status::ok) continue;
        CHECK(answer == status::rejected);
        CHECK(request.texts.best(whole_call).starts_with(R"(fake: cannot take "when")"));
        co_return answer;
    }
}

}  // namespace

TEST_CASE("an input step with keys fails if it never returns without messages") {
    gate_world world{0};
    random_source source{world};
    const auto adapters = input_gate_adapters(source, world.context);
    polling_step step{*adapters.inner};
    const auto gate = adapters.make_outer(step);
    world.run(expect_refusal(*gate));
}

TEST_CASE("an input step with keys loses, repeats and reorders nothing") {
    for (unsigned seed = 0; seed < 300; ++seed) {
        CAPTURE(seed);
        gate_world world{seed};
        random_source source{world};
        const auto adapters = input_gate_adapters(source, world.context);
        splitting_step step{*adapters.inner, world};
        const auto gate = adapters.make_outer(step);
        world.run(receive_all(world, *gate));
        world.check(2);
        CHECK(source.open_batches == 0);
    }
}

TEST_CASE("an output step with keys loses, repeats and reorders nothing") {
    for (unsigned seed = 0; seed < 900; ++seed) {
        CAPTURE(seed);
        gate_world world{seed};
        constexpr std::array<std::uint32_t, 3> outputs{0, promises::concurrent, promises::ordered_retry};
        world.context.inner.flags = outputs[world.below(outputs.size())];
        random_sink sink{world};
        const auto adapters = output_gate_adapters(sink, world.context, world.below(4) != 0);
        slow_step step{*adapters.inner, world};
        const auto gate = adapters.make_outer(step);
        world.run(send_all(world, *gate));
        world.check(1);
    }
}

}  // namespace mqb::core
