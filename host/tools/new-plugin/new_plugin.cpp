#include "host/tools/new-plugin/new_plugin.hpp"

#include "host/loading/offer.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/common/starter_files.hpp"

#include <mqb/sdk/version.hpp>

#include <sys/stat.h>

#include <filesystem>
#include <iostream>
#include <vector>

namespace mqb::host {

namespace {

namespace fs = std::filesystem;

void fill_mark(std::string& text, std::string_view mark, std::string_view value) {
    for (std::size_t at = text.find(mark); at != std::string::npos; at = text.find(mark, at + value.size()))
        text.replace(at, mark.size(), value);
}

std::string filled(std::string_view text, const std::string& name) {
    std::string out{text};
    fill_mark(out, "@NAME@", name);
    fill_mark(out, "@HOST_VERSION@", MQB_SDK_VERSION);
    return out;
}

void write(const fs::path& path, const std::string& text, bool is_executable) {
    create_file(path, text);
    if (is_executable) fs::permissions(path, fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec, fs::perm_options::add);
}

int write_plugin_project(const new_plugin_options& options, std::span<const starter_file> files, std::string_view verb,
                         std::string_view command) {
    if (!loading::is_plugin_name(options.name)) {
        std::cerr << "new plugin: the name must start with a lower-case letter and contain only lower-case letters, digits and _\n";
        return exit_bad_input;
    }
    const fs::path folder = options.directory.empty() ? options.name : options.directory;
    try {
        if (fs::exists(folder) && !(fs::is_directory(folder) && fs::is_empty(folder))) {
            std::cerr << folder.string() << ": already exists; choose another name or an empty directory\n";
            return exit_failed;
        }
        for (const starter_file& file : files)
            write(folder / filled(file.path, options.name), filled(file.text, options.name), file.is_executable);
    } catch (const std::exception& e) {
        std::cerr << "new plugin: " << e.what() << '\n';
        return exit_failed;
    }
    if (files.empty()) {
        std::cerr << "new plugin: this program was built without the template\n";
        return exit_failed;
    }
    std::cout << "Created " << folder.string() << ". " << verb << " it with:\n  cd " << folder.string() << " && "
              << filled(command, options.name) << '\n';
    return exit_done;
}

// The flags that select a template, without their dashes.
std::vector<std::string_view> chosen_templates(const new_plugin_options& options) {
    std::vector<std::string_view> names;
    if (options.is_input) names.emplace_back("input");
    if (options.is_output) names.emplace_back("output");
    if (options.is_step) names.emplace_back("step");
    if (options.is_network) names.emplace_back("network");
    return names;
}

std::vector<starter_file> cpp_template(std::string_view name) {
    if (name == "network") return {network_starter_files().begin(), network_starter_files().end()};
    const std::string folder = std::string(name) + '/';
    std::vector<starter_file> files;
    for (starter_file file : starter_files()) {
        if (!file.path.starts_with(folder)) continue;
        file.path.remove_prefix(folder.size());
        files.push_back(file);
    }
    return files;
}

}  // namespace

int new_plugin(const new_plugin_options& options) {
    const std::vector<std::string_view> chosen = chosen_templates(options);
    if (chosen.size() > 1) {
        std::cerr << "new plugin: choose either --" << chosen[0] << " or --" << chosen[1]
                  << "; to combine them, copy the class of one project into the other\n";
        return exit_bad_input;
    }
    if (options.language != "python") {
        const std::vector<starter_file> files = cpp_template(chosen.empty() ? "input" : chosen.front());
        return write_plugin_project(options, files, "Build", "cmake -B build && cmake --build build");
    }
    if (!chosen.empty()) {
        std::cerr << "new plugin: --" << chosen.front() << " is only for C++; Python has one template, so remove the flag\n";
        return exit_bad_input;
    }
    ::umask(::umask(0) | S_IWGRP | S_IWOTH);  // the host runs these files, and does not trust what others can write
    return write_plugin_project(options, python_starter_files(), "Test",
                                "mqbridge conformance @NAME@.plugin.json --config conformance.json");
}

}  // namespace mqb::host
