#include "host/config/repair/repair.hpp"

#include "host/config/document.hpp"
#include "host/config/repair/fix_text.hpp"
#include "host/config/repair/text_edits.hpp"
#include "host/config/repair/token_edits.hpp"
#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"
#include "host/config/repair/trials.hpp"
#include "host/config/text_decoding.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <optional>
#include <ranges>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_edits = 40;
constexpr std::size_t largest_repaired_file = 2U << 20;

// One file, and the edits that have been accepted for it.
struct edited_file {
    std::string name;
    source_lines lines;  // after the edits of the text
    node_ptr document;   // of these lines; null if they cannot be read
    std::vector<applied_edit> edits = {};
    std::vector<finding> errors = {};                          // one for each edit
    std::set<std::size_t> whole_fixes = {};                    // the edits whose cause says what to write
    std::map<std::size_t, finding> errors_without_lines = {};  // by edit; for the case that no lines show it
};

struct parsed_lines {
    node_ptr document;
    std::vector<finding> errors;  // the last one has stopped the parser, if there is no document
};

// How well an edit explains an error; less is better.
enum class verdict : std::uint8_t { fixes, is_evident, reveals_errors, may_fix };

struct judged_edit {
    tree_edit edit;
    node_ptr root;
    trial_result result;
    verdict how = verdict::fixes;

    [[nodiscard]] auto rank() const { return std::pair{how, result.errors.size()}; }
};

bool is_same_place(position one, position other) { return one.line == other.line && one.column == other.column; }

// Whether the key, or the kind of its value, is still refused.
bool is_refused(const node_ptr& root, position key, const std::vector<finding>& errors) {
    const trail way = trail_to(root, key);
    const bool has_own_place = !way.empty() && way.back().value()->what != shape::map && !way.back().value()->is_omitted;
    return std::ranges::any_of(errors, [&](const finding& error) {
        if (error.code != finding_code::wrong_shape && error.code != finding_code::retired_name) return false;
        return is_same_place(error.at, key) || (has_own_place && is_same_place(error.at, way.back().value()->at));
    });
}

// The translation of mq-bridge's dialect has turned `middlewares` into `steps`, in reverse order.
std::string path_as_written(std::string path, const trail& way) {
    for (std::size_t i = 1; i < way.size(); ++i) {
        const std::size_t start = path.find(".steps[");
        if (start == std::string::npos || way[i - 1].key() != "middlewares" || !way[i].is_item()) continue;
        path.replace(start, path.find(']', start) - start, std::format(".middlewares[{}", way[i].index));
    }
    return path;
}

std::string fix_phrase(const replacement& fix) {
    const std::string lines = fix.first_line == fix.last_line ? std::format("line {}", fix.first_line)
                                                              : std::format("lines {} to {}", fix.first_line, fix.last_line);
    if (fix.text.empty()) return "; remove " + lines;
    return std::format("; replace {} with{}:", lines, fix.text.contains(hidden_secret) ? " this, and your secret in place of ***" : "");
}

class search {
public:
    search(const std::vector<std::pair<std::string, std::string>>& files, const route_checker& checker, const findings& found)
        : trials_(std::views::keys(files) | std::ranges::to<std::vector>(), checker), types_(*checker.types), original_(found.sorted()) {
        for (const auto& [name, text] : files) {
            edited_file& file = files_.emplace_back(name);
            for (const auto line : std::views::split(normalize_lines(text), '\n')) file.lines.emplace_back(std::string_view{line});
            file.document = parse(files_.size() - 1, file.lines).document;
            roots_.push_back(file.document);
        }
    }

    void run() {
        std::vector<finding> errors = original_;
        std::erase_if(errors, [](const finding& one) { return one.how != severity::error; });
        trials_.focus(roots_, errors);
        before_ = trials_.run(roots_);
        now_ = before_;
        // An error that only a trial has is caused by the routes that it leaves out.
        for (const finding& error : before_.errors) given_up_.insert(identity_of(error));
        for (const finding& error : errors) given_up_.erase(identity_of(error));
        for (std::size_t index = 0; index < files_.size(); ++index) {
            if (roots_[index] || files_[index].name.ends_with(".json") || !repair_syntax(index)) continue;
            trials_.focus({roots_[index]}, trials_.run(roots_).errors);
            now_ = trials_.run(roots_);
        }
        for (std::size_t edits = 0; edits < most_edits && repair_one_error();) ++edits;
    }

    void report(findings& found, std::vector<std::string>& secrets) {
        const bool has_edits = std::ranges::any_of(files_, [](const edited_file& file) { return !file.edits.empty(); });
        if (!has_edits && corrected_texts_.empty() && now_.translated_files.empty()) return;
        std::vector<finding> result;
        for (const finding& one : original_) {
            const finding_identity identity = identity_of(one);
            const bool is_removed = before_.known.contains(identity) && !now_.known.contains(identity);
            if (!is_removed && !syntax_errors_.contains(identity)) result.push_back(one);
        }
        for (const finding& error : now_.errors)
            if (!before_.known.contains(identity_of(error))) result.push_back(error);
        for (finding& one : result)
            if (const auto text = corrected_texts_.find(identity_of(one)); text != corrected_texts_.end()) one.text = text->second;
        for (edited_file& file : files_) {
            if (!file.edits.empty() && !file.name.ends_with(".json")) add_fixes(file);
            for (auto& [edit, error] : file.errors_without_lines) file.errors[edit] = std::move(error);
            result.append_range(file.errors);
            if (!now_.translated_files.contains(file.name)) continue;
            for (finding& one : result)
                if (one.file == file.name) one.path = path_as_written(std::move(one.path), trail_to(file.document, one.at));
        }
        found.replace_all(std::move(result));
        std::erase_if(secrets, [&](const std::string& secret) { return names_.contains(secret); });
        secrets.append_range(now_.secrets);
    }

private:
    [[nodiscard]] parsed_lines parse(std::size_t index, const source_lines& lines) const {
        findings found;
        // Positions name their file by its number among the files of a trial.
        for (std::size_t earlier = 0; earlier < index; ++earlier) found.in_file(files_[earlier].name);
        const std::string text = lines | std::views::join_with('\n') | std::ranges::to<std::string>();
        parsed_lines parsed{read_document(files_[index].name, text, found), found.sorted()};
        std::erase_if(parsed.errors, [](const finding& one) { return one.how != severity::error; });
        return parsed;
    }

    [[nodiscard]] trial_result try_root(std::size_t index, node_ptr root) const {
        std::vector<node_ptr> roots = roots_;
        roots[index] = std::move(root);
        return trials_.run(std::move(roots));
    }

    static source_lines with_edit(source_lines lines, const text_edit& edit) {
        std::ranges::copy(edit.lines, lines.begin() + static_cast<std::ptrdiff_t>(edit.first));
        return lines;
    }

    // The edit that leaves the fewest errors, or else the one with which the parser gets furthest.
    [[nodiscard]] std::optional<text_edit> best_text_edit(std::size_t index, const source_lines& lines, position error) const {
        std::optional<text_edit> best;
        std::pair<bool, std::size_t> best_rank{true, lines.size() + 1 - std::min<std::size_t>(error.line, lines.size() + 1)};
        for (text_edit& edit : text_edits(lines, error)) {
            if (trials_.is_exhausted()) return std::nullopt;
            const parsed_lines parsed = parse(index, with_edit(lines, edit));
            const bool repeats_key = parsed.errors.size() > (parsed.document ? 0U : 1U);
            if (repeats_key) continue;
            const std::pair<bool, std::size_t> rank{
                !parsed.document, parsed.document
                                      ? try_root(index, parsed.document).known.size()
                                      : lines.size() + 1 - std::min<std::size_t>(parsed.errors.back().at.line, lines.size() + 1)};
            if (rank >= best_rank) continue;
            best_rank = rank;
            best = std::move(edit);
            if (parsed.document && rank.second == 0) break;
        }
        return best;
    }

    // Changes nothing unless the whole file becomes readable.
    bool repair_syntax(std::size_t index) {
        edited_file file = files_[index];
        parsed_lines parsed = parse(index, file.lines);
        const finding first = parsed.errors.back();
        while (!parsed.document) {
            finding error = parsed.errors.back();
            const auto edit = file.edits.size() < most_edits ? best_text_edit(index, file.lines, error.at) : std::nullopt;
            if (!edit) return false;
            const auto line = static_cast<std::uint32_t>(edit->first + 1);
            if (!edit->cause.empty()) {
                error.text = edit->cause;
                if (error.at.line != line)
                    error.at = {line, static_cast<std::uint32_t>(file.lines[edit->first].find_first_not_of(' ') + 1)};
            }
            file.edits.push_back({nullptr, line, static_cast<std::uint32_t>(edit->first + edit->lines.size())});
            file.errors.push_back(std::move(error));
            file.lines = with_edit(std::move(file.lines), *edit);
            parsed = parse(index, file.lines);
        }
        syntax_errors_.insert(identity_of(first));
        file.document = parsed.document;
        roots_[index] = parsed.document;
        files_[index] = std::move(file);
        return true;
    }

    // Whether a key would be accepted there under any name, because the map is free or an error hides it.
    [[nodiscard]] bool is_unchecked(std::size_t index, const judged_edit& judged, position key) const {
        const trail way = trail_to(judged.root, key);
        if (way.empty() || way.back().is_item()) return false;
        const entry probe{"no such key", way.back().at(), way.back().value()};
        const node_ptr map = with_entries(*way.back().owner, way.back().index, 1, {&probe, 1});
        if (!map) return false;
        const trial_result result = try_root(index, with_replaced(judged.root, way.back().owner.get(), map));
        const auto is_old = [&](const finding& error) { return judged.result.known.contains(identity_of(error)); };
        return std::ranges::all_of(result.errors, is_old);
    }

    // Nothing if the edit does not explain the error.
    [[nodiscard]] std::optional<judged_edit> judge(std::size_t index, tree_edit edit, const finding& error) const {
        const node_ptr root = with_replaced(roots_[index], edit.old, edit.fresh);
        judged_edit judged{std::move(edit), root, try_root(index, root)};
        const trial_result& result = judged.result;
        if (result.known.contains(identity_of(error)) || result.translated_files != now_.translated_files) return std::nullopt;
        const evidence proof = judged.edit.proof;
        std::vector<position> accepted = judged.edit.keys;
        std::erase_if(accepted, [&](position key) { return is_refused(root, key, result.errors); });
        const bool has_keys = proof == evidence::any_key ? !accepted.empty() : accepted.size() == judged.edit.keys.size();
        if (!has_keys) return std::nullopt;
        const auto is_newly_missing = [&](const finding& one) { return is_missing_key(one) && !now_.known.contains(identity_of(one)); };
        if (judged.edit.adds_level && std::ranges::any_of(result.errors, is_newly_missing)) return std::nullopt;
        if (!std::ranges::all_of(result.errors, [&](const finding& one) { return now_.known.contains(identity_of(one)); })) {
            if (proof == evidence::none) return std::nullopt;
            judged.how = proof == evidence::pattern ? verdict::is_evident : verdict::reveals_errors;
        }
        if (!judged.edit.moves_keys || proof == evidence::pattern || !is_unchecked(index, judged, accepted.front())) return judged;
        if (judged.how != verdict::fixes || judged.edit.cause_if_free.empty()) return std::nullopt;
        const auto is_wrong = [&](const member_place& outer) { return !outer.is_item() && is_refused(root, outer.at(), result.errors); };
        if (std::ranges::any_of(trail_to(root, accepted.front()), is_wrong)) return std::nullopt;
        if (judged.edit.cause != judged.edit.cause_if_free || proof != evidence::any_key) judged.how = verdict::may_fix;
        judged.edit.cause = judged.edit.cause_if_free;
        return judged;
    }

    // An error must not advise a value that is refused in turn.
    void withdraw_refused_advice(std::size_t index, const tree_edit& advised, const finding& error) {
        const std::vector<finding> errors = try_root(index, with_replaced(roots_[index], advised.old, advised.fresh)).errors;
        if (std::ranges::contains(errors, finding_code::unset_variable, &finding::code)) return;
        const auto is_refusal = [&](const finding& one) { return one.path == error.path && !now_.known.contains(identity_of(one)); };
        if (const auto refusal = std::ranges::find_if(errors, is_refusal); refusal != errors.end())
            corrected_texts_[identity_of(error)] = without_advice(error.text) + ", and ours is refused here too: " + refusal->text;
    }

    bool repair_error(std::size_t index, finding error) {
        std::optional<judged_edit> best;
        const std::vector<tree_edit> edits = tree_edits(roots_[index], error, types_);
        for (const tree_edit& edit : edits) {
            if (trials_.is_exhausted()) return false;
            std::optional<judged_edit> judged = judge(index, edit, error);
            if (judged && (!best || judged->rank() < best->rank())) best = std::move(judged);
            if (best && best->how == verdict::fixes && best->result.errors.empty()) break;
        }
        if (!best) {
            const auto advised = std::ranges::find_if(edits, &tree_edit::is_advised);
            if (advised != edits.end()) withdraw_refused_advice(index, *advised, error);
            return false;
        }
        names_.insert_range(best->edit.names);
        edited_file& file = files_[index];
        if (best->edit.is_whole_fix) file.whole_fixes.insert(file.edits.size());
        if (!best->edit.text_without_lines.empty())
            file.errors_without_lines.emplace(file.edits.size(), error).first->second.text = best->edit.text_without_lines;
        if (best->edit.at.line != 0) error.at = best->edit.at;
        error.text = std::move(best->edit.cause);
        error.excerpt.clear();
        file.edits.push_back({best->root});
        file.errors.push_back(std::move(error));
        roots_[index] = std::move(best->root);
        now_ = std::move(best->result);
        return true;
    }

    bool repair_one_error() {
        for (const finding& error : std::vector{now_.errors}) {
            if (trials_.is_exhausted()) return false;
            const auto file = std::ranges::find(files_, error.file, &edited_file::name);
            if (file == files_.end() || error.at.line == 0 || now_.translated_files.contains(error.file)) continue;
            const auto index = static_cast<std::size_t>(file - files_.begin());
            if (roots_[index] && given_up_.insert(identity_of(error)).second && repair_error(index, error)) return true;
        }
        return false;
    }

    // Of the errors that share a replacement, the last one in the file shows it.
    void add_fixes(edited_file& file) const {
        for (const replacement& fix : replacements(file.lines, *file.document, file.edits, {now_.secrets, now_.errors.empty()})) {
            if (std::ranges::all_of(fix.edits, [&](std::size_t edit) { return file.whole_fixes.contains(edit); })) continue;
            const auto order = [&](std::size_t edit) { return std::tuple{file.errors[edit].at.line, file.errors[edit].at.column, edit}; };
            finding& last = file.errors[std::ranges::max(fix.edits, {}, order)];
            last.text += fix_phrase(fix);
            last.excerpt = fix.text;
            for (const std::size_t edit : fix.edits) file.errors_without_lines.erase(edit);
        }
    }

    trials trials_;
    const known_types& types_;
    std::vector<finding> original_;
    std::vector<edited_file> files_;
    std::vector<node_ptr> roots_;  // after the edits so far
    trial_result before_;
    trial_result now_;
    std::set<finding_identity> given_up_;       // errors that have had their search
    std::set<finding_identity> syntax_errors_;  // that edits have removed
    std::map<finding_identity, std::string> corrected_texts_;
    std::set<std::string> names_;  // values that edits have turned into keys
};

}  // namespace

void explain_errors(const std::vector<std::pair<std::string, std::string>>& files, const route_checker& checker, findings& found,
                    std::vector<std::string>& secrets) {
    std::size_t bytes = 0;
    for (const auto& [name, text] : files) bytes += text.size();
    if (bytes > largest_repaired_file) return;
    search edits{files, checker, found};
    edits.run();
    edits.report(found, secrets);
}

}  // namespace mqb::config::repair
