// Reads the files of an upgrade, and replaces them.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

namespace mqb::host::upgrade {

struct source_file {
    std::string name;
    std::string bytes;
    std::string text;         // UTF-8 with LF line endings
    config::node_ptr values;  // null after an error
    std::string new_text;     // equals `text` until the file is edited

    [[nodiscard]] bool is_utf8() const;
    // A text in UTF-8 with the line endings and the byte order mark of this file.
    [[nodiscard]] std::string encoded(const std::string& content) const;
};

[[nodiscard]] source_file read_source(const std::string& name, config::findings& found);

// Replaces each file atomically, behind its symbolic links and with its owner and permissions. All are staged before the first is
// renamed. Throws refusal.
void replace_sources(const std::vector<source_file>& files);

}  // namespace mqb::host::upgrade
