#include "publisher.hpp"

#include "channel/channel_sink.hpp"
#include "ipc/ipc_sink.hpp"

namespace mqb::memory {

publisher::publisher(const sdk::context& made, const config& with) : sdk::publisher(made) {
    if (with.where().is_socket())
        sink_ = std::make_unique<ipc_sink>(host(), with);
    else
        sink_ = std::make_unique<channel_sink>(host(), with, std::string(made.route()));
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all;
    all.ordered().concurrent();
    if (!with.ack && !with.request_reply) all.unconfirmed();
    if (with.request_reply) all.responds();
    // What waits for its reader, or is with some subscribers, has been handed on: what is sent again comes behind it.
    if (!with.ack && !with.request_reply && !with.subscribe_mode) all.ordered_retry();
    return all;
}

sdk::status publisher::control(sdk::control_call& call) {
    const bool is_gone = call.name() == "sender.gone";
    if (!is_gone && call.name() != "sender.blocked") return sdk::status::unsupported;
    const sdk::json_value notice = sdk::parse_json(call.request());
    const sdk::json_value* const subject = notice.find(is_gone ? "id" : "topic");
    if (subject == nullptr) return sdk::status::rejected;
    if (is_gone)
        sink_->sender_gone(subject->text);
    else
        sink_->sender_blocked(subject->text);
    return sdk::status::done;
}

}  // namespace mqb::memory
