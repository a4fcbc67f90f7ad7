#include "queues.hpp"

#include <amqp_tcp_socket.h>
#include <librdkafka/rdkafka.h>
#include <mosquitto.h>
#include <mqtt_protocol.h>
#include <nats/nats.h>

#include <stdexcept>
#include <utility>
#include <vector>

namespace mqb::bench {

namespace {

void must(int error) {
    if (error != 0) throw std::runtime_error("the client library reports error " + std::to_string(error));
}

// The handles of all these classes live until the process ends.
class kafka_topic final : public queue {
public:
    kafka_topic(int port, std::string name) : servers_("127.0.0.1:" + std::to_string(port)), name_(std::move(name)) {}

    void create() override {
        rd_kafka_NewTopic_t* wanted = rd_kafka_NewTopic_new(name_.c_str(), partitions, 1, nullptr, 0);
        rd_kafka_queue_t* const answers = rd_kafka_queue_new(client(RD_KAFKA_PRODUCER));
        rd_kafka_CreateTopics(client_, &wanted, 1, nullptr, answers);
        must(rd_kafka_event_error(rd_kafka_queue_poll(answers, -1)));
        while (size() < 0) rd_kafka_poll(client_, 20);
    }
    void remove() override {
        rd_kafka_DeleteTopic_t* unwanted = rd_kafka_DeleteTopic_new(name_.c_str());
        rd_kafka_queue_t* const answers = rd_kafka_queue_new(client(RD_KAFKA_PRODUCER));
        rd_kafka_DeleteTopics(client_, &unwanted, 1, nullptr, answers);
        must(rd_kafka_event_error(rd_kafka_queue_poll(answers, -1)));
    }
    std::int64_t size() override {
        std::int64_t sum = 0;
        for (int n = 0; n < partitions; ++n) {
            std::int64_t low = 0, high = 0;
            if (rd_kafka_query_watermark_offsets(client(RD_KAFKA_PRODUCER), name_.c_str(), n, &low, &high, 5000) != 0) return -1;
            sum += high;
        }
        return sum;
    }
    void expect_load() override { linger_ms_ = "5"; }
    void send(const std::string& payload, const envelope& with) override {
        client(RD_KAFKA_PRODUCER);
        const auto partition = static_cast<std::int32_t>(sent_++ % partitions);
        rd_kafka_headers_t* const headers = rd_kafka_headers_new(with.headers.size());
        for (const auto& [name, value] : with.headers) must(rd_kafka_header_add(headers, name.c_str(), -1, value.c_str(), -1));
        must(rd_kafka_producev(client_, RD_KAFKA_V_RKT(topic_), RD_KAFKA_V_PARTITION(partition),
                               RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK),
                               RD_KAFKA_V_VALUE(const_cast<char*>(payload.data()), payload.size()),
                               RD_KAFKA_V_KEY(with.key.data(), with.key.size()), RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_END));
    }
    void flush() override { must(rd_kafka_flush(client_, 60'000)); }
    void subscribe() override {
        records_ = rd_kafka_queue_new(client(RD_KAFKA_CONSUMER));
        for (int n = 0; n < partitions; ++n) must(rd_kafka_consume_start_queue(topic_, n, 0, records_));
    }
    void receive(const receiver& take) override {
        rd_kafka_message_t* const record = rd_kafka_consume_queue(records_, 100);
        if (!record) return;
        if (!record->err) take({static_cast<const char*>(record->payload), record->len});
        rd_kafka_message_destroy(record);
    }

private:
    static constexpr int partitions = 4;

    rd_kafka_t* client(rd_kafka_type_t type) {
        if (client_) return client_;
        rd_kafka_conf_t* const settings = rd_kafka_conf_new();
        for (const auto& [name, value] : {std::pair{"bootstrap.servers", servers_.c_str()},
                                          {"log_level", "3"},
                                          {"linger.ms", linger_ms_},
                                          {"socket.nagle.disable", "true"},
                                          {"message.max.bytes", "4000000"},
                                          {"queued.min.messages", "2000000"},
                                          {"queued.max.messages.kbytes", "1000000"}})
            must(rd_kafka_conf_set(settings, name, value, nullptr, 0));
        client_ = rd_kafka_new(type, settings, nullptr, 0);
        topic_ = rd_kafka_topic_new(client_, name_.c_str(), nullptr);
        return client_;
    }

    const std::string servers_, name_;
    const char* linger_ms_ = "0";
    rd_kafka_t* client_ = nullptr;
    rd_kafka_topic_t* topic_ = nullptr;
    rd_kafka_queue_t* records_ = nullptr;
    std::int64_t sent_ = 0;
};

class jetstream final : public queue {
public:
    jetstream(int port, const std::string& name) : name_(name), subject_(name + ".all") {
        natsOptions* options = nullptr;
        must(natsOptions_Create(&options));
        must(natsOptions_SetURL(options, ("nats://127.0.0.1:" + std::to_string(port)).c_str()));
        must(natsOptions_SetSendAsap(options, true));
        must(natsConnection_Connect(&connection_, options));
        jsOptions limits;
        jsOptions_Init(&limits);
        limits.PublishAsync.MaxPending = 1000;
        limits.PublishAsync.StallWait = 60'000;
        must(natsConnection_JetStream(&streams_, connection_, &limits));
    }

    void create() override {
        jsStreamConfig wanted;
        jsStreamConfig_Init(&wanted);
        const char* subject = subject_.c_str();
        wanted.Name = name_.c_str();
        wanted.Subjects = &subject;
        wanted.SubjectsLen = 1;
        must(js_AddStream(nullptr, streams_, &wanted, nullptr, nullptr));
    }
    void remove() override { must(js_DeleteStream(streams_, name_.c_str(), nullptr, nullptr)); }
    void rewind() override {
        jsConsumerNamesList* names = nullptr;
        const natsStatus status = js_ConsumerNames(&names, streams_, name_.c_str(), nullptr, nullptr);
        if (status == NATS_NOT_FOUND) return;
        must(status);
        for (int n = 0; n < names->Count; ++n) must(js_DeleteConsumer(streams_, name_.c_str(), names->List[n], nullptr, nullptr));
    }
    std::int64_t size() override {
        jsStreamInfo* info = nullptr;
        must(js_GetStreamInfo(&info, streams_, name_.c_str(), nullptr, nullptr));
        const auto count = static_cast<std::int64_t>(info->State.Msgs);
        jsStreamInfo_Destroy(info);
        return count;
    }
    void send(const std::string& payload, const envelope& with) override {
        natsMsg* message = nullptr;
        must(natsMsg_Create(&message, subject_.c_str(), nullptr, payload.data(), static_cast<int>(payload.size())));
        for (const auto& [name, value] : with.headers) must(natsMsgHeader_Set(message, name.c_str(), value.c_str()));
        must(js_PublishMsgAsync(streams_, &message, nullptr));
    }
    void flush() override { must(js_PublishAsyncComplete(streams_, nullptr)); }
    void subscribe() override {
        jsSubOptions options;
        jsSubOptions_Init(&options);
        options.Ordered = true;
        must(js_SubscribeSync(&subscription_, streams_, subject_.c_str(), nullptr, &options, nullptr));
    }
    void receive(const receiver& take) override {
        natsMsg* message = nullptr;
        if (natsSubscription_NextMsg(&message, subscription_, 100) != NATS_OK) return;
        take({natsMsg_GetData(message), static_cast<std::size_t>(natsMsg_GetDataLength(message))});
        natsMsg_Destroy(message);
    }

private:
    const std::string name_, subject_;
    natsConnection* connection_ = nullptr;
    jsCtx* streams_ = nullptr;
    natsSubscription* subscription_ = nullptr;
};

class amqp_queue final : public queue {
public:
    amqp_queue(int port, std::string name, bool is_quorum)
        : name_(std::move(name)), is_quorum_(is_quorum), connection_(amqp_new_connection()) {
        must(amqp_socket_open(amqp_tcp_socket_new(connection_), "127.0.0.1", port));
        amqp_login(connection_, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0, AMQP_SASL_METHOD_PLAIN, "guest", "guest");
        amqp_channel_open(connection_, 1);
    }

    void create() override { size(); }
    void remove() override { amqp_queue_delete(connection_, 1, name(), 0, 0); }
    std::int64_t size() override {
        amqp_table_entry_t type{amqp_cstring_bytes("x-queue-type"), {AMQP_FIELD_KIND_UTF8, {.bytes = amqp_cstring_bytes("quorum")}}};
        const amqp_table_t arguments = is_quorum_ ? amqp_table_t{1, &type} : amqp_empty_table;
        const auto* const declared = amqp_queue_declare(connection_, 1, name(), 0, 1, 0, 0, arguments);
        if (!declared) throw std::runtime_error("cannot declare the queue");
        return declared->message_count;
    }
    void send(const std::string& payload, const envelope& with) override {
        amqp_basic_properties_t persistent{};
        std::vector<amqp_table_entry_t> headers;
        headers.reserve(with.headers.size());
        for (const auto& [key, value] : with.headers)
            headers.push_back({amqp_cstring_bytes(key.c_str()), {AMQP_FIELD_KIND_UTF8, {.bytes = amqp_cstring_bytes(value.c_str())}}});
        persistent._flags = AMQP_BASIC_DELIVERY_MODE_FLAG | AMQP_BASIC_HEADERS_FLAG;
        persistent.headers = {static_cast<int>(headers.size()), headers.data()};
        persistent.delivery_mode = AMQP_DELIVERY_PERSISTENT;
        must(amqp_basic_publish(connection_, 1, amqp_empty_bytes, name(), 0, 0, &persistent, amqp_cstring_bytes(payload.c_str())));
    }
    void flush() override { amqp_channel_close(connection_, 1, AMQP_REPLY_SUCCESS); }
    void subscribe() override { amqp_basic_consume(connection_, 1, name(), amqp_empty_bytes, 0, 1, 0, amqp_empty_table); }
    void receive(const receiver& take) override {
        timeval timeout{0, 100'000};
        amqp_envelope_t delivery;
        amqp_maybe_release_buffers(connection_);
        if (amqp_consume_message(connection_, &delivery, &timeout, 0).reply_type != AMQP_RESPONSE_NORMAL) return;
        take({static_cast<const char*>(delivery.message.body.bytes), delivery.message.body.len});
        amqp_destroy_envelope(&delivery);
    }

private:
    [[nodiscard]] amqp_bytes_t name() const { return amqp_cstring_bytes(name_.c_str()); }

    const std::string name_;
    const bool is_quorum_;
    amqp_connection_state_t connection_;
};

class mqtt_topic final : public queue {
public:
    mqtt_topic(int port, std::string name) : name_(std::move(name)) {
        mosquitto_lib_init();
        client_ = mosquitto_new(nullptr, true, this);
        mosquitto_int_option(client_, MOSQ_OPT_PROTOCOL_VERSION, MQTT_PROTOCOL_V5);
        mosquitto_int_option(client_, MOSQ_OPT_TCP_NODELAY, 1);
        mosquitto_int_option(client_, MOSQ_OPT_SEND_MAXIMUM, window);
        mosquitto_publish_callback_set(client_, [](mosquitto*, void* self, int) { --static_cast<mqtt_topic*>(self)->unconfirmed_; });
        mosquitto_subscribe_callback_set(
            client_, [](mosquitto*, void* self, int, int, const int*) { --static_cast<mqtt_topic*>(self)->unconfirmed_; });
        mosquitto_message_callback_set(client_, [](mosquitto*, void* self, const mosquitto_message* one) {
            (*static_cast<mqtt_topic*>(self)->take_)({static_cast<const char*>(one->payload), static_cast<std::size_t>(one->payloadlen)});
        });
        must(mosquitto_connect(client_, "127.0.0.1", port, 600));
    }

    void create() override {}
    [[nodiscard]] bool stores_messages() const override { return false; }
    std::int64_t size() override { throw std::runtime_error("an MQTT topic has no size"); }
    void send(const std::string& payload, const envelope& with) override {
        ++unconfirmed_;
        mosquitto_property* headers = nullptr;
        for (const auto& [name, value] : with.headers)
            must(mosquitto_property_add_string_pair(&headers, MQTT_PROP_USER_PROPERTY, name.c_str(), value.c_str()));
        must(mosquitto_publish_v5(client_, nullptr, name_.c_str(), static_cast<int>(payload.size()), payload.data(), 1, false, headers));
        mosquitto_property_free_all(&headers);
        while (unconfirmed_ >= window || mosquitto_want_write(client_)) must(mosquitto_loop(client_, 100, 1));
    }
    void flush() override {
        while (unconfirmed_ != 0) must(mosquitto_loop(client_, 100, 1));
    }
    void subscribe() override {
        ++unconfirmed_;
        must(mosquitto_subscribe(client_, nullptr, name_.c_str(), 1));
        flush();
    }
    void receive(const receiver& take) override {
        take_ = &take;
        must(mosquitto_loop(client_, 100, 1));
    }

private:
    static constexpr int window = 20;

    const std::string name_;
    mosquitto* client_ = nullptr;
    const receiver* take_ = nullptr;
    int unconfirmed_ = 0;
};

}  // namespace

std::unique_ptr<queue> connect(std::string_view kind, int port, const std::string& name) {
    if (kind == "kafka") return std::make_unique<kafka_topic>(port, name);
    if (kind == "nats") return std::make_unique<jetstream>(port, name);
    if (kind == "amqp" || kind == "amqp1") return std::make_unique<amqp_queue>(port, name, kind == "amqp1");
    if (kind == "mqtt") return std::make_unique<mqtt_topic>(port, name);
    if (kind == "redis") return redis_stream(port, name);
    if (kind == "postgres") return postgres_table(port, name);
    if (kind == "mongodb") return mongodb_collection(port, name);
    if (kind == "zeromq") return zeromq_port(std::stoi(name));
    if (kind == "ipc") return ipc_socket(name);
    if (kind == "lines" || kind == "rows") return line_file(name, kind == "rows");
    if (kind == "http" || kind == "https") return http_port(std::stoi(name), 64, kind == "https");
    if (kind == "http-crowd") return http_port(std::stoi(name), 1000, false);
    throw std::runtime_error("unknown broker " + std::string(kind));
}

}  // namespace mqb::bench
