// An endpoint that receives and sends one message per UDP datagram.
#include <mqb/sdk.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <system_error>

namespace sdk = mqb::sdk;

namespace {

constexpr std::size_t max_datagram = 65507;

struct config {
    std::string address;

    static constexpr auto options() {
        return sdk::options(sdk::option("address", &config::address)
                                .required()
                                .uri_authority()
                                .doc("The IPv4 address and port that an input listens on or an output sends to."));
    }
    void check(std::uint32_t /*side*/) const { static_cast<void>(socket_address()); }

    [[nodiscard]] sockaddr_in socket_address() const {
        const std::size_t colon = address.rfind(':');
        const std::uint16_t port = sdk::broker::number_in<std::uint16_t>(address.substr(colon + 1)).value_or(0);
        sockaddr_in parsed{.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {}, .sin_zero = {}};
        if (port == 0 || ::inet_pton(AF_INET, address.substr(0, colon).c_str(), &parsed.sin_addr) != 1)
            throw sdk::bad_config("address: expected an IPv4 address and a port, such as 127.0.0.1:9514");
        return parsed;
    }
};

std::string last_error() { return std::generic_category().message(errno); }

sdk::unique_fd open_socket() {
    sdk::unique_fd opened(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    if (!opened) throw sdk::retry_later("cannot create a socket: ", last_error());
    return opened;
}

class udp_consumer : public sdk::blocking_consumer {
public:
    udp_consumer(const sdk::context& context, const config& settings) : blocking_consumer(context), address_(settings.socket_address()) {}

    // UDP cannot redeliver a datagram, so acknowledges() is not declared.
    static sdk::promises promise(const config& /*settings*/) { return {}; }

    void connect() {
        socket_ = open_socket();
        if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address_), sizeof address_) != 0)
            throw sdk::retry_later("cannot listen on port ", ntohs(address_.sin_port), ": ", last_error());
    }

    sdk::status receive(sdk::receive_call& call, std::chrono::milliseconds slice) {
        pollfd readable{socket_.get(), POLLIN, 0};
        if (::poll(&readable, 1, static_cast<int>(slice.count())) <= 0) return call.drains() ? sdk::status::end : sdk::status::pending;

        auto batch = batches_.open();
        // The size of the next datagram is unknown, so read it only if the largest one would fit.
        while (batch->takes(call, max_datagram)) {
            const ssize_t size = ::recv(socket_.get(), buffer_.data(), buffer_.size(), MSG_DONTWAIT);
            if (size >= 0)
                batch->add(std::string_view(buffer_.data(), static_cast<std::size_t>(size)));
            else if (errno == EAGAIN || batch->size() > 0)
                break;
            else
                throw sdk::disconnected("cannot receive: ", last_error());
        }
        return batch.give(call);
    }

private:
    sockaddr_in address_;
    sdk::unique_fd socket_;
    std::vector<char> buffer_ = std::vector<char>(max_datagram);
    sdk::batch_pool<> batches_;
};

class udp_publisher : public sdk::blocking_publisher {
public:
    udp_publisher(const sdk::context& context, const config& settings) : blocking_publisher(context), address_(settings.socket_address()) {}

    // The receiver never confirms a datagram. Without unconfirmed(), routes would be reported as at least once.
    static sdk::promises promise(const config& /*settings*/) { return sdk::promises().unconfirmed(); }

    void connect() { socket_ = open_socket(); }

    sdk::status send(sdk::send_call& call) {
        for (const auto message : call) {
            if (should_stop()) return sdk::status::cancelled;
            const std::string_view payload = message.text();
            const auto* target = reinterpret_cast<const sockaddr*>(&address_);
            if (payload.size() > max_datagram)
                call.refused(message.index(), "the payload exceeds the UDP limit of 65507 bytes");
            else if (::sendto(socket_.get(), payload.data(), payload.size(), 0, target, sizeof address_) >= 0)
                call.done(message.index());
            else
                throw sdk::disconnected("cannot send: ", last_error());
        }
        return sdk::status::done;
    }

private:
    sockaddr_in address_;
    sdk::unique_fd socket_;
};

}  // namespace

MQB_PLUGIN("udp", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"udp", config, udp_consumer, udp_publisher>);
