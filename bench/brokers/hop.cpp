// hop nats|amqp|mqtt PORT FROM TO COUNT: a bare client that moves payloads from one queue to another, and acknowledges a message when its
// copy is confirmed, with the windows that the plugins have by default. No metadata, no ids, no recovery.
#include <amqp_tcp_socket.h>
#include <mosquitto.h>
#include <mqtt_protocol.h>
#include <nats/nats.h>
#include <poll.h>

#include <stdexcept>
#include <string>

namespace {

void must(int error) {
    if (error != 0) throw std::runtime_error("the client says " + std::to_string(error));
}

void hop_nats(int port, const std::string& from, const std::string& to, int count) {
    natsConnection* link = nullptr;
    jsCtx* streams = nullptr;
    natsSubscription* source = nullptr;
    must(natsConnection_ConnectTo(&link, ("nats://127.0.0.1:" + std::to_string(port)).c_str()));
    must(natsConnection_JetStream(&streams, link, nullptr));
    jsSubOptions options;
    jsSubOptions_Init(&options);
    options.Config.MaxAckPending = 10000;
    must(js_PullSubscribe(&source, streams, (from + ".all").c_str(), "bare", nullptr, &options, nullptr));
    for (const std::string subject = to + ".all"; count > 0;) {
        natsMsgList batch{};
        must(natsSubscription_Fetch(&batch, source, std::min(count, 4096), 5000, nullptr));
        for (int i = 0; i < batch.Count; ++i)
            must(js_PublishAsync(streams, subject.c_str(), natsMsg_GetData(batch.Msgs[i]), natsMsg_GetDataLength(batch.Msgs[i]), nullptr));
        must(js_PublishAsyncComplete(streams, nullptr));
        for (int i = 0; i < batch.Count; ++i) must(natsMsg_Ack(batch.Msgs[i], nullptr));
        count -= batch.Count;
        natsMsgList_Destroy(&batch);
    }
    must(natsConnection_Flush(link));
}

// On one channel the nth delivery is the nth publish. A body is one frame.
void hop_amqp(int port, const std::string& from, const std::string& to, int count) {
    const amqp_connection_state_t link = amqp_new_connection();
    must(amqp_socket_open(amqp_tcp_socket_new(link), "127.0.0.1", port));
    amqp_login(link, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0, AMQP_SASL_METHOD_PLAIN, "guest", "guest");
    amqp_channel_open(link, 1);
    amqp_confirm_select(link, 1);
    amqp_basic_qos(link, 1, 0, 100, false);
    amqp_basic_consume(link, 1, amqp_cstring_bytes(from.c_str()), amqp_empty_bytes, false, false, false, amqp_empty_table);
    amqp_basic_properties_t persistent{};
    persistent._flags = AMQP_BASIC_DELIVERY_MODE_FLAG;
    persistent.delivery_mode = AMQP_DELIVERY_PERSISTENT;
    for (std::uint64_t confirmed = 0; confirmed < static_cast<std::uint64_t>(count); amqp_maybe_release_buffers(link)) {
        amqp_frame_t frame;
        must(amqp_simple_wait_frame(link, &frame));
        if (frame.frame_type == AMQP_FRAME_BODY)
            must(amqp_basic_publish(link, 1, amqp_empty_bytes, amqp_cstring_bytes(to.c_str()), true, false, &persistent,
                                    frame.payload.body_fragment));
        if (frame.frame_type != AMQP_FRAME_METHOD || frame.payload.method.id != AMQP_BASIC_ACK_METHOD) continue;
        const auto& confirm = *static_cast<amqp_basic_ack_t*>(frame.payload.method.decoded);
        must(amqp_basic_ack(link, 1, confirmed = confirm.delivery_tag, confirm.multiple));
    }
    amqp_connection_close(link, AMQP_REPLY_SUCCESS);
}

void hop_mqtt(int port, const std::string& from, const std::string& to, int count) {
    struct state {
        mosquitto* target;
        const char* topic;
        int published = 0, confirmed = 0;
    } hop{nullptr, to.c_str()};
    mosquitto_lib_init();
    mosquitto* const source = mosquitto_new(from.c_str(), false, &hop);
    hop.target = mosquitto_new(nullptr, true, &hop);
    mosquitto_message_callback_set(source, [](mosquitto*, void* raw, const mosquitto_message* one) {
        state& of = *static_cast<state*>(raw);
        of.published += mosquitto_publish(of.target, nullptr, of.topic, one->payloadlen, one->payload, 1, false) == 0;
    });
    mosquitto_publish_callback_set(hop.target, [](mosquitto*, void* raw, int) { ++static_cast<state*>(raw)->confirmed; });
    for (mosquitto* one : {hop.target, source}) {
        mosquitto_int_option(one, MOSQ_OPT_PROTOCOL_VERSION, MQTT_PROTOCOL_V5);
        mosquitto_int_option(one, MOSQ_OPT_RECEIVE_MAXIMUM, 100);
        mosquitto_int_option(one, MOSQ_OPT_TCP_NODELAY, 1);
        must(mosquitto_connect(one, "127.0.0.1", port, 60));
    }
    must(mosquitto_loop(hop.target, 1000, 1));
    mosquitto_threaded_set(source, true);  // its acknowledgements wait for loop_write
    for (pollfd ready{mosquitto_socket(source), POLLIN, 0}; hop.confirmed < count;) {
        while (poll(&ready, 1, hop.published == hop.confirmed ? 1000 : 0) == 1) must(mosquitto_loop_read(source, 1));
        while (hop.confirmed < hop.published) must(mosquitto_loop(hop.target, 1000, 1));
        must(mosquitto_loop_write(source, 1));
    }
}

}  // namespace

int main(int count, char** words) {
    if (count != 6) return 2;
    const std::string kind = words[1];
    (kind == "nats" ? hop_nats : kind == "amqp" ? hop_amqp : hop_mqtt)(std::stoi(words[2]), words[3], words[4], std::stoi(words[5]));
}
