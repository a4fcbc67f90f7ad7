// An output that appends lines to a file, and fails in the way that a payload or its options ask for.
#include <mqb/sdk.hpp>

#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <list>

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
    while (word == "hang" || word == "leak") ::pause();
}

struct publisher : sdk::publisher {
    publisher(const sdk::context& context, config chosen)
        : sdk::publisher(context), with(std::move(chosen)), out(with.path, std::ios::app) {}
    static sdk::promises promise(const config&) { return sdk::promises().ordered(); }

    sdk::status send(sdk::send_call& call) {
        std::string lines;
        for (const auto message : call) {
            if (!is_repaired) act_on(message.text());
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
    std::uint32_t count = 0;
    std::list<sdk::operation<sdk::send_call>> stalled;
};

}  // namespace

MQB_PLUGIN("unstable", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"unstable", config, sdk::none, publisher>);
