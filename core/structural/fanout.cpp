#include "core/structural/fanout.hpp"

#include "core/ledger/branch_receipts.hpp"
#include "core/structural/fanout_publisher.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

// A route holds no more messages than this: each counts as so many bytes of what may be in flight.
std::size_t most_messages(const instance_context& context) {
    constexpr std::uint64_t usual_budget = 64u << 20, least_of_one = 128, least = 1024;
    const std::uint64_t budget = context.byte_budget == 0 ? usual_budget : context.byte_budget;
    return static_cast<std::size_t>(std::max(budget / least_of_one, least));
}

}  // namespace

std::string_view fanout_factory::schema() const noexcept {
    return R"({
  "type": "array",
  "x-mqb-surface": {
    "summary": "Sends each message to several outputs.",
    "examples": [{"options": [{"file": {"path": "first.jsonl"}}, {"file": {"path": "second.jsonl"}}]}]
  },
  "description": "Sends each message to every endpoint in the list concurrently.",
  "items": {"x-mqb-endpoint": "publisher"}
})";
}

std::vector<failure> fanout_factory::mistakes(std::string_view config, side) const {
    boost::system::error_code failed;
    const boost::json::value value = boost::json::parse({config.data(), config.size()}, failed);
    const std::size_t count = !failed && value.is_array() ? value.get_array().size() : 0;
    if (count == 0)
        return {{status::bad_config, "needs at least one endpoint; with an empty list every message would be acknowledged and lost"}};
    if (count > most_branches)
        return {{status::bad_config, "more than " + std::to_string(most_branches) + " endpoints: move some of them into a nested fanout"}};
    return {};
}

result<promises> fanout_factory::promise(std::string_view config, side which) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promises{};
}

result<promises> fanout_factory::promise_over(std::string_view config, side which, const nested_promises& inside) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promise_of_branches(inside);
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> fanout_factory::make_consumer(instance_context, std::string) {
    co_return failure{status::unsupported, "\"fanout\" cannot be used on an input"};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> fanout_factory::make_publisher(instance_context context, std::string config) {
    const auto wrong = mistakes(config, publisher_side);
    if (!wrong.empty()) co_return wrong.front();
    if (!context.nested) co_return failure{status::bad_config, "has no endpoints"};
    const auto promised = promise_of_branches(*context.nested);
    if (!promised) co_return promised.error();
    auto making = make_branches(context);
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    const std::string path = context.path;
    auto fanout = std::make_unique<fanout_publisher>(std::move(*made), promised->has(promises::ordered_retry),
                                                     partly_sent{context.clock, most_messages(context)},
                                                     stage_log{context.log, "fanout", std::move(context.route), std::move(context.path)});
    std::vector<std::uint64_t> fingerprints;
    for (const std::string& where : context.nested->all()) fingerprints.push_back(context.nested->fingerprint(where));
    if (context.notes) fanout->leave_notes({*context.notes, path, fingerprints});
    // A transaction can undo what a branch has taken.
    if (context.transaction == 0) fanout->keep_receipts(receipts_of(context.links), std::move(fingerprints));
    co_return std::unique_ptr<publisher>{std::move(fanout)};
}

}  // namespace mqb::core
