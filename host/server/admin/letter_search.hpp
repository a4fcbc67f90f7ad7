// Searches and groups the dead letters of a route. Both work on text without secrets, and stop after about a second.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/state/letter_archive.hpp"

namespace mqb::host::admin {

struct letter_search {
    std::string route;
    std::string text;   // the message id, or part of the error, the payload or a metadata value, ignoring ASCII case; empty matches all
    std::string group;  // the pattern of a group; empty matches all
    std::int64_t after = 0;
    std::string place = {};  // the path of the step that failed, or the endpoint if no step did; empty matches all
    bool has_previews = false;
};

// Compares the text, the group and the place.
[[nodiscard]] core::result<bool> matches_search(state::letter_archive& archive, const state::letter& record, const letter_search& search,
                                                const scrubber& clean);
// {"letters": […], "more": BOOLEAN, "next": ID}: one page of records, as in `dlq list --json`. The search continues after `next`.
// With `has_previews`, each record also has a short `preview` of its message, whose only metadata is the key.
[[nodiscard]] core::result<std::string> search_letters(state::letter_archive& archive, const letter_search& search, const scrubber& clean);
// {"groups": {PATTERN: COUNT}, "latest": {PATTERN: {"id": ID, "error": TEXT}}, "more": BOOLEAN}, of the matches whose error contains
// `error_part`. With `more`, later records were not counted.
[[nodiscard]] core::result<std::string> group_letters(state::letter_archive& archive, const letter_search& search,
                                                      const std::string& error_part, const scrubber& clean);

}  // namespace mqb::host::admin
