// Asks the sources of all running routes how much waits there.
#pragma once

#include "host/server/supervisor/route_table.hpp"

#include <boost/asio/io_context.hpp>

namespace mqb::host {

// Callers that overlap share one round of questions. A round is open exactly while there are waiters.
class lag_survey {
public:
    lag_survey(boost::asio::io_context& control, const route_table& routes) : control_(control), routes_(routes) {}

    // `then` is called once, later, on the thread of `control`: when all have answered or after 200 ms.
    void ask(std::function<void()> then);

private:
    struct round;
    void close(round& finished);

    boost::asio::io_context& control_;
    const route_table& routes_;
    std::vector<std::function<void()>> waiters_;
};

}  // namespace mqb::host
