// bench_relay KIND PORT SOURCE TARGET: the least that a client library needs to move messages. It runs until it is killed.
//
//   mongodb   libmongoc inserts the documents of one collection into another, as BSON, with the write concern of the server
//   zeromq    libzmq passes each message from a PULL socket that listens to a PUSH socket; the names are ports
//   ipc       system calls pass each frame on, unparsed; the names are paths
//   http      system calls pass the bytes of each connection on, unparsed; the names are ports
//   redis     hiredis reads a stream in a group, adds the entries to another, and acknowledges them
//   postgres  libpq selects rows in the order of their ids, and copies them to another table in the binary format
#include "unix_frames.hpp"

#include <arpa/inet.h>
#include <hiredis/hiredis.h>
#include <libpq-fe.h>
#include <mongoc/mongoc.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <zmq.h>

#include <array>
#include <iostream>
#include <memory>
#include <span>
#include <vector>

namespace {

namespace unix_frames = mqb::bench::unix_frames;

void must(bool has_succeeded) {
    if (!has_succeeded) throw std::runtime_error("the client library reports an error");
}

// Inserts at most one batch, and returns false at the end of the cursor.
bool insert_batch(mongoc_cursor_t* documents, mongoc_collection_t* target) {
    constexpr std::size_t max_count = 512, max_bytes = 512 << 10;
    static const bson_t* const unordered = BCON_NEW("ordered", BCON_BOOL(false));
    static const bson_t* const unvalidated = BCON_NEW("validate", BCON_BOOL(false));
    mongoc_bulk_operation_t* const bulk = mongoc_collection_create_bulk_operation_with_opts(target, unordered);
    std::size_t count = 0, bytes = 0;
    for (const bson_t* document = nullptr; count < max_count && bytes < max_bytes && mongoc_cursor_next(documents, &document); ++count) {
        must(mongoc_bulk_operation_insert_with_opts(bulk, document, unvalidated, nullptr));
        bytes += document->len;
    }
    must(count == 0 || mongoc_bulk_operation_execute(bulk, nullptr, nullptr) != 0);
    mongoc_bulk_operation_destroy(bulk);
    return count != 0;
}

void copy_collection(const std::string& port, const std::string& source, const std::string& target) {
    mongoc_init();
    const std::string url = "mongodb://127.0.0.1:" + port;
    mongoc_collection_t* const from = mongoc_client_get_collection(mongoc_client_new(url.c_str()), "bench", source.c_str());
    mongoc_collection_t* const to = mongoc_client_get_collection(mongoc_client_new(url.c_str()), "bench", target.c_str());
    mongoc_cursor_t* const documents = mongoc_collection_find_with_opts(from, bson_new(), nullptr, nullptr);
    while (insert_batch(documents, to)) {}
}

void pass_messages(const std::string& source, const std::string& target) {
    void* const context = zmq_ctx_new();
    void* const from = zmq_socket(context, ZMQ_PULL);
    void* const to = zmq_socket(context, ZMQ_PUSH);
    must(zmq_bind(from, ("tcp://127.0.0.1:" + source).c_str()) == 0);
    must(zmq_connect(to, ("tcp://127.0.0.1:" + target).c_str()) == 0);
    zmq_msg_t message;
    zmq_msg_init(&message);
    while (true) must(zmq_msg_recv(&message, from, 0) >= 0 && zmq_msg_send(&message, to, 0) >= 0);
}

void pass_frames(const std::string& source, const std::string& target) {
    const int listener = unix_frames::listen_at(source);
    const int to = unix_frames::connect_to(target);
    std::string buffer;
    while (true) {
        const int from = ::accept(listener, nullptr, nullptr);
        for (std::string_view frame; !(frame = unix_frames::read(from, buffer)).empty();) unix_frames::write(to, frame);
        ::close(from);
    }
}

sockaddr_in loopback(const std::string& port) {
    return {AF_INET, htons(static_cast<std::uint16_t>(std::stoi(port))), {htonl(INADDR_LOOPBACK)}, {}};
}

int tcp_socket() {
    const int made = ::socket(AF_INET, SOCK_STREAM, 0), on = 1;
    must(::setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0);
    return made;
}

// Each accepted connection has one to the target. An event names the socket to read, and the socket to write.
void pass_connections(const std::string& source, const std::string& target) {
    const sockaddr_in from = loopback(source), to = loopback(target);
    const int listener = tcp_socket(), poller = ::epoll_create1(0);
    const auto watch = [poller](int reading, int writing) {
        epoll_event event{EPOLLIN, {.u64 = static_cast<std::uint64_t>(writing) << 32U | static_cast<std::uint64_t>(reading)}};
        must(::epoll_ctl(poller, EPOLL_CTL_ADD, reading, &event) == 0);
    };
    must(::bind(listener, reinterpret_cast<const sockaddr*>(&from), sizeof from) == 0 && ::listen(listener, SOMAXCONN) == 0);
    watch(listener, 0);
    std::array<epoll_event, 128> events{};
    std::vector<char> bytes(1 << 16);
    while (true) {
        const int ready = ::epoll_wait(poller, events.data(), events.size(), -1);
        must(ready >= 0);
        for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(ready))) {
            const auto reading = static_cast<int>(event.data.u64 & UINT32_MAX), writing = static_cast<int>(event.data.u64 >> 32U);
            if (reading == listener) {
                const int client = ::accept(listener, nullptr, nullptr), server = tcp_socket();
                must(::connect(server, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0);
                watch(client, server);
                watch(server, client);
            } else if (const ssize_t size = ::recv(reading, bytes.data(), bytes.size(), 0); size > 0) {
                ::send(writing, bytes.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL);
            } else {
                ::epoll_ctl(poller, EPOLL_CTL_DEL, reading, nullptr);
                ::shutdown(writing, SHUT_WR);
            }
        }
    }
}

std::unique_ptr<redisReply, void (*)(void*)> next_reply(redisContext* link) {
    void* reply = nullptr;
    must(redisGetReply(link, &reply) == REDIS_OK && static_cast<redisReply*>(reply)->type != REDIS_REPLY_ERROR);
    return {static_cast<redisReply*>(reply), freeReplyObject};
}

void append_command(redisContext* link, std::vector<const char*>& words) {
    must(redisAppendCommandArgv(link, static_cast<int>(words.size()), words.data(), nullptr) == REDIS_OK);
}

void copy_stream(const std::string& port, const std::string& source, const std::string& target) {
    redisContext* const link = redisConnect("127.0.0.1", std::stoi(port));
    redisAppendCommand(link, "XGROUP CREATE %s g 0", source.c_str());
    next_reply(link);
    for (std::vector<const char*> addition, acknowledgement;;) {
        redisAppendCommand(link, "XREADGROUP GROUP g c COUNT 128 BLOCK 0 STREAMS %s >", source.c_str());
        const auto answer = next_reply(link);
        const redisReply* const entries = answer->element[0]->element[1];
        acknowledgement = {"XACK", source.c_str(), "g"};
        for (const redisReply* entry : std::span(entries->element, entries->elements)) {
            addition = {"XADD", target.c_str(), "*"};
            for (const redisReply* field : std::span(entry->element[1]->element, entry->element[1]->elements))
                addition.push_back(field->str);
            append_command(link, addition);
            acknowledgement.push_back(entry->element[0]->str);
        }
        for (std::size_t unanswered = entries->elements; unanswered != 0; --unanswered) next_reply(link);
        append_command(link, acknowledgement);
        next_reply(link);
    }
}

using postgres_result = std::unique_ptr<PGresult, void (*)(PGresult*)>;

void copy_rows(PGconn* link, const std::string& target, const PGresult* rows) {
    using namespace std::string_view_literals;
    const auto put = [link](std::string_view bytes) { must(PQputCopyData(link, bytes.data(), static_cast<int>(bytes.size())) == 1); };
    PQclear(PQexec(link, ("COPY " + target + " FROM STDIN (FORMAT binary)").c_str()));
    put("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0"sv);
    for (int row = 0; row < PQntuples(rows); ++row) {
        put("\0\2"sv);
        for (int column = 0; column < 2; ++column) {
            const auto size = static_cast<std::uint32_t>(PQgetlength(rows, row, column)), prefix = htonl(size);
            put({reinterpret_cast<const char*>(&prefix), sizeof prefix});
            put({PQgetvalue(rows, row, column), size});
        }
    }
    must(PQputCopyEnd(link, nullptr) == 1);
    while (const postgres_result result{PQgetResult(link), PQclear}) must(PQresultStatus(result.get()) == PGRES_COMMAND_OK);
}

// The ids start at 1, and have no gaps.
void copy_table(const std::string& port, const std::string& source, const std::string& target) {
    PGconn* const link = PQconnectdb(("host=127.0.0.1 user=mqb dbname=postgres port=" + port).c_str());
    for (int copied = 0;;) {
        const std::string query = "SELECT id, body FROM " + source + " WHERE id > " + std::to_string(copied) + " ORDER BY id LIMIT 512";
        const postgres_result rows(PQexecParams(link, query.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 1), PQclear);
        must(PQresultStatus(rows.get()) == PGRES_TUPLES_OK);
        if (PQntuples(rows.get()) == 0) return;
        copy_rows(link, target, rows.get());
        copied += PQntuples(rows.get());
    }
}

}  // namespace

int main(int argc, char** argv) try {
    const std::vector<std::string> words(argv + 1, argv + argc);
    if (words.at(0) == "mongodb") copy_collection(words.at(1), words.at(2), words.at(3));
    if (words.at(0) == "zeromq") pass_messages(words.at(2), words.at(3));
    if (words.at(0) == "ipc") pass_frames(words.at(2), words.at(3));
    if (words.at(0) == "http") pass_connections(words.at(2), words.at(3));
    if (words.at(0) == "redis") copy_stream(words.at(1), words.at(2), words.at(3));
    if (words.at(0) == "postgres") copy_table(words.at(1), words.at(2), words.at(3));
    return 0;
} catch (const std::exception& error) {
    std::cerr << "bench_relay: " << error.what() << '\n';
    return 1;
}
