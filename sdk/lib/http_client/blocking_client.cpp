#include "http_client/blocking_client.hpp"

#include <mqb/sdk/status.hpp>

#include <future>

namespace mqb::http_client {

namespace {

struct awaited_transfer final : transfer {
    void on_done() override { std::promise<void>(std::move(done)).set_value(); }  // the waiter may destroy this at once

    std::promise<void> done;
};

}  // namespace

response blocking_client::perform(request wanted) {
    std::call_once(opened_, [this] { client_.open(); });
    awaited_transfer one;
    one.request = std::move(wanted);
    one.request.is_stream = true;  // selects HTTP/1.1, where a timeout closes the connection and the next request opens a new one
    std::future<void> done = one.done.get_future();
    client_.post([&] {
        try {
            client_.start(one);
        } catch (const std::exception&) { std::promise<void>(std::move(one.done)).set_exception(std::current_exception()); }
    });
    done.get();
    if (one.response.failure != fault::none) throw sdk::retry_later(one.response.error);
    return std::move(one.response);
}

}  // namespace mqb::http_client
