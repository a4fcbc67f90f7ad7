// Proposes the small changes to a document that could remove one error. Only a check of the result tells whether one does.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/known_types.hpp"
#include "host/config/node.hpp"

#include <string>
#include <vector>

namespace mqb::config::repair {

// What shows that an edit is right although other errors come to light.
enum class evidence : std::uint8_t {
    none,
    all_keys,  // each of its keys is accepted in its new place
    any_key,
    pattern  // the mistake is unmistakable, such as `type: NAME` beside options
};

struct tree_edit {
    std::string cause;
    const node* old = nullptr;
    node_ptr fresh;
    evidence proof = evidence::none;
    std::vector<position> keys = {};      // that it has moved, renamed or added
    bool moves_keys = false;              // so they may have landed where any key is accepted
    std::string cause_if_free = {};       // in that case; empty: the edit is then no fix
    bool is_whole_fix = false;            // the cause says what to write, so no lines are shown
    position at = {};                     // of the mistake, if that is not where the error is
    std::string text_without_lines = {};  // if the cause needs the lines of the fix, and they cannot be shown
    bool is_advised = false;              // the error itself proposes it
    bool adds_level = false;              // which is wrong if that level then lacks a required key
    std::vector<std::string> names = {};  // values that it turns into keys, and that are therefore no secrets
};

// The likeliest first.
[[nodiscard]] std::vector<tree_edit> tree_edits(const node_ptr& root, const finding& error, const known_types& types);

}  // namespace mqb::config::repair
