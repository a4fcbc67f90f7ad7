// @NAME@: an input and an output for a queue server. Replace these commands with those of your protocol:
//
//   PUSH QUEUE SIZE, then the payload   OK, or REFUSED and a reason
//   PULL QUEUE                          MESSAGE ID SIZE, then the payload; or EMPTY
//   ACK ID, or RETURN ID                OK, or UNKNOWN
//
// When a connection ends, the server returns its unacknowledged messages to their queues.
#include <mqb/simple.hpp>
#include <tcp/connection.hpp>

namespace sdk = mqb::sdk;
namespace tcp = mqb::tcp;

struct config : tcp::settings<7400> {  // the default port
    std::string queue;

    static constexpr auto about = sdk::about("Reads and writes the messages of a queue.").reads_queue().payload_only();
    static constexpr auto options() {
        return settings::options().example("url", "localhost:7400").common("tls") +
               sdk::options(sdk::option("queue", &config::queue).required().not_empty().uri_path().example("orders").doc("The queue."));
    }
    void check(std::uint32_t side) const {
        settings::check(side);
        if (queue.find_first_of(" \t\r\n") != std::string::npos) throw sdk::bad_config("queue: must not contain white space");
    }
};

// At least once, with a message's id as its receipt. If the server takes no acknowledgements, remove that type, ack and give_back.
struct input : sdk::simple_input<config, std::uint64_t> {
    using simple_input::simple_input;

    // The host calls this again after each lost connection. Log in and subscribe here.
    void connect() override { server.open(); }

    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        server.write("PULL ", settings().queue, "\r\n");
        const tcp::line reply = server.read_line();
        if (reply.text == "EMPTY") return std::nullopt;
        if (reply.word(0) != "MESSAGE") throw reply.unexpected();
        delivery message{.payload = server.read(reply.number(2)), .receipt = reply.number(1)};
        server.read_line();  // the line end after the payload
        return message;
    }

    void ack(std::uint64_t& id) override {
        if (!request("ACK ", id)) throw sdk::rejected("the server no longer knows the message");
    }

    void give_back(std::uint64_t& id) override { request("RETURN ", id); }

    // False: the message no longer belongs to this connection.
    bool request(std::string_view command, std::uint64_t id) {
        server.write(command, id, "\r\n");
        const tcp::line reply = server.read_line();
        if (reply.text != "OK" && reply.text != "UNKNOWN") throw reply.unexpected();
        return reply.text == "OK";
    }

    tcp::connection server{*this, settings()};
};

// At least once. If the server does not confirm messages, call server.flush() in publish, and add:
//     static sdk::promises promise(const config&) { return sdk::promises().unconfirmed(); }
struct output : sdk::simple_output<config> {
    using simple_output::simple_output;

    void connect() override { server.open(); }

    void publish(sdk::message_view message) override {
        server.write("PUSH ", settings().queue, ' ', message.text().size(), "\r\n", message.text(), "\r\n");
        const tcp::line reply = server.read_line();
        if (reply.word(0) == "REFUSED") throw sdk::rejected(reply.text);
        if (reply.text != "OK") throw reply.unexpected();
    }

    tcp::connection server{*this, settings()};
};

// Remove offer_reloadable if the plugin gets global data that must outlive its routes.
MQB_PLUGIN("@NAME@", "0.1.0", "MIT", sdk::offer_endpoint<"@NAME@", config, input, output>, sdk::offer_reloadable);
