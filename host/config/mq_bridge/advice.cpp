#include "host/config/mq_bridge/advice.hpp"

#include "core/text/readable.hpp"
#include "host/config/mq_bridge/translator.hpp"

namespace mqb::config::mq_bridge {

std::vector<std::string> dialect_notes(const route_set& set) {
    std::vector<std::string> notes;
    for (const route_file& file : set.files) {
        if (!file.is_translated) continue;
        notes.push_back(core::readable(file.name) + ": read in mq-bridge's dialect, because " + file.dialect_reason +
                        R"(; a file of mqbridge has "routes" and "steps", and other defaults)");
    }
    return notes;
}

bool may_be_of_mq_bridge(const route_file& file, const findings& found) {
    if (!file.unmarked_tree || !found.has_retired_names(file.name)) return false;
    findings of_translation;
    (void)translate(file.unmarked_tree, {}, of_translation);
    return !of_translation.has_errors();
}

void advise_import(const route_set& set, findings& found) {
    for (const route_file& file : set.files)
        if (may_be_of_mq_bridge(file, found))
            found.append_to_retired(file.name,
                                    "; if release 0.5.0 has run this file, use its `upgrade --write`; if the file is mq-bridge's, "
                                    "convert it: mqbridge import " +
                                        file.name);
}

}  // namespace mqb::config::mq_bridge
