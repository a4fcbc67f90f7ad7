// embed_endpoint: two queues of the application as endpoints of a route. No plugin is needed.
#include <mqbridge.hpp>

#include <deque>
#include <iostream>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

using boost::asio::awaitable;
using namespace mqbridge;

namespace {

struct queue {
    std::mutex mutex;
    std::deque<std::string> texts;
};

awaitable<void> commit(std::shared_ptr<queue> of, std::string text, verdict what) {
    std::lock_guard lock{of->mutex};
    if (what.what == disposition::nack) of->texts.push_front(text);  // else it is done with
    co_return;
}

awaitable<received_one> receive(std::shared_ptr<queue> from) {
    std::lock_guard lock{from->mutex};
    received_one out;
    out.is_end = from->texts.empty();
    if (out.is_end) co_return out;
    const std::string text = from->texts.front();
    from->texts.pop_front();
    out.what = message{text};
    out.commit = [from, text](verdict what) { return commit(from, text, std::move(what)); };
    co_return out;
}

awaitable<sent> send(std::shared_ptr<queue> to, message m) {
    std::lock_guard lock{to->mutex};
    to->texts.emplace_back(m.payload());
    co_return sent{send_result::done};
}

simple_functions functions_of(std::shared_ptr<queue> q) {
    simple_functions out;
    out.receive = [q](const std::string&) { return [q] { return receive(q); }; };
    out.send = [q](const std::string&) { return [q](message m) { return send(q, std::move(m)); }; };
    out.keeps_order = true;
    return out;
}

}  // namespace

int main() {
    const auto orders = std::make_shared<queue>(), bills = std::make_shared<queue>();
    for (const char* text : {"order 1", "order 2", "order 3"}) orders->texts.emplace_back(text);

    auto b = bridge::open();
    if (!b) return std::cerr << b.error().text << '\n', 1;
    for (const auto& [name, q] : {std::pair{"orders", orders}, std::pair{"bills", bills}})
        if (const auto added = b->add_endpoint(name, simple_endpoint(functions_of(q))); !added)
            return std::cerr << added.error().text << '\n', 1;

    const auto end = b->run(route{"billing"}.input(endpoint{"orders"}).output(endpoint{"bills"}).set("exit_on_empty", true));
    if (!end) return std::cerr << end.error().text << '\n', 1;
    for (const std::string& text : bills->texts) std::cout << text << '\n';
    std::cout << "billing " << to_text(end->state) << ": delivered " << end->totals.delivered << ", left " << orders->texts.size() << '\n';
}
