// Tests stall_watch and message_skipper, and through them front_finder, output_inquiry and the ledger's share in a skip.
#include "core/route/stalls/message_skipper.hpp"

#include "core/ledger/ledger_policy_test.hpp"
#include "core/passing.hpp"
#include "core/route/route_parts_test.hpp"
#include "core/text/lenient_json.hpp"

using namespace mqb::core;

namespace {

// Delivers every message but "x". With `keeps_order`, it leaves those behind "x" unsent.
struct fussy_output final : publisher {
    enum class reaction : std::uint8_t { fail, leave_unsent, throttle, lose_connection, stay_silent, accept };

    status connect(call& request) override {
        if (!is_reachable) request.texts.set(whole_call, "refused");
        return is_reachable ? status::ok : status::disconnected;
    }
    status send(send_call& request) override {
        const std::string letters = letters_in(request.messages);
        const bool has_culprit = letters.find('x') != std::string::npos && to_culprit != reaction::accept;
        if (has_culprit && to_culprit == reaction::stay_silent) return silent = &request, status::pending;
        if (!is_reachable || loses_all || (has_culprit && to_culprit == reaction::lose_connection)) {
            request.texts.set(whole_call, "closed");
            return status::disconnected;
        }
        for (std::uint32_t k = 0; k < letters.size(); ++k) {
            const bool fails = has_culprit && letters[k] == 'x';
            request.outcomes[k].set(fails ? send_result::again : send_result::done);
            if (!fails) delivered += letters[k];
            if (fails) request.texts.set(k, "no x");
            if (fails && to_culprit == reaction::leave_unsent) request.outcomes[k].set(send_result::unsent);
            if (fails && to_culprit == reaction::throttle) request.outcomes[k].number = 1;
            if (fails && keeps_order) break;
        }
        return status::ok;
    }
    status control(control_call& request) override {
        if (request.id == "tables") table_requests.push_back(request.request);
        request.answer = request.id == "stall" ? own_report : "{}";
        return request.id == "tables" ? tables_answer : status::ok;
    }
    void cancel(call& request) override {
        if (&request == silent) is_cancelled = true;
    }
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

    void complete_cancelled() {
        if (!std::exchange(is_cancelled, false)) return;
        send_call& request = *std::exchange(silent, nullptr);
        for (std::uint32_t k = 0; k < request.outcomes.count; ++k) request.outcomes[k].set(send_result::uncertain);
        request.done(request, status::cancelled);
    }
    static std::string letters_in(const message_list& messages) {
        std::string letters;
        for (std::uint32_t k = 0; k < messages.count; ++k) letters += messages[k].payload.text();
        return letters;
    }

    reaction to_culprit = reaction::fail;
    bool keeps_order = false;
    bool is_reachable = true;
    bool loses_all = false;
    bool is_cancelled = false;
    send_call* silent = nullptr;
    std::string delivered;
    std::string own_report = "{}";
    lines table_requests;
    status tables_answer = status::ok;
};

// Only its schema is used, which makes it a mirror.
struct mirror_factory final : endpoint_factory {
    [[nodiscard]] std::uint32_t sides() const noexcept override { return publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return R"({"properties": {"repair": {}}})"; }
    [[nodiscard]] result<promises> promise(std::string_view /*config*/, side /*which*/) const override { return promises{}; }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context, std::string) override { co_return nullptr; }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context, std::string) override { co_return nullptr; }
};

route_definition route_with_dead_letters(bool is_ordered) {
    route_definition route = plain_route();
    route.keep_order = is_ordered;
    route.dead_letters.endpoint = endpoint_definition{"file", "{}", "dead_letters", {}, {}};
    return route;
}

// The message path of a route, with the main loop of running_route.
struct stall_rig final : parts_rig, failure_listener, event_sink {
    explicit stall_rig(route_definition route) : parts_rig(std::move(route)) {
        leaf.keeps_order = context.definition.keep_order;
        store.at_once = status::ok;
        context.links.on_inner_retry = std::bind_front(&inner_retries::add, &context.retries_inside);
        link.report_losses_to(context.links, /*may_divide_sends=*/leaf.keeps_order);
        link.listen(this);
        REQUIRE(link.connect(connecting) == status::ok);
        flushes.add_target(link);
        input.book->set_policy(
            {.route = "orders", .input = "input", .max_deliveries = context.definition.max_deliveries, .store = &store, .listener = this});
        health.note_startup_ended(true);
        context.requests.open();
    }
    void on_skipped(std::string_view problem) override { skipper.on_skipped(problem); }
    void on_state(bool is_connected, std::string_view cause) override {
        if (is_connected) return health.note_reconnected();
        health.note_disconnected(cause);
    }

    void run_seconds(std::uint64_t seconds) {
        for (std::uint64_t step = 0; step < seconds * 20 && !context.shutdown.has_failed(); ++step) {
            wait_ms(50);
            for (int turn = 0; turn < 4; ++turn) {
                leaf.complete_cancelled();
                if (!std::exchange(source.cancelled, {}).empty() && source.waiting != nullptr) source.come("!cancelled");
                context.box.deliver_all();
                context.requests.serve(*input.book);
                skipper.update();
                reader.read();
                sender.send_ready();
                watch.update();
            }
        }
    }
    route_stall stall_at(const std::string& letters, std::uint64_t seconds = 12) {
        if (source.waiting != nullptr)
            source.come(letters);
        else
            source.script = {letters};
        run_seconds(seconds);
        REQUIRE(snapshot().stall);
        return *snapshot().stall;
    }
    // The result is the skipped message's payload in hex, or the refusal. Empty: there is no response yet.
    const std::string& skip(const std::string& id) {
        skip_result.clear();
        context.requests.control_input(std::string{skip_control}, R"({"id":")" + id + "\"}", [this](const control_outcome& outcome) {
            skip_result = outcome.answer == status::ok ? lenient::text(lenient::parse(outcome.text), "payload") : outcome.text;
        });
        run_seconds(6);
        return skip_result;
    }
    [[nodiscard]] std::ptrdiff_t stall_lines() const {
        return std::ranges::count_if(log.texts, [](const std::string& text) { return text.starts_with("stalled for"); });
    }
    [[nodiscard]] bool has_acked_culprit() const {
        return std::ranges::any_of(source.settled, [](const std::string& line) {
            return line.find('x') != std::string::npos && line.find("xn") == std::string::npos;
        });
    }

    hand_source& source = make_input();
    hand_store store;
    std::unique_ptr<fussy_output> owned_leaf = std::make_unique<fussy_output>();
    fussy_output& leaf = *owned_leaf;
    awaited_call<call> connecting;
    reconnecting_publisher link{std::move(owned_leaf), context.box, clock, 1'000'000'000, context.definition.keep_order};
    const std::vector<position_exchange::destination> destinations{{&context.definition.output, &link}};
    const send_plan plan = plan_sends(context.definition, input.leaf, input.leaf, promising(0));
    route_tasks tasks{context, health};
    dispatch_queue queue{context.definition, plan, *input.book, {&link}};
    flusher flushes{context, "output"};
    route_reader reader{context, health, tasks, queue, input, *input.book};
    flight_sender sender{context, health, plan, queue, flushes, input, *input.book, nullptr};
    stall_watch watch{context, health, plan, queue, reader, input, destinations};
    message_skipper skipper{context, health, tasks, watch, reader, sender, input};
    std::string skip_result;
};

using output_reaction = fussy_output::reaction;
constexpr std::string_view culprit_in_hex = "78";

bool both_orders() {
    bool is_ordered = false;
    SUBCASE("the ledger presents it again") {}
    SUBCASE("it is retried in place") { is_ordered = true; }
    return is_ordered;
}

route_definition drain_route(bool is_ordered) {
    route_definition route = route_with_dead_letters(is_ordered);
    route.drain = true;
    return route;
}

}  // namespace

TEST_CASE("a message that keeps failing is named after ten seconds, logged once a minute, and forgotten when it gets through") {
    stall_rig rig{route_with_dead_letters(both_orders())};
    rig.source.script = {"axb"};
    rig.run_seconds(10);
    CHECK_FALSE(rig.snapshot().stall);
    rig.run_seconds(2);
    REQUIRE(rig.snapshot().stall);
    const route_stall stall = *rig.snapshot().stall;
    CHECK(stall.waits_for == wait_reason::message);
    CHECK(stall.error == "output: no x");
    CHECK(stall.message_size == 1);
    CHECK(stall.remedy.find("`mqbridge skip orders " + stall.message_id + '`') != std::string::npos);
    CHECK(rig.stall_lines() == 1);
    rig.run_seconds(120);
    CHECK(rig.stall_lines() == 3);
    CHECK(rig.snapshot().stall->since == stall.since);
    rig.leaf.to_culprit = output_reaction::accept;
    rig.run_seconds(7);
    CHECK_FALSE(rig.snapshot().stall);
    CHECK(rig.watch.is_at_rest());
}

TEST_CASE("a drain fails after five minutes of one message's own failure, and leaves it unacknowledged") {
    stall_rig rig{drain_route(both_orders())};
    const route_stall stall = rig.stall_at("axb", 299);
    CHECK_FALSE(rig.context.shutdown.has_failed());
    rig.run_seconds(15);
    CHECK(rig.context.shutdown.has_failed());
    CHECK(rig.snapshot().cause.find(stall.message_id) != std::string::npos);
    CHECK_FALSE(rig.has_acked_culprit());
    CHECK(rig.store.texts.empty());
}

TEST_CASE("a drain fails at its last messages if they use no attempts, but waits with a backlog") {
    route_definition route = drain_route(true);
    route.max_deliveries = 3;
    stall_rig rig{route};
    rig.leaf.to_culprit = output_reaction::leave_unsent;
    bool has_backlog = true;
    SUBCASE("the last message") { rig.source.script = {"ax", "!end"}, has_backlog = false; }
    SUBCASE("a backlog in the route") { rig.source.script = {"xabcdefghi", "!end"}; }
    SUBCASE("a backlog in the source") { rig.source.script = {"x"}; }
    rig.run_seconds(299);
    REQUIRE(rig.snapshot().stall);
    CHECK(rig.snapshot().stall->waits_for == wait_reason::output);
    CHECK_FALSE(rig.context.shutdown.has_failed());
    rig.run_seconds(60);
    CHECK(rig.context.shutdown.has_failed() == !has_backlog);
    CHECK_FALSE(rig.has_acked_culprit());
}

TEST_CASE("a drain keeps waiting for anything but a message's own failure") {
    route_definition route = drain_route(true);
    SUBCASE("or if max_deliveries will end it") {
        route.max_deliveries = 1000;
        stall_rig rig{route};
        rig.stall_at("x", 400);
        CHECK_FALSE(rig.context.shutdown.has_failed());
        return;
    }
    stall_rig rig{route};
    wait_reason expected = wait_reason::connection;
    SUBCASE("lost connections") { rig.leaf.to_culprit = output_reaction::lose_connection; }
    SUBCASE("an outage") { rig.leaf.is_reachable = false; }
    SUBCASE("throttling") { rig.leaf.to_culprit = output_reaction::throttle, expected = wait_reason::throttling; }
    SUBCASE("a silent output") { rig.leaf.to_culprit = output_reaction::stay_silent, expected = wait_reason::response; }
    SUBCASE("a full destination") { rig.leaf.own_report = R"({"waits_for":"space"})", expected = wait_reason::space; }
    CHECK(rig.stall_at("x", 400).waits_for == expected);
    CHECK_FALSE(rig.context.shutdown.has_failed());
}

TEST_CASE("a replay fails at a message that keeps losing the connection, but waits in an outage") {
    route_definition route = drain_route(true);
    route.replayed_route = "orders";
    stall_rig rig{route};
    rig.leaf.to_culprit = output_reaction::lose_connection;
    rig.leaf.is_reachable = false;
    const route_stall stall = rig.stall_at("x", 100);
    rig.leaf.is_reachable = true;
    rig.run_seconds(25);
    CHECK_FALSE(rig.context.shutdown.has_failed());
    rig.run_seconds(10);
    CHECK(rig.context.shutdown.has_failed());
    CHECK(rig.snapshot().cause.find(stall.message_id) != std::string::npos);
    CHECK_FALSE(rig.has_acked_culprit());
}

TEST_CASE("a stall lasts when its unanswered send times out and is repeated") {
    stall_rig rig{route_with_dead_letters(both_orders())};
    rig.leaf.to_culprit = output_reaction::stay_silent;
    const route_stall stall = rig.stall_at("x", 30);
    rig.leaf.is_cancelled = true;
    rig.run_seconds(5);
    REQUIRE(rig.snapshot().stall);
    CHECK(rig.snapshot().stall->since == stall.since);
}

TEST_CASE("a skipped message is acknowledged only when its dead letter is stored, and the others are delivered once") {
    stall_rig rig{route_with_dead_letters(both_orders())};
    const route_stall stall = rig.stall_at("axb");
    rig.store.at_once = status::pending;
    CHECK(rig.skip(stall.message_id).empty());
    REQUIRE(rig.store.texts.size() == 1);
    CHECK(rig.store.texts[0].starts_with("orders skipped output no x"));
    CHECK_FALSE(rig.has_acked_culprit());
    rig.store.answer(0, status::ok);
    rig.run_seconds(1);
    CHECK(rig.skip_result == culprit_in_hex);
    CHECK(rig.has_acked_culprit());
    CHECK(rig.leaf.delivered == "ab");
    CHECK(rig.source.freed == lines{"axb"});
    CHECK_FALSE(rig.snapshot().stall);
}

TEST_CASE("a message whose dead letter cannot be stored stays unacknowledged") {
    stall_rig rig{route_with_dead_letters(both_orders())};
    const route_stall stall = rig.stall_at("axb");
    rig.store.at_once = status::retry;
    CHECK(rig.skip(stall.message_id) == "the message stays unacknowledged, because the dead letters cannot be written: no space");
    CHECK_FALSE(rig.has_acked_culprit());
}

TEST_CASE("the message that loses the connection is located in its send, which keeps its order") {
    route_definition route = route_with_dead_letters(true);
    route.max_deliveries = 1;  // the others must use no attempt
    stall_rig rig{route};
    rig.leaf.to_culprit = output_reaction::lose_connection;
    const route_stall stall = rig.stall_at("abcdxefg", 20);
    CHECK(stall.waits_for == wait_reason::connection);
    CHECK(rig.leaf.delivered == "abcd");
    CHECK(rig.skip(stall.message_id) == culprit_in_hex);
    CHECK(rig.leaf.delivered == "abcdefg");
    CHECK(rig.store.texts.size() == 1);
}

TEST_CASE("the message that loses the connection is named soon after an outage in which the first one did so too") {
    stall_rig rig{route_with_dead_letters(true)};
    rig.leaf.to_culprit = output_reaction::lose_connection;
    rig.leaf.loses_all = true;
    const route_stall outage = rig.stall_at("abcdxefg", 20);
    rig.leaf.loses_all = false;
    rig.run_seconds(10);
    CHECK(rig.leaf.delivered == "abcd");
    REQUIRE(rig.snapshot().stall);
    CHECK(rig.snapshot().stall->since == outage.since);
    CHECK(rig.skip(rig.snapshot().stall->message_id) == culprit_in_hex);
}

TEST_CASE("a send that never completes is cancelled for a skip, and its other messages use no attempt") {
    route_definition route = route_with_dead_letters(both_orders());
    route.max_deliveries = 1;
    stall_rig rig{route};
    rig.leaf.to_culprit = output_reaction::stay_silent;
    const route_stall stall = rig.stall_at("xab", 25);
    CHECK(stall.waits_for == wait_reason::response);
    CHECK(rig.skip(stall.message_id) == culprit_in_hex);
    CHECK(rig.leaf.delivered == "ab");
    CHECK(rig.store.texts.size() == 1);
}

TEST_CASE("a skip changes nothing without the id of the message in front") {
    stall_rig rig{route_with_dead_letters(both_orders())};
    CHECK(rig.skip("").starts_with("no message blocks the route"));
    const route_stall stall = rig.stall_at("axb");
    CHECK(rig.skip("") == culprit_in_hex);
    CHECK(rig.skip("0194f3c2-7a10-7000-8a5e-3b1c9d2e4f60").ends_with("another id: " + stall.message_id));
    CHECK(rig.store.texts.empty());
    CHECK(rig.snapshot().stall);
}

TEST_CASE("a skip is refused with its reason") {
    route_definition route = route_with_dead_letters(true);
    std::string reason = "connecting fails";
    bool is_reachable = true;
    SUBCASE("in an outage") { is_reachable = false; }
    SUBCASE("with on_error: stop") { route.on_error = error_policy::stop, reason = "on_error: stop"; }
    SUBCASE("without dead letters") { route.dead_letters.endpoint.reset(), reason = "keeps no dead letters"; }
    SUBCASE("while a commit is uncertain") { route.requires_exactly_once = true, reason = "uncertain whether"; }
    stall_rig rig{route};
    rig.leaf.is_reachable = is_reachable;
    if (route.requires_exactly_once) rig.leaf.to_culprit = output_reaction::stay_silent;
    const route_stall stall = rig.stall_at("x", 25);
    CHECK_FALSE(stall.can_skip);
    CHECK(rig.skip(stall.message_id).find(reason) != std::string::npos);
    CHECK(rig.store.texts.empty());
    CHECK_FALSE(rig.has_acked_culprit());
}

TEST_CASE("a message is skipped only after a mirror has confirmed that it knows") {
    stall_rig rig{route_with_dead_letters(true)};
    rig.endpoints.add("sink", std::make_shared<mirror_factory>());
    rig.tasks.positions().add_output(rig.context.definition.output, rig.context.definition.output, rig.link, false);
    reconnecting_consumer input_link{std::make_unique<passing_consumer>(rig.source), rig.context.box, rig.clock, 1};
    rig.spawn(rig.tasks.start(input_link, {}, rig.link));
    const route_stall stall = rig.stall_at("axb");
    rig.leaf.tables_answer = status::retry;
    CHECK(rig.skip(stall.message_id).empty());
    CHECK(rig.leaf.table_requests.back().find(R"("skipped":)") != std::string::npos);
    CHECK(rig.store.texts.empty());
    SUBCASE("it confirms") {
        rig.leaf.tables_answer = status::ok;
        rig.run_seconds(2);
        CHECK(rig.skip_result == culprit_in_hex);
    }
    SUBCASE("it does not") {
        rig.run_seconds(15);
        CHECK(rig.skip_result.starts_with("nothing was skipped"));
        CHECK(rig.store.texts.empty());
        rig.leaf.to_culprit = output_reaction::accept;
        rig.run_seconds(6);
        CHECK(rig.leaf.delivered == "axb");
    }
    rig.tasks.wind_down();
    rig.run_seconds(1);
}
