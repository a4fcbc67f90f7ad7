// An output that appends each payload to a file, with its version. Tests make other versions by editing that text in the library.
// A version that ends in "-deny" refuses every configuration, and one that ends in "-fail" cannot connect.
// One that ends in "-dies" crashes when it is asked about a route.
#include "helper.hpp"

#include <mqb/sdk.hpp>

#include <cstdlib>
#include <fstream>

namespace {

namespace sdk = mqb::sdk;

constexpr char version_text[] = "1.00-good";  // NOLINT(modernize-avoid-c-arrays): MQB_PLUGIN takes an array

// The compiler must not know the result.
std::string version() {
    const char* const volatile text = &version_text[0];
    return text;
}

void note_event(const char* event) { std::ofstream("events", std::ios::app) << sdk::join(event, ' ', version(), '\n'); }

[[gnu::noinline]] void write_through_null() {
    int* const volatile nowhere = nullptr;
    *nowhere = 1;  // NOLINT(clang-analyzer-core.NullDereference): the fault under test
}

void act_on(std::string_view payload) {
    if (payload == "segfault") write_through_null();
    if (payload == "exit") std::exit(0);  // NOLINT(concurrency-mt-unsafe): the fault under test
    if (payload == "hang") std::this_thread::sleep_for(std::chrono::seconds{100});
}

struct config {
    std::string path;
    std::uint32_t delay_ms = 0;
    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().doc("The file to append to."),
                            sdk::option("delay_ms", &config::delay_ms).by_default(0).doc("How long a send takes."));
    }
};

class publisher : public sdk::blocking_publisher {
public:
    publisher(const sdk::context& context, config chosen) : blocking_publisher(context), config_(std::move(chosen)) {
        note_event("create");
    }
    publisher(const publisher&) = delete;
    publisher& operator=(const publisher&) = delete;
    ~publisher() { note_event("free"); }

    static sdk::promises promise(const config& /*unused*/) {
        if (version().ends_with("-deny")) throw sdk::bad_config("this version takes no route");
        if (version().ends_with("-dies")) std::abort();
        return sdk::promises().ordered();
    }

    void connect() {
        if (version().ends_with("-fail")) throw sdk::bad_config("this version cannot connect");
        host().info("uses ", versioned_helper_path());
        file_.open(config_.path, std::ios::app);
    }

    void send(sdk::send_call& call) {
        std::this_thread::sleep_for(std::chrono::milliseconds{config_.delay_ms});
        std::string lines;
        for (const auto message : call) {
            act_on(message.text());
            lines += sdk::join(message.text(), ' ', version(), ' ', versioned_helper_name(), '\n');
        }
        file_ << lines << std::flush;
        for (const auto message : call) call.done(message.index());
    }

private:
    config config_;
    std::ofstream file_;
};

}  // namespace

MQB_PLUGIN("versioned", version_text, "Apache-2.0", sdk::offer_endpoint<"versioned", config, sdk::none, publisher>, sdk::offer_reloadable);
