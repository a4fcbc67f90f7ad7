// An output that appends lines to a file, and fails in the way that a payload or its options ask for. Its step discards messages after doing the same.
#include <mqb/sdk.hpp>

#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <list>
#include <thread>

namespace {

namespace sdk = mqb::sdk;

struct config {
    std::string path;
    std::uint32_t fail_after, failures;
    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().doc("The file to append to."),
                            sdk::option("fail_after", &config::fail_after).by_default(0).doc("So many messages in one process."),
                            sdk::option("failures", &config::failures).by_default(0).doc("How often that happens in all processes."));
    }
};

void act_on(std::string_view word) {
    static std::list<std::string> leaked;
    if (word == "segfault") (void)std::raise(SIGSEGV);
    if (word == "abort") std::abort();
    if (word == "exit") std::exit(0);  // NOLINT(concurrency-mt-unsafe): the fault under test
    if (word == "freeze") (void)std::raise(SIGSTOP);
    if (word == "leak") leaked.emplace_back(std::size_t{200} << 20, 'x');
    if (word.starts_with("sleep ")) std::this_thread::sleep_for(std::chrono::milliseconds(std::stoi(std::string(word.substr(6)))));
    while (word == "block" && !std::filesystem::exists("repaired")) ::usleep(10'000);
    while (word == "hang" || word == "leak") ::pause();
}

struct publisher : sdk::publisher {
    publisher(const sdk::context& context, config chosen)
        : sdk::publisher(context), with(std::move(chosen)), out(with.path, std::ios::app) {}
    ~publisher() {
        if (lingers) act_on("block");
    }
    static sdk::promises promise(const config&) { return sdk::promises().ordered(); }

    sdk::status send(sdk::send_call& call) {
        std::string lines;
        for (const auto message : call) {
            if (!is_repaired) act_on(message.text());
            lingers |= message.text() == "linger";
            if (message.text() == "stall") return stalled.push_back(call.later()), sdk::status::pending;
            if (++count == with.fail_after) fail_in_turn();
            lines.append(message.text()) += '\n';
        }
        out << lines << std::flush;
        for (const auto message : call) call.done(message.index());
        return sdk::status::done;
    }
    void cancel(std::uint64_t) {}

    void fail_in_turn() const {
        std::ofstream("failures", std::ios::app) << 'x';
        const std::uintmax_t number = std::filesystem::file_size("failures");
        if (number <= with.failures) act_on(number % 3 == 0 ? "hang" : number % 3 == 1 ? "segfault" : "abort");
    }

    const config with;
    const bool is_repaired = std::filesystem::exists("repaired");
    std::ofstream out;
    bool lingers = false;
    std::uint32_t count = 0;
    std::list<sdk::operation<sdk::send_call>> stalled;
};

struct step_config {
    static constexpr auto options() { return sdk::options(); }
};

struct step : sdk::publisher_middleware {
    step(const sdk::context& context, step_config) : publisher_middleware(context) {}

    sdk::status send(sdk::send_call& call) {
        for (const auto message : call) {
            act_on(message.text());
            call.done(message.index());
        }
        return sdk::status::done;
    }
    void cancel(std::uint64_t) {}
};

}  // namespace

MQB_PLUGIN("unstable", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"unstable", config, sdk::none, publisher>,
           sdk::offer_middleware<"unstable_step", step_config, sdk::none, step>);
