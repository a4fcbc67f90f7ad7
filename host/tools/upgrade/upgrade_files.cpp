// The command `upgrade`: prints or writes the upgraded files.
#include "host/server/exit_code.hpp"
#include "host/tools/common/check_report.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/upgrade/commands.hpp"
#include "host/tools/upgrade/unified_diff.hpp"
#include "host/tools/upgrade/upgrader.hpp"

#include <iostream>

namespace mqb::host {

namespace {

// The diff has only the text of the files, so that `patch` can apply it.
int print_diffs(const std::vector<upgrade::source_file>& files) {
    std::string diff;
    for (const upgrade::source_file& file : files) {
        const bool is_comparable = file.is_utf8() && file.bytes.find('\n') != std::string::npos;
        diff += upgrade::unified_diff(file.name, is_comparable ? file.bytes : file.encoded(file.text), file.encoded(file.new_text));
    }
    if (!write_text("-", diff)) return exit_failed;
    std::cerr << "no file was changed; add --write to apply this diff\n";
    return exit_done;
}

int write_upgraded(const std::vector<upgrade::source_file>& files) {
    try {
        upgrade::replace_sources(files);
    } catch (const upgrade::refusal& problem) {
        std::cerr << problem.what() << '\n';
        return exit_failed;
    }
    for (const upgrade::source_file& file : files)
        std::cerr << file.name << ": upgraded to edition 2" << (file.is_utf8() ? "\n" : ", and converted to UTF-8\n");
    return exit_done;
}

}  // namespace

int upgrade_files(const upgrade_options& options) {
    upgrade::upgrader upgrader{options.files, options.plugins};
    if (!is_good(upgrader.original())) {
        print_check(upgrader.original());
        return exit_bad_input;
    }
    const scrubber secrets{upgrader.original().secrets};
    std::vector<upgrade::source_file> changed;
    try {
        changed = upgrader.run();
    } catch (const upgrade::refusal& problem) {
        std::cerr << secrets.clean(problem.what()) << ". No file was changed\n";
        return exit_failed;
    }
    if (changed.empty()) {
        std::cerr << "already in edition 2; nothing to change\n";
        return exit_done;
    }
    const int code = options.write ? write_upgraded(changed) : print_diffs(changed);
    if (code == exit_done)
        for (const std::string& remark : upgrader.remarks()) std::cerr << secrets.clean(remark) << '\n';
    return code;
}

}  // namespace mqb::host
