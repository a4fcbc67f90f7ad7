// mqbridge-connect-import: prints the route file that replaces Kafka Connect connectors or MirrorMaker 2.
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "import.hpp"
#include "translators.hpp"

namespace mqb::connect_import {
namespace {

constexpr const char* usage = R"(usage: mqbridge-connect-import FILE... [--worker FILE] [--partial] > routes.yaml

Prints the routes that replace Kafka Connect connectors or MirrorMaker 2. It connects to nothing.

  FILE           connector JSON, a properties file, or Strimzi resources; - is standard input
  --worker FILE  the worker's properties or KafkaConnect resource, for its converters, servers and login
  --partial      print the routes despite errors; they fail `mqbridge check` until you complete them

Assumptions and ignored properties are listed on standard error. If a property that changes the data
cannot be honoured, it is named, the exit code is 2, and only --partial prints routes.
)";

definitions read_file(const std::string& path) {
    const bool is_stdin = path == "-";
    std::FILE* file = is_stdin ? stdin : std::fopen(path.c_str(), "rb");
    if (file == nullptr) throw bad_file(path + ": " + std::strerror(errno));
    std::string bytes(max_file_bytes + 1, '\0');
    bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file));
    const int error = std::ferror(file) != 0 ? errno : 0;
    if (!is_stdin) std::fclose(file);
    if (error != 0) throw bad_file(path + ": " + std::strerror(error));
    return read_definitions(is_stdin ? "stdin" : path, bytes);
}

definitions read_worker(const std::string& path) {
    auto workers = read_file(path);
    std::erase_if(workers, [](const definition& entry) { return !entry.is_worker; });
    if (workers.empty()) throw bad_file(path + ": --worker needs a worker's properties file or a KafkaConnect resource");
    return workers;
}

struct import_request {
    definitions inputs;
    bool is_partial = false;
};

import_request read_arguments(const std::vector<std::string>& arguments) {
    import_request request;
    for (auto argument = arguments.begin(); argument != arguments.end(); ++argument) {
        definitions found;
        if (*argument == "--worker") {
            if (++argument == arguments.end()) throw std::runtime_error("--worker needs a file");
            found = read_worker(*argument);
        } else if (argument->starts_with("--worker=")) {
            found = read_worker(argument->substr(argument->find('=') + 1));
        } else if (*argument == "--partial") {
            request.is_partial = true;
        } else if (argument->starts_with('-') && *argument != "-") {
            throw std::runtime_error("unknown option " + *argument + "; see --help");
        } else {
            found = read_file(*argument);
        }
        request.inputs.insert(request.inputs.end(), found.begin(), found.end());
    }
    if (request.inputs.empty()) throw std::runtime_error("name a connector's file; see --help");
    return request;
}

void print_diagnostic(const char* level, std::string_view message) { std::fprintf(stderr, "%s: %s\n", level, printable(message).c_str()); }

int run(const std::vector<std::string>& arguments) {
    if (arguments.empty()) {
        std::fputs(usage, stderr);
        return 2;
    }
    if (std::ranges::any_of(arguments, [](const std::string& argument) { return is_any(argument, {"--help", "-h"}); })) {
        std::printf("%s\nConnector classes:\n  %s\n", usage, join(supported_classes(), "\n  ").c_str());
        return 0;
    }
    auto request = read_arguments(arguments);
    const auto result = import_connectors(std::move(request.inputs));
    for (const auto& notice : result.notices) print_diagnostic("note", notice);
    for (const auto& refusal : result.refusals) print_diagnostic("error", refusal);
    const bool is_complete = result.refusals.empty();
    if (!is_complete && !request.is_partial) {
        print_diagnostic("note", "--partial prints the routes without these parts, for you to complete");
        return 2;
    }
    if (std::fputs(result.route_file.c_str(), stdout) >= 0 && std::fflush(stdout) == 0) return is_complete ? 0 : 2;
    std::perror("error: cannot write the routes");
    return 1;
}

}  // namespace
}  // namespace mqb::connect_import

int main(int argc, char** argv) {
    try {
        return mqb::connect_import::run({argv + 1, argv + argc});
    } catch (const std::exception& error) {
        mqb::connect_import::print_diagnostic("error", error.what());
        return 2;
    }
}
