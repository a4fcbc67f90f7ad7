// A typed handler: the message's kind chooses the function, which gets the payload as a struct.
#include <mqbridge.hpp>

#include <iostream>

using namespace mqbridge;

struct order_placed {
    int order_id;
    double amount;
};
BOOST_DESCRIBE_STRUCT(order_placed, (), (order_id, amount))

int main() {
    auto hub = bridge::open().value();
    const auto in = endpoint{"memory"}.set("topic", "in");
    const auto print = [](const order_placed& order) { std::cout << "Order #" << order.order_id << ": $" << order.amount << '\n'; };
    const auto running = hub.deploy(route{"typed"}.input(in).on<order_placed>("order_placed", print).output(endpoint{"null"})).value();

    const sent outcome = hub.open_publisher(in).value().send(message::of(order_placed{42, 19.99}, "order_placed"));
    return outcome.is_done() ? 0 : 1;
}
