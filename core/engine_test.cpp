// This program links every object of the engine and nothing else of core, so a reference to the expressions or the built-ins fails it.
#include "core/route.hpp"

#include <doctest/doctest.h>
#include <boost/asio/io_context.hpp>

#include <array>
#include <memory>
#include <vector>

using namespace mqb::core;

namespace {

// Messages are identified by the first byte of their id.
struct transfer {
    std::vector<int> sent;
    std::vector<int> acknowledged;
};

class three_messages final : public consumer {
public:
    explicit three_messages(transfer& record) : record_(record) {}
    status connect(call& /*unused*/) override { return status::ok; }
    status receive(receive_call& request) override {
        if (is_read_) return status::end;
        is_read_ = true;
        request.messages = message_list{std::span<const message>{messages_}};
        request.batch = this;
        return status::ok;
    }
    status settle(settle_call& request) override {
        for (std::uint32_t index = 0; index < request.entries.count; ++index) {
            const settle_entry& entry = request.entries[index];
            if (entry.what == disposition::ack) record_.acknowledged.push_back(messages_.at(entry.index).id[0]);
            request.outcomes[index].set(settle_result::ok);
        }
        return status::ok;
    }
    void free_batch(void* /*batch*/) override {}
    void cancel(call& /*unused*/) override {}
    status close(call& /*unused*/) override { return status::ok; }
    void listen(event_sink* /*sink*/) override {}

private:
    static message numbered(std::uint8_t number) {
        message result;
        result.id[0] = number;
        return result;
    }

    transfer& record_;
    std::array<message, 3> messages_{numbered(1), numbered(2), numbered(3)};
    bool is_read_ = false;
};

class recording_output final : public publisher {
public:
    explicit recording_output(transfer& record) : record_(record) {}
    status connect(call& /*unused*/) override { return status::ok; }
    status send(send_call& request) override {
        for (std::uint32_t index = 0; index < request.messages.count; ++index) {
            record_.sent.push_back(request.messages[index].id[0]);
            request.outcomes[index].set(send_result::done);
        }
        return status::ok;
    }
    void cancel(call& /*unused*/) override {}
    status close(call& /*unused*/) override { return status::ok; }
    void listen(event_sink* /*sink*/) override {}

private:
    transfer& record_;
};

struct own_endpoint final : endpoint_factory {
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] result<promises> promise(std::string_view /*config*/, side /*which*/) const override {
        promises offered;
        offered.flags = promises::acknowledges;
        offered.dispositions = bit(disposition::ack);
        return offered;
    }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context /*context*/, std::string /*config*/) override {
        co_return std::unique_ptr<consumer>{std::make_unique<three_messages>(record)};
    }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context /*context*/,
                                                                              std::string /*config*/) override {
        co_return std::unique_ptr<publisher>{std::make_unique<recording_output>(record)};
    }

    transfer record;
};

struct no_log final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level /*level*/, std::string_view /*route*/, std::string_view /*endpoint*/,
               std::string_view /*text*/) noexcept override {}
};

}  // namespace

TEST_CASE("the engine alone runs a route to its end") {
    const auto endpoint = std::make_shared<own_endpoint>();
    CustomEndpointFactory endpoints;
    endpoints.add("own", endpoint);
    const CustomMiddlewareFactory middlewares;
    no_log log;
    boost::asio::io_context events;
    route_definition definition;
    definition.name = "alone";
    definition.input = {"own", "{}", "input", {}, {}};
    definition.output = {"own", "{}", "output", {}, {}};
    definition.drain = true;

    route alone{definition, {endpoints, middlewares, log, events.get_executor()}};
    alone.start({});
    events.run();

    const route_snapshot end = alone.snapshot();
    CHECK_MESSAGE(end.state == route_state::completed, end.cause);
    CHECK(end.totals.delivered == 3);
    CHECK(endpoint->record.sent == std::vector{1, 2, 3});
    CHECK(endpoint->record.acknowledged == std::vector{1, 2, 3});
}
