#include "host/tools/dlq/dlq_text.hpp"

#include "host/state/metadata_entry.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include <mqb/base/utf8.hpp>

namespace mqb::host {

namespace {

constexpr std::size_t class_column = 3;
constexpr std::size_t most_payload_shown = 4096;

std::string cut(std::string_view text, std::size_t most) { return std::string{most == 0 ? text : base::first_characters(text, most)}; }

std::string_view colour_of(core::death why) {
    switch (why) {
        case core::death::refused: return "\x1b[31m";
        case core::death::given_up: return "\x1b[33m";
        case core::death::max_deliveries: return "\x1b[35m";
        case core::death::skipped: return "\x1b[36m";
    }
    return {};
}

// The error of a step does not say where its record came from.
std::string error_with_place(const state::letter& letter) {
    if (!letter.source.contains("mqb.src.file_line")) return letter.error;
    boost::system::error_code error;
    const boost::json::value source = boost::json::parse(letter.source, error);
    const auto text_of = [&source](std::string_view key) -> std::string_view {
        const boost::json::value* const field = source.is_object() ? source.get_object().if_contains(key) : nullptr;
        return field != nullptr && field->is_string() ? std::string_view(field->get_string()) : std::string_view();
    };
    const std::string_view path = text_of("mqb.src.file_path"), line = text_of("mqb.src.file_line");
    if (line.empty() || letter.error.contains(path)) return letter.error;
    return fmt::format("{}:{}: {}", path, line, letter.error);
}

}  // namespace

letter_table::row letter_table::cells(const state::letter& l) const {
    const bool is_edited = l.source.find(R"(,"edited_at":)") != std::string::npos;
    return {std::to_string(l.id),         harmless(l.route),
            harmless(clean_(l.endpoint)), std::string{state::class_name(l.why)},
            std::to_string(l.attempts),   age(l.last_at, now_),
            size_in_words(l.size),        (is_edited ? "(edited) " : "") + harmless(clean_(error_with_place(l)))};
}

void letter_table::add(const std::vector<state::letter>& page) {
    const row titles{"ID", "ROUTE", "ENDPOINT", "CLASS", "ATTEMPTS", "AGE", "SIZE", "ERROR"};
    std::vector<row> rows;
    for (const state::letter& l : page) rows.push_back(cells(l));
    const bool is_first = widths_.empty();
    if (is_first) {
        for (const std::string& title : titles) widths_.push_back(title.size());
        for (const row& one : rows)
            for (std::size_t i = 0; i < one.size(); ++i) widths_[i] = std::max(widths_[i], base::count_characters(one[i]));
        put(titles, {});
    }
    for (std::size_t i = 0; i < rows.size(); ++i) put(rows[i], style_.has_colour ? colour_of(page[i].why) : std::string_view{});
}

// The last column is not padded.
void letter_table::put(const row& cells, std::string_view colour) {
    std::string line;
    std::size_t class_at = 0;
    for (std::size_t i = 0; i < cells.size(); ++i) {
        if (i == class_column) class_at = line.size();
        line += cells[i];
        const std::size_t used = base::count_characters(cells[i]);
        if (i + 1 < cells.size()) line.append(used < widths_[i] ? widths_[i] - used + 2 : 2, ' ');
    }
    line = cut(line, style_.width);
    const std::size_t class_size = cells[class_column].size();
    if (!colour.empty() && class_at + class_size <= line.size()) {
        line.insert(class_at + class_size, "\x1b[0m");
        line.insert(class_at, colour);
    }
    to_ << line << '\n';
}

void print_letter(std::ostream& to, const state::letter& l, const state::letter_content& content, const state::text_filter& clean,
                  std::uint64_t now_ns) {
    to << "dead letter " << l.id << "\n  route     " << harmless(l.route) << "\n  endpoint  " << harmless(clean(l.endpoint))
       << "\n  class     " << state::class_name(l.why) << "\n  error     " << harmless(clean(l.error)) << "\n  attempts  " << l.attempts
       << ", the first at " << state::rfc3339(l.first_at) << ", the last at " << state::rfc3339(l.last_at) << " (" << age(l.last_at, now_ns)
       << " ago)" << (l.may_have_arrived ? "\n  arrived   possibly: an attempt ended without a response" : "");
    print_content(to, l, content, clean);
}

void print_content(std::ostream& to, const state::letter& l, const state::letter_content& content, const state::text_filter& clean) {
    to << "\n  source    " << harmless(clean(state::shown_source(l)));
    state::metadata_walk walk{content.metadata};
    const char* title = "\n  metadata  ";
    while (const auto entry = walk.next()) {
        to << title << harmless(entry->key) << " (" << state::type_name(*entry) << "): " << harmless(state::value_text(*entry));
        title = "\n            ";
    }
    if (!content.payload) {
        to << "\n  payload   null\n";
        return;
    }
    const std::string& payload = *content.payload;
    const bool is_text = base::is_utf8(payload);
    const bool is_cut = payload.size() > most_payload_shown;
    to << "\n  payload   " << size_in_words(payload.size()) << (is_text ? "" : ", in base64");
    if (!payload.empty())
        to << ":\n" << (is_text ? harmless(cut(payload, most_payload_shown), true) : state::base64(payload.substr(0, most_payload_shown)));
    if (is_cut) to << "\n[truncated; --json prints the whole payload]";
    to << '\n';
}

}  // namespace mqb::host
