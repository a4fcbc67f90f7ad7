#include "core/structural/reader.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/structural/reader_publisher.hpp"

#include <utility>

namespace mqb::core {

namespace {
constexpr std::string_view wrapped{};  // the configuration is the endpoint, with the options beside its type
}

std::string_view reader_factory::schema() const noexcept {
    return R"({
  "x-mqb-endpoint": "consumer",
  "x-mqb-surface": {
    "summary": "Responds with the next message of an input.",
    "common": ["wait", "empty_status"],
    "examples": [{"options": {"file": {"path": "jobs.jsonl"}}}]
  },
  "description": "Responds to each request with the next message read from the given input endpoint.",
  "properties": {
    "wait": {"type": "string", "x-mqb-duration": 1, "minimum": 1, "maximum": 1000000000, "description": "How long a request waits for a message before it gets an empty response. If unset, it waits without limit."},
    "empty_status": {"type": "integer", "minimum": 200, "maximum": 599, "x-mqb-implied-default": 204, "description": "The status of an empty response, in the metadata `http_status_code`."}
  }
})";
}

result<promises> reader_factory::promise(std::string_view config, side) const {
    const auto options = config_fields::read(config);
    if (options && options->has("empty_status") && !options->has("wait"))
        return failure{status::bad_config, "empty_status: has no effect without `wait`"};
    promises out;
    out.flags = promises::responds | promises::ordered | promises::concurrent;
    return out;
}

result<promises> reader_factory::promise_over(std::string_view config, side which, const nested_promises& inside) const {
    const auto input = inside.promise(wrapped, consumer_side);
    if (!input) return input.error();
    return promise(config, which);
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> reader_factory::make_consumer(instance_context, std::string) {
    co_return failure{status::unsupported, "\"reader\" cannot be used on an input"};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> reader_factory::make_publisher(instance_context context, std::string config) {
    if (!context.nested) co_return failure{status::bad_config, "has no input"};
    const auto promised = context.nested->promise(wrapped, consumer_side);
    if (!promised) co_return promised.error();
    auto making = context.nested->make_consumer(std::string{wrapped});
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    reader_publisher::settings how;
    how.path = context.nested->path(wrapped);
    how.can_reject = (promised->dispositions & bit(disposition::reject)) != 0;
    if (const auto options = config_fields::read(config)) {
        how.wait_ns = options->count("wait") * 1'000'000;
        if (options->has("empty_status")) how.empty_status = std::to_string(options->count("empty_status"));
    }
    if (context.byte_budget != 0) how.most_bytes = context.byte_budget;
    stage_log log{context.log, "reader", std::move(context.route), std::move(context.path)};
    co_return std::unique_ptr<publisher>{
        std::make_unique<reader_publisher>(std::move(*made), std::move(how), context.box, context.clock, std::move(log), context.links)};
}

}  // namespace mqb::core
