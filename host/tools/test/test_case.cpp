#include "host/tools/test/test_case.hpp"

#include "core/expressions/dates.hpp"
#include "core/schema/component_description.hpp"
#include "host/config/duration.hpp"
#include "host/config/near_match.hpp"
#include "host/config/surface/option_forms.hpp"
#include "host/config/test_schema.hpp"
#include "host/route_pattern.hpp"
#include "host/tools/test/mocks.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

using config::joined;
using config::node;

std::uint64_t number_at(const node& map, std::string_view key, std::uint64_t standard = 0) {
    return field_of(map, key).text.empty() ? standard : std::stoull(field_of(map, key).text);
}

std::string item_path(const std::string& path, std::size_t i) { return path + '[' + std::to_string(i) + ']'; }

// The message has a time.
std::string time_path(const node& message, const std::string& path) { return joined(path, message.find("at_ms")->name()); }

written_message message_of(const node& written) {
    written_message message{""};
    if (const config::entry* payload = written.find("payload"); payload && payload->value->what == config::shape::null)
        message.payload.reset();
    else if (payload)
        message.payload = payload->value->what == config::shape::scalar ? payload->value->text : config::free_json(*payload->value);
    for (const config::entry& one : field_of(written, "metadata").entries) {
        const std::string& type = field_of(field_of(written, "metadata_types"), one.key).text;
        if (one.value->what != config::shape::null) message.metadata.push_back({one.key, one.value->text, type.empty() ? "text" : type});
    }
    message.id = field_of(written, "id").text;
    return message;
}

// Returns `wanted` itself if it selects no route.
std::vector<std::string> routes_of_test(const std::string& wanted, const std::vector<config::planned_route>& routes) {
    std::vector<std::string> names;
    for (const config::planned_route& one : routes)
        if (one.feeder.empty() && selects_route(wanted, one.definition.name)) names.push_back(one.definition.name);
    return names.empty() ? std::vector{wanted} : names;
}

class test_reader {
public:
    test_reader(const node& written, std::string path, config::findings& to) : written_(written), path_(std::move(path)), to_(to) {}

    test_case read(const std::string& wanted, const std::vector<config::planned_route>& routes, const config::known_types& types) && {
        out_.name = field_of(written_, "name").text;
        out_.at = written_.at;
        out_.until_ms = number_at(written_, "until_ms", default_until_ms());
        out_.expect = written_.find("expect")->value;
        std::vector<std::string> names;
        const auto written = std::ranges::count(routes, std::string{}, &config::planned_route::feeder);
        for (const config::planned_route& one : routes) {
            const bool is_default = wanted.empty() && written == 1 && one.feeder.empty();
            if (names.emplace_back(one.definition.name) == wanted || is_default) out_.route = &one;
        }
        if (!out_.route) return require_one_of(names, wanted, "route", written_.at, joined(path_, "route")), out_;
        for (const config::node_ptr& step : field_of(written_, "skip").items) {
            require_one_of(step_names(out_.route->definition), step->text, "step", step->at, joined(path_, "skip"));
            out_.skipped_steps.push_back(step->text);
        }
        core::route_definition copy = without_steps(out_.route->definition, out_.skipped_steps);
        const bool has_input = written_.find("input") != nullptr;
        each_mock(copy, types, [&](core::endpoint_definition& e, mock_role role) {
            (role == mock_role::input ? inputs_ : outputs_).push_back(e.path);
            if (!has_input && core::description_of(types.endpoints.find(e.type)).is_clock_driven) out_.runs_clock_inputs = true;
        });
        if (!has_input && !out_.runs_clock_inputs)
            to_.error(written_.at, joined(path_, "input"),
                      "missing; it is required unless the route's input is an installed plugin that runs on a schedule");
        read_start();
        read_input();
        for (const config::entry& one : field_of(written_, "mocks").entries) read_mock(one);
        check_expectations(joined(path_, "expect"));
        return std::move(out_);
    }

private:
    void require_one_of(const std::vector<std::string>& known, const std::string& name, const std::string& kind, config::position at,
                        const std::string& path) {
        if (std::ranges::count(known, name) != 0) return;
        std::string text = name.empty() ? "missing" : "unknown " + kind + config::did_you_mean(name, known);
        for (const std::string& one : known) text += (&one == known.data() ? "; expected one of: " : ", ") + one;
        to_.error(at, path, std::move(text));
    }

    void read_start() {
        if (out_.runs_clock_inputs) out_.start_ns = test_clock::start_ns;
        const config::entry* const start = written_.find("start");
        if (start == nullptr) return;
        constexpr std::int64_t year_2200_ms = 7'258'118'400'000;
        const std::int64_t start_ms = core::expressions::read_date(start->value->text, nullptr).value_or(0);
        if (start_ms > 0 && start_ms < year_2200_ms)
            out_.start_ns = static_cast<std::uint64_t>(start_ms) * 1'000'000;
        else
            to_.error(start->at, joined(path_, "start"), "must be a date after 1970-01-01 and before 2200, such as 2026-03-27T00:00:00Z");
    }

    void check_date(const config::entry& written, const std::string& path) {
        const auto time_ms = core::expressions::read_date(written.value->text, nullptr);
        const std::int64_t end_ms = out_.start_ms() + static_cast<std::int64_t>(out_.until_ms);
        if (!time_ms)
            to_.error(written.at, path, "must be a date such as 2026-03-27T05:00:00Z");
        else if (*time_ms < out_.start_ms() || *time_ms > end_ms)
            to_.error(written.at, path,
                      "is never reached: the test runs from " + core::expressions::date_text(out_.start_ms(), nullptr) + " to " +
                          core::expressions::date_text(end_ms, nullptr) + "; set \"start\" and \"until\"");
    }

    written_message read_message(const node& one, const std::string& path) {
        if (const config::entry* at = one.find("at")) check_date(*at, joined(path, "at"));
        if (number_at(one, "at_ms") > out_.until_ms)
            to_.error(one.at, time_path(one, path),
                      "is never reached: the test ends after " + config::duration_spelling(static_cast<std::int64_t>(out_.until_ms)) +
                          "; set \"until\"");
        written_message message = message_of(one);
        const config::entry* const encoded = one.find("payload_base64");
        if (encoded && one.find("payload")) to_.error(one.at, path, "set either payload or payload_base64, not both");
        try {
            if (encoded) message.payload = bytes_from_base64(encoded->value->text);
        } catch (const std::exception& why) { to_.error(one.at, joined(path, "payload_base64"), why.what()); }
        try {
            (void)to_message(message);
        } catch (const std::exception& why) { to_.error(one.at, joined(path, "metadata"), why.what()); }
        return message;
    }

    void read_input() {
        std::uint64_t last = 0;
        for (const config::node_ptr& one : field_of(written_, "input").items) {
            const std::string path = item_path(joined(path_, "input"), out_.input.size());
            const test_input& made = out_.input.emplace_back(test_input{one->find("from") ? field_of(*one, "from").text : inputs_.front(),
                                                                        number_at(*one, "at_ms", last), read_message(*one, path), one->at});
            require_one_of(inputs_, made.from, "input", one->at, joined(path, "from"));
            if (made.at_ms < std::exchange(last, made.at_ms))
                to_.error(one->at, time_path(*one, path), "is earlier than the time of the previous message");
        }
    }

    void read_mock(const config::entry& mock) {
        const std::string list = joined(joined(path_, "mocks"), mock.key);
        require_one_of(outputs_, mock.key, "mocked output", mock.at, list);
        std::vector<mock_answer>& all = out_.mocks[mock.key];
        bool is_reached = true;
        for (const config::node_ptr& one : mock.value->items) {
            const std::string path = item_path(list, all.size());
            const node &fail = field_of(*one, "fail"), &when = field_of(*one, "when");
            mock_answer& made = all.emplace_back();
            made.at = one->at;
            made.times = number_at(*one, "times", UINT64_MAX);
            made.delay_ms = number_at(*one, "delay_ms");
            if (!fail.text.empty()) made.result = fail.text == "permanent" ? core::send_result::refused : core::send_result::again;
            made.error = one->find("error") ? field_of(*one, "error").text : "the mock fails";
            if (const config::entry* reply = one->find("reply")) made.reply = read_message(*reply->value, joined(path, "reply"));
            if (fail.text.empty() ? one->find("error") : one->find("reply"))
                to_.error(one->at, path, "\"error\" requires \"fail\", and \"reply\" cannot be combined with \"fail\"");
            if (!is_reached) to_.error(one->at, path, "is never reached: an earlier response has neither \"when\" nor \"times\"");
            is_reached &= !when.text.empty() || made.times != UINT64_MAX;
            if (when.text.empty()) continue;
            if (auto filter = core::expressions::compile(when.text, core::expressions::purpose::filter))
                made.when = std::move(*filter);
            else
                to_.error(when.at, joined(path, "when"), filter.error().text, core::expressions::excerpt(when.text, filter.error()));
        }
    }

    void check_expectations(const std::string& path) {
        const node& expect = *out_.expect;
        const auto check_all = [&](const node& list, const std::string& where) {
            for (std::size_t i = 0; i < list.items.size(); ++i) read_message(*list.items[i], item_path(where, i));
        };
        if (expect.entries.empty()) to_.error(expect.at, path, "is empty; add an expectation such as \"sent\" or \"settled\"");
        for (const config::entry& one : field_of(expect, "sent").entries) {
            require_one_of(outputs_, one.key, "mocked output", one.at, joined(path, "sent." + one.key));
            check_all(*one.value, joined(path, "sent." + one.key));
        }
        for (const char* list : {"replies", "dead_letters"}) check_all(field_of(expect, list), joined(path, list));
        if (const config::entry* settled = expect.find("settled"); settled && settled->value->items.size() != out_.input.size())
            to_.error(settled->at, joined(path, "settled"),
                      "needs one entry per input message; expected " + std::to_string(out_.input.size()));
        const core::route_definition& route = out_.route->definition;
        if (const node& dead = field_of(expect, "dead_letters"); !dead.items.empty()) {
            if (route.on_error != core::error_policy::dead_letter)
                to_.error(dead.at, joined(path, "dead_letters"),
                          "the route creates no dead letters, because its on_error is not dead_letter");
            else if (route.dead_letters.endpoint)
                to_.error(dead.at, joined(path, "dead_letters"),
                          "this route sends dead letters to an endpoint; list them under sent." + route.dead_letters.endpoint->path);
        }
    }

    const node& written_;
    const std::string path_;
    config::findings& to_;
    test_case out_;
    std::vector<std::string> inputs_, outputs_;
};

}  // namespace

std::int64_t test_case::start_ms() const noexcept { return static_cast<std::int64_t>(start_ns.value_or(test_clock::start_ns) / 1'000'000); }

const node& field_of(const node& map, std::string_view key) {
    static const node nothing;
    const config::entry* const found = map.find(key);
    return found ? *found->value : nothing;
}

std::uint64_t default_until_ms() { return std::stoull(*config::test_schema().items->find("until_ms")->what.standard); }

std::string file_beside(const std::filesystem::path& file) {
    std::filesystem::path stem = std::filesystem::path{file}.replace_extension();
    stem.extension() == ".test" ? stem.replace_extension() : stem += ".test";
    std::error_code unknown;
    for (const char* end : {".yaml", ".yml", ".json"})
        if (std::filesystem::exists(stem.string() + end, unknown)) return stem.string() + end;
    return {};
}

std::vector<test_case> read_tests(const config::entry& tests, const std::vector<config::planned_route>& routes,
                                  const config::known_types& types, config::findings& to) {
    std::vector<std::string> secrets;
    config::validation checks{to, secrets};
    std::vector<test_case> out;
    for (std::size_t i = 0; i < tests.value->items.size(); ++i) {
        const std::size_t before = to.error_count();
        const config::place where{tests.value->items[i]->at, item_path(tests.key, i)};
        const config::node_ptr one = config::normalised_options(tests.value->items[i], *config::test_schema().items, where, to);
        (void)checks.check(*one, *config::test_schema().items, where);
        for (const std::string& route : routes_of_test(field_of(*one, "route").text, routes))
            if (to.error_count() == before) out.push_back(test_reader{*one, where.path, to}.read(route, routes, types));
    }
    return out;
}

}  // namespace mqb::host
