#include "jetstream.hpp"

namespace mqb::nats {

namespace {

bool overlap(std::string_view first, std::string_view second) {
    const auto a = broker::split(first, '.'), b = broker::split(second, '.');
    for (std::size_t i = 0; i < a.size() && i < b.size(); ++i) {
        if (a[i] == ">" || b[i] == ">") return true;
        if (a[i] != b[i] && a[i] != "*" && b[i] != "*") return false;
    }
    return a.size() == b.size();
}

// With a hash, since "a.b" and "a_b" must not share a position.
std::string durable_of(const config& with) {
    std::string name = sdk::join("mqbridge-", *with.stream, '-', with.subject).substr(0, 100);
    std::ranges::replace_if(
        name, [](unsigned char c) { return c > '~' || std::strchr(".*>/\\\"", c); }, '_');
    return with.durable.value_or(name + '-' + broker::hex_of(sdk::id_from_text("subject " + with.subject).data()).substr(24));
}

}  // namespace

jetstream::jetstream(connection& on, const config& with) : on_(on), config_(with) {
    jsOptions options;
    jsOptions_Init(&options);
    options.Wait = with.connect_timeout_ms;
    jsCtx* made = nullptr;
    require(natsConnection_JetStream(&made, on.get(), &options), "stream");
    context_.reset(made);
}

void jetstream::require(natsStatus status, std::string_view what) {
    if (status == NATS_OK) return;
    const std::string why =
        status == NATS_NO_RESPONDERS ? "the server has no JetStream: turn it on, or say no_jetstream: true" : reason(status);
    on_.check();
    const bool is_final = status == NATS_ERR && code_ != 0 && code_ != JSClusterNotAvailErr && code_ != JSStreamNameExistErr;
    throw sdk::failure(is_final ? sdk::status::bad_config : sdk::status::disconnected,
                       sdk::join(what, " \"", *config_.stream, "\": ", why));
}

std::string jetstream::require_stream() {
    const std::string& name = *config_.stream;
    jsStreamInfo* info = nullptr;
    natsStatus status = js_GetStreamInfo(&info, context_.get(), name.c_str(), nullptr, &code_);
    if (status == NATS_NOT_FOUND) {
        const std::string subject = config_.subject.starts_with(name + '.') ? name + ".>" : config_.subject;
        const char* subjects[] = {subject.c_str()};
        jsStreamConfig wanted;
        jsStreamConfig_Init(&wanted);
        wanted.Name = name.c_str();
        wanted.Subjects = subjects;
        wanted.SubjectsLen = 1;
        wanted.MaxMsgs = config_.stream_max_messages;
        wanted.MaxBytes = config_.stream_max_bytes;
        status = js_AddStream(&info, context_.get(), &wanted, nullptr, &code_);
    }
    require(status, "stream");
    const broker::owned<jsStreamInfo, jsStreamInfo_Destroy> held(info);
    std::string all;
    bool has_it = info->Config->SubjectsLen == 0 || info->Config->SourcesLen != 0;  // filled from others
    for (const char* subject : std::span(info->Config->Subjects, static_cast<std::size_t>(info->Config->SubjectsLen))) {
        has_it = has_it || overlap(subject, config_.subject);
        all += sdk::join(' ', subject);
    }
    if (!has_it) throw sdk::bad_config("subject: \"", config_.subject, "\" is not in the stream \"", name, "\", which has", all);
    return sdk::join(name, '/', info->Created / 1'000'000'000);
}

consumer_info jetstream::require_consumer() {
    const std::string name = durable_of(config_);
    jsConsumerInfo* info = nullptr;
    natsStatus status = NATS_NOT_FOUND;
    if (!config_.subscriber_mode)
        status = js_GetConsumerInfo(&info, context_.get(), config_.stream->c_str(), name.c_str(), nullptr, &code_);
    if (status == NATS_NOT_FOUND) {
        jsConsumerConfig wanted;
        jsConsumerConfig_Init(&wanted);
        wanted.DeliverPolicy = config_.deliver_policy;
        wanted.AckPolicy = js_AckExplicit;
        wanted.AckWait = std::chrono::nanoseconds(std::chrono::milliseconds(config_.ack_wait_ms)).count();
        wanted.MaxAckPending = config_.prefetch_count;
        wanted.FilterSubject = config_.subject.c_str();
        if (config_.subscriber_mode)
            wanted.InactiveThreshold = std::chrono::nanoseconds(std::chrono::minutes(5)).count();
        else
            wanted.Durable = name.c_str();
        status = js_AddConsumer(&info, context_.get(), config_.stream->c_str(), &wanted, nullptr, &code_);
    }
    require(status, "consumer of the stream");
    consumer_info held(info);
    if (info->Config->AckPolicy != js_AckExplicit || info->Config->DeliverSubject)
        throw sdk::bad_config("durable: \"", name, "\" has to be a pull consumer with explicit acknowledgements");
    if (const char* filter = info->Config->FilterSubject; filter && *filter && filter != config_.subject)
        throw sdk::bad_config("durable: \"", name, "\" reads the subject \"", filter, "\", not \"", config_.subject, '"');
    return held;
}

consumer_info jetstream::consumer(const std::string& name) {
    jsConsumerInfo* info = nullptr;
    const natsStatus status = js_GetConsumerInfo(&info, context_.get(), config_.stream->c_str(), name.c_str(), nullptr, &code_);
    code_ = {};  // it was there: connecting again finds out what is wrong
    require(status, "consumer of the stream");
    return consumer_info(info);
}

delivery delivery_of(std::string_view rest) noexcept {
    const auto next = [&] {
        const std::string_view token = rest.substr(0, rest.find('.'));
        rest.remove_prefix(std::min(rest.size(), token.size() + 1));
        return token;
    };
    for (int before = std::ranges::count(rest, '.') == 8 ? 4 : 6; before > 0; --before) next();
    const auto count = broker::number_in<std::uint32_t>(next());
    return {broker::number_in<std::uint64_t>(next()).value_or(0), count.value_or(0)};
}

}  // namespace mqb::nats
