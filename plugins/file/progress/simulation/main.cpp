// file_simulation FIRST COUNT   simulates these seeds, and checks that each planted fault is found
// file_simulation trace SEED    prints the steps of one seed and the input's table
// file_simulation script SEED   prints a scenario as JSON, for the test of the real program
#include <array>
#include <iostream>
#include <span>

#include "simulated_input.hpp"

namespace mqb::file::simulation {
namespace {

// Scenarios contain no other character that needs an escape.
std::string quoted(const std::string& text) {
    std::string json = "\"";
    for (const char character : text) json += character == '\n' ? std::string("\\n") : std::string(1, character);
    return json + '"';
}

void print_records(std::string_view name, const std::set<std::string>& records) {
    std::cout << '"' << name << "\":[";
    for (const std::string& record : records) std::cout << (&record == &*records.begin() ? "" : ",") << quoted(record);
    std::cout << "],";
}

void print_script(const scenario& history) {
    constexpr std::array names{"open",      "write", "pack",  "close", "rename", "remove", "truncate",
                               "copy_time", "sleep", "start", "stop",  "kill",   "drain",  "sync"};
    std::cout << "{\"path\":" << quoted(history.path) << ",\"is_inbox\":" << history.is_inbox << ",\"max_gaps\":" << history.max_gaps
              << ',';
    print_records("written", history.written);
    print_records("expected", history.expected);
    print_records("forbidden", history.forbidden);
    print_records("watched", history.watched);
    std::cout << "\"steps\":[";
    for (const step& one : history.steps)
        std::cout << (&one == history.steps.data() ? "[" : ",[") << quoted(names.at(static_cast<std::size_t>(one.what))) << ','
                  << one.handle << ',' << quoted(one.path) << ',' << quoted(one.text) << ',' << one.number << ']';
    std::cout << "]}\n";
}

int count_failures(std::uint64_t first, std::uint64_t count) {
    constexpr int max_printed = 20;
    int failures = 0;
    for (std::uint64_t seed = first; seed < first + count; ++seed) {
        const std::string violation = simulate(generate(seed), seed);
        if (!violation.empty() && ++failures <= max_printed) std::cout << "seed " << seed << ": " << violation.substr(0, 60) << '\n';
    }
    std::cout << failures << " of " << count << " seeds failed\n";
    return failures;
}

bool is_found(planted_fault fault) {
    constexpr std::uint64_t max_seeds = 2000;
    for (std::uint64_t seed = 1; seed <= max_seeds; ++seed) {
        const std::string violation = simulate(generate(seed), seed, fault);
        if (violation.empty()) continue;
        std::cout << "planted fault " << static_cast<int>(fault) << " was found by seed " << seed << ": " << violation.substr(0, 60)
                  << '\n';
        return true;
    }
    std::cout << "planted fault " << static_cast<int>(fault) << " was not found\n";
    return false;
}

int run(const std::string& command, std::uint64_t number) {
    if (command == "script") {
        print_script(generate(number));
        return 0;
    }
    if (command == "trace") {
        const std::string violation = simulate(generate(number), number, planted_fault::none, true);
        std::cout << generate(number).path << ": " << violation << '\n';
        return violation.empty() ? 0 : 1;
    }
    int failures = count_failures(std::stoull(command), number);
    for (const auto fault :
         {planted_fault::rotations_unlisted, planted_fault::writers_unseen, planted_fault::saved_early, planted_fault::reopenings_unseen})
        failures += is_found(fault) ? 0 : 1;
    return failures == 0 ? 0 : 1;
}

}  // namespace
}  // namespace mqb::file::simulation

int main(int count, char** words) {
    const std::span arguments(words, static_cast<std::size_t>(count));
    if (arguments.size() == 3) return mqb::file::simulation::run(arguments[1], std::stoull(arguments[2]));
    std::cerr << "usage: file_simulation FIRST COUNT | trace SEED | script SEED\n";
    return 2;
}
