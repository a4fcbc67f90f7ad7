#include "embedding/bridge.hpp"

#include "embedding/opened_test.hpp"
#include "embedding/own_types_test.hpp"
#include "host/state/waiting_transfer.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace mqb::embedding::own {
const char* const memory_plugin = MQB_MEMORY;
const char* const file_plugin = MQB_FILE;
}  // namespace mqb::embedding::own

using namespace mqb;
using namespace mqb::embedding;
using own::alone;
using own::long_enough;
using own::opened;
using own::scratch;
using own::with_plugins;

namespace {

std::string text_of(const std::filesystem::path& file) {
    std::ifstream in{file, std::ios::binary};
    return {std::istreambuf_iterator<char>{in}, {}};
}

deployment deployed(bridge& in, const route& what) {
    auto made = in.deploy(what);
    REQUIRE_MESSAGE(made.has_value(), (made ? std::string{} : made.error().text));
    return std::move(*made);
}

std::string why_not(bridge& in, const route& what) {
    const auto made = in.deploy(what);
    return made ? "deployed" : made.error().text;
}

template <class Condition>
bool comes(Condition condition) {
    const auto end = std::chrono::steady_clock::now() + long_enough;
    while (!condition() && std::chrono::steady_clock::now() < end) std::this_thread::yield();
    return condition();
}

endpoint texts(const std::string& body, int count) {
    return endpoint{"static", R"({"body": ")" + body + R"(", "count": )" + std::to_string(count) + '}'};
}

}  // namespace

TEST_CASE("a route runs without any plugin, into an endpoint of the application") {
    bridge b = opened(alone());
    const auto shelf = std::make_shared<own::shelf>();
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
    const auto end = b.run(route{"orders"}.input(texts("x", 1000)).output(endpoint{"shelf", R"({"board": 2})"}));
    REQUIRE(end.has_value());
    CHECK(end->state == core::route_state::completed);
    CHECK(end->totals.received == 1000);
    CHECK(end->totals.delivered == 1000);
    CHECK(end->totals.is_exact());
    CHECK(shelf->texts() == std::vector<std::string>(1000, "x"));
    CHECK(b.names().empty());
}

TEST_CASE("plugins that are named by their files carry messages from a file through a channel to a file") {
    const scratch dir;
    std::string lines;
    for (int i = 0; i < 2000; ++i) lines += "line " + std::to_string(i) + '\n';
    std::ofstream{dir / "in.txt", std::ios::binary} << lines;
    const auto path = [&](const char* name) { return R"({"path": ")" + (dir / name).string() + "\"}"; };
    bridge_options options = with_plugins();
    options.state_dir = dir / "state";
    bridge b = opened(options);
    deployment reading = deployed(
        b, route{"reading"}.input(endpoint{"memory", R"({"topic": "embedding_lines"})"}).output(endpoint{"file", path("out.txt")}));
    const auto end = b.run(route{"writing"}
                               .input(endpoint{"file", path("in.txt")})
                               .output(endpoint{"memory", R"({"topic": "embedding_lines"})"})
                               .set("exit_on_empty", true));
    REQUIRE(end.has_value());
    CHECK(end->totals.delivered == 2000);
    REQUIRE(comes([&] { return reading.snapshot().totals.delivered == 2000; }));
    CHECK(reading.state() == core::route_state::running);
    reading.stop();
    CHECK(reading.join().state == core::route_state::stopped);
    CHECK(text_of(dir / "out.txt") == lines);
}

TEST_CASE("a route in code is checked like a file, and everything that is wrong is told at once, with the paths of its keys") {
    bridge b = opened(with_plugins());
    const std::string why = why_not(b, route{"orders"}
                                           .input(endpoint{"memory", R"({"topc": "a", "capacity": "many"})"})
                                           .output(endpoint{"shelve"}.step(middleware{"retri"}))
                                           .set("concurency", 2)
                                           .set("batch_size", 0));
    CAPTURE(why);
    for (const char* part : {"orders.input.memory.topc: ", "orders.input.memory.topic: ", "orders.input.memory.capacity: ",
                             "no plugin offers the endpoint \"shelve\"", "no plugin offers the middleware \"retri\"",
                             "orders.concurency: ", "orders.batch_size: "})
        CHECK(why.find(part) != std::string::npos);
    CHECK(why.find("route.json") == std::string::npos);
    CHECK(b.names().empty());
    CHECK(why_not(b, route{"orders"}.input(endpoint{"static", "{"})).starts_with("orders.input.static: the options are not JSON"));
    CHECK(b.check(route{"orders"}.input(texts("x", 1)).output(endpoint{"null"})).has_value());
    CHECK(b.check(route{"orders"}.input(texts("x", 1))).error().text.contains("orders.output"));
    CHECK(b.check(route{"orders"}).error().text.find("orders.input") != std::string::npos);
}

TEST_CASE("a name that is built in, added before, or a plugin's is refused to the application") {
    bridge b = opened(with_plugins());
    const auto factory = std::make_shared<own::shelf_factory>(std::make_shared<own::shelf>());
    const auto plugin = b.add_endpoint("memory", factory);
    REQUIRE_FALSE(plugin.has_value());
    CHECK(plugin.error().text == "the endpoint \"memory\" is already provided by the plugin " MQB_MEMORY ": use another name");
    CHECK(b.add_endpoint("null", factory).error().text == "the endpoint \"null\" is already registered: use another name");
    CHECK(b.add_endpoint("shelf", factory).has_value());
    CHECK(b.add_endpoint("shelf", factory).error().text == "the endpoint \"shelf\" is already registered: use another name");
    CHECK(b.add_endpoint("", factory).has_error());
    CHECK(b.add_endpoint("other", nullptr).error().text == "the endpoint \"other\": has no factory");
    CHECK(b.add_handler("twice", std::make_shared<own::twice_factory>()).has_value());
    CHECK(b.add_handler("twice", std::make_shared<own::twice_factory>()).has_error());
}

TEST_CASE("a name runs once, is asked about, paused, resumed and stopped by name, and is free again") {
    bridge b = opened(alone());
    const auto shelf = std::make_shared<own::shelf>();
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
    const route endless = route{"orders"}.input(endpoint{"static", R"("x")"}).output(endpoint{"shelf"}).set("batch_size", 1);
    deployment first = deployed(b, endless);
    REQUIRE(shelf->wait_for(3));
    CHECK(why_not(b, endless) == "\"orders\" is already running: use another name, or stop it first");
    CHECK(b.names() == std::vector<std::string>{"orders"});
    CHECK(b.pause("orders"));
    REQUIRE(comes([&] { return b.snapshot("orders")->is_quiet; }));
    CHECK(first.state() == core::route_state::paused);
    const std::size_t so_far = shelf->texts().size();
    CHECK(b.resume("orders"));
    REQUIRE(shelf->wait_for(so_far + 3));
    CHECK_FALSE(first.join_for(std::chrono::milliseconds{1}).has_value());
    CHECK(b.stop("orders"));
    const auto end = first.join_for(long_enough);
    REQUIRE(end.has_value());
    CHECK(end->state == core::route_state::stopped);
    CHECK(end->totals.is_exact());
    CHECK(end->totals.in_flight == 0);
    CHECK(end->totals.delivered == shelf->texts().size());
    CHECK(b.snapshot("orders")->state == core::route_state::stopped);
    first.stop();  // once more changes nothing
    first.pause();
    CHECK(first.state() == core::route_state::stopped);
    deployment second = deployed(b, endless);
    CHECK_FALSE(second.has_ended());
    CHECK_FALSE(b.stop("order"));
    CHECK_FALSE(b.snapshot("order").has_value());
}

TEST_CASE("a handle that goes stops its route, one that lets go leaves it to the bridge") {
    const auto shelf = std::make_shared<own::shelf>();
    {
        bridge b = opened(alone());
        REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
        { const deployment gone = deployed(b, route{"gone"}.input(endpoint{"static", R"("gone")"}).output(endpoint{"shelf"})); }
        CHECK(b.names().empty());
        deployment held = deployed(b, route{"stays"}.input(endpoint{"static", R"("stays")"}).output(endpoint{"shelf"}));
        held.detach();
        CHECK_THROWS_AS(held.stop(), std::logic_error);
        CHECK(b.names() == std::vector<std::string>{"stays"});
        REQUIRE(comes([&] { return b.snapshot("stays")->totals.delivered > 0; }));
    }
    const std::size_t after = shelf->texts().size();
    std::this_thread::yield();
    CHECK(shelf->texts().size() == after);
}

TEST_CASE("what never comes back from an endpoint is given up after the shutdown timeout, by the handle and by the bridge") {
    const auto begun = std::chrono::steady_clock::now();
    std::mutex mutex;
    std::vector<std::string> log;
    deployment late = [&] {
        bridge_options options = alone();
        options.lowest = core::log_level::error;
        options.log = [&](core::log_level, std::string_view route, std::string_view, std::string_view text) {
            std::lock_guard lock{mutex};
            log.push_back(std::string{route} + ": " + std::string{text});
        };
        bridge b = opened(std::move(options));
        REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(std::make_shared<own::shelf>())).has_value());
        const auto stuck = [](const char* name) {
            return route{name}.input(texts("stuck", 1)).output(endpoint{"shelf"}).set("shutdown_timeout", "100ms");
        };
        deployment first = deployed(b, stuck("first"));
        REQUIRE(comes([&] { return first.snapshot().totals.in_flight == 1; }));
        first.stop();
        const core::route_snapshot end = first.join();
        CHECK(end.state == core::route_state::failed);
        CHECK(end.abandoned);
        CHECK(why_not(b, stuck("first")) == "\"first\" was abandoned, and one of its calls into a plugin has not returned");
        deployment second = deployed(b, stuck("second"));
        REQUIRE(comes([&] { return second.snapshot().totals.in_flight == 1; }));
        return second;
    }();
    CHECK(std::chrono::steady_clock::now() - begun < long_enough);
    CHECK(late.has_ended());
    CHECK(late.state() == core::route_state::failed);
    CHECK(log.size() >= 2);
}

TEST_CASE("a handler of the application's own stands in a route, with its configuration checked") {
    bridge b = opened(alone());
    const auto shelf = std::make_shared<own::shelf>();
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
    const auto with = [&](const std::string& config) {
        return route{"orders"}.input(texts("x", 10)).output(endpoint{"shelf"}).handler(std::make_shared<own::twice_factory>(), config);
    };
    const auto end = b.run(with(R"({"pace": 3})"));
    REQUIRE(end.has_value());
    CHECK(end->state == core::route_state::completed);
    CHECK(end->totals.delivered == 10);
    CHECK(shelf->texts() == std::vector<std::string>(20, "x"));
    CHECK(why_not(b, with(R"({"pase": 3})")).find("orders.handler.config.pase: unknown key") != std::string::npos);
    REQUIRE(b.add_handler("twice", std::make_shared<own::twice_factory>()).has_value());
    CHECK(b.run(route{"orders"}.input(texts("x", 10)).output(endpoint{"shelf"}).handler("twice"))->totals.delivered == 10);
    CHECK(shelf->texts().size() == 40);
}

TEST_CASE("the routes of a text start together or not at all, and its errors have places") {
    bridge b = opened(alone());
    const auto shelf = std::make_shared<own::shelf>();
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
    auto both = b.deploy_text(
        "routes:\n"
        "  a: {input: {static: {body: a, count: 5}}, output: {shelf: {}}}\n"
        "  b: {input: {static: {body: b, count: 7}}, output: {shelf: {}}}\n"
        "  c: {enabled: false, input: {static: c}, output: {shelf: {}}}\n");
    REQUIRE_MESSAGE(both.has_value(), (both ? std::string{} : both.error().text));
    REQUIRE(both->size() == 2);
    CHECK((*both)[0].join().totals.delivered == 5);
    CHECK((*both)[1].join().totals.delivered == 7);
    both->clear();
    const auto wrong = b.deploy_text(
        "routes:\n  a: {input: {static: a}, output: {shelf: {}}}\n  b: {input: {static: b}, output: {shelf: {bord: 1}}}\n", "x.yaml");
    REQUIRE_FALSE(wrong.has_value());
    CHECK(wrong.error().text.starts_with("x.yaml:3:"));
    CHECK(wrong.error().text.find("b.output.shelf.bord: unknown key") != std::string::npos);
    CHECK(b.names().empty());
    const auto setting = b.deploy_text("state_dir: /x\nroutes: {a: {input: {static: a}, output: {shelf: {}}}}\n", "x.yaml");
    REQUIRE_FALSE(setting.has_value());
    CHECK(setting.error().text == "x.yaml: state_dir: is not allowed in an embedded route file; use bridge_options::state_dir");
}

TEST_CASE("dead letters need a state directory; without one a message that can never be delivered stops its route") {
    const scratch dir;
    const auto refused = [](bridge& b) {
        REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(std::make_shared<own::shelf>())).has_value());
        return b.run(route{"orders"}.input(texts("refuse", 3)).output(endpoint{"shelf"})).value();
    };
    bridge_options kept = alone();
    kept.state_dir = dir / "state";
    bridge with = opened(kept);
    CHECK(refused(with).totals.dead_lettered == 3);
    CHECK(std::filesystem::exists(dir / "state/letters.db"));
    const auto second = bridge::open(kept);
    REQUIRE_FALSE(second.has_value());
    CHECK(second.error().text.find((dir / "state").string()) != std::string::npos);
    CHECK(second.error().text.ends_with("choose another directory with bridge_options::state_dir"));
    bridge without = opened(alone());
    const core::route_snapshot end = refused(without);
    CHECK(end.state == core::route_state::failed);
    CHECK(end.totals.dead_lettered == 0);
}

TEST_CASE("routes are deployed only with the version of a plugin that they require") {
    bridge b = opened(with_plugins());
    const std::string routes = "routes: {r: {input: {static: {body: a, count: 1}}, output: {memory: {topic: pinned}}}}\n";
    const auto refusal = b.deploy_text(routes + "required_plugins: {memory: {version: '>=99'}}");
    REQUIRE_FALSE(refusal.has_value());
    CHECK(refusal.error().text.contains("required_plugins.memory.version: "));
    CHECK(refusal.error().text.contains(", not >=99; install the required one"));
    CHECK_FALSE(refusal.error().text.contains('\n'));
    CHECK(b.deploy_text(R"(
required_plugins: {memory: {version: "<99"}}
routes: {r: {input: {static: {body: a, count: 1}}, output: {"null": {}}}}
)")
              .has_value());
}

TEST_CASE("a message with a long backoff waits in a permanent state directory, and can be given up and replayed") {
    const scratch dir;
    bridge_options kept = alone();
    kept.state_dir = dir / "state";
    bridge b = opened(kept);
    auto running = b.deploy_text(R"(
permanent_state_dir: true
routes:
  orders:
    input: {static: {body: first, count: 1}, steps: [{metadata: {set: {seen: once}}}]}
    ordered: false
    allow_fault_injection: true
    output: {"null": {}, steps: [{retry: {initial_interval: 1h, max_interval: 1h}}, {random_panic: {mode: nack}}]}
)");
    REQUIRE_MESSAGE(running.has_value(), (running ? std::string{} : running.error().text));
    REQUIRE(comes([&] { return running->front().snapshot().totals.postponed == 1; }));
    running->clear();
    CHECK(state::give_up_waiting({dir / "state/letters.db"}, {}, 1).value() == 1);

    const endpoint dropping_input = texts("x", 1).step(middleware{"filter", R"("false")"});
    const core::route_snapshot replayed = b.replay(route{"orders"}.input(dropping_input).output(endpoint{"null"})).value().join();
    CHECK(replayed.totals.delivered == 1);
}

TEST_CASE("the log tells what happens, without secrets, and a function that throws harms nothing") {
    std::mutex mutex;
    std::vector<std::string> lines;
    {
        bridge_options options = alone();
        options.log = [&](core::log_level, std::string_view route, std::string_view, std::string_view text) {
            std::lock_guard lock{mutex};
            lines.push_back(std::string{route} + ": " + std::string{text});
            throw std::runtime_error("of the application");
        };
        bridge b = opened(std::move(options));
        CHECK(b.run(route{"orders"}.input(texts("x", 1)).output(endpoint{"null"}))->state == core::route_state::completed);
    }
    REQUIRE(lines.size() >= 2);
    CHECK(lines.front().starts_with("orders: static to null: "));
    CHECK(lines.back() == "orders: completed");
}

TEST_CASE("a retired name in code is an error with the text to write") {
    const endpoint retried = endpoint{"null"}.step(middleware{"retry"}.set("max_interval_ms", 1000));
    const std::string why = opened(alone()).check(route{"orders"}.input(texts("a", 1)).output(retried)).error().text;
    CAPTURE(why);
    CHECK(why.ends_with(R"(steps[0].retry.max_interval_ms: is a retired name; write "max_interval: 1s")"));
}
