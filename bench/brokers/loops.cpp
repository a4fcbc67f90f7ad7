// floor_loop WORK WHERE NAME COUNT FILE: bare loops over the lines of 199 bytes in FILE, in batches of 512.
//   insert URL COLLECTION   libmongoc, documents as the format `normal` has them
//   spread URL TOPIC        librdkafka, to the topics TOPIC_0 to TOPIC_99 in turn, with the settings, key and headers that the plugin uses
//   push|pull URL -         libzmq
//   put|get - QUEUE         the MQI, under syncpoint
#include "plugins/ibmmq/field.hpp"
#include "tests/mqi/calls.hpp"

#include <librdkafka/rdkafka.h>
#include <mongoc/mongoc.h>
#include <zmq.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>

namespace {

constexpr long batch = 512;
std::uint8_t payload[199];
std::FILE* lines = nullptr;

std::uint8_t* next_payload() {
    if (std::fread(payload, sizeof payload, 1, lines) != 1 || std::fgetc(lines) != '\n') std::abort();
    return payload;
}

bool insert(const char* url, const char* name, long count) {
    mongoc_init();
    mongoc_collection_t* const into = mongoc_client_get_collection(mongoc_client_new(url), "d", name);
    const bson_t *const unordered = BCON_NEW("ordered", BCON_BOOL(false)), *const as_it_is = BCON_NEW("validate", BCON_BOOL(false));
    const bson_t* const metadata = BCON_NEW("mq_bridge.original_format", "raw");
    bson_t* const one = bson_new();
    for (long n = 0; n < count;) {
        mongoc_bulk_operation_t* const bulk = mongoc_collection_create_bulk_operation_with_opts(into, unordered);
        for (const long end = std::min(n + batch, count); n < end; ++n) {
            const std::uint64_t id[2] = {0, htobe64(static_cast<std::uint64_t>(n))};
            bson_reinit(one);
            BSON_APPEND_BINARY(one, "_id", BSON_SUBTYPE_UUID, reinterpret_cast<const std::uint8_t*>(id), 16);
            BSON_APPEND_BINARY(one, "payload", BSON_SUBTYPE_BINARY, next_payload(), sizeof payload);
            BSON_APPEND_DOCUMENT(one, "metadata", metadata);
            BSON_APPEND_BINARY(one, "insert_order", BSON_SUBTYPE_UUID, reinterpret_cast<const std::uint8_t*>(id), 16);
            BSON_APPEND_NULL(one, "locked_until");
            bson_append_now_utc(one, "created_at", -1);
            mongoc_bulk_operation_insert_with_opts(bulk, one, as_it_is, nullptr);
        }
        if (mongoc_bulk_operation_execute(bulk, nullptr, nullptr) == 0) return false;
        mongoc_bulk_operation_destroy(bulk);
    }
    return true;
}

bool spread(const char* url, const std::string& name, long count) {
    rd_kafka_conf_t* const settings = rd_kafka_conf_new();
    for (const auto& [key, value] : {std::pair{"bootstrap.servers", url}, {"enable.idempotence", "true"}, {"compression.type", "lz4"}})
        rd_kafka_conf_set(settings, key, value, nullptr, 0);
    static long confirmed = 0;
    rd_kafka_conf_set_dr_msg_cb(settings, [](rd_kafka_t*, const rd_kafka_message_t* record, void*) { confirmed += record->err ? 0 : 1; });
    rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, settings, nullptr, 0);
    rd_kafka_topic_t* topics[100];
    for (int n = 0; n < 100; ++n) topics[n] = rd_kafka_topic_new(producer, (name + '_' + std::to_string(n)).c_str(), nullptr);
    for (long n = 0; n < count; ++n) {
        char id[37];
        std::snprintf(id, sizeof id, "%036ld", n);
        next_payload();
        while (rd_kafka_producev(producer, RD_KAFKA_V_RKT(topics[n % 100]), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                                 RD_KAFKA_V_VALUE(payload, sizeof payload), RD_KAFKA_V_KEY(&id[20], 16),
                                 RD_KAFKA_V_HEADER("mq_bridge.message_id", id, 36),
                                 RD_KAFKA_V_HEADER("mq_bridge.original_format", "raw", 3), RD_KAFKA_V_END) != RD_KAFKA_RESP_ERR_NO_ERROR)
            rd_kafka_poll(producer, 1);
        if (n % batch == 0) rd_kafka_poll(producer, 0);
    }
    return rd_kafka_flush(producer, 60'000) == RD_KAFKA_RESP_ERR_NO_ERROR && confirmed == count;
}

bool through_socket(bool pushes, const char* url, long count) {
    void *const context = zmq_ctx_new(), *const socket = zmq_socket(context, pushes ? ZMQ_PUSH : ZMQ_PULL);
    if ((pushes ? zmq_connect : zmq_bind)(socket, url) != 0) return false;
    for (long n = 0; n < count; ++n)
        if ((pushes ? zmq_send(socket, next_payload(), sizeof payload, 0) : zmq_recv(socket, payload, sizeof payload, 0)) < 0) return false;
    return zmq_close(socket) == 0 && zmq_ctx_term(context) == 0;
}

bool through_queue(bool puts, const char* name, long count) {
    MQLONG connection = 0, queue = 0, code = 0, reason = 0, size = 0;
    MQCNO local{.Options = MQCNO_LOCAL_BINDING};
    MQOD named;
    mqb::ibmmq::fill(named.ObjectName, name);
    MQCONNX(named.ObjectQMgrName, &local, &connection, &code, &reason);
    MQOPEN(connection, &named, puts ? MQOO_OUTPUT : MQOO_INPUT_SHARED, &queue, &code, &reason);
    for (long n = 1; n <= count && code == MQCC_OK; ++n) {
        MQMD descriptor{.Persistence = MQPER_PERSISTENT};
        MQPMO put{.Options = MQPMO_SYNCPOINT};
        MQGMO get{.Options = MQGMO_SYNCPOINT};
        puts ? MQPUT(connection, queue, &descriptor, &put, sizeof payload, next_payload(), &code, &reason)
             : MQGET(connection, queue, &descriptor, &get, sizeof payload, payload, &size, &code, &reason);
        if (code == MQCC_OK && n % batch == 0) MQCMIT(connection, &code, &reason);
    }
    if (code == MQCC_OK) MQDISC(&connection, &code, &reason);
    return code == MQCC_OK;
}

}  // namespace

int main(int count, char** words) {
    if (count != 6 || !(lines = std::fopen(words[5], "rb"))) return 2;
    const std::string_view work = words[1];
    const long messages = std::atol(words[4]);
    if (work == "spread") return !spread(words[2], words[3], messages);
    if (work == "insert") return !insert(words[2], words[3], messages);
    return work == "push" || work == "pull" ? !through_socket(work == "push", words[2], messages)
                                            : !through_queue(work == "put", words[3], messages);
}
