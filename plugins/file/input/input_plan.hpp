// What an input derives from its options: how it reads, and where it keeps its positions.
#pragma once

#include <mqb/sdk/context.hpp>

#include "config.hpp"
#include "progress/tracking_rules.hpp"

namespace mqb::file {

// Whether the path stands for several files. A file may have a name that looks like a pattern.
bool reads_pattern(const config& settings);

struct input_plan {
    // Throws bad_config.
    input_plan(const sdk::context& context, config chosen);

    // Without a state directory, as in `check --connect`, the input can connect, but must not read.
    void require_state_directory() const;
    // Whether an acknowledgement moves a position. Otherwise, a record counts as read when it is given.
    [[nodiscard]] bool awaits_acknowledgements() const noexcept;
    [[nodiscard]] bool is_record_inbox() const noexcept { return settings.removes_files() && !settings.is_whole(); }
    // How a listed file is stored. A rotation is compressed as its name says, whatever the options say of the matching files.
    [[nodiscard]] packing packing_of(const std::string& path, bool is_matched, std::string_view first_bytes) const;

    config settings;
    std::string state_directory;
    bool is_pattern = false;
    bool is_check = false;
    bool gives_stamps = false;
    tracking_rules rules;
};

}  // namespace mqb::file
