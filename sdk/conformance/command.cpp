// Command: the command line of the kit.
#include <mqb/conformance/run.hpp>

#include <cstdlib>
#include <iostream>
#include <string_view>

namespace mqb::conformance {
namespace {
constexpr const char* usage =
    "usage: mqbridge conformance PLUGIN.so [options]\n"
    "       mqbridge conformance NAME.plugin.json [options]\n"
    "  --config FILE    Read configurations, quirks and skipped cases from this conformance.json\n"
    "  --case NAME      Run only this case\n"
    "  --factory NAME   Test only this factory\n"
    "  --runner FILE    The libmqb_command.so for a manifest (default: from the plugin search path)\n"
    "  --json, --junit  Print the report as JSON or JUnit XML\n"
    "  --limit MS       Time limit for each case (default: 20000)\n"
    "  --in-process     Run without child processes, for use with a debugger\n"
    "  --verbose        Show the plugin's output for failed cases\n"
    "  --list           List the cases and quirks\n"
    "example: mqbridge conformance ./libmqb_pulsar.so --config conformance.json\n";
}

int command(int count, const char* const* arguments) {
    options o;
    for (int i = 0; i < count; ++i) {
        const std::string_view a = arguments[i];
        const auto value = [&]() -> std::string { return i + 1 < count ? arguments[++i] : ""; };
        if (a == "--config")
            o.config = value();
        else if (a == "--case")
            o.only = value();
        else if (a == "--factory")
            o.factory = value();
        else if (a == "--runner")
            o.runner = value();
        else if (a == "--json")
            o.output = format::json;
        else if (a == "--junit")
            o.output = format::junit;
        else if (a == "--limit")
            o.limit = std::chrono::milliseconds(std::atoll(value().c_str()));
        else if (a == "--in-process")
            o.in_process = true;
        else if (a == "--verbose")
            o.verbose = true;
        else if (a == "--list")
            o.list = true;
        else if (a == "--help")
            return std::cout << usage, 0;
        else if (a.rfind("--", 0) == 0 || !o.plugin.empty())
            return std::cerr << "conformance: unexpected argument " << a << '\n' << usage, 2;
        else
            o.plugin = a;
    }
    if (o.plugin.empty() && !o.list) return std::cerr << usage, 2;
    return run(o);
}

}  // namespace mqb::conformance
