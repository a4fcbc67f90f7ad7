// attachments: the store and the endpoints that a middleware works with; they are connected and closed with it.
#pragma once

#include "core/errand.hpp"
#include "core/structural/branch.hpp"

namespace mqb::core {

// One part of the connect `upper`, which gets the texts of a failure.
template <class Stage>
errand connect_for(call& upper, Stage& what, cancellation& by) {
    if (by.is_requested) co_return status::cancelled;
    errand_call<call> c;
    const status answer = co_await c.started(what.connect(c)).ended(what, by);
    upper.texts = c.texts;
    co_return answer == status::unsupported ? status::ok : answer;
}

// The same of a close. The answer is the first failure, `so_far` included.
template <class Stage>
errand close_for(call& upper, Stage& what, status so_far) {
    errand_call<call> c;
    const status answer = co_await c.started(what.close(c)).ended();
    if (so_far != status::ok || answer == status::unsupported) co_return so_far;
    upper.texts = c.texts;
    co_return answer;
}

// Each keeps itself connected. Used by one route.
struct attachments {
    std::unique_ptr<core::store> store;
    std::vector<branch> endpoints;
    event_sink* events = nullptr;

    // where: in the configuration; empty: there is none.
    boost::asio::awaitable<result<void>> make_store(const instance_context& context, std::string where);
    errand connect(call& c, cancellation& by) const;
    errand close(call& c) const;
    void listen(event_sink* sink);
    // Shown by `status` and in the summary.
    void count(std::string_view name, std::size_t more) const;
};

}  // namespace mqb::core
