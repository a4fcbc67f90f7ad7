// mqbridge-qmb-import: prints the route file for a configuration file of the MessageQ queue message bridge.
#include "route_file.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <getopt.h>
#include <cstdio>
#include <system_error>

namespace {

using namespace mqb::association::qmb;
namespace sdk = mqb::sdk;

constexpr const char* usage = R"(usage: mqbridge-qmb-import [OPTION...] FILE > routes.yaml

Prints the routes for a QMB configuration file: its associations, and the replies in both directions. FILE can be - for standard input.

  --header FILE             read the classes and types from your qmbuser.h or p_typecl.h; without it they are placeholders
  --require-rsq             a missing static RSQ stops its route and requests stay queued, instead of returning to their senders
  --reply-name NAME         the reply queues are DMQ_NAME and MQS_NAME, as with qmbsrv -r; the default is REPLYQ
  --purge-interval SECONDS  how long a request waits for its last reply; the default is 600
  --store URL               the store of the connection index; the default is the file qmb-index.db
  --priorities 0-1|0-99     the range of MessageQ priorities; the default is 0-99
  --ccsid NUMBER            the code page of the MessageQ programs; the default is 1208, UTF-8
  --binary                  treat messages as bytes, such as FML buffers, instead of text
  --control-queue NAME      accept control messages on this MessageQ queue; a dynamic association implies QMB_CONTROL
)";

constexpr int exit_failure = 1, exit_bad_input = 2;

std::uint32_t number_of(std::string_view option, std::string_view text, std::uint32_t highest) {
    const auto number = sdk::broker::number_in<std::uint32_t>(text);
    if (!number || *number == 0 || *number > highest) throw sdk::bad_config(option, " must be a number from 1 to ", highest);
    return *number;
}

void check_name(std::string_view option, const std::string& name, bool is_in_messageq) {
    if (const std::string_view fault = fault_of_name(name, is_in_messageq); !fault.empty())
        throw sdk::bad_config(option, ": ", sdk::broker::quoted(name), ' ', fault);
}

std::string read_file(const std::string& path) {
    constexpr std::size_t max_size = 4 << 20;
    const sdk::broker::owned<FILE, std::fclose> file(path == "-" ? stdin : std::fopen(path.c_str(), "rbe"));
    std::string bytes(max_size + 1, '\0');
    if (file) bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file.get()));
    if (!file || std::ferror(file.get()) != 0) throw sdk::bad_config("cannot read ", path, ": ", std::generic_category().message(errno));
    if (bytes.size() > max_size) throw sdk::bad_config(path, " is larger than 4 MiB, so it is not a QMB configuration file or header");
    return bytes;
}

// None: the usage was asked for. Leaves optind at the file.
std::optional<import_settings> parse_options(int count, char** arguments) {
    constexpr option known[] = {{"reply-name", required_argument, nullptr, 'r'},
                                {"purge-interval", required_argument, nullptr, 'i'},
                                {"store", required_argument, nullptr, 's'},
                                {"priorities", required_argument, nullptr, 'p'},
                                {"ccsid", required_argument, nullptr, 'c'},
                                {"binary", no_argument, nullptr, 'b'},
                                {"control-queue", required_argument, nullptr, 'q'},
                                {"header", required_argument, nullptr, 'H'},
                                {"require-rsq", no_argument, nullptr, 'R'},
                                {"help", no_argument, nullptr, 'h'},
                                {}};
    import_settings out;
    opterr = 0;
    for (int letter = 0; (letter = ::getopt_long(count, arguments, "h", known, nullptr)) != -1;) {
        switch (letter) {
            case 'r': out.reply_name = optarg; break;
            case 'i': out.purge_interval_s = number_of("--purge-interval", optarg, UINT32_MAX / 1000); break;
            case 's': out.store = optarg; break;
            case 'p': out.priorities = optarg; break;
            case 'c': out.ccsid = number_of("--ccsid", optarg, UINT16_MAX); break;
            case 'b': out.is_binary = true; break;
            case 'q': out.control_queue = optarg; break;
            case 'H': out.numbers = numbers_in(c_header(optarg, read_file(optarg))); break;
            case 'R': out.requires_remote_queues = true; break;
            case 'h': return {};
            default: throw sdk::bad_config(sdk::broker::quoted(arguments[optind - 1]), " is not an option, or lacks its value; see --help");
        }
    }
    if (optind != count - 1) throw sdk::bad_config("expected one configuration file; see --help");
    if (out.priorities != "0-1" && out.priorities != "0-99") throw sdk::bad_config("--priorities must be 0-1 or 0-99");
    check_name("--reply-name", "DMQ_" + out.reply_name, true);
    check_name("--reply-name", "MQS_" + out.reply_name, false);
    if (out.control_queue) check_name("--control-queue", *out.control_queue, true);
    return out;
}

int convert(const std::string& path, const import_settings& with) {
    constexpr std::size_t max_shown = 20;
    const association_file file = parse_association_file(read_file(path), with.reply_name);
    for (std::size_t i = 0; i < std::min(file.errors.size(), max_shown); ++i)
        std::fprintf(stderr, "%s:%zu: %s\n", path.c_str(), file.errors[i].line, file.errors[i].text.c_str());
    if (file.errors.size() > max_shown)
        std::fprintf(stderr, "%s: %zu more lines have errors\n", path.c_str(), file.errors.size() - max_shown);
    if (!file.errors.empty()) return exit_bad_input;
    if (file.associations.empty()) throw sdk::bad_config(path, " has no association; expected lines such as: MQS_ECHO D MQS_ECHO_SERVER S");
    if (std::fputs(route_file_of(file.associations, with).c_str(), stdout) >= 0 && std::fflush(stdout) == 0) return 0;
    std::perror("mqbridge-qmb-import: cannot write the routes");
    return exit_failure;
}

}  // namespace

int main(int count, char** arguments) {
    try {
        const std::optional<import_settings> settings = parse_options(count, arguments);
        return settings ? convert(arguments[optind], *settings) : (std::fputs(usage, stdout), 0);
    } catch (const sdk::failure& why) {
        std::fprintf(stderr, "mqbridge-qmb-import: %s\n", why.what());
        return exit_bad_input;
    }
}
