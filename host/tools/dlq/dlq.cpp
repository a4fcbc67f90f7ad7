#include "host/tools/dlq/dlq.hpp"

#include "core/wall_time.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/server/admin/letter_search.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/dlq/dlq_selection.hpp"
#include "host/tools/dlq/dlq_text.hpp"
#include "host/tools/dlq/dlq_waiting.hpp"

#include <iostream>

namespace mqb::host {

namespace {

int failed(const core::failure& why, const state::text_filter& clean, int code = exit_failed) {
    std::cerr << "mqbridge dlq: " << clean(why.text) << '\n';
    return code;
}

// Like each_page, for the records that also match --search. The limit counts only those.
core::result<std::uint64_t> each_listed_page(state::letter_archive& archive, const state::letter_filter& filter,
                                             const dlq_list_options& options,
                                             const std::function<void(const std::vector<state::letter>&)>& visitor) {
    if (options.search.empty()) return each_page(archive, filter, visitor);
    const scrubber clean{options.place.secrets};
    const std::uint64_t limit = filter.limit == 0 ? UINT64_MAX : filter.limit;
    admin::letter_search search;
    search.text = options.search;
    std::uint64_t count = 0;
    while (count < limit) {
        const auto records = archive.list(filter, search.after, letters_of_a_page);
        if (!records) return records.error();
        if (records->empty()) break;
        search.after = records->back().id;
        std::vector<state::letter> matches;
        for (const state::letter& record : *records) {
            const auto is_match = admin::matches_search(archive, record, search, clean);
            if (!is_match) return is_match.error();
            if (*is_match) matches.push_back(record);
            if (count + matches.size() == limit) break;
        }
        count += matches.size();
        if (!matches.empty()) visitor(matches);
    }
    return count;
}

core::result<std::uint64_t> list_json(state::letter_archive& in, const state::letter_filter& filter, const dlq_list_options& options,
                                      const state::text_filter& clean) {
    bool is_first = true;
    std::cout << '[';
    const auto count = each_listed_page(in, filter, options, [&](const std::vector<state::letter>& page) {
        for (const state::letter& l : page) {
            std::cout << (is_first ? "\n" : ",\n") << state::to_json(masked_letter(l), clean);
            is_first = false;
        }
    });
    if (count) std::cout << (is_first ? "]\n" : "\n]\n");
    return count;
}

}  // namespace

std::optional<dlq_place> find_dlq_place(const place_options& options) {
    state_place found;
    if (!read_state_place(options.files, options.state_dir, found)) return std::nullopt;
    const auto server = find_state_server(found);
    dlq_place place{options.state_dir, found.from_files, found.secrets};
    if (!server) {
        failed(server.error(), cleaner(place));
        return std::nullopt;
    }
    place.server = *server;
    return place;
}

int dlq_list(const dlq_list_options& options) {
    const state::text_filter clean = cleaner(options.place);
    const auto filter = read_selection(options.which, core::wall_time_ns());
    if (!filter) return failed(filter.error(), clean, exit_bad_input);
    auto archive = open_archive(options.place);
    if (!archive) return failed(archive.error(), clean);
    if (!*archive) return std::cout << (options.json ? "[]\n" : "no dead letters\n"), exit_done;
    core::result<std::uint64_t> count = std::uint64_t{0};
    if (options.json) {
        count = list_json(**archive, *filter, options, clean);
    } else {
        letter_table table{std::cout, style_of_output(), clean, core::wall_time_ns()};
        count = each_listed_page(**archive, *filter, options, [&](const std::vector<state::letter>& page) { table.add(page); });
        if (count && *count == 0) std::cout << "no dead letters\n";
    }
    if (!count) return std::cout << std::flush, failed(count.error(), clean);
    return std::cout.flush() ? exit_done : exit_failed;
}

int dlq_show(const dlq_show_options& options) {
    if (options.is_waiting) return dlq_show_waiting(options);
    const state::text_filter clean = cleaner(options.place);
    auto archive = open_archive(options.place);
    if (!archive) return failed(archive.error(), clean);
    const core::failure missing{core::status::retry, "there is no dead letter " + std::to_string(options.id)};
    if (!*archive) return failed(missing, clean);
    auto head = (*archive)->find(options.id);
    if (!head) return failed(head.error(), clean);
    auto content = (*archive)->content(options.id);
    if (!content) return failed(content.error(), clean);
    if (!*head || !*content) return failed(missing, clean);
    if (options.original) {
        auto payload = (*archive)->original(options.id);
        if (!payload) return failed(payload.error(), clean);
        (*head)->size = *payload ? (*payload)->size() : 0;
        (*content)->payload = std::move(*payload);
    }
    if (!options.reveal) {
        **head = masked_letter(**head);
        (*content)->metadata = masked_metadata((*content)->metadata);
    }
    if (options.json)
        std::cout << state::to_json(**head, **content, clean) << '\n';
    else
        print_letter(std::cout, **head, **content, clean, core::wall_time_ns());
    return std::cout.flush() ? exit_done : exit_failed;
}

int dlq_purge(const dlq_purge_options& options) {
    const state::text_filter clean = cleaner(options.place);
    const auto filter = read_selection(options.which, core::wall_time_ns());
    if (!filter) return failed(filter.error(), clean, exit_bad_input);
    if (filter->is_open() && !options.all)
        return failed({core::status::bad_config, "purge: select dead letters with a filter, or use --all"}, clean, exit_bad_input);
    auto archive = open_archive(options.place);
    if (!archive) return failed(archive.error(), clean);
    std::uint64_t gone = 0;
    if (*archive) {
        const auto purged = (*archive)->purge(*filter);
        if (!purged) return failed(purged.error(), clean);
        gone = *purged;
    }
    if (options.json)
        std::cout << "{\"purged\":" << gone << "}\n";
    else
        std::cout << gone << (gone == 1 ? " dead letter" : " dead letters") << " purged\n";
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace mqb::host
