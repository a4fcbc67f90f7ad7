// Route files of mq-bridge in an application.
#include "embedding/bridge.hpp"
#include "embedding/opened_test.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <string>

using namespace mqb::embedding;

namespace {

bridge_options in_dialect() {
    bridge_options options = own::with_plugins();
    options.dialect = "mq-bridge";
    return options;
}

// The line that a route file writes for the message "a". Its text has INPUT and OUTPUT in place of the endpoints.
std::string written_line(const bridge_options& options, std::string text) {
    const own::scratch folder;
    std::ofstream{folder / "in.txt"} << "a\n";
    const auto put = [&](const std::string& token, const std::string& with) { text.replace(text.find(token), token.size(), with); };
    put("INPUT", "file: {format: raw, path: " + (folder / "in.txt").string() + '}');
    put("OUTPUT", "file: {path: " + (folder / "out.txt").string() + '}');
    bridge_options with_state = options;
    with_state.state_dir = folder / "state";
    own::opened(with_state).deploy_one(text, "routes.yaml", "orders").value().join();
    std::string line;
    std::getline(std::ifstream{folder / "out.txt"}, line);
    return line;
}

bool is_envelope(const std::string& line) { return line.contains("\"message_id\""); }

constexpr const char* unmarked = "{exit_on_empty: true, input: {INPUT}, output: {OUTPUT}}";

}  // namespace

TEST_CASE("a file is in the manual's language unless it has a mark of mq-bridge") {
    CHECK(written_line(own::with_plugins(), unmarked) == "a");
    CHECK(is_envelope(written_line(own::with_plugins(), std::string{"orders: "} + unmarked)));
    CHECK(is_envelope(written_line(own::with_plugins(), "{exit_on_empty: true, input: {INPUT}, output: {OUTPUT, middlewares: []}}")));
}

TEST_CASE("the option dialect selects mq-bridge's defaults for a file without a mark") {
    CHECK(is_envelope(written_line(in_dialect(), unmarked)));
    CHECK(is_envelope(written_line(in_dialect(), std::string{"publishers: {p: {memory: {topic: p}}}\nroutes:\n  orders: "} + unmarked)));
    CHECK(bridge::open({.dialect = "bento"}).error().text == R"(dialect: must be "mq-bridge" or empty)");
}

TEST_CASE("an old name is an error that names the option dialect") {
    const char* const text = "{input: {memory: {topic: old}}, output: {null: {}}, reconnect_interval_ms: 1000}";
    const std::string why = own::opened(own::with_plugins()).deploy_text(text).error().text;
    CAPTURE(why);
    CHECK(why.contains(R"(write "reconnect_interval: 1s")"));
    CHECK(why.ends_with(R"(use bridge_options::dialect = "mq-bridge")"));
    CHECK(own::opened(in_dialect()).deploy_text(text).has_value());
}

TEST_CASE("a route in code is always in the manual's language") {
    bridge hub = own::opened(in_dialect());
    const route orders = route{"orders"}.input(endpoint{"static"}.set("body", "a")).set("shutdown_timeout", "1s");
    CHECK(hub.check(route{orders}.output(endpoint{"null"})).has_value());
    CHECK(hub.check(route{orders}.output(endpoint{"fanout", R"([{"null": {}, "middlewares": []}])"})).error().text ==
          R"(an endpoint has the key "middlewares"; write "steps", in the opposite order)");
}
