// floor_loop WORK WHERE NAME COUNT: bare loops over messages of 199 bytes, in batches of 512.
//   insert URL COLLECTION   libmongoc, documents as the format `normal` has them
//   push|pull URL -         libzmq
//   put|get - QUEUE         the MQI, under syncpoint
#include "plugins/ibmmq/field.hpp"
#include "tests/mqi/calls.hpp"

#include <mongoc/mongoc.h>
#include <zmq.h>

namespace {

constexpr long batch = 512;
std::uint8_t payload[199];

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
            BSON_APPEND_BINARY(one, "payload", BSON_SUBTYPE_BINARY, payload, sizeof payload);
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

bool through_socket(bool pushes, const char* url, long count) {
    void *const context = zmq_ctx_new(), *const socket = zmq_socket(context, pushes ? ZMQ_PUSH : ZMQ_PULL);
    if ((pushes ? zmq_connect : zmq_bind)(socket, url) != 0) return false;
    for (long n = 0; n < count; ++n)
        if ((pushes ? zmq_send(socket, payload, sizeof payload, 0) : zmq_recv(socket, payload, sizeof payload, 0)) < 0) return false;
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
        puts ? MQPUT(connection, queue, &descriptor, &put, sizeof payload, payload, &code, &reason)
             : MQGET(connection, queue, &descriptor, &get, sizeof payload, payload, &size, &code, &reason);
        if (code == MQCC_OK && n % batch == 0) MQCMIT(connection, &code, &reason);
    }
    if (code == MQCC_OK) MQDISC(&connection, &code, &reason);
    return code == MQCC_OK;
}

}  // namespace

int main(int count, char** words) {
    if (count != 5) return 2;
    const std::string_view work = words[1];
    const long messages = std::atol(words[4]);
    if (work == "insert") return !insert(words[2], words[3], messages);
    return work == "push" || work == "pull" ? !through_socket(work == "push", words[2], messages)
                                            : !through_queue(work == "put", words[3], messages);
}
