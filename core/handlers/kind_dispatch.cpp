#include "core/handlers/kind_dispatch.hpp"

#include "core/text/near_match.hpp"

#include <boost/asio/this_coro.hpp>

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace mqb::core {

namespace {

using batch = std::span<const message_view>;

constexpr std::string_view kind_key = "kind";

// How many messages from the first on are of its kind.
std::size_t run_length(batch all) {
    const auto kind = all.front().metadata(kind_key);
    return static_cast<std::size_t>(std::ranges::find_if(all, [&](const message_view& m) { return m.metadata(kind_key) != kind; }) -
                                    all.begin());
}

handled refusal(const kind_functions& all, const message_view& m) {
    const auto kind = m.metadata(kind_key);
    if (!kind) return handled::rejected("the message has no \"kind\" metadata, and no fallback handler is set");
    std::string text = "no handler for the kind \"" + std::string{*kind} + '"';
    std::vector<std::string> known;
    for (const auto& [name, one] : all.of) known.push_back(name);
    const std::vector<std::string> near = nearest_of(*kind, std::move(known));
    if (!near.empty()) text += "; did you mean \"" + near.front() + "\"?";
    return handled::rejected(std::move(text));
}

// Null: nobody handles it.
const handler_function* function_for(const kind_functions& all, const message_view& m) {
    if (const auto kind = m.metadata(kind_key))
        if (const auto at = all.of.find(*kind); at != all.of.end()) return &at->second;
    return all.otherwise ? &*all.otherwise : nullptr;
}

// What a function is called with in one go.
std::size_t part_length(const handler_function& f, batch run) { return f.takes_batches ? run.size() : 1; }

void add(handled_list& to, handled_list part, std::size_t messages) {
    std::ranges::move(with_count(std::move(part), messages), std::back_inserter(to));
}

void add_failed(handled_list& to, const std::exception_ptr& thrown, std::size_t messages) {
    for (std::size_t i = 0; i < messages; ++i) to.push_back(failed_with(thrown));
}

handled_list ask(const kind_functions& all, batch left) {
    handled_list out;
    while (!left.empty()) {
        const handler_function* const f = function_for(all, left.front());
        const std::size_t length = f ? part_length(*f, left.first(run_length(left))) : 1;
        try {
            if (f)
                add(out, f->at_once(left.first(length)), length);
            else
                out.push_back(refusal(all, left.front()));
        } catch (...) { add_failed(out, std::current_exception(), length); }
        left = left.subspan(length);
    }
    return out;
}

boost::asio::awaitable<handled_list> call(const handler_function& f, batch part) {
    if (!f.suspends) co_return f.at_once(part);
    auto asking = f.suspends(part);
    co_return co_await std::move(asking);
}

boost::asio::awaitable<handled_list> ask_later(std::shared_ptr<const kind_functions> all, batch left) {
    handled_list out;
    while (!left.empty()) {
        const boost::asio::cancellation_state stop = co_await boost::asio::this_coro::cancellation_state;
        if (stop.cancelled() != boost::asio::cancellation_type::none) break;  // nobody reads the answers
        const handler_function* const f = function_for(*all, left.front());
        const std::size_t length = f ? part_length(*f, left.first(run_length(left))) : 1;
        try {
            if (f) {
                auto calling = call(*f, left.first(length));
                handled_list part = co_await std::move(calling);
                add(out, std::move(part), length);
            } else {
                out.push_back(refusal(*all, left.front()));
            }
        } catch (...) { add_failed(out, std::current_exception(), length); }
        left = left.subspan(length);
    }
    co_return out;
}

}  // namespace

handler_function dispatch_by_kind(kind_functions all) {
    handler_function out;
    bool suspends = false;
    const auto look_at = [&](const handler_function& f) {
        suspends = suspends || f.suspends;
        out.takes_batches = out.takes_batches || f.takes_batches;
    };
    for (const auto& [kind, f] : all.of) look_at(f);
    if (all.otherwise) look_at(*all.otherwise);
    auto kept = std::make_shared<const kind_functions>(std::move(all));
    if (suspends)
        out.suspends = [kept](batch messages) { return ask_later(kept, messages); };
    else
        out.at_once = [kept](batch messages) { return ask(*kept, messages); };
    return out;
}

}  // namespace mqb::core
