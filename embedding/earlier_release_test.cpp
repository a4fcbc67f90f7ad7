#include "embedding/bridge.hpp"
#include "embedding/opened_test.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

using namespace mqb::embedding;

namespace {

route one_message(const char* name) {
    return route{name}.input(endpoint{"static"}.set("body", "a").set("count", 1)).output(endpoint{"null"});
}

// A state directory in which an earlier release has run "orders": it has the route's folder, but no mark.
class earlier_state {
public:
    earlier_state() {
        open().run(one_message("orders")).value();
        REQUIRE(std::filesystem::remove_all(folder_ / "state/route-origins") != 0);
    }

    [[nodiscard]] bridge open(int edition = 0) const {
        bridge_options options = own::with_plugins();
        options.state_dir = folder_ / "state";
        options.edition = edition;
        return own::opened(options);
    }

private:
    own::scratch folder_;
};

template <class T>
bool is_refused(const mqb::core::result<T>& started) {
    return !started && started.error().text.starts_with("orders: an earlier release has run it") &&
           started.error().text.contains("bridge_options::edition = 2");
}

constexpr const char* orders_file = "routes: {orders: {input: {static: {body: a, count: 1}}, output: {null: {}}}}\n";

}  // namespace

TEST_CASE("nothing starts under the name of a route that an earlier release has run, but a new route does") {
    const earlier_state state;
    bridge hub = state.open();
    CHECK(hub.run(one_message("bills")).has_value());
    CHECK(is_refused(hub.deploy(one_message("orders"))));
    CHECK(is_refused(hub.deploy_text(orders_file)));
    CHECK(is_refused(hub.deploy_one(orders_file, "routes.yaml", "orders")));
    CHECK(is_refused(hub.replay(one_message("orders"))));
    CHECK(is_refused(hub.open_publisher(endpoint{"null"}, {.name = "orders"})));
    CHECK(is_refused(hub.open_consumer(endpoint{"memory"}.set("topic", "earlier"), {.name = "orders"})));
    CHECK(hub.names().empty());
}

TEST_CASE("a route of an earlier release needs the edition for one run") {
    const earlier_state state;
    SUBCASE("from the bridge") { CHECK(state.open(2).run(one_message("orders")).has_value()); }
    SUBCASE("from the route") { CHECK(state.open().run(one_message("orders").edition(2)).has_value()); }
    SUBCASE("from the file") { CHECK(state.open().deploy_text(std::string{"edition: 2\n"} + orders_file).has_value()); }
    SUBCASE("from the endpoint") { CHECK(state.open().open_publisher(endpoint{"null"}, {.name = "orders", .edition = 2}).has_value()); }
    CHECK(state.open().run(one_message("orders")).has_value());
}

TEST_CASE("the edition of a bridge does not cover a file in mq-bridge's dialect") {
    const earlier_state state;
    CHECK(is_refused(state.open(2).deploy_text("orders: {input: {static: a}, output: {null: {}}}")));
}

TEST_CASE("edition 1 is one error that names the step") {
    bridge hub = own::opened(own::alone());
    for (const std::string& why : {bridge::open({.edition = 1}).error().text, hub.check(one_message("orders").edition(1)).error().text,
                                   hub.open_publisher(endpoint{"null"}, {.edition = 1}).error().text,
                                   hub.deploy_text(std::string{"edition: 1\n"} + orders_file).error().text}) {
        CAPTURE(why);
        CHECK(why.contains("edition: 1 is no longer supported"));
        CHECK(why.contains("0.5.0"));
        CHECK_FALSE(why.contains('\n'));
    }
    CHECK(bridge::open({.edition = 3}).error().text == "edition: must be 2 or be left out");
}
