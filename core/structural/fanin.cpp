#include "core/structural/fanin.hpp"

#include "core/route/chain/nested_chain.hpp"
#include "core/structural/fanin_consumer.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <utility>

namespace mqb::core {

namespace {

class fanin_factory final : public endpoint_factory {
public:
    std::uint32_t sides() const noexcept override { return consumer_side; }

    // The inputs have names because an input's state is kept under its path, which must survive the removal of another input.
    std::string_view schema() const noexcept override {
        return R"({
  "type": "object",
  "x-mqb-surface": {
    "summary": "Reads several inputs at once.",
    "common": ["endpoints"],
    "examples": [{"options": {"endpoints": {"shop": {"file": {"path": "shop.jsonl"}}, "phone": {"file": {"path": "phone.jsonl"}}}}}],
    "peek": [{"refuse": "peek at one of its endpoints instead"}]
  },
  "description": "Reads several inputs at once, and acknowledges each message at the input that it came from.",
  "properties": {
    "endpoints": {"type": "object", "additionalProperties": {"x-mqb-endpoint": "consumer"}, "description": "Maps a name of your choice to each input endpoint. The name identifies the input in errors and in the state directory."}
  },
  "required": ["endpoints"],
  "additionalProperties": false
})";
    }

    std::vector<failure> mistakes(std::string_view config, side) const override {
        boost::system::error_code ignored;
        const boost::json::value options = boost::json::parse({config.data(), config.size()}, ignored);
        const boost::json::value* const endpoints = options.find_pointer("/endpoints", ignored);
        const std::size_t count = endpoints != nullptr && endpoints->is_object() ? endpoints->get_object().size() : 0;
        if (count != 0 && count <= max_fanin_inputs) return {};
        const std::string text = "needs 1 to " + std::to_string(max_fanin_inputs) + " inputs, each written as NAME: {TYPE: {…}}";
        return {failure{status::bad_config, text, {}, "/endpoints"}};
    }

    result<promises> promise(std::string_view config, side which) const override {
        const auto errors = mistakes(config, which);
        if (!errors.empty()) return errors.front();
        return promises{};
    }

    result<promises> promise_over(std::string_view config, side which, const nested_promises& inside) const override {
        constexpr std::uint32_t shared_flags =
            promises::acknowledges | promises::stable_identity | promises::ordered | promises::finite | promises::returns_failures;
        constexpr std::uint32_t spreading_flags = promises::emptied_at_stop | promises::keeps_position | promises::redelivers_late;
        if (const auto own = promise(config, which); !own) return own.error();
        promises merged;
        merged.flags = shared_flags;
        merged.dispositions = UINT32_MAX;
        for (const std::string& where : inside.all()) {
            const auto input = inside.promise(where, consumer_side);
            if (!input) return input.error();
            merged.flags &= input->flags | ~shared_flags;
            merged.flags |= input->flags & spreading_flags;
            merged.dispositions &= input->dispositions;
            // A step that holds messages cannot tell their inputs apart, so it must respect the limits of each.
            tighten(merged.max_unsettled_messages, input->max_unsettled_messages);
            tighten(merged.max_unsettled_batches, input->max_unsettled_batches);
        }
        merged.dispositions |= bit(disposition::ack);
        return merged;
    }

    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context context, std::string) override {
        if (!context.nested) co_return failure{status::bad_config, "has no endpoints"};
        auto fanin = std::make_unique<fanin_consumer>(context);
        auto adding = add_inputs(*context.nested, *fanin);
        const auto added = co_await std::move(adding);
        std::unique_ptr<consumer> made = std::move(fanin);
        if (added) co_return std::move(made);
        auto closing = close_unused(context.box, std::move(made));
        co_await std::move(closing);
        co_return added.error();
    }

    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context, std::string) override {
        co_return failure{status::unsupported, "\"fanin\" cannot be used on an output"};
    }

private:
    // 0 means no limit.
    static void tighten(std::uint32_t& limit, std::uint32_t other) noexcept {
        if (other != 0 && (limit == 0 || other < limit)) limit = other;
    }

    static boost::asio::awaitable<result<void>> add_inputs(nested_endpoints& nested, fanin_consumer& fanin) {
        const std::vector<std::string> places = nested.all();
        for (const std::string& where : places) {
            const auto promised = nested.promise(where, consumer_side);
            if (!promised) co_return promised.error();
            auto making = nested.make_consumer(where);
            auto source = co_await std::move(making);
            if (!source) co_return source.error();
            fanin.add(nested.path(where), std::move(*source), *promised);
        }
        co_return result<void>{};
    }
};

}  // namespace

std::shared_ptr<endpoint_factory> make_fanin_factory() { return std::make_shared<fanin_factory>(); }

}  // namespace mqb::core
