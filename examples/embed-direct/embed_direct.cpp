// Endpoints without a route: send, receive and commit on one thread.
#include <mqbridge.hpp>

#include <iostream>

using namespace mqbridge;

int main() {
    auto hub = bridge::open().value();
    const auto topic = endpoint{"memory"}.set("topic", "my_topic");
    auto to = hub.open_publisher(topic).value();
    auto from = hub.open_consumer(topic).value();

    if (!to.send(message{"hello world"}).is_done()) return 1;
    auto batch = from.receive_batch(10, std::chrono::seconds{10}).value();
    for (const message& one : batch.messages) std::cout << one.payload() << '\n';
    batch.commit_all().value();
}
