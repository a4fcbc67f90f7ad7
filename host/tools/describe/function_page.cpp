#include "host/tools/describe/function_page.hpp"

#include "core/expressions/functions.hpp"
#include "host/tools/common/starter_files.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <vector>

namespace mqb::host {

namespace {

struct function_notes {
    std::string page;
    std::vector<std::string> rows, paragraphs;  // that name it
    std::vector<std::string> examples;          // that start with it
    std::vector<std::string> other_examples;
    std::string introduction;  // of the section with its first example

    [[nodiscard]] auto relevance() const { return std::tuple{examples.size(), rows.size(), paragraphs.size(), other_examples.size()}; }
};

std::string_view take_until(std::string_view& text, std::string_view separator) {
    const std::string_view part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(part.size() + separator.size(), text.size()));
    return part;
}

// Whether the name stands between one of the characters `before` and one of `after`.
bool has_word(std::string_view text, std::string_view before, std::string_view name, std::string_view after) {
    for (std::size_t at = text.find(name, 1); at < text.size() && at + name.size() < text.size(); at = text.find(name, at + 1))
        if (before.find(text[at - 1]) != std::string_view::npos && after.find(text[at + name.size()]) != std::string_view::npos)
            return true;
    return false;
}

void add_rows(std::string_view table, const std::string& name, function_notes& notes) {
    while (!table.empty()) {
        std::string_view row = base::trim(take_until(table, "\n"), "| ");
        const std::string_view signatures = take_until(row, " | ");
        if (has_word(signatures, "`.", name, "`(")) notes.rows.push_back(std::string{signatures}.append("\n  ").append(row));
    }
}

void add_examples(std::string_view block, const std::string& name, function_notes& notes) {
    while (!block.empty()) {
        const std::string_view line = take_until(block, "\n");
        if (line.starts_with(name + '('))
            notes.examples.emplace_back(line);
        else if (has_word(line, " .([", name, "("))
            notes.other_examples.emplace_back(line);
    }
}

// An item of a list counts only if its first sentence names the function.
void add_paragraphs(std::string_view block, const std::string& name, function_notes& notes) {
    const bool is_list = block.starts_with("- ");
    if (is_list) block.remove_prefix(2);
    while (!block.empty()) {
        const std::string_view item = take_until(block, "\n- ");
        if (has_word(is_list ? item.substr(0, item.find(". ")) : item, "`", name, "`(")) notes.paragraphs.emplace_back(item);
    }
}

function_notes notes_in(const starter_file& page, const std::string& name) {
    function_notes notes;
    notes.page = "docs/components/functions/" + std::string{page.path};
    std::string_view paragraph;
    for (std::string_view rest = page.text; !rest.empty();) {
        const std::string_view block = base::trim(take_until(rest, "\n\n"));
        if (block.starts_with('|')) {
            add_rows(block, name, notes);
        } else if (block.starts_with("```")) {
            if (notes.examples.empty()) notes.introduction = paragraph;
            add_examples(block, name, notes);
        } else {
            paragraph = block.starts_with('#') ? std::string_view{} : block;
            add_paragraphs(paragraph, name, notes);
        }
    }
    return notes;
}

}  // namespace

bool is_function_name(std::string_view name) {
    namespace language = core::expressions;
    const auto has_it = [name](auto table) { return std::ranges::count(table, name, &language::function::name) != 0; };
    return has_it(language::all_functions()) || has_it(language::date_methods()) || language::closure_named(name) || name == "matches" ||
           name == "extract";
}

std::string function_page(const std::string& name, bool as_json) {
    function_notes notes;
    for (const starter_file& page : function_manual())
        if (function_notes candidate = notes_in(page, name); candidate.relevance() > notes.relevance()) notes = std::move(candidate);
    std::string description;
    for (const std::string& part : notes.rows.empty() ? notes.paragraphs : notes.rows)
        description += (description.empty() ? "" : "\n") + part;
    if (description.empty() && !notes.examples.empty()) description = notes.introduction;
    const std::vector<std::string>& examples = notes.examples.empty() ? notes.other_examples : notes.examples;
    if (as_json) {
        boost::json::object page{{"name", name}, {"kind", "function"}, {"description", description}, {"manual", notes.page}};
        page["examples"] = boost::json::array(examples.begin(), examples.end());
        return boost::json::serialize(page) + '\n';
    }
    std::string text = name + ": function of expressions\n" + description + (description.empty() ? "" : "\n");
    if (!examples.empty()) text += "\nExamples:\n";
    for (const std::string& example : examples) text += "  " + example + '\n';
    return text + "\nSee " + notes.page + ", and try it with `mqbridge eval`.\n";
}

}  // namespace mqb::host
