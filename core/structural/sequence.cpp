#include "core/structural/sequence.hpp"

#include "core/chain_links.hpp"
#include "core/route/chain/nested_chain.hpp"
#include "core/structural/sequence_consumer.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

namespace json = boost::json;

struct settings {
    std::size_t endpoints = 0;
    std::string group;  // empty: nothing is kept
    std::string store;
    bool is_file = true;
};

std::string text_at(const json::object& from, const char* key) {
    const json::value* value = from.if_contains(key);
    if (!value || !value->is_string()) return {};
    return {value->get_string().data(), value->get_string().size()};
}

settings read(std::string_view config) {
    settings out;
    boost::system::error_code failed;
    const json::value value = json::parse({config.data(), config.size()}, failed);
    if (failed || !value.is_object()) return out;
    const json::object& all = value.get_object();
    if (const json::value* list = all.if_contains("endpoints"); list && list->is_array()) out.endpoints = list->get_array().size();
    out.group = text_at(all, "group");
    out.store = text_at(all, "checkpoint_store");
    if (out.store.empty() && all.contains("checkpoint_store")) out.store = "its checkpoint_store", out.is_file = false;
    return out;
}

std::uint32_t smaller_limit(std::uint32_t a, std::uint32_t b) noexcept { return a == 0 ? b : b == 0 ? a : std::min(a, b); }

// One after the other, each with nothing of it left when the next one begins: what all of them keep to.
result<promises> promise_of_phases(const nested_promises& all) {
    constexpr std::uint32_t of_all = promises::acknowledges | promises::stable_identity | promises::ordered;
    constexpr std::uint32_t of_any =
        promises::needs_polling | promises::emptied_at_stop | promises::keeps_position | promises::redelivers_late;
    promises out;
    bool is_first = true;
    for (const std::string& where : all.all()) {
        const auto one = all.promise(where, consumer_side);
        if (!one) return one.error();
        const std::uint32_t last = one->flags & promises::finite;
        if (is_first) {
            out = *one;
            is_first = false;
            continue;
        }
        if (one->unit != out.unit && one->unit != settle_unit::message && out.unit != settle_unit::message)
            return failure{status::bad_config,
                           "one endpoint acknowledges whole batches and another acknowledges by offset; they "
                           "cannot be combined in one sequence"};
        out.unit = std::max(out.unit, one->unit);
        out.flags = (out.flags & one->flags & of_all) | ((out.flags | one->flags) & of_any) | last;
        out.dispositions &= one->dispositions;
        out.max_unsettled_messages = smaller_limit(out.max_unsettled_messages, one->max_unsettled_messages);
        out.max_unsettled_batches = smaller_limit(out.max_unsettled_batches, one->max_unsettled_batches);
    }
    if (out.unit != settle_unit::message) out.dispositions &= ~bit(disposition::nack);
    out.holds_messages = out.holds_batches = 0;
    return out;
}

// Whether a stop may leave messages unsent to keep their order depends on the input that is being read.
void announce_redelivery(const instance_context& context, sequence_consumer& sequence) {
    if (context.links == nullptr || context.path != "input" || (context.input_flags & promises::acknowledges) == 0) return;
    std::vector<bool> redelivers;
    for (const std::string& where : context.nested->all()) {
        const auto promised = context.nested->promise(where, consumer_side);
        redelivers.push_back(promised.has_value() && !promised->has(promises::emptied_at_stop));
    }
    sequence.observe_batches([links = context.links, redelivers](std::size_t phase) { links->phase_redelivers = redelivers[phase]; });
}

}  // namespace

std::string_view sequence_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-surface": {
    "summary": "Reads several inputs in turn.",
    "common": ["endpoints", "group", "checkpoint_store"],
    "examples": [{"options": {"endpoints": [{"file": {"path": "history.jsonl"}}, {"file": {"path": "live.jsonl"}}]}}],
    "rules": [{"option": "group", "when": "group != null and checkpoint_store != null", "position": "{name: group, source: checkpoint_store, one_reader: true}"}]
  },
  "description": "Reads several inputs in turn. Each is drained before the next starts, and the last is read for as long as the route runs.",
  "properties": {
    "endpoints": {"type": "array", "items": {"x-mqb-endpoint": "consumer"}, "description": "The input endpoints, in the order in which they are read."},
    "group": {"type": "string", "minLength": 1, "description": "The name of the checkpoint that records the current endpoint, so that a restart resumes with it. Requires `checkpoint_store`."},
    "checkpoint_store": {"type": "string", "x-mqb-store": "cursors", "x-mqb-warnings": [{"prefix": "file:", "local_state": "file", "text": "the checkpoint is saved in a file"}], "description": "Where the checkpoint is saved: a store, or a file given as `file:///PATH`, which several sequences can share. Requires `group`."}
  },
  "required": ["endpoints"],
  "additionalProperties": false
})";
}

std::vector<failure> sequence_factory::mistakes(std::string_view config, side) const {
    const settings s = read(config);
    std::vector<failure> out;
    if (s.endpoints == 0) out.push_back({status::bad_config, "needs at least one endpoint", {}, "/endpoints"});
    if (!s.group.empty() && s.store.empty())
        out.push_back({status::bad_config, "requires checkpoint_store, which sets where the checkpoint is saved", {}, "/group"});
    if (s.group.empty() && !s.store.empty())
        out.push_back({status::bad_config, "requires group, which names the checkpoint", {}, "/checkpoint_store"});
    if (s.store.empty() || !s.is_file) return out;
    std::string fault = marks_ ? marks_->fault_of(s.store) : "checkpoint files are not supported in this host";
    if (!fault.empty()) out.push_back({status::bad_config, std::move(fault), {}, "/checkpoint_store"});
    return out;
}

result<promises> sequence_factory::promise(std::string_view config, side which) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promises{};
}

result<promises> sequence_factory::promise_over(std::string_view config, side which, const nested_promises& inside) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promise_of_phases(inside);
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> sequence_factory::make_publisher(instance_context, std::string) {
    co_return failure{status::unsupported, "\"sequence\" cannot be used on an output"};
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> sequence_factory::make_consumer(instance_context context, std::string config) {
    const auto wrong = mistakes(config, consumer_side);
    if (!wrong.empty()) co_return wrong.front();
    if (!context.nested) co_return failure{status::bad_config, "needs at least one endpoint"};
    const settings s = read(config);
    phase_cursor cursor{s.store.empty() || !s.is_file ? nullptr : marks_, s.store, s.group, {}};
    for (const std::string& where : context.nested->all()) cursor.types += (cursor.types.empty() ? "" : ",") + context.nested->type(where);
    const auto reached = cursor.load(context.nested->all().size());
    if (!reached) co_return reached.error();
    attachments kept;
    auto opening = kept.make_store(context, s.is_file ? "" : "/checkpoint_store");
    const auto opened = co_await std::move(opening);
    if (!opened) co_return opened.error();
    std::vector<std::unique_ptr<consumer>> phases;
    for (const std::string& where : context.nested->all()) {
        auto making = context.nested->make_consumer(where);
        auto made = co_await std::move(making);
        if (made) {
            phases.push_back(std::move(*made));
            continue;
        }
        while (!phases.empty()) {
            auto closing = close_unused(context.box, std::move(phases.back()));
            phases.pop_back();
            co_await std::move(closing);
        }
        if (kept.store) {
            auto closing = close_unused(context.box, std::move(kept.store));
            co_await std::move(closing);
        }
        co_return made.error();
    }
    auto sequence = std::make_unique<sequence_consumer>(std::move(phases), *reached, std::move(cursor), context.box, std::move(kept));
    announce_redelivery(context, *sequence);
    co_return std::unique_ptr<consumer>{std::move(sequence)};
}

}  // namespace mqb::core
