// Endpoints without a route, in a coroutine on the application's own executor.
#include <mqbridge.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include <iostream>

using namespace mqbridge;

namespace {

boost::asio::awaitable<void> receive_one(consumer& from, verdict answer) {
    auto receiving = from.async_receive_batch(1);
    result<received_batch> batch = co_await std::move(receiving);
    std::cout << batch.value().messages.at(0).payload() << '\n';
    auto committing = batch->async_commit_one(0, std::move(answer));
    const result<void> committed = co_await std::move(committing);
    committed.value();
}

boost::asio::awaitable<void> exchange(publisher& to, consumer& from) {
    const std::vector<message> orders{message{"order 1"}};
    auto sending = to.async_send_batch(orders);
    const std::vector<sent> outcomes = co_await std::move(sending);
    if (!outcomes.front().is_done()) throw std::runtime_error(outcomes.front().text);

    auto first_delivery = receive_one(from, verdict::nack());
    co_await std::move(first_delivery);
    auto second_delivery = receive_one(from, verdict::ack());
    co_await std::move(second_delivery);
}

}  // namespace

int main() {
    auto hub = bridge::open().value();
    const auto topic = endpoint{"memory"}.set("topic", "orders");
    auto to = hub.open_publisher(endpoint{topic}.set("ack", false)).value();  // else the send would wait for the receive after it
    auto from = hub.open_consumer(topic).value();

    boost::asio::io_context executor;
    auto finished = boost::asio::co_spawn(executor, exchange(to, from), boost::asio::use_future);
    executor.run();
    finished.get();
}
