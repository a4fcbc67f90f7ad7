#include "host/tools/dlq/dlq_waiting.hpp"

#include "core/text/lenient_json.hpp"
#include "core/wall_time.hpp"
#include "host/route_pattern.hpp"
#include "host/server/admin/client.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/waiting_json.hpp"
#include "host/state/waiting_transfer.hpp"
#include "host/tools/dlq/dlq_selection.hpp"
#include "host/tools/dlq/dlq_text.hpp"

#include <fmt/format.h>

#include <iostream>

namespace mqb::host {

namespace {

using waiting_page = std::vector<state::waiting_head>;

struct waiting_selection {
    std::optional<state::letter_location> location;  // none: nothing was ever stored
    state::letter_filter filter;
};

int report_waiting_failure(const core::failure& why, const dlq_place& place, int code = exit_failed) {
    std::cout.flush();
    std::cerr << "mqbridge dlq: " << cleaner(place)(why.text) << '\n';
    return code;
}

core::result<std::optional<state::letter_location>> waiting_location(const dlq_place& place) {
    auto archive = open_archive(place);
    if (!archive) return archive.error();
    if (!*archive) return std::optional<state::letter_location>{};
    return std::optional{state::letter_location{place.server ? std::filesystem::path{} : (*archive)->store().file(), place.server}};
}

// Returns the exit code, after printing any error.
int select_waiting(const dlq_waiting_options& options, bool changes_them, waiting_selection& selection) {
    const auto refuse = [&](std::string text) {
        return report_waiting_failure({core::status::bad_config, std::move(text)}, options.place, exit_bad_input);
    };
    const auto filter = read_selection(options.filter, core::wall_time_ns());
    if (!filter) return refuse(filter.error().text);
    selection.filter = *filter;
    for (const std::string& word : options.ids) {
        const std::optional<std::int64_t> id = state::waiting_id(word);
        if (!id)
            return refuse(fmt::format(R"("{}" is neither a route file nor the id of a waiting message, such as w17; )"
                                      "to select a route, use --route",
                                      harmless(word)));
        selection.filter.ids.push_back(*id);
    }
    if (changes_them && selection.filter.is_open() && !options.all)
        return refuse("select waiting messages with an id or a filter, or use --all");
    const auto location = waiting_location(options.place);
    if (!location) return report_waiting_failure(location.error(), options.place);
    selection.location = *location;
    return exit_done;
}

core::result<void> each_waiting_page(const waiting_selection& selection,
                                     const std::function<core::result<void>(state::waiting_archive&, const waiting_page&)>& visit) {
    if (!selection.location) return {};
    state::waiting_archive archive{*selection.location};
    std::uint64_t left = selection.filter.limit == 0 ? UINT64_MAX : selection.filter.limit;
    std::int64_t after = 0;
    while (left != 0) {
        const auto page =
            archive.list(selection.filter, after, static_cast<std::uint32_t>(std::min<std::uint64_t>(letters_of_a_page, left)));
        if (!page) return page.error();
        if (page->empty()) break;
        if (auto visited = visit(archive, *page); !visited) return visited;
        left -= page->size();
        after = page->back().record.id;
    }
    for (const std::int64_t id : archive.unreadable()) std::cerr << "warning: " << state::unreadable_text(id) << '\n';
    return {};
}

std::string next_attempt_text(const state::waiting_head& head, std::uint64_t now) {
    if (head.is_behind) return "behind its key";
    return head.due_at <= now ? "now" : "in " + age(now, head.due_at);
}

void print_waiting_rows(const waiting_page& page, bool has_titles, const state::text_filter& clean, std::uint64_t now) {
    const auto print_row = [](const auto&... cells) {
        std::string line = fmt::format("{:<9} {:<15} {:<15} {:<9} {:<10} {}", cells...);
        line.erase(line.find_last_not_of(' ') + 1);
        std::cout << line << '\n';
    };
    if (has_titles) print_row("ID", "ROUTE", "NEXT ATTEMPT", "ATTEMPTS", "SIZE", "ERROR");
    for (const state::waiting_head& head : page) {
        const state::letter& record = head.record;
        print_row(state::waiting_name(record.id), harmless(record.route), next_attempt_text(head, now), record.attempts,
                  size_in_words(record.size), harmless(clean(record.error)));
    }
}

std::string waiting_count_text(std::uint64_t count) { return fmt::format("{} waiting message{}", count, count == 1 ? "" : "s"); }

// Only a host knows what waits in its memory. Returns a line for each route of the local one that has such messages.
std::string waits_in_memory(const dlq_waiting_options& options) {
    namespace lenient = core::lenient;
    const auto path = find_state_directory(options.place.state_dir, options.place.state_dir_of_file);
    if (!path || !options.ids.empty()) return {};
    const auto directory = state::state_directory::visit(*path);
    if (!directory) return {};
    const auto answer = admin::ask(directory->socket_file(), admin::status_request(), std::chrono::seconds{3});
    if (!answer || !*answer) return {};
    const boost::json::value status = lenient::parse(**answer);
    std::string lines;
    for (const auto& route : lenient::members(status, "routes")) {
        const std::string name = route.key_c_str();
        const std::uint64_t count = lenient::number(lenient::member(route.value(), "waiting"), "in_memory");
        if (count == 0 || (!options.filter.route.empty() && !selects_route(options.filter.route, name))) continue;
        lines += fmt::format(
            "{0}: {1} in the host's memory, unacknowledged and not listed here; see `mqbridge status` and "
            "`mqbridge skip {0}`\n",
            harmless(name), waiting_count_text(count));
    }
    return lines;
}

// An id that is not there is most likely a message that has been sent meanwhile.
int finish_waiting_change(const dlq_waiting_options& options, std::uint64_t count) {
    if (count == 0 && !options.ids.empty())
        return report_waiting_failure({core::status::retry, "no such message is waiting; see `mqbridge dlq waiting`"}, options.place);
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace

int dlq_waiting(const dlq_waiting_options& options) {
    waiting_selection selection;
    if (const int code = select_waiting(options, false, selection); code != exit_done) return code;
    const state::text_filter clean = cleaner(options.place);
    const std::uint64_t now = core::wall_time_ns();
    bool is_first = true;
    const auto listed = each_waiting_page(selection, [&](state::waiting_archive&, const waiting_page& page) -> core::result<void> {
        if (!options.json) {
            print_waiting_rows(page, std::exchange(is_first, false), clean, now);
            return {};
        }
        for (state::waiting_head head : page) {
            head.record = masked_letter(head.record);
            std::cout << (std::exchange(is_first, false) ? "[\n" : ",\n") << state::waiting_json(head, clean, now);
        }
        return {};
    });
    if (!listed) return report_waiting_failure(listed.error(), options.place);
    const std::string in_memory = waits_in_memory(options);
    if (options.json)
        std::cout << (is_first ? "[]\n" : "\n]\n") << std::flush;
    else if (is_first && in_memory.empty())
        std::cout << "no messages wait in the store; `mqbridge status` shows those that wait in a host's memory\n";
    (options.json ? std::cerr : std::cout) << in_memory;
    return std::cout.flush() ? exit_done : exit_failed;
}

int dlq_send_now(const dlq_waiting_options& options) {
    waiting_selection selection;
    if (const int code = select_waiting(options, true, selection); code != exit_done) return code;
    std::uint64_t count = 0;
    std::uint64_t behind = 0;
    const auto sent = each_waiting_page(selection, [&](state::waiting_archive& archive, const waiting_page& page) -> core::result<void> {
        std::vector<std::int64_t> ids;
        for (const state::waiting_head& head : page) ids.push_back(head.record.id);
        const auto changed = archive.change(ids, [](state::waiting_head& head) {
            head.due_at = 0;
            return state::waiting_archive::verdict::replace;
        });
        if (!changed) return changed.error();
        count += *changed;
        behind += static_cast<std::uint64_t>(std::ranges::count_if(page, &state::waiting_head::is_behind));
        return {};
    });
    if (!sent) return report_waiting_failure(sent.error(), options.place);
    if (options.json)
        std::cout << fmt::format("{{\"due\":{},\"behind\":{}}}\n", count, behind);
    else
        std::cout << waiting_count_text(count) << " made due"
                  << (behind == 0 ? "" : fmt::format("; {} will follow earlier messages of the same key", behind)) << '\n';
    return finish_waiting_change(options, count);
}

int dlq_give_up(const dlq_waiting_options& options) {
    waiting_selection selection;
    if (const int code = select_waiting(options, true, selection); code != exit_done) return code;
    core::result<std::uint64_t> count = std::uint64_t{0};
    if (selection.location) count = state::give_up_waiting(*selection.location, selection.filter, core::wall_time_ns());
    if (!count) return report_waiting_failure(count.error(), options.place);
    if (options.ids.empty() && selection.filter.limit == 0) {
        const auto warn_of_rest = [](state::waiting_archive& archive, const waiting_page& page) -> core::result<void> {
            for (const state::waiting_head& head : page)
                if (const auto rest = archive.load({&head.record.id, 1}, state::waiting_archive::parts::whole); !rest) return rest.error();
            return {};
        };
        std::ignore = each_waiting_page(selection, warn_of_rest);  // which names those that cannot be decoded
    }
    if (options.json)
        std::cout << fmt::format("{{\"given_up\":{}}}\n", *count);
    else
        std::cout << waiting_count_text(*count) << " moved to the dead letters\n";
    return finish_waiting_change(options, *count);
}

int dlq_show_waiting(const dlq_show_options& options) {
    const auto location = waiting_location(options.place);
    if (!location) return report_waiting_failure(location.error(), options.place);
    core::result<std::vector<state::stored_waiting>> found = std::vector<state::stored_waiting>{};
    if (*location) {
        state::waiting_archive archive{**location};
        found = archive.load({&options.id, 1}, state::waiting_archive::parts::whole);
        if (!archive.unreadable().empty()) found = core::failure{core::status::retry, state::unreadable_text(options.id)};
    }
    if (!found) return report_waiting_failure(found.error(), options.place);
    const std::string name = state::waiting_name(options.id);
    if (found->empty()) return report_waiting_failure({core::status::retry, "there is no waiting message " + name}, options.place);

    state::waiting_head& head = found->front().head;
    state::letter_content& content = found->front().body.content;
    if (!options.reveal) {
        head.record = masked_letter(head.record);
        content.metadata = masked_metadata(content.metadata);
    }
    const state::text_filter clean = cleaner(options.place);
    const std::uint64_t now = core::wall_time_ns();
    if (options.json) {
        std::cout << state::waiting_json(head, clean, now, &content) << '\n';
        return std::cout.flush() ? exit_done : exit_failed;
    }
    const state::letter& record = head.record;
    std::cout << fmt::format("waiting message {}\n  route     {}\n  next      {}", name, harmless(record.route),
                             next_attempt_text(head, now));
    if (record.attempts != 0)
        std::cout << fmt::format("\n  endpoint  {}\n  error     {}\n  attempts  {}", harmless(clean(record.endpoint)),
                                 harmless(clean(record.error)), record.attempts);
    print_content(std::cout, record, content, clean);
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace mqb::host
