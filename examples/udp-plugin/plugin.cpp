// An endpoint that receives and sends one message per UDP datagram.
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/unique_fd.hpp>
#include <mqb/simple.hpp>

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

// UDP cannot redeliver a datagram, so the input has no receipt, and its routes are at most once.
struct udp_input : sdk::simple_input<config> {
    using simple_input::simple_input;

    void connect() override {
        const sockaddr_in address = settings().socket_address();
        socket = open_socket();
        if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
            throw sdk::retry_later("cannot listen on port ", ntohs(address.sin_port), ": ", last_error());
    }

    std::optional<delivery> next(std::chrono::milliseconds wait) override {
        pollfd readable{socket.get(), POLLIN, 0};
        if (wait.count() > 0 && ::poll(&readable, 1, static_cast<int>(wait.count())) <= 0) return std::nullopt;
        const ssize_t size = ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (size >= 0) return delivery{.payload = std::string(buffer.data(), static_cast<std::size_t>(size))};
        if (errno == EAGAIN) return std::nullopt;
        throw sdk::disconnected("cannot receive: ", last_error());
    }

    sdk::unique_fd socket;
    std::vector<char> buffer = std::vector<char>(max_datagram);
};

struct udp_output : sdk::simple_output<config> {
    using simple_output::simple_output;

    // The receiver never confirms a datagram. Without unconfirmed(), routes would be reported as at least once.
    static sdk::promises promise(const config& /*settings*/) { return sdk::promises().unconfirmed(); }

    void connect() override { socket = open_socket(); }

    void publish(sdk::message_view message) override {
        const std::string_view payload = message.text();
        if (payload.size() > max_datagram) throw sdk::rejected("the payload exceeds the UDP limit of 65507 bytes");
        if (::sendto(socket.get(), payload.data(), payload.size(), 0, reinterpret_cast<const sockaddr*>(&address), sizeof address) < 0)
            throw sdk::disconnected("cannot send: ", last_error());
    }

    sockaddr_in address = settings().socket_address();
    sdk::unique_fd socket;
};

}  // namespace

MQB_PLUGIN("udp", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"udp", config, udp_input, udp_output>);
