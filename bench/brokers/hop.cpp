// hop kafka|nats|amqp|mqtt PORT FROM TO COUNT [WINDOW]: a bare client that moves payloads from one queue to another, and acknowledges a
// message when its copy is confirmed. WINDOW is the number of messages in flight. It copies keys and headers, and has no ids and no recovery.
#include <amqp_tcp_socket.h>
#include <librdkafka/rdkafka.h>
#include <mosquitto.h>
#include <mqtt_protocol.h>
#include <nats/nats.h>
#include <poll.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

namespace {

void must(int error) {
    if (error != 0) throw std::runtime_error("the client says " + std::to_string(error));
}

rd_kafka_conf_t* kafka_settings(int port, std::map<std::string, std::string> properties) {
    properties["bootstrap.servers"] = "127.0.0.1:" + std::to_string(port);
    properties["socket.nagle.disable"] = "true";
    rd_kafka_conf_t* const settings = rd_kafka_conf_new();
    for (const auto& [name, value] : properties) must(rd_kafka_conf_set(settings, name.c_str(), value.c_str(), nullptr, 0));
    return settings;
}

// Like the plugin, it checks CRCs and has an idempotent producer with lz4. A record keeps its partition, so its reports arrive in order.
// The producer borrows each payload until its report. Confirmed offsets are committed once for each window.
void hop_kafka(int port, const std::string& from, const std::string& to, int count, int window) {
    struct state {
        std::map<std::int32_t, std::int64_t> next_offsets;
        int confirmed = 0;
    } hop;
    rd_kafka_conf_t* const reading = kafka_settings(port, {{"group.id", to},
                                                           {"auto.offset.reset", "earliest"},
                                                           {"enable.auto.commit", "false"},
                                                           {"check.crcs", "true"},
                                                           {"fetch.wait.max.ms", "100"},
                                                           {"queued.max.messages.kbytes", "16384"},
                                                           {"queued.min.messages", "50000"}});
    rd_kafka_conf_set(reading, "fetch.queue.backoff.ms", "5", nullptr, 0);  // since librdkafka 2.2
    rd_kafka_conf_t* const writing =
        kafka_settings(port, {{"enable.idempotence", "true"}, {"compression.type", "lz4"}, {"message.max.bytes", "1048588"}});
    rd_kafka_conf_set_opaque(writing, &hop);
    rd_kafka_conf_set_dr_msg_cb(writing, [](rd_kafka_t*, const rd_kafka_message_t* report, void* raw) {
        must(report->err);
        state& of = *static_cast<state*>(raw);
        auto* const record = static_cast<rd_kafka_message_t*>(report->_private);
        of.next_offsets[record->partition] = record->offset + 1;
        ++of.confirmed;
        rd_kafka_message_destroy(record);
    });
    rd_kafka_t* const consumer = rd_kafka_new(RD_KAFKA_CONSUMER, reading, nullptr, 0);
    rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, writing, nullptr, 0);
    rd_kafka_topic_t* const target = rd_kafka_topic_new(producer, to.c_str(), nullptr);
    rd_kafka_poll_set_consumer(consumer);
    rd_kafka_topic_partition_list_t* const topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, from.c_str(), RD_KAFKA_PARTITION_UA);
    must(rd_kafka_subscribe(consumer, topics));
    rd_kafka_queue_t* const source = rd_kafka_queue_get_consumer(consumer);

    const int batch = std::clamp(window / 4, 1, 1024);
    std::vector<rd_kafka_message_t*> records(static_cast<std::size_t>(batch));
    for (int produced = 0, committed = 0; committed < count;) {
        const int wanted = std::min(batch, count - produced);
        const bool has_room = wanted > 0 && produced + wanted - hop.confirmed <= window;
        const ssize_t received = has_room ? rd_kafka_consume_batch_queue(source, 20, records.data(), static_cast<std::size_t>(wanted)) : 0;
        if (received < 0) must(rd_kafka_last_error());
        for (rd_kafka_message_t* const record : std::span(records.data(), static_cast<std::size_t>(received))) {
            must(record->err);
            rd_kafka_headers_t* headers = nullptr;
            rd_kafka_message_detach_headers(record, &headers);
            must(rd_kafka_producev(producer, RD_KAFKA_V_RKT(target), RD_KAFKA_V_PARTITION(record->partition),
                                   RD_KAFKA_V_VALUE(record->payload, record->len), RD_KAFKA_V_KEY(record->key, record->key_len),
                                   RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_OPAQUE(record), RD_KAFKA_V_END));
            ++produced;
        }
        rd_kafka_poll(producer, has_room ? 0 : 100);
        if (hop.confirmed < std::min(committed + window, count)) continue;
        rd_kafka_topic_partition_list_t* const offsets = rd_kafka_topic_partition_list_new(0);
        for (const auto& [partition, next] : hop.next_offsets)
            rd_kafka_topic_partition_list_add(offsets, from.c_str(), partition)->offset = next;
        committed = hop.confirmed;
        must(rd_kafka_commit(consumer, offsets, committed < count));
        rd_kafka_topic_partition_list_destroy(offsets);
    }
    std::_Exit(0);  // the clients' threads are still running
}

natsMsg* copy_for(const std::string& subject, natsMsg* original) {
    natsMsg* copy = nullptr;
    must(natsMsg_Create(&copy, subject.c_str(), nullptr, natsMsg_GetData(original), natsMsg_GetDataLength(original)));
    const char** names = nullptr;
    int count = 0;
    if (natsMsgHeader_Keys(original, &names, &count) != NATS_OK) return copy;
    for (const char* const name : std::span(names, static_cast<std::size_t>(count))) {
        const char* value = nullptr;
        must(natsMsgHeader_Get(original, name, &value));
        if (!std::string_view(name).starts_with("Nats-")) must(natsMsgHeader_Set(copy, name, value));
    }
    std::free(static_cast<void*>(names));
    return copy;
}

void hop_nats(int port, const std::string& from, const std::string& to, int count, int window) {
    natsConnection* link = nullptr;
    jsCtx* streams = nullptr;
    natsSubscription* source = nullptr;
    must(natsConnection_ConnectTo(&link, ("nats://127.0.0.1:" + std::to_string(port)).c_str()));
    jsOptions publishing;
    jsOptions_Init(&publishing);
    publishing.PublishAsync.ErrHandler = [](jsCtx*, jsPubAckErr*, void*) { std::abort(); };
    must(natsConnection_JetStream(&streams, link, &publishing));
    jsSubOptions options;
    jsSubOptions_Init(&options);
    options.Config.MaxAckPending = 10000;
    must(js_PullSubscribe(&source, streams, (from + ".all").c_str(), "bare", nullptr, &options, nullptr));
    for (const std::string subject = to + ".all"; count > 0;) {
        natsMsgList batch{};
        must(natsSubscription_Fetch(&batch, source, std::min(count, window), 5000, nullptr));
        for (int i = 0; i < batch.Count; ++i) {
            natsMsg* copy = copy_for(subject, batch.Msgs[i]);
            must(js_PublishMsgAsync(streams, &copy, nullptr));
        }
        must(js_PublishAsyncComplete(streams, nullptr));
        for (int i = 0; i < batch.Count; ++i) must(natsMsg_Ack(batch.Msgs[i], nullptr));
        count -= batch.Count;
        natsMsgList_Destroy(&batch);
    }
    must(natsConnection_Flush(link));
}

// On one channel the nth delivery is the nth publish.
void hop_amqp(int port, const std::string& from, const std::string& to, int count, int window) {
    const amqp_connection_state_t link = amqp_new_connection();
    must(amqp_socket_open(amqp_tcp_socket_new(link), "127.0.0.1", port));
    amqp_login(link, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0, AMQP_SASL_METHOD_PLAIN, "guest", "guest");
    amqp_channel_open(link, 1);
    amqp_confirm_select(link, 1);
    amqp_basic_qos(link, 1, 0, static_cast<std::uint16_t>(window), false);
    amqp_basic_consume(link, 1, amqp_cstring_bytes(from.c_str()), amqp_empty_bytes, false, false, false, amqp_empty_table);
    const amqp_basic_properties_t* properties = nullptr;  // of the delivery in progress, in the buffers of the connection
    std::uint64_t body_size = 0;
    std::string fragments;
    for (std::uint64_t confirmed = 0; confirmed < static_cast<std::uint64_t>(count);) {
        if (!properties) amqp_maybe_release_buffers(link);
        amqp_frame_t frame;
        must(amqp_simple_wait_frame(link, &frame));
        if (frame.frame_type == AMQP_FRAME_HEADER) {
            body_size = frame.payload.properties.body_size;
            properties = static_cast<const amqp_basic_properties_t*>(frame.payload.properties.decoded);
        }
        if (frame.frame_type == AMQP_FRAME_BODY) {
            amqp_bytes_t body = frame.payload.body_fragment;
            if (body.len < body_size) {
                fragments.append(static_cast<const char*>(body.bytes), body.len);
                if (fragments.size() < body_size) continue;
                body = {fragments.size(), fragments.data()};
            }
            must(amqp_basic_publish(link, 1, amqp_empty_bytes, amqp_cstring_bytes(to.c_str()), true, false, properties, body));
            properties = nullptr;
            fragments.clear();
        }
        if (frame.frame_type != AMQP_FRAME_METHOD || frame.payload.method.id == AMQP_BASIC_DELIVER_METHOD) continue;
        if (frame.payload.method.id != AMQP_BASIC_ACK_METHOD) throw std::runtime_error("the broker has refused a message");
        const auto& confirm = *static_cast<amqp_basic_ack_t*>(frame.payload.method.decoded);
        must(amqp_basic_ack(link, 1, confirmed = confirm.delivery_tag, confirm.multiple));
    }
    amqp_connection_close(link, AMQP_REPLY_SUCCESS);
}

void hop_mqtt(int port, const std::string& from, const std::string& to, int count, int window) {
    struct state {
        mosquitto* target;
        const char* topic;
        int published = 0, confirmed = 0;
    } hop{nullptr, to.c_str()};
    mosquitto_lib_init();
    mosquitto* const source = mosquitto_new(from.c_str(), false, &hop);
    hop.target = mosquitto_new(nullptr, true, &hop);
    mosquitto_message_v5_callback_set(source, [](mosquitto*, void* raw, const mosquitto_message* one, const mosquitto_property* headers) {
        state& of = *static_cast<state*>(raw);
        must(mosquitto_publish_v5(of.target, nullptr, of.topic, one->payloadlen, one->payload, 1, false, headers));
        ++of.published;
    });
    mosquitto_publish_callback_set(hop.target, [](mosquitto*, void* raw, int) { ++static_cast<state*>(raw)->confirmed; });
    for (mosquitto* one : {hop.target, source}) {
        mosquitto_int_option(one, MOSQ_OPT_PROTOCOL_VERSION, MQTT_PROTOCOL_V5);
        mosquitto_int_option(one, MOSQ_OPT_RECEIVE_MAXIMUM, window);
        mosquitto_int_option(one, MOSQ_OPT_TCP_NODELAY, 1);
        must(mosquitto_connect(one, "127.0.0.1", port, 60));
    }
    must(mosquitto_loop(hop.target, 1000, 1));
    must(mosquitto_subscribe(source, nullptr, from.c_str(), 1));
    mosquitto_threaded_set(source, true);  // its acknowledgements wait for loop_write
    for (pollfd ready{mosquitto_socket(source), POLLIN, 0}; hop.confirmed < count;) {
        while (hop.published - hop.confirmed < window && poll(&ready, 1, hop.published == hop.confirmed ? 1000 : 0) == 1)
            must(mosquitto_loop_read(source, 1));
        while (hop.confirmed < hop.published) must(mosquitto_loop(hop.target, 1000, 1));
        must(mosquitto_loop_write(source, 1));
    }
}

}  // namespace

int main(int count, char** words) {
    if (count != 6 && count != 7) return 2;
    const std::string kind = words[1];
    const int window = count == 7 ? std::stoi(words[6]) : kind == "nats" ? 4096 : 100;
    const auto hop = kind == "kafka" ? hop_kafka : kind == "nats" ? hop_nats : kind == "amqp" ? hop_amqp : hop_mqtt;
    hop(std::stoi(words[2]), words[3], words[4], std::stoi(words[5]), window);
}
