#include "host/server/plans/env_files.hpp"

#include "host/config/env_file.hpp"

#include <fmt/format.h>

#include <sys/stat.h>
#include <unistd.h>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace mqb::host {

namespace {

constexpr std::size_t max_env_file_bytes = 1U << 20;

std::string modification_stamp(const std::string& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) return {};
    return fmt::format("{} {} {}.{}", facts.st_ino, facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec);
}

// Waits until the writer has closed the pipe.
core::result<std::string> read_env_pipe(const std::string& path) {
    std::string text(max_env_file_bytes + 1, '\0');
    std::ifstream stream{path, std::ios::binary};
    stream.read(text.data(), static_cast<std::streamsize>(text.size()));
    if (!stream.eof()) {
        const std::string cause = stream ? fmt::format("is larger than {} bytes", max_env_file_bytes) : std::strerror(errno);
        return core::failure{core::status::bad_config, fmt::format("{} cannot be read: {}", path, cause)};
    }
    return text.substr(0, static_cast<std::size_t>(stream.gcount()));
}

}  // namespace

env_files& env_files::of_process() {
    static auto& instance = *new env_files;  // never destroyed, because the environment points into it
    return instance;
}

void env_files::open(const std::vector<std::string>& arguments) {
    for (const std::string& argument : arguments) {
        const bool is_optional = argument.size() > 1 && argument.starts_with('-');
        const std::string path = argument.substr(is_optional ? 1 : 0);
        files_.push_back({path, modification_stamp(path), {}, std::nullopt, is_optional});
        std::error_code ignored;
        if (std::filesystem::is_fifo(path, ignored)) files_.back().piped_text.emplace(read_env_pipe(path));
    }
    config::environment variables = read_all();
    // An inherited variable with the file's own value follows the file, because a service manager has read it from there.
    for (const auto& [name, inherited] : config::process_environment()) {
        const auto variable = variables.find(name);
        if (variable != variables.end() && variable->second != inherited) overridden_.insert(variables.extract(variable));
    }
    apply(variables);
    commit();
}

std::set<std::string> env_files::reload() {
    config::environment variables = read_all();
    if (diagnostics_.has_errors()) return {};
    for (const auto& [name, initial] : overridden_) {
        const auto variable = variables.extract(name);
        if (variable.empty() || variable.mapped() == initial) continue;
        diagnostics_.in_file("--env-file");
        diagnostics_.warning({}, name, "the change has no effect, because the host was started with its own value for this variable");
    }
    return apply(variables);
}

std::vector<std::string> env_files::paths() const {
    std::vector<std::string> names;
    names.reserve(files_.size());
    for (const file& source : files_)
        if (!source.piped_text) names.push_back(source.path);
    return names;
}

void env_files::read_file(file& source) {
    diagnostics_.in_file(source.path);
    const std::string stamp = modification_stamp(source.path);
    const auto text = source.piped_text ? source.piped_text.value() : config::read_small_file(source.path, max_env_file_bytes);
    if (text) {
        source.variables = config::parse_env_file(*text, source.path, diagnostics_);
        source.stamp = stamp;
    } else if (!source.is_optional) {
        diagnostics_.error({}, "", text.error().text.substr(source.path.size() + 1));
    } else if (stamp.empty() && !source.variables.empty()) {
        source.variables.clear();
        source.stamp.clear();
    } else if (stamp != source.stamp) {
        diagnostics_.warning({}, "",
                             fmt::format("has changed but {}; its variables keep their values until you restart the host, or let the "
                                         "host's user read the file and reload",
                                         text.error().text.substr(source.path.size() + 1)));
    }
}

config::environment env_files::read_all() {
    diagnostics_ = {};
    config::environment variables;
    for (file& source : files_) {
        read_file(source);
        for (const auto& [name, value] : source.variables) variables.insert_or_assign(name, value);
    }
    return variables;
}

std::set<std::string> env_files::apply(const config::environment& variables) {
    std::set<std::string> changed;
    if (variables == applied_) return changed;
    config::environment process = config::process_environment();
    for (const auto& [name, value] : applied_) {
        if (variables.contains(name)) continue;
        process.erase(name);
        changed.insert(name);
    }
    for (const auto& [name, value] : variables) {
        const auto [entry, is_new] = process.try_emplace(name);
        if (is_new || entry->second != value) changed.insert(name);
        entry->second = value;
    }
    if (!changed.empty()) publish(process);
    applied_ = variables;
    return changed;
}

// setenv may free the table that getenv is reading on another thread. This swaps in a complete table and frees none.
void env_files::publish(const config::environment& variables) {
    std::vector<char*>& table = tables_.emplace_back();
    for (const auto& [name, value] : variables) {
        const std::string& entry = *entries_.insert(fmt::format("{}={}", name, value)).first;
        table.push_back(const_cast<char*>(entry.c_str()));
    }
    table.push_back(nullptr);
    std::atomic_ref<char**>{environ}.store(table.data());
}

}  // namespace mqb::host
