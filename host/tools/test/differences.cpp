#include "host/tools/test/differences.hpp"

#include "core/expressions/dates.hpp"
#include "core/middlewares/transform/transform_coercion.hpp"
#include "core/templates/text_forms.hpp"
#include "host/config/validation.hpp"
#include "host/state/letter_json.hpp"

#include <mqb/base/credential_names.hpp>
#include <mqb/base/hex.hpp>

namespace mqb::host {

namespace {

namespace json = core::expressions;

const std::string nothing = "(nothing)";
constexpr std::size_t max_unexpected_shown = 20;

std::string payload_text(const core::buffer& payload) {
    return payload.is_null() ? "(no payload)" : payload.size == 0 ? "(empty)" : std::string{payload.text()};
}

std::string visible(std::string_view text, std::size_t from) {
    constexpr std::size_t longest = 400;
    std::string out = from == 0 ? "" : "…";
    for (const char c : text.substr(from, longest))
        out += c == '\n' ? "\\n" : (c & ~0x1f) == 0 ? "\\x" + base::to_hex(std::string_view{&c, 1}) : std::string{c};
    return text.size() > from + longest ? out + "…" : out;
}

// An option such as headers.Authorization can hold a credential that no variable's name gives away.
std::string shown_text(const rendered_option& rendered) {
    if (!rendered.text) return '(' + rendered.error + ')';
    if (base::is_credential_name(rendered.source->option, base::credential_use::shown)) return "(another value, which is not shown)";
    return *rendered.text;
}

class comparison {
public:
    comparison(const config::findings& places, std::int64_t start_ms, bool shows_times)
        : places_(places), start_ms_(start_ms), shows_times_(shows_times) {}
    std::vector<std::string> lines;

    void differ(config::position at, const std::string& path, std::string_view expected, std::string_view seen) {
        // Of long texts, the part where they begin to differ.
        const auto same = static_cast<std::size_t>(std::ranges::mismatch(expected, seen).in1 - expected.begin()),
                   from = same > 200 ? same - 40 : 0;
        lines.insert(lines.end(), {places_.place_text(at) + ": " + path, "  - " + visible(expected, from), "  + " + visible(seen, from)});
    }

    void messages(const config::node& expected, config::position at, const std::string& path, const std::vector<seen_message>& seen) {
        for (std::size_t i = 0; i < std::max(expected.items.size(), seen.size()); ++i) {
            const std::string its = path + '[' + std::to_string(i) + ']';
            if (i == expected.items.size() + max_unexpected_shown)
                return differ(at, its, nothing, std::to_string(seen.size() - i) + " more");
            if (i >= seen.size())
                differ(expected.items[i]->at, its, config::free_json(*expected.items[i]), nothing);
            else if (i >= expected.items.size())
                differ(at, its, nothing,
                       (seen[i].error.empty() ? "" : '(' + seen[i].error + ") ") + time_prefix(seen[i]) +
                           payload_text(seen[i].what.get().payload));
            else
                for (const config::entry& part : expected.items[i]->entries) message(part, config::joined(its, part.key), seen[i]);
        }
    }

private:
    std::string time_prefix(const seen_message& seen) const {
        if (!shows_times_) return {};
        return "(at " + json::date_text(start_ms_ + static_cast<std::int64_t>(seen.at_ms), nullptr) + ") ";
    }

    void message(const config::entry& part, const std::string& path, const seen_message& seen) {
        const config::node& expected = *part.value;
        if (part.key == "payload" || part.key == "payload_has") payload(expected, path, seen.what.get().payload, part.key == "payload");
        if (part.key == "payload_base64" && bytes_from_base64(expected.text) != seen.what.get().payload.text())
            differ(part.at, path, expected.text, state::base64(seen.what.get().payload.text()));
        if (part.key == "at_ms" && expected.text != std::to_string(seen.at_ms))
            differ(part.at, path, expected.text, std::to_string(seen.at_ms));
        const std::int64_t time_ms = start_ms_ + static_cast<std::int64_t>(seen.at_ms);
        if (part.key == "at" && json::read_date(expected.text, nullptr) != time_ms)
            differ(part.at, path, expected.text, json::date_text(time_ms, nullptr));
        if (part.key == "error" && seen.error.find(expected.text) == std::string::npos)
            differ(part.at, path, "…" + expected.text + "…", seen.error);
        if (part.key == "rendered")
            for (const config::entry& option : expected.entries) rendered(option, config::joined(path, option.key), seen);
        if (part.key != "metadata") return;
        for (const config::entry& one : expected.entries) {
            const core::metadata_entry found = core::last_entry(seen.what.get().metadata, one.key);
            std::string text = found.type < 0 ? nothing : "";
            if (found.type >= 0) core::templates::append_metadata(text, found);
            const std::string& wanted = one.value->what == config::shape::null ? nothing : one.value->text;
            if (text != wanted) differ(one.at, config::joined(path, one.key), wanted, text);
        }
    }

    void rendered(const config::entry& option, const std::string& path, const seen_message& seen) {
        const bool expects_value = option.value->what != config::shape::null;
        const std::string& wanted = expects_value ? option.value->text : nothing;
        std::string names;
        for (const rendered_option& one : seen.rendered) {
            names += (names.empty() ? "; it has: " : ", ") + one.source->option;
            if (one.source->option != option.key) continue;
            if (one.text != (expects_value ? std::optional{wanted} : std::nullopt)) differ(option.at, path, wanted, shown_text(one));
            return;
        }
        differ(option.at, path, wanted, "(the output has no such template" + names + ')');
    }

    void payload(const config::node& expected, const std::string& path, const core::buffer& seen, bool is_whole) {
        if (expected.what == config::shape::null) {
            if (!seen.is_null()) differ(expected.at, path, payload_text({}), payload_text(seen));
        } else if (expected.what == config::shape::scalar) {
            if (seen.is_null() || seen.text() != expected.text) differ(expected.at, path, expected.text, payload_text(seen));
        } else if (seen.size == 0 || !document_.read(seen.text()).empty()) {
            differ(expected.at, path, config::free_json(expected), "(not JSON) " + payload_text(seen));
        } else {
            value(expected, path, 0, is_whole);
        }
    }

    // Numbers by what they are worth, members in any order.
    void value(const config::node& expected, const std::string& path, std::uint32_t place, bool is_whole) {
        const auto inside = [&](const config::node& one, const std::string& its, std::uint32_t found) {
            found == 0 ? differ(one.at, its, config::free_json(one), nothing) : value(one, its, found, is_whole);
        };
        if (expected.what == config::shape::map && document_.is_object(place)) {
            for (const config::entry& one : expected.entries)
                inside(*one.value, config::joined(path, one.key), document_.place_of_member(place, one.key));
            document_.each_member(place, [&](std::uint32_t key, std::uint32_t other) {
                const std::string_view name = core::plain(document_.at(key), memory_);
                if (is_whole && !expected.find(name)) differ(expected.at, config::joined(path, name), nothing, document_.raw(other));
            });
        } else if (expected.what == config::shape::list && document_.is_list(place) &&
                   document_.place_of_element(place, expected.items.size()) == 0) {
            for (std::size_t i = 0; i < expected.items.size(); ++i)
                inside(*expected.items[i], path + '[' + std::to_string(i) + ']', document_.place_of_element(place, i));
        } else if (const std::string text = config::free_json(expected);
                   !wanted_.read(text).empty() || !core::are_same(wanted_, wanted_.at(0), document_, document_.at(place), memory_)) {
            differ(expected.at, path, text, document_.raw(place));
        }
    }

    const config::findings& places_;
    const std::int64_t start_ms_;
    const bool shows_times_;
    json::json_document document_, wanted_;
    json::arena memory_{SIZE_MAX};
};

// Only the plugin knows whether it refuses such a message, so the test must say that the template has no value.
std::vector<std::string> unexpected_missing_values(const test_case& test, const observations& seen, const config::findings& places) {
    std::vector<std::string> lines;
    for (const auto& [path, messages] : seen.sent) {
        const std::vector<config::node_ptr>& expected = field_of(field_of(*test.expect, "sent"), path).items;
        for (std::size_t i = 0; i < messages.size() && lines.size() < max_unexpected_shown; ++i) {
            for (const rendered_option& one : messages[i].rendered) {
                if (one.text || !one.source->needs_value) continue;
                if (i < expected.size() && field_of(*expected[i], "rendered").find(one.source->option) != nullptr) continue;
                lines.push_back(places.place_text(test.expect->at) + ": sent." + path + '[' + std::to_string(i) + "]: " + one.error);
                lines.push_back("  the real output may refuse this message; if it does not, expect \"rendered: {" + one.source->option +
                                ": null}\"");
            }
        }
    }
    return lines;
}

}  // namespace

std::vector<std::string> differences(const test_case& test, const observations& seen, const config::findings& places) {
    comparison all{places, test.start_ms(), test.runs_clock_inputs};
    const config::node& expect = *test.expect;
    const std::string wanted = expect.find("state") ? field_of(expect, "state").text : "running";
    const bool has_input_ended = seen.end.state == core::route_state::draining || seen.end.state == core::route_state::completed;
    const bool is_healthy = seen.end.state == core::route_state::reconnecting || (test.runs_clock_inputs && has_input_ended);
    if (const std::string state{is_healthy ? "running" : core::to_text(seen.end.state)}; state != wanted)
        all.differ(expect.at, "state", wanted, state + (seen.end.cause.empty() ? "" : ": " + seen.end.cause));
    static const std::vector<seen_message> none;
    for (const config::entry& one : field_of(expect, "sent").entries)
        all.messages(*one.value, one.at, "sent." + one.key, seen.sent.contains(one.key) ? seen.sent.at(one.key) : none);
    all.lines.append_range(unexpected_missing_values(test, seen, places));
    if (const config::entry* replies = expect.find("replies")) all.messages(*replies->value, replies->at, "replies", seen.replies);
    const config::node& settled = field_of(expect, "settled");
    if (expect.find("dead_letters") || settled.items.empty())
        all.messages(field_of(expect, "dead_letters"), expect.at, "dead_letters", seen.dead_letters);
    for (std::size_t i = 0; i < test.input.size(); ++i) {
        const std::string word = seen.settled.contains(i) ? seen.settled.at(i) : "unsettled", path = "settled[" + std::to_string(i) + ']';
        if (!settled.items.empty() && settled.items[i]->text != word) all.differ(settled.items[i]->at, path, settled.items[i]->text, word);
        if (settled.items.empty() && word == "unsettled" && wanted == "running")
            all.differ(test.input[i].at, path, "(any settled state)", word);
    }
    for (const auto& [path, answers] : test.mocks)
        for (const mock_answer& one : answers)
            if (!seen.used.contains(&one))
                all.lines.push_back(places.place_text(one.at) + ": mocks." + path + ": this mock response was never used");
    if (all.lines.empty()) return {};
    for (const seen_message& one : seen.dead_letters)
        if (!settled.items.empty()) all.lines.push_back("dead letter: " + one.error);
    for (const std::string& line : seen.log) all.lines.push_back("log: " + line);
    return std::move(all.lines);
}

}  // namespace mqb::host
