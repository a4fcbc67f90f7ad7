// A ZeroMQ port and an IPC socket as queues. The sender connects, and the receiver listens. Sockets live until the process ends.
#include "queues.hpp"
#include "unix_frames.hpp"

#include <poll.h>
#include <zmq.h>

#include <utility>

namespace mqb::bench {

namespace {

class socket_queue : public queue {
public:
    void create() final {}
    [[nodiscard]] bool stores_messages() const final { return false; }
    std::int64_t size() final { throw std::runtime_error("a socket has no size"); }
};

class zeromq final : public socket_queue {
public:
    explicit zeromq(int port) : address_("tcp://127.0.0.1:" + std::to_string(port)) { zmq_msg_init(&message_); }

    void send(const std::string& payload, const envelope&) override {
        if (!socket_) {
            socket_ = zmq_socket(context_, ZMQ_PUSH);
            must(zmq_connect(socket_, address_.c_str()));
        }
        must(zmq_send(socket_, payload.data(), payload.size(), 0));
    }
    // Closing could drop the last messages, so the sender stays until it is killed.
    void flush() override { ::pause(); }
    void subscribe() override {
        constexpr int timeout_ms = 100;
        socket_ = zmq_socket(context_, ZMQ_PULL);
        must(zmq_setsockopt(socket_, ZMQ_RCVTIMEO, &timeout_ms, sizeof timeout_ms));
        must(zmq_bind(socket_, address_.c_str()));
    }
    void receive(const receiver& take) override {
        if (zmq_msg_recv(&message_, socket_, 0) >= 0) take({static_cast<const char*>(zmq_msg_data(&message_)), zmq_msg_size(&message_)});
    }

private:
    static void must(int result) {
        if (result < 0) throw std::runtime_error(zmq_strerror(errno));
    }

    const std::string address_;
    void* const context_ = zmq_ctx_new();
    void* socket_ = nullptr;
    zmq_msg_t message_;
};

// Reads the MessagePack values of a frame.
class unpacker {
public:
    explicit unpacker(std::string_view bytes) : rest_(bytes) {}

    // Of an array or a map.
    std::size_t count() {
        const std::size_t type = number(1);
        return type < 0xa0 ? type & 0x0f : number(type == 0xdc || type == 0xde ? 2 : 4);
    }
    // Of a string or a binary.
    std::string_view bytes() {
        const std::size_t type = number(1);
        if (type >= 0xa0 && type < 0xc0) return take(type & 0x1f);
        const std::size_t width = type - (type >= 0xd9 ? 0xd9 : 0xc4);
        if (width > 2) throw std::runtime_error("a frame has an unexpected type");
        return take(number(std::size_t{1} << width));
    }

private:
    std::string_view take(std::size_t size) {
        if (size > rest_.size()) throw std::runtime_error("a frame is truncated");
        return std::exchange(rest_, rest_.substr(size)).substr(0, size);
    }
    std::size_t number(std::size_t size) {
        std::size_t value = 0;
        for (const char byte : take(size)) value = value << 8 | static_cast<unsigned char>(byte);
        return value;
    }

    std::string_view rest_;
};

// Under load, a frame has as many messages as a route's batch. plugins/memory/README.md has the format.
class ipc final : public socket_queue {
public:
    explicit ipc(std::string path) : path_(std::move(path)) {}

    void expect_load() override { batch_size_ = 512; }
    void send(const std::string& payload, const envelope& with) override {
        if (count_ == 0) frame_.assign("....\xdd....");
        frame_
            .append(
                "\x93\xd9\x24"
                "01900000-0000-7000-8000-")
            .append(std::to_string(next_id_++));
        frame_.append("\xc6....");
        put_number(frame_.size() - 4, payload.size());
        frame_.append(payload).push_back(static_cast<char>(0x80 + with.headers.size()));
        for (const auto& [name, value] : with.headers)
            for (const std::string* text : {&name, &value})
                frame_.append(1, '\xd9').append(1, static_cast<char>(text->size())).append(*text);
        if (++count_ == batch_size_) flush();
    }
    void flush() override {
        if (count_ == 0) return;
        put_number(0, frame_.size() - unix_frames::length_size);
        put_number(unix_frames::length_size + 1, std::exchange(count_, 0));
        if (link_ < 0) link_ = unix_frames::connect_to(path_);
        unix_frames::write(link_, frame_);
    }
    void subscribe() override { listener_ = unix_frames::listen_at(path_); }
    void receive(const receiver& take) override {
        pollfd ready{link_ < 0 ? listener_ : link_, POLLIN, 0};
        if (::poll(&ready, 1, 100) <= 0) return;
        if (link_ < 0) {
            link_ = ::accept(listener_, nullptr, nullptr);
            return;
        }
        const std::string_view frame = unix_frames::read(link_, frame_);
        if (frame.empty()) throw std::runtime_error("the program has closed its connection");
        unpacker values(frame.substr(unix_frames::length_size));
        for (std::size_t messages = values.count(); messages != 0; --messages) {
            const bool has_metadata = values.count() == 3;
            values.bytes();  // the id
            take(values.bytes());
            for (std::size_t strings = has_metadata ? 2 * values.count() : 0; strings != 0; --strings) values.bytes();
        }
    }

private:
    void put_number(std::size_t offset, std::size_t value) {
        const std::uint32_t bytes = htobe32(static_cast<std::uint32_t>(value));
        std::memcpy(&frame_[offset], &bytes, sizeof bytes);
    }

    const std::string path_;
    int listener_ = -1, link_ = -1;
    std::string frame_;
    std::size_t batch_size_ = 1, count_ = 0;
    std::int64_t next_id_ = 100'000'000'000;  // the last twelve digits of a UUID
};

}  // namespace

std::unique_ptr<queue> zeromq_port(int port) { return std::make_unique<zeromq>(port); }
std::unique_ptr<queue> ipc_socket(const std::string& path) { return std::make_unique<ipc>(path); }

}  // namespace mqb::bench
