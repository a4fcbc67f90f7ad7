// embed_route: a route built in code, deployed, watched and stopped.
#include <mqbridge.hpp>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>
#include <string_view>
#include <thread>

namespace fs = std::filesystem;
using namespace mqbridge;

namespace {

route large_orders(const fs::path& folder) {
    return route{"orders"}
        .input(endpoint{"file"}.set("path", folder / "orders.jsonl").step(middleware{"filter"}.set("expression", "amount > 100")))
        .output(endpoint{"file"}.set("path", folder / "large.jsonl"))
        .set("batch_size", 100);
}

}  // namespace

int main() {
    const fs::path folder =
        fs::temp_directory_path() / ("embed_route_" + std::to_string(std::chrono::steady_clock::now().time_since_epoch().count()));
    fs::create_directory(folder);
    std::ofstream{folder / "orders.jsonl"} << R"({"id": 1, "amount": 250})"
                                              "\n"
                                              R"({"id": 2, "amount": 30})"
                                              "\n"
                                              R"({"id": 3, "amount": 101})"
                                              "\n";

    bridge_options options;
    options.state_dir = folder / "state";
    options.log = [](log_level, std::string_view name, std::string_view, std::string_view text) {
        std::cerr << name << ": " << text << '\n';
    };
    auto opened = bridge::open(options);
    if (!opened) return std::cerr << opened.error().text << '\n', 1;

    // All that is wrong with a route is told before anything runs.
    const auto wrong = opened->check(route{"orders"}.input(endpoint{"static"}.set("boddy", "x")).output(endpoint{"null"}));
    if (!wrong) std::cout << wrong.error().text << '\n';

    auto orders = opened->deploy(large_orders(folder));
    if (!orders) return std::cerr << orders.error().text << '\n', 1;
    while (orders->snapshot().totals.delivered < 2 && !orders->has_ended()) std::this_thread::sleep_for(std::chrono::milliseconds{5});
    orders->stop();
    const route_snapshot end = orders->join();

    std::cout << std::ifstream{folder / "large.jsonl"}.rdbuf();
    std::cout << orders->name() << ' ' << to_text(end.state) << ": received " << end.totals.received << ", delivered "
              << end.totals.delivered << ", filtered " << end.totals.filtered << '\n';
    fs::remove_all(folder);
    return end.totals.delivered == 2 ? 0 : 1;
}
