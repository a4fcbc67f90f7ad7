// bench_embedded handle|publish|consume FILE COUNT: the sweep's works through the C++ library. FILE has COUNT lines.
#include <mqbridge.hpp>

#include <chrono>
#include <fstream>
#include <iostream>
#include <string>
#include <vector>

namespace {

using namespace mqbridge;

constexpr std::size_t batch_size = 256;

bool run_handler(bridge& hub, const std::string& path, std::size_t count) {
    const auto mark = [](message received) {
        received.set_payload("seen: " + std::string{received.payload()});
        return received;
    };
    const auto input = endpoint{"file"}.set("path", path);
    auto running = hub.deploy(route{"r"}.input(input).handler(mark).output(endpoint{"null"}).set("exit_on_empty", true)).value();
    return running.join().totals.delivered == count;
}

bool run_publisher(bridge& hub, const std::string& path, std::size_t count) {
    auto output = hub.open_publisher(endpoint{"null"}).value();
    std::ifstream lines{path};
    for (std::string line; count > 0;) {
        std::vector<message> batch;
        while (batch.size() < batch_size && std::getline(lines, line)) batch.emplace_back(line);
        if (batch.empty()) return false;
        count -= batch.size();
        for (const sent& outcome : output.send_batch(std::move(batch)))
            if (!outcome.is_done()) return false;
    }
    return true;
}

bool run_consumer(bridge& hub, const std::string& path, std::size_t count) {
    auto input = hub.open_consumer(endpoint{"file"}.set("path", path).set("resume", false)).value();
    while (count > 0) {
        auto batch = input.receive_batch(batch_size, std::chrono::seconds{10}).value();
        if (batch.messages.empty()) return false;
        count -= batch.messages.size();
        batch.commit_all().value();
    }
    return true;
}

}  // namespace

int main(int argc, char** argv) try {
    const std::vector<std::string> words(argv + 1, argv + argc);
    bridge_options options;
    options.state_dir = "state";
    auto hub = bridge::open(options).value();
    const auto work = words.at(0) == "handle" ? run_handler : words[0] == "publish" ? run_publisher : run_consumer;
    return work(hub, words.at(1), std::stoull(words.at(2))) ? 0 : 1;
} catch (const std::exception& error) {
    std::cerr << "bench_embedded: " << error.what() << '\n';
    return 1;
}
