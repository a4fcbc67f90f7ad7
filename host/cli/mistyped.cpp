#include "host/cli/mistyped.hpp"

#include "host/config/near_match.hpp"
#include "host/tools/common/command_tree.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

// The command that the words before the mistake name.
const CLI::App* innermost(const CLI::App* app) {
    while (!app->get_subcommands().empty()) app = app->get_subcommands().front();
    return app;
}

const command_node* find(const command_node& root, const CLI::App* app) {
    std::string path;
    for (const CLI::App* at = app; at; at = at->get_parent()) path = at->get_name() + (path.empty() ? "" : ' ' + path);
    for (const command_node* c : all_commands(root))
        if (c->path == path) return c;
    return nullptr;
}

// What to type instead of a word that other tools have. Empty if nothing is known.
std::string usual_word_hint(const command_node& command, const std::string& word, const std::vector<std::string>& known) {
    const auto is_among = [&](std::string_view words) { return words.find(' ' + word + ' ') != words.npos; };
    if (is_among(" -c -f --config --config-file --config-dir --file ")) {
        if (command.path == "mqbridge") return " (a route file is an argument: mqbridge run FILE)";
        for (const char* name : {"run", "check", "test", "explain", "graph"})
            if (command.name == name) return " (a route file is an argument: " + command.path + " FILE)";
    }
    if (is_among(" --from --to --source --target --input --output ") && command.name == "transfer")
        return " (the source and the target are arguments: " + command.path + " SOURCE TARGET)";
    if (word == "upgrade" && command.path == "mqbridge")
        return " (to convert a file for an earlier release, run `mqbridge upgrade FILE --write` with version 0.5.0)";
    const bool is_route_file = word.ends_with(".yaml") || word.ends_with(".yml") || word.ends_with(".json");
    if (is_route_file && command.path == "mqbridge") return " (to run a route file: mqbridge run FILE)";
    constexpr std::pair<std::string_view, std::string_view> synonyms[] = {
        {" lint ", "check"},
        {" list ls components ", "plugins"},
        {" start serve up streams ", "run"},
        {" create init generate ", "new"},
        {" blobl vrl ", "eval"},
        {" ps stats ", "status"},
        {" restart ", "reload"},
        {" cp cat ", "transfer"},
        {" tail ", "tap"},
        {" ls ", "list"},
        {" get inspect ", "show"},
        {" rm delete clear ", "purge"},
        {" retry redrive requeue ", "replay"},
        {" --once --oneshot --one-shot --exit ", "--drain"},
    };
    for (const auto& [words, name] : synonyms)
        if (is_among(words) && std::ranges::count(known, name) != 0) return " (did you mean \"" + std::string{name} + "\"?)";
    return {};
}

}  // namespace

std::string mistyped(const CLI::App& app, const CLI::ParseError& mistake) {
    if (mistake.get_exit_code() == 0) return "";  // help or version
    const std::vector<std::string> extra = app.remaining(true);
    if (extra.empty()) return "";
    const command_node root = read_command_tree(app);
    const command_node* at = find(root, innermost(&app));
    if (!at) return "";
    const std::string word = extra.front().substr(0, extra.front().find('='));
    const bool is_option = word.starts_with('-');
    std::vector<std::string> known;
    for (const command_argument& o : at->options)
        if (is_option) known.insert(known.end(), o.names.begin(), o.names.end());
    for (const command_node& c : at->commands)
        if (!is_option) known.push_back(c.name);
    if (!is_option && known.empty()) return "";
    std::string hint = usual_word_hint(*at, word, known);
    const bool is_one_letter = is_option && word.size() == 2;  // it is near every other short option
    if (hint.empty() && !is_one_letter) hint = config::did_you_mean(word, known);
    return at->path + ": unknown " + (is_option ? "option" : "command") + " \"" + word + '"' + hint + "\nRun " + at->path +
           " --help for more information.\n";
}

}  // namespace mqb::host
