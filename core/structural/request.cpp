#include "core/structural/request.hpp"

#include "core/structural/request_publisher.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::string_view asked = "/to", next = "/forward_to";

bool passes_failures(std::string_view config) {
    boost::system::error_code failed;
    const boost::json::value value = boost::json::parse({config.data(), config.size()}, failed);
    if (failed || !value.is_object()) return false;
    const boost::json::value* rule = value.get_object().if_contains("on_error");
    return rule && rule->is_string() && rule->get_string() == "pass";
}

// Of both: what is asked, and what gets its answers.
struct both_promises {
    promises to, forward_to;
};

result<both_promises> promises_inside(const nested_promises& inside) {
    const auto to = inside.promise(asked, publisher_side);
    if (!to) return to.error();
    const auto forward_to = inside.promise(next, publisher_side);
    if (!forward_to) return forward_to.error();
    if (!to->has(promises::responds) && inside.type(next) != "null")
        return failure{
            status::bad_config,
            '"' + inside.type(asked) +
                "\" returns no responses as configured, so forward_to would receive nothing: use an endpoint that responds, or set "
                "\"forward_to: null\"",
            {},
            std::string{asked}};
    return both_promises{*to, *forward_to};
}

bool takes_several(const promises& p) noexcept { return p.has(promises::concurrent | promises::ordered_retry); }

bool keep_order(const both_promises& p) noexcept { return p.to.has(promises::ordered) && p.forward_to.has(promises::ordered); }

}  // namespace

std::string_view request_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-surface": {
    "summary": "Sends requests to one endpoint, and the responses to another.",
    "common": ["to", "forward_to", "on_error"],
    "examples": [{"options": {"to": {"http": {"url": "http://localhost:8080/quotes"}}, "forward_to": {"file": {"path": "quotes.jsonl"}}}}]
  },
  "description": "Sends each message as a request to one endpoint and forwards the response to another.",
  "properties": {
    "to": {"x-mqb-endpoint": "publisher", "description": "The endpoint that receives the requests. It must return responses unless `forward_to` is null."},
    "forward_to": {"x-mqb-endpoint": "publisher", "description": "The endpoint that receives the responses, each with the id of its request. `null` discards them."},
    "on_error": {"type": "string", "enum": ["fail", "pass"], "default": "fail", "description": "Sets what happens when a request fails. `fail` applies the route's error policy. `pass` sends the original message to `forward_to`, with the error in the metadata `mqb.request.error`."}
  },
  "required": ["to", "forward_to"],
  "additionalProperties": false
})";
}

result<promises> request_factory::promise(std::string_view, side) const { return promises{}; }

// What comes back from forward_to is asked once more, behind what was sent later: the order of what is sent again is not kept.
result<promises> request_factory::promise_over(std::string_view, side, const nested_promises& inside) const {
    const auto both = promises_inside(inside);
    if (!both) return both.error();
    promises out;
    if (takes_several(both->to) && takes_several(both->forward_to)) out.flags |= promises::concurrent;
    if (keep_order(*both)) out.flags |= promises::ordered;
    out.flags |= both->to.flags & both->forward_to.flags & promises::idempotent;
    out.flags |= (both->to.flags | both->forward_to.flags) & promises::needs_serial_sends;
    out.flags |= both->forward_to.flags & (promises::responds | promises::unconfirmed);
    return out;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> request_factory::make_consumer(instance_context, std::string) {
    co_return failure{status::unsupported, "\"request\" cannot be used on an input"};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> request_factory::make_publisher(instance_context context, std::string config) {
    if (!context.nested) co_return failure{status::bad_config, "has no endpoints"};
    const auto both = promises_inside(*context.nested);
    if (!both) co_return both.error();
    request_publisher::rules how;
    const bool only_replies = context.nested->type(next) == "response";  // each reply has a recipient of its own
    how.keeps_order = keep_order(*both) && (context.keeps_order || !only_replies);
    how.forwards_failures = passes_failures(config) && !both->forward_to.has(promises::responds);
    how.discards_answers = context.nested->type(next) == "null";
    const std::vector<std::string> all = context.nested->all();
    auto making = make_branches(context);
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    const auto first = std::ranges::find(all, asked) - all.begin();
    if (first != 0) std::swap((*made)[0], (*made)[static_cast<std::size_t>(first)]);
    stage_log log{context.log, "request", std::move(context.route), std::move(context.path)};
    co_return std::unique_ptr<publisher>{
        std::make_unique<request_publisher>(std::move(*made), how, context.box, std::move(log), context.links)};
}

}  // namespace mqb::core
