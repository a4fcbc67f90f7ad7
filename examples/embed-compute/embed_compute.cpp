// A compute handler: one function changes each message of a route.
#include <mqbridge.hpp>

#include <iostream>

using namespace mqbridge;

int main() {
    auto hub = bridge::open().value();
    const auto in = endpoint{"memory"}.set("topic", "in");
    const auto out = endpoint{"memory"}.set("topic", "out");
    const auto process = [](message received) {
        received.set_payload("processed: " + std::string{received.payload()});
        return received;
    };
    const auto running = hub.deploy(route{"compute"}.input(in).handler(process).output(out)).value();

    auto requests = hub.open_publisher(in).value();
    auto results = hub.open_consumer(out).value();
    if (!requests.send(message{"hello"}).is_done()) return 1;
    auto batch = results.receive(std::chrono::seconds{10}).value();
    for (const message& one : batch.messages) std::cout << one.payload() << '\n';
    batch.commit_all().value();
}
