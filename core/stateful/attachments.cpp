#include "core/stateful/attachments.hpp"

namespace mqb::core {

boost::asio::awaitable<result<void>> attachments::make_store(const instance_context& context, std::string where) {
    if (where.empty()) co_return result<void>{};
    if (!context.nested) co_return failure{status::bad_config, "has no store at " + where};
    auto making = context.nested->make_store(where);
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    store = std::move(*made);
    co_return result<void>{};
}

errand attachments::connect(call& c, cancellation& by) const {
    status answer = status::ok;
    if (store) answer = co_await connect_for(c, *store, by);
    for (const branch& one : endpoints)
        if (answer == status::ok) answer = co_await connect_for(c, *one.to, by);
    co_return answer;
}

errand attachments::close(call& c) const {
    status answer = status::ok;
    if (store) answer = co_await close_for(c, *store, answer);
    for (const branch& one : endpoints) answer = co_await close_for(c, *one.to, answer);
    co_return answer;
}

void attachments::listen(event_sink* sink) {
    events = sink;
    if (store) store->listen(sink);
    for (const branch& one : endpoints) one.to->listen(sink);
}

void attachments::count(std::string_view name, std::size_t more) const {
    if (events && more != 0) events->on_count(name, static_cast<std::int64_t>(more));
}

}  // namespace mqb::core
