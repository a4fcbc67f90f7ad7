#include "host/server/state/host_state.hpp"

#include "host/server/state/letter_hint.hpp"
#include "host/state/letter_recovery.hpp"
#include "host/state/step_directories.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>
#include <utility>

namespace mqb::host {

namespace {

core::result<host_state> state_in(core::result<state::state_directory> directory, const scrubber& clean) {
    if (!directory) return directory.error();
    state::letter_limits limits;
    const state::text_filter filter = [clean](std::string_view text) { return clean.clean(text); };
    limits.clean = filter;
    if (const auto server = state::process_server())
        return host_state{std::move(*directory), filter, state::sqlite_dead_letters::on_server(server, std::move(limits))};
    auto letters = state::sqlite_dead_letters::open(directory->letters_file(), std::move(limits));
    if (!letters) return core::failure{letters.error().what, "dead letters: " + letters.error().text};
    return host_state{std::move(*directory), filter, std::move(*letters)};
}

}  // namespace

core::result<host_state> open_host_state(const std::filesystem::path& path, const scrubber& clean, std::string* recovery) {
    auto directory = state::state_directory::open(path);
    if (directory && recovery != nullptr && !state::process_server()) *recovery = state::recover_letters(directory->letters_file());
    auto kept = state_in(std::move(directory), clean);
    if (kept) write_letter_hint(path, kept->server.get());
    return kept;
}

core::result<host_state> join_host_state(const std::filesystem::path& path, const scrubber& clean) {
    return state_in(state::state_directory::visit(path), clean);
}

void host_state::warn_of_volatile_letters(const core::route_definition& route, core::logger& log) const {
    const bool has_local_letters = !server && !route.dead_letters.endpoint && route.on_error == core::error_policy::dead_letter;
    if (!route.requires_at_least_once || !has_local_letters || route.connect_only) return;
    struct statfs about {};
    if (::statfs(directory.path().c_str(), &about) != 0 || about.f_type != TMPFS_MAGIC) return;
    log.write(core::log_level::warning, route.name, "",
              "the state directory is on a tmpfs, so dead letters are lost with the machine or container; "
              "put --state-dir on a permanent disk, or set \"state\"");
}

core::instance_directories host_state::instance_directories(const core::route_definition& route, core::logger& log) const {
    const auto directories = [this, &log](std::string_view owner, std::string_view path) {
        const auto made = directory.instance_directory(owner, path);
        if (made) return made->string();
        log.write(core::log_level::warning, owner, path, made.error().text);
        return std::string{};
    };
    return state::adopting_step_directories(directories, route, log);
}

}  // namespace mqb::host
