#include "host/tools/upgrade/unified_diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

namespace mqb::host::upgrade {

namespace {

using text_lines = std::vector<std::string_view>;

constexpr std::size_t context_lines = 3;

// Half-open ranges of lines.
struct replaced_lines {
    std::size_t old_start, old_end, new_start, new_end;
};

text_lines lines_of(std::string_view text) {
    text_lines lines;
    while (!text.empty()) {
        lines.push_back(text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1));
        text.remove_prefix(lines.back().size());
    }
    return lines;
}

// Continues at the nearest pair of equal lines. That need not be minimal, but stays fast when every line is indented anew.
std::vector<replaced_lines> replacements_between(const text_lines& before, const text_lines& after) {
    std::map<std::string_view, std::vector<std::size_t>> occurrences;
    for (std::size_t i = 0; i < after.size(); ++i) occurrences[after[i]].push_back(i);
    std::vector<replaced_lines> result;
    for (std::size_t old_at = 0, new_at = 0; old_at < before.size() || new_at < after.size();) {
        replaced_lines best{old_at, before.size(), new_at, after.size()};
        for (std::size_t i = old_at; i < before.size() && i + new_at < best.old_end + best.new_end; ++i) {
            const std::vector<std::size_t>& candidates = occurrences[before[i]];
            const auto match = std::ranges::lower_bound(candidates, new_at);
            if (match != candidates.end() && i + *match < best.old_end + best.new_end) best = {old_at, i, new_at, *match};
        }
        if (best.old_end != old_at || best.new_end != new_at) result.push_back(best);
        old_at = best.old_end + 1;
        new_at = best.new_end + 1;
    }
    return result;
}

void append_lines(std::string& diff, char mark, const text_lines& lines, std::size_t start, std::size_t end) {
    for (std::size_t i = start; i < end; ++i) {
        diff.append(1, mark).append(lines[i]);
        if (!diff.ends_with('\n')) diff += "\n\\ No newline at end of file\n";
    }
}

}  // namespace

std::string unified_diff(const std::string& name, std::string_view before, std::string_view after) {
    const text_lines old_lines = lines_of(before);
    const text_lines new_lines = lines_of(after);
    const std::vector<replaced_lines> changes = replacements_between(old_lines, new_lines);
    std::string diff = fmt::format("--- {0}{1}\n+++ {0}{1}\n", name, name.find(' ') == std::string::npos ? "" : "\t");
    for (auto change = changes.begin(); change != changes.end();) {
        auto last = change;
        while (last + 1 != changes.end() && (last + 1)->old_start - last->old_end <= 2 * context_lines) ++last;
        const std::size_t above = std::min(context_lines, change->old_start);
        const std::size_t below = std::min(context_lines, old_lines.size() - last->old_end);
        std::size_t old_at = change->old_start - above;
        const std::size_t new_at = change->new_start - above;
        diff +=
            fmt::format("@@ -{},{} +{},{} @@\n", old_at + 1, last->old_end + below - old_at, new_at + 1, last->new_end + below - new_at);
        for (; change <= last; ++change) {
            append_lines(diff, ' ', old_lines, old_at, change->old_start);
            append_lines(diff, '-', old_lines, change->old_start, change->old_end);
            append_lines(diff, '+', new_lines, change->new_start, change->new_end);
            old_at = change->old_end;
        }
        append_lines(diff, ' ', old_lines, old_at, old_at + below);
    }
    return diff;
}

}  // namespace mqb::host::upgrade
