#include "core/structural/response.hpp"

#include "core/middlewares/scripted_publisher_test.hpp"
#include "core/owned_message.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include <memory>

using namespace mqb::core;

namespace {

struct silent_logger final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level, std::string_view, std::string_view, std::string_view) noexcept override {}
};

struct setting {
    setting() {
        boost::asio::io_context io;
        const auto keep = [this](std::exception_ptr, result<std::unique_ptr<publisher>> answer) { top = std::move(*answer); };
        boost::asio::co_spawn(io, factory.make_publisher({box, clock, log, "r", "output", "i", {}}, "{}"), keep);
        io.run();
        REQUIRE(top != nullptr);
    }
    response_factory factory;
    mailbox box;
    manual_timers clock{box};
    silent_logger log;
    std::unique_ptr<publisher> top;
};

struct answered_send : named_send {
    using named_send::named_send;
    void want_answers() {
        answer = [](send_call& self, std::uint32_t i, const message& response) {
            static_cast<answered_send&>(self).responses.emplace_back(i, owned_message{response});
        };
    }
    std::vector<std::pair<std::uint32_t, owned_message>> responses;
};

}  // namespace

TEST_CASE("each message is its own answer: payload, metadata and id") {
    setting s;
    answered_send x{"ab"};
    x.want_answers();
    x.messages_[1].id[3] = 7;
    const text_edit kind[] = {{"kind", "late"}};
    const counted_block metadata = edited({}, kind);
    x.messages_[1].metadata = metadata.get();
    CHECK(s.top->send(x) == status::ok);
    CHECK(x.results() == "dd");
    CHECK(x.outcomes_[0].delivered());
    REQUIRE(x.responses.size() == 2);
    CHECK(x.responses[0].first == 0);
    CHECK(x.responses[0].second.get().payload.text() == "a");
    CHECK(x.responses[1].first == 1);
    CHECK(x.responses[1].second.get().payload.text() == "b");
    CHECK(x.responses[1].second.get().id == x.messages_[1].id);
    CHECK(text_of(x.responses[1].second.get().metadata, "kind") == "late");
}

TEST_CASE("where nobody wants responses a message counts as discarded") {
    setting s;
    answered_send x{"ab"};
    CHECK(s.top->send(x) == status::ok);
    CHECK(x.results() == "dd");
    for (const outcome& o : x.outcomes_) CHECK(o.number == static_cast<std::uint64_t>(became::discarded));
}

TEST_CASE("a response is for outputs, and promises that it answers") {
    const response_factory factory;
    CHECK(factory.sides() == publisher_side);
    CHECK(factory.only_responds());
    CHECK(factory.promise("{}", publisher_side)->has(promises::responds));
}
