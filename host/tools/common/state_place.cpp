#include "host/tools/common/state_place.hpp"

#include "host/config/distinct_findings.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/route_set.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/runtime/type_lookup.hpp"
#include "host/server/admin/client.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/dialect_flag.hpp"
#include "host/server/plans/separate_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/services/load_services.hpp"
#include "host/server/services/state_flags.hpp"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include <iostream>

namespace mqb::host {

bool read_state_place(const std::vector<std::string>& files, const std::string& state_option, state_place& into) {
    if (files.empty()) return true;
    config::findings found;
    config::environment variables = config::process_environment();
    config::read_dotenv_file(".env", variables, found);
    const config::route_set set = config::read_route_set(files, variables, found, into.secrets, dialect_flag());
    if (found.has_errors()) {  // a faulty separate file must not keep a command from its host
        const std::vector<std::string> host_files = separate_files{files, state_option}.host_arguments();
        if (host_files != files) return read_state_place(host_files, state_option, into);
    }
    const scrubber clean{into.secrets};
    for (const config::finding& f : config::distinct_findings(found)) std::cerr << clean.clean(f.line()) << '\n';
    if (found.has_errors()) return false;
    into.set = set.all_settings();
    into.from_files = into.set.state_dir;
    into.found = std::move(found);
    return true;
}

core::result<std::shared_ptr<state::state_server>> find_state_server(const state_place& from) {
    config::findings found = from.found;
    std::vector<std::string> secrets = from.secrets;
    config::service_setting setting = from.set.state;
    if (config::environment variables = config::process_environment(); !setting.value && variables.contains("MQB__STATE__URL")) {
        std::erase_if(variables, [](const auto& variable) { return !variable.first.starts_with("MQB__STATE__"); });
        setting = config::read_route_set({}, variables, found, secrets).all_settings().state;
    }
    setting = state_flags::of_process().applied_to(setting, found);
    std::shared_ptr<state::state_server> server;
    if (!setting.value) return server;
    loading::plugin_catalogue plugins = open_catalogue({{}, from.set.plugins});
    server = load_state_server(setting, plugins, found, secrets);
    for (const config::finding& finding : found.sorted())
        if (finding.how == config::severity::error) return core::failure{core::status::bad_config, scrubber{secrets}.clean(finding.line())};
    return server;
}

std::string why_nobody_answers(const state::state_directory& directory) {
    const auto process = directory.holder();
    if (!process) return "no mqbridge is running with the state directory " + directory.path().string();
    const std::string number = std::to_string(*process);
    return "process " + number + " is using the state directory " + directory.path().string() + " but cannot be reached: its socket " +
           directory.socket_file().string() + " was deleted or replaced; restart the host to recreate it (kill -TERM " + number +
           " stops it)";
}

host_client::host_client(const place_options& options, const char* command)
    : options_(options), command_(command), is_valid_(read_state_place(options.files, options.state_dir, from_)) {}

int host_client::dispatch(const std::function<int()>& on_host,
                          const std::function<core::result<void>(state::state_server&)>& on_deployment) const {
    if (!is_valid_ || !options_.state_dir.empty()) return on_host();
    const auto shared = find_state_server(from_);
    if (shared && *shared == nullptr) return on_host();
    const core::result<void> done = shared ? on_deployment(**shared) : core::result<void>{shared.error()};
    if (done) return std::cout.flush() ? exit_done : exit_failed;
    std::cerr << "mqbridge " << command_ << ": " << scrubber{from_.secrets}.clean(done.error().text) << '\n';
    return shared ? exit_failed : exit_bad_input;
}

int host_client::ask(const std::string& request, std::string& answer, std::optional<std::chrono::milliseconds> patience) const {
    if (!is_valid_) return exit_bad_input;
    const scrubber clean{from_.secrets};
    const auto failed = [&](const std::string& text, int code = exit_failed) {
        std::cerr << "mqbridge " << command_ << ": " << clean.clean(text) << '\n';
        return code;
    };
    const auto path = find_state_directory(options_.state_dir, from_.from_files);
    if (!path) return failed(path.error().text, exit_bad_input);
    const auto directory = state::state_directory::visit(*path);
    if (!directory) return failed(directory.error().text);
    auto said = admin::ask(directory->socket_file(), request, patience);
    if (!said) return failed(said.error().text);
    if (!*said) return failed(why_nobody_answers(*directory));
    answer = std::move(**said);
    boost::system::error_code broken;
    const boost::json::value value = boost::json::parse(answer, broken);
    if (broken || !value.is_object()) return failed("the response from the host is not a JSON object");
    const boost::json::value* refusal = value.get_object().if_contains("error");
    if (!refusal || !refusal->is_string()) return exit_done;
    return failed(std::string{refusal->get_string().data(), refusal->get_string().size()});
}

std::vector<std::string> take_plain_words(std::vector<std::string>& arguments) {
    std::vector<std::string> words;
    std::erase_if(arguments, [&](const std::string& argument) {
        const std::filesystem::path path{argument};
        const std::string suffix = path.extension().string();
        std::error_code ignored;
        const bool is_path = argument.empty() || argument == "-" || path.has_parent_path() || suffix == ".yaml" || suffix == ".yml" ||
                             suffix == ".json" || suffix == ".toml" || std::filesystem::exists(path, ignored);
        if (!is_path) words.push_back(argument);
        return !is_path;
    });
    return words;
}

}  // namespace mqb::host
