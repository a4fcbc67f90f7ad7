#include "host/config/finding.hpp"

#include "core/text/readable.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace mqb::config {

namespace {

std::string shown(const std::string& file, position at) {
    return at.line == 0 ? file : file + ':' + std::to_string(at.line) + ':' + std::to_string(at.column);
}

}  // namespace

std::string finding::line() const {
    std::string out = shown(file, at);
    if (!out.empty()) out += ": ";
    if (how == severity::warning) out += "warning: ";
    if (!path.empty()) out += path + ": ";
    return core::readable(out + text) + (excerpt.empty() ? "" : '\n' + excerpt);
}

std::string joined(std::string_view path, std::string_view key) {
    std::string out{path};
    if (!out.empty()) out += '.';
    return out += key;
}

std::uint32_t findings::in_file(std::string_view name) {
    file_ = name;
    return source(name);
}

std::uint32_t findings::source(std::string_view name) {
    const auto at = std::find(sources_.begin(), sources_.end(), name);
    const auto number = static_cast<std::uint32_t>(at - sources_.begin() + 1);
    if (at == sources_.end()) sources_.emplace_back(name);
    return number;
}

const std::string& findings::name_of(position at) const noexcept {
    return at.source == 0 || at.source > sources_.size() ? file_ : sources_[at.source - 1];
}

std::string findings::place_text(position at) const { return shown(name_of(at), at); }

void findings::error(position at, std::string_view path, std::string text, std::string excerpt) {
    add({severity::error, name_of(at), at, std::string{path}, std::move(text), std::move(excerpt)});
}

void findings::warning(position at, std::string_view path, std::string text, finding_code code) {
    add({severity::warning, name_of(at), at, std::string{path}, std::move(text), {}, code});
}

void findings::error(position at, std::string_view path, std::string text, finding_code code) {
    add({severity::error, name_of(at), at, std::string{path}, std::move(text), {}, code});
}

void findings::retired(position at, std::string_view path, std::string text) {
    error(at, path, std::move(text), finding_code::retired_name);
}

bool findings::has_retired_names(std::string_view file) const noexcept {
    return std::ranges::any_of(all_, [&](const finding& f) { return f.code == finding_code::retired_name && f.file == file; });
}

void findings::append_to_retired(std::string_view file, std::string_view text) {
    for (finding& f : all_) {
        if (f.code != finding_code::retired_name || f.file != file) continue;
        // A clause that introduces the lines below it stays last.
        const std::size_t last_clause = f.text.ends_with(':') ? f.text.rfind("; ") : std::string::npos;
        f.text.insert(std::min(last_clause, f.text.size()), text);
    }
}

bool findings::repeat_error(position at, std::string_view path) {
    const auto known = std::ranges::find_if(all_, [&](const finding& f) {
        return f.how == severity::error && f.at.line == at.line && f.at.column == at.column && f.path == path;
    });
    if (known == all_.end()) return false;
    add(*known);
    return true;
}

void findings::add(finding made) {
    made.route = route_;
    if (made.how == severity::error) ++error_count_;
    all_.push_back(std::move(made));
}

void findings::replace_all(std::vector<finding> others) {
    all_ = std::move(others);
    error_count_ = static_cast<std::size_t>(std::ranges::count(all_, severity::error, &finding::how));
}

void findings::drop_errors_at(position at) {
    error_count_ -= std::erase_if(all_, [&](const finding& f) { return f.how == severity::error && f.at == at; });
}

const position* findings::row_of(const std::string& route) const {
    const auto row = rows_.find(route);
    return row == rows_.end() ? nullptr : &row->second;
}

std::vector<finding> findings::sorted() const {
    std::map<std::string, std::size_t> order;
    for (const std::string& file : sources_) order.emplace(file, order.size());
    for (const finding& f : all_) order.emplace(f.file, order.size());
    std::set<std::tuple<std::string, std::uint32_t, std::uint32_t, std::string, std::string>> seen;
    std::vector<finding> out;
    for (const finding& f : all_)
        if (seen.emplace(f.file, f.at.line, f.at.column, f.path, f.text).second) out.push_back(f);
    std::stable_sort(out.begin(), out.end(), [&](const finding& a, const finding& b) {
        return std::tuple{order[a.file], a.at.line, a.at.column} < std::tuple{order[b.file], b.at.line, b.at.column};
    });
    return out;
}

}  // namespace mqb::config
