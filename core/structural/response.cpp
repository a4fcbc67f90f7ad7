#include "core/structural/response.hpp"

namespace mqb::core {

namespace {

class response_publisher final : public publisher {
public:
    status connect(call&) override { return status::ok; }
    status send(send_call& c) override {
        for (std::uint32_t i = 0; i < c.messages.count; ++i) {
            if (c.answer)
                c.answer(c, i, c.messages.copy(i));
            else
                c.outcomes[i].number = static_cast<std::uint64_t>(became::discarded);
            c.outcomes[i].set(send_result::done);
        }
        if (!c.answer && !c.messages.empty() && events_) events_->on_count("messages_lost", c.messages.count);
        return status::ok;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink* events) override { events_ = events; }

private:
    event_sink* events_ = nullptr;
};

}  // namespace

std::string_view response_factory::schema() const noexcept {
    return R"({
  "type": ["null", "object"],
  "x-mqb-surface": {
    "summary": "Sends each message back to its requester.",
    "examples": [{"options": {}}]
  },
  "description": "Sends each message back to the requester as the response.",
  "additionalProperties": false
})";
}

result<promises> response_factory::promise(std::string_view, side) const {
    promises out;
    out.flags = promises::responds | promises::ordered | promises::ordered_retry | promises::concurrent | promises::idempotent;
    return out;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> response_factory::make_consumer(instance_context, std::string) {
    co_return failure{status::unsupported, "\"response\" cannot be used on an input"};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> response_factory::make_publisher(instance_context, std::string) {
    co_return std::unique_ptr<publisher>{std::make_unique<response_publisher>()};
}

}  // namespace mqb::core
