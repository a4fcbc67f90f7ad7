// embed_direct: endpoints without a route: sent to and received from by blocking calls, and by coroutines.
#include "embedding/bridge.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>

#include <chrono>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

using mqb::embedding::bridge;
using mqb::embedding::consumer;
using mqb::embedding::endpoint;
using mqb::embedding::message;
using mqb::embedding::publisher;
using mqb::embedding::received_batch;
using mqb::embedding::sent;
using mqb::embedding::verdict;

namespace {

void blocking(publisher& to, consumer& from) {
    std::vector<message> orders;
    for (const char* text : {"order 1", "order 2", "order 3"}) orders.emplace_back(text);
    for (const sent& s : to.send_batch(std::move(orders))) std::cout << (s.is_done() ? "sent\n" : s.text + '\n');

    auto batch = from.receive_batch(10, std::chrono::seconds{10});
    if (!batch) return void(std::cout << batch.error().text << '\n');
    std::vector<verdict> verdicts;
    for (const message& m : batch->messages) verdicts.push_back(m.payload() == "order 2" ? verdict::nack() : verdict::ack());
    if (const auto committed = batch->commit(std::move(verdicts)); !committed) std::cout << committed.error().text << '\n';

    // What was not acknowledged comes again.
    auto again = from.receive(std::chrono::seconds{10});
    if (again && !again->empty()) std::cout << again->messages.front().payload() << " came again\n";
    if (again) (void)again->commit_all();
}

boost::asio::awaitable<void> in_coroutines(publisher& to, consumer& from) {
    std::vector<message> orders;
    orders.emplace_back("order 4");
    orders.back().set("kind", "order");
    auto sending = to.async_send_batch(std::move(orders));
    const std::vector<sent> outcomes = co_await std::move(sending);
    if (!outcomes.front().is_done()) std::cout << outcomes.front().text << '\n';

    auto receiving = from.async_receive_batch(10);
    auto batch = co_await std::move(receiving);
    if (!batch) co_return;
    std::cout << batch->messages.front().get("kind") << ": " << batch->messages.front().payload() << '\n';
    auto committing = batch->async_commit_one(0, verdict::ack());
    const auto committed = co_await std::move(committing);
    std::cout << (committed ? "committed\n" : committed.error().text + '\n');
}

}  // namespace

int main() {
    auto b = bridge::open();
    if (!b) return std::cerr << b.error().text << '\n', 1;
    const endpoint channel{"memory", R"({"topic": "orders"})"};
    auto to = b->open_publisher(channel);
    if (!to) return std::cerr << to.error().text << '\n', 1;
    auto from = b->open_consumer(channel);
    if (!from) return std::cerr << from.error().text << '\n', 1;

    blocking(*to, *from);

    boost::asio::io_context mine;  // any executor of the application
    boost::asio::co_spawn(mine, in_coroutines(*to, *from), boost::asio::detached);
    mine.run();

    to->close();
    std::cout << to->send(message{"order 5"}).text << '\n';
}
