// @NAME@: an output whose queue is a directory, with one message in each *.job file. Replace the file I/O with your client library.
#include <mqb/base/files.hpp>
#include <mqb/simple.hpp>

#include <filesystem>

namespace sdk = mqb::sdk;

struct config {
    std::string path;

    static constexpr auto about = sdk::about("Writes each message to a file in a directory.").payload_only();
    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().uri_path().example("jobs").doc("The directory to write to."));
    }
};

// At least once. If the destination does not confirm messages, add:
//     static sdk::promises promise(const config&) { return sdk::promises().unconfirmed(); }
struct output : sdk::simple_output<config> {
    using simple_output::simple_output;

    // The host calls this again after each lost connection.
    void connect() override { std::filesystem::create_directories(settings().path); }

    // Return only when the destination has the message. Throw sdk::rejected if it will never take it.
    void publish(sdk::message_view message) override {
        std::array<std::uint8_t, 16> name{};
        sdk::make_uuid(name.data());
        const std::string path = settings().path + '/' + sdk::uuid_text(name.data()) + ".job";
        if (const int error = mqb::base::replace_file(path, message.text(), {.sync = mqb::base::durability::full}))
            throw sdk::disconnected("cannot write ", path, ": ", std::generic_category().message(error));
    }
};

// Remove offer_reloadable if the plugin gets global data that must outlive its routes.
MQB_PLUGIN("@NAME@", "0.1.0", "MIT", sdk::offer_endpoint<"@NAME@", config, sdk::none, output>, sdk::offer_reloadable);
