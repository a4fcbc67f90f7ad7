// markdown: the reference of all commands, as it stands in docs/details/command-line.md.
// An option that several commands take with the same meaning is described once, in a table at the end.
#include "host/tools/completion/manual.hpp"

#include <algorithm>
#include <compare>
#include <map>
#include <vector>

namespace mqb::host {

namespace {

// For a cell of a table.
std::string cell(const std::string& text) {
    std::string out;
    for (const char c : text) out += c == '|' ? std::string{"\\|"} : std::string(1, c);
    return out;
}

std::string code_span(const std::string& text) { return '`' + text + '`'; }

std::string row(const std::string& head, const std::string& meaning) {
    return "| " + cell(code_span(head)) + " | " + cell(meaning) + " |\n";
}

std::string meaning_of(const command_argument& of) {
    std::string text = of.description;
    if (of.kind == argument_kind::choice) {
        text += ':';
        for (std::size_t i = 0; i < of.choices.size(); ++i) text += (i == 0 ? " " : ", ") + code_span(of.choices[i]);
    }
    return text;
}

struct option_entry {
    std::string name;  // "--summary"
    std::string head;  // "--summary FILE"
    std::string meaning;

    auto operator<=>(const option_entry&) const = default;
};

// Without --help, which every command takes.
std::vector<option_entry> option_entries(const command_node& of) {
    std::vector<option_entry> out;
    for (const command_argument& o : of.options)
        if (o.names.back() != "--help") out.push_back({.name = o.names.back(), .head = shown_names(o), .meaning = meaning_of(o)});
    return out;
}

// The paths of the commands that take each option.
using shared_option_map = std::map<option_entry, std::vector<std::string>>;

shared_option_map find_shared_options(const command_node& root) {
    shared_option_map out;
    for (const command_node* c : all_commands(root))
        for (const option_entry& option : option_entries(*c)) out[option].push_back(c->path);
    std::erase_if(out, [](const auto& entry) { return entry.second.size() == 1; });
    return out;
}

void add_arguments(const command_node& of, const shared_option_map& shared, std::string& to) {
    std::string rows;
    std::vector<std::string> shared_names;
    for (const command_argument& p : of.positionals) rows += row(p.value, meaning_of(p));
    for (const option_entry& option : option_entries(of)) {
        if (shared.contains(option)) {
            shared_names.push_back(code_span(option.name));
        } else {
            rows += row(option.head, option.meaning);
        }
    }
    if (!rows.empty()) to += "\n| Argument or option | Meaning |\n|---|---|\n" + rows;
    if (!shared_names.empty()) to += "\n[Shared options](#shared-options): " + joined_words(shared_names, ", ") + ".\n";
}

void add_command_section(const command_node& c, const shared_option_map& shared, std::string& to) {
    to += "\n### " + c.path + "\n\n" + c.description + (c.description.ends_with('.') ? "" : ".") + "\n\n```text\n" + c.usage() + "\n```\n";
    std::string heading;
    for (const command_node& sub : c.commands) {
        if (sub.heading != heading) to += "\n| " + sub.heading + " | Purpose |\n|---|---|\n";
        heading = sub.heading;
        to += row(sub.name, sub.description);
    }
    add_arguments(c, shared, to);
    if (!c.example.empty()) to += "\n```sh\n" + c.example + "\n```\n";
}

// "In `dlq list`, `dlq purge`: "
std::string scope_prefix(const std::vector<std::string>& paths) {
    std::vector<std::string> commands;
    commands.reserve(paths.size());
    for (const std::string& path : paths) commands.push_back(code_span(path.substr(path.find(' ') + 1)));
    return "In " + joined_words(commands, ", ") + ": ";
}

void add_shared_section(const shared_option_map& shared, std::string& to) {
    to += "\n## Shared options\n\n";
    to += "The section of each command names those that it takes. If a name has several rows, each row names its commands.\n";
    to += "\n| Option | Meaning |\n|---|---|\n";
    for (const auto& entry : shared) {
        const option_entry& option = entry.first;
        const auto namesakes = std::ranges::count_if(shared, [&option](const auto& other) { return other.first.name == option.name; });
        to += row(option.head, (namesakes > 1 ? scope_prefix(entry.second) : std::string{}) + option.meaning);
    }
}

}  // namespace

std::string markdown(const command_node& root) {
    const shared_option_map shared = find_shared_options(root);
    std::string out;
    for (const command_node* c : all_commands(root)) add_command_section(*c, shared, out);
    add_shared_section(shared, out);
    return out;
}

}  // namespace mqb::host
