#include "host/tools/dlq/dlq_selection.hpp"

#include "host/route_pattern.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/state/letter_hint.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/stored_letter.hpp"
#include "host/tools/common/terminal.hpp"

#include <fmt/format.h>
#include <mqb/base/time_scanner.hpp>

#include <charconv>
#include <chrono>
#include <iostream>

namespace mqb::host {

namespace {

using core::failure;
using core::status;

constexpr std::uint64_t second_ns = 1'000'000'000;

std::optional<std::uint64_t> read_ago(std::string_view text, std::uint64_t now_ns) {
    const auto count = base::parse_integer<std::uint64_t>(base::take_digits(text));
    if (!count || text.size() != 1) return std::nullopt;
    const std::uint64_t unit = text == "s" ? 1 : text == "m" ? 60 : text == "h" ? 3600 : text == "d" ? 86400 : 0;
    if (unit == 0 || *count > now_ns / second_ns / unit) return std::nullopt;
    return now_ns - *count * unit * second_ns;
}

std::optional<std::uint64_t> read_date(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    const std::optional<std::int64_t> ns = time ? time.utc_ticks(9) : std::nullopt;
    if (!ns || *ns < 0) return std::nullopt;
    return static_cast<std::uint64_t>(*ns);
}

}  // namespace

std::optional<std::uint64_t> read_moment(std::string_view text, std::uint64_t now_ns) {
    const auto ago = read_ago(text, now_ns);
    return ago ? ago : read_date(text);
}

core::result<state::letter_filter> read_selection(const letter_selection& which, std::uint64_t now_ns) {
    state::letter_filter out;
    out.ids = which.ids;
    (is_route_pattern(which.route) ? out.route_pattern : out.route) = which.route;
    out.endpoint = which.endpoint;
    out.error = which.error;
    out.limit = which.limit;
    if (!which.why.empty() && !(out.why = state::class_of(which.why)))
        return failure{status::bad_config, "--class " + which.why + ": must be refused, exhausted, max_deliveries or skipped"};
    const auto moment = [&](const char* option, const std::string& text, std::optional<std::uint64_t>& to) {
        return text.empty() || (to = read_moment(text, now_ns))
                   ? std::string{}
                   : std::string{option} + ' ' + text + ": must be an age or a time, such as 2h, 7d or 2026-01-31T12:00:00Z" +
                         base::time_fault_note(text);
    };
    std::string wrong = moment("--since", which.since, out.since);
    if (wrong.empty()) wrong = moment("--until", which.until, out.until);
    if (!wrong.empty()) return failure{status::bad_config, wrong};
    return out;
}

core::result<std::optional<state::letter_archive>> open_archive(const dlq_place& place) {
    if (place.server) return std::optional{state::letter_archive{place.server}};
    const auto path = find_state_directory(place.state_dir, place.state_dir_of_file);
    if (!path) return path.error();
    const auto directory = state::state_directory::visit(*path);
    if (!directory) return directory.error();
    std::error_code fault;
    const std::string hint = read_letter_hint(*path);
    const std::string elsewhere = "the dead letters of this host are on " + hint + "; pass the route file or --state-url";
    if (!hint.empty() && (directory->holder() || !std::filesystem::exists(directory->letters_file(), fault)))
        return failure{status::bad_config, elsewhere};
    if (!std::filesystem::exists(directory->letters_file(), fault) && !fault) return std::optional<state::letter_archive>{};
    if (std::filesystem::file_size(directory->letters_file(), fault) == 0) return std::optional<state::letter_archive>{};  // a full disk
    auto opened = state::letter_archive::open(directory->letters_file());
    if (!opened) return opened.error();
    if (!hint.empty()) std::cerr << "warning: this covers only the local directory: " << elsewhere << '\n';
    return std::optional{std::move(*opened)};
}

state::text_filter cleaner(const dlq_place& place) {
    return [clean = scrubber{place.secrets}](std::string_view text) { return clean.clean(text); };
}

bool take_ids(std::vector<std::string>& arguments, letter_selection& into) {
    for (const std::string& word : take_plain_words(arguments)) {
        if (state::waiting_id(word)) {
            std::cerr << fmt::format("mqbridge dlq: {} is a waiting message; use `dlq waiting`, `dlq send-now` or `dlq give-up`\n", word);
            return false;
        }
        std::int64_t id = 0;
        const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), id);
        if (error != std::errc{} || end != word.data() + word.size()) {
            std::cerr << fmt::format(
                "mqbridge dlq: \"{0}\" is neither a route file nor a dead-letter id; to select a route, use --route {0}\n", harmless(word));
            return false;
        }
        into.ids.push_back(id);
    }
    return true;
}

}  // namespace mqb::host
