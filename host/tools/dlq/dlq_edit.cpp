#include "host/tools/dlq/dlq_edit.hpp"

#include "host/server/exit_code.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/dlq/dlq_selection.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <iostream>

namespace mqb::host {

namespace {

core::failure bad_edit(std::string text) { return {core::status::bad_config, std::move(text)}; }

core::failure edit_io_error(const std::string& path, std::string_view action) {
    return bad_edit(fmt::format("{}: cannot be {}: {}", path, action, std::generic_category().message(errno)));
}

core::result<std::string> read_new_payload(const std::string& path) {
    constexpr std::size_t max_bytes = 256 << 20;
    std::ifstream file;
    if (path != "-") file.open(path, std::ios::binary);
    std::istream& input = path == "-" ? std::cin : file;
    std::string payload = read_stream(input, max_bytes);
    if (payload.size() > max_bytes) return bad_edit(path + ": an edited payload may be at most 256 MiB");
    if (!input.eof()) return edit_io_error(path, "read");
    if (payload.empty()) return bad_edit("the new payload is empty, so nothing was changed; use --payload '' to store an empty payload");
    return payload;
}

// The shell splits the variable into words, so that it may contain options.
bool run_editor(const std::string& path) {
    const std::array<const char*, 6> arguments{"sh", "-c", R"(eval "${VISUAL:-${EDITOR:-vi}}" '"$1"')", "sh", path.c_str(), nullptr};
    pid_t child = 0;
    if (::posix_spawn(&child, "/bin/sh", nullptr, nullptr, const_cast<char* const*>(arguments.data()), environ) != 0) return false;
    int wait_status = 0;
    return ::waitpid(child, &wait_status, 0) == child && wait_status == 0;
}

core::result<std::string> edit_draft(const std::string& path, const std::string& payload) {
    std::ofstream draft{path, std::ios::binary};
    draft << payload;
    draft.close();
    if (!draft) return edit_io_error(path, "written");
    if (!run_editor(path)) return bad_edit("the editor failed, so nothing was changed; set EDITOR, or use --payload-file");
    auto edited = read_new_payload(path);
    if (edited && edited->ends_with('\n') && !payload.ends_with('\n')) edited->pop_back();  // editors add it
    return edited;
}

// Other users cannot read the draft.
core::result<std::string> payload_from_editor(const std::filesystem::path& directory, const std::string& payload) {
    if (!is_terminal(STDIN_FILENO))
        return bad_edit("an editor needs a terminal; use --payload TEXT, or --payload-file FILE (- for standard input)");
    if (!base::is_utf8(payload)) return bad_edit("the payload is not UTF-8 text; replace it with --payload-file FILE");
    std::string path = directory / "edit-XXXXXX";
    const int descriptor = ::mkstemp(path.data());
    if (descriptor < 0) return edit_io_error(path, "created");
    ::close(descriptor);
    auto edited = edit_draft(path, payload);
    ::unlink(path.c_str());
    return edited;
}

core::result<std::optional<std::string>> requested_payload(const dlq_edit_options& options, state::letter_archive& archive,
                                                           const std::string& current) {
    if (options.restore) return archive.original(options.id);
    if (options.payload) return options.payload;
    std::error_code ignored;
    const auto directory = options.place.server ? std::filesystem::temp_directory_path(ignored) : archive.store().file().parent_path();
    auto payload = options.payload_file ? read_new_payload(*options.payload_file) : payload_from_editor(directory, current);
    if (!payload) return payload.error();
    return std::optional{std::move(*payload)};
}

// Returns the report for the user.
core::result<std::string> apply_edit(const dlq_edit_options& options) {
    core::failure missing{core::status::rejected, fmt::format("there is no dead letter {}", options.id)};
    auto opened = open_archive(options.place);
    if (!opened) return opened.error();
    if (!*opened) return missing;
    state::letter_archive& archive = opened->value();
    const auto record = archive.find(options.id);
    if (!record) return record.error();
    const auto content = archive.content(options.id);
    if (!content) return content.error();
    if (!*record || !*content) return missing;

    const std::optional<std::string>& current = content->value().payload;
    const auto payload = requested_payload(options, archive, current.value_or(""));
    if (!payload) return payload.error();
    if (*payload == current) return fmt::format("dead letter {} is unchanged", options.id);
    // An editor may have been open for long.
    const auto is_unchanged = [&current](const std::optional<std::string>& latest) { return latest == current; };
    if (const auto stored = archive.edit(options.id, *payload, is_unchanged); !stored) return stored.error();
    if (options.restore) return fmt::format("dead letter {} has its original payload again", options.id);
    if (state::is_unreadable(record->value()).value_or(false))
        std::cerr << "mqbridge dlq: warning: the input does not parse this record again, so the payload must be the message that it "
                     "would have produced, such as a JSON object for a CSV row\n";
    if (state::needs_handler(record->value()))
        return fmt::format("dead letter {} edited; replay it from the application that has the route's handler", options.id);
    return fmt::format("dead letter {0} edited; send it with `mqbridge dlq replay {0}`", options.id);
}

}  // namespace

int dlq_edit(const dlq_edit_options& options) {
    const auto report = apply_edit(options);
    if (!report) {
        std::cerr << "mqbridge dlq: " << cleaner(options.place)(report.error().text) << '\n';
        return report.error().what == core::status::bad_config ? exit_bad_input : exit_failed;
    }
    std::cout << *report << '\n';
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace mqb::host
