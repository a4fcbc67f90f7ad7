// The cases with kills and unusual payloads on a queue in a directory that has one fault at a time, and what the report says of faults.
#include <mqb/conformance/run.hpp>
#include <mqb/simple.hpp>

#include <doctest/doctest.h>

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

namespace {
namespace faulty_queue {

namespace fs = std::filesystem;
namespace sdk = mqb::sdk;

enum class fault : std::uint8_t { none, in_memory, deletes_early, confirms_early, stalls_on_empty, refuses_empty, aborts };
fault selected = fault::none;

struct config {
    std::string directory;
    std::string queue;

    static constexpr auto options() {
        return sdk::options(sdk::option("directory", &config::directory).required(),
                            sdk::option("queue", &config::queue).by_default_route_name());
    }
    void check(std::uint32_t /*side*/) const {
        if (queue.empty()) throw sdk::bad_config("queue: is missing");
    }

    [[nodiscard]] fs::path path() const {
        fs::path result = fs::path{directory} / queue / (selected == fault::in_memory ? std::to_string(::getpid()) : "shared");
        fs::create_directories(result);
        return result;
    }
};

struct job {
    fs::path file;
    std::string payload;

    void store() const { std::ofstream(file) << payload; }
};

class input : public sdk::simple_input<config, job> {
public:
    using simple_input::simple_input;

    void connect() override {}

    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        for (const fs::path& file : std::set<fs::path>(fs::directory_iterator(settings().path()), fs::directory_iterator())) {
            if (!taken_.insert(file).second) continue;
            std::ifstream content(file);
            const job taken{file, {std::istreambuf_iterator<char>(content), {}}};
            if (selected == fault::deletes_early) fs::remove(file);
            return delivery{taken.payload, taken};
        }
        return std::nullopt;
    }

    void ack(job& taken) override { fs::remove(taken.file); }
    void give_back(job& taken) override { taken.store(); }

private:
    std::set<fs::path> taken_;
};

class output : public sdk::simple_output<config> {
public:
    using simple_output::simple_output;
    ~output() override {
        for (const job& held : held_) held.store();
    }

    void connect() override {}

    void publish(sdk::message_view message) override {
        if (selected == fault::aborts) {
            host().warn("the server looks odd");
            std::abort();
        }
        if (message.text().empty() && selected == fault::stalls_on_empty) throw sdk::disconnected("the server has hung up");
        if (message.text().empty() && selected == fault::refuses_empty) throw sdk::rejected("a job needs a payload");
        const job sent{settings().path() / ("job-" + std::string{message.text()}), std::string{message.text()}};
        if (selected == fault::confirms_early) return held_.push_back(sent);
        sent.store();
    }

private:
    std::vector<job> held_;
};

using queue_offer = sdk::offer_endpoint<"jobs", config, input, output>;
constexpr mqb_plugin queue_plugin = sdk::detail::door<queue_offer>::plugin(sdk::text_of("jobs"), sdk::text_of("1"), sdk::text_of("MIT"));

std::string report_of(fault kind, const std::string& case_name, const std::string& quirks = "") {
    selected = kind;
    std::ostringstream report;
    mqb::conformance::options options;
    options.config = (fs::temp_directory_path() / ("mqb-faults-" + std::to_string(::getpid()) + ".json")).string();
    std::ofstream(options.config) << R"({"config": {"directory": "${SCRATCH}"}, "quirks": {)" << quirks << "}}";
    options.only = case_name;
    options.limit = std::chrono::minutes{2};
    options.to = &report;
    mqb::conformance::run_linked(&queue_plugin, options);
    fs::remove(options.config);
    return report.str();
}

void expect(const std::string& report, std::initializer_list<const char*> parts) {
    for (const char* const part : parts) CHECK_MESSAGE(report.contains(part), report);
}

TEST_CASE("a queue that stores its messages survives kills, and one in memory is not blamed") {
    for (const std::string name : {"kill_consumer", "kill_publisher"}) {
        expect(report_of(fault::none, name), {"pass    jobs/kill_"});
        expect(report_of(fault::in_memory, name), {"skip    jobs/kill_", "do not outlive a process"});
    }
}

TEST_CASE("an input that returns its messages only when it is freed fails the kill") {
    expect(report_of(fault::deletes_early, "free_unsettled"), {"pass    jobs/free_unsettled"});
    expect(report_of(fault::deletes_early, "kill_consumer", R"("reconnect_ms": 2000)"),
           {"fail    jobs/kill_consumer", "lost: ", "messages that were not acknowledged when the process was killed"});
}

TEST_CASE("an output that confirms what is still in its buffer fails the kill") {
    expect(report_of(fault::confirms_early, "kill_publisher"),
           {"fail    jobs/kill_publisher", "lost: 6 of the 6 messages that were DONE", "hint: report DONE only when"});
}

TEST_CASE("no quirk excuses an empty payload that is neither delivered nor refused") {
    const std::string quirk = R"("keeps_empty": false)";
    expect(report_of(fault::refuses_empty, "round_trip_null"), {"a job needs a payload", "hint: set the quirk \"keeps_empty\": false"});
    expect(report_of(fault::refuses_empty, "send_unusual", quirk), {"pass    jobs/send_unusual"});
    const std::string stalled = report_of(fault::stalls_on_empty, "round_trip_null");
    expect(stalled, {"the server has hung up", "hint: refuse a message"});
    CHECK_FALSE(stalled.contains("keeps_empty"));
    expect(report_of(fault::stalls_on_empty, "send_unusual", quirk + R"(, "patience_ms": 2000)"),
           {"fail    jobs/send_unusual", "an empty payload is neither delivered nor refused", "the server has hung up"});
}

TEST_CASE("a crash shows what the plugin has said before it") {
    expect(report_of(fault::aborts, "send"), {"crash   jobs/send", "\n        plugin: the server looks odd\n"});
}

}  // namespace faulty_queue
}  // namespace
