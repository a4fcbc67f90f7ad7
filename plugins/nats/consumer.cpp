#include "consumer.hpp"

#include "core_reader.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::nats {

consumer::consumer(const sdk::context& made, const config& with) : broker::log_consumer<receipt>(made), config_(with.in_route(made)) {
    reader_owner owner{.is_stopping = [this] { return is_stopping(); },
                       .is_asked = [this] { return is_asked(); },
                       .hurry = [this](std::chrono::milliseconds delay) { hurry(delay); },
                       .report_created = [this](std::string_view description) { report_created(description); },
                       .drop_reply = [this](std::string_view why) { drop_reply(why); },
                       .tick = tick};
    if (!config_.jetstream) {
        reader_ = std::make_unique<core_reader>(made, config_, std::move(owner));
        return;
    }
    auto stream_reader = std::make_unique<jetstream_reader>(made, config_, std::move(owner));
    if (config_.resume) durable_ = stream_reader.get();
    reader_ = std::move(stream_reader);
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    if (!with.jetstream) return all.emptied_at_stop();
    all.stable_identity().takes(MQB_NACK).takes(MQB_REJECT);
    if (with.resume) all.keeps_position().redelivers_late().set(MQB_GIVES_STAMPS);
    if (with.resume && with.pending_first) all.orders_on_request();
    return !with.resume && (with.start_policy() != "all" && !with.start_policy().starts_with("by_"))
               ? all
               : all.acknowledges(sdk::settles::message);
}

namespace {

support::origin_log::fields describe_origin(const support::origin_log::origin& from) {
    support::origin_log::fields fields{{"nats_subject", std::string{from.topic}}};
    if (from.position != 0) fields.emplace_back("nats_stream_sequence", std::to_string(from.position));
    return fields;
}

}  // namespace

void consumer::free_batch(void* raw) {
    reader_->origins().forget(raw);
    broker::log_consumer<receipt>::free_batch(raw);
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == support::origin_log::control_name) return reader_->origins().control(call, describe_origin);
    if (call.name() == sdk::checkpoint_control::name && durable_ != nullptr) return durable_->control_checkpoint(call);
    return broker::log_consumer<receipt>::control(call);
}

void consumer::open() {
    broker::reread_secrets(config_);
    reader_->open();
}

bool consumer::record(const receipt& of, const sdk::settle_entry& entry) {
    reader_->record(of, entry);
    return true;
}

}  // namespace mqb::nats
