#include "core/route/controls/position_exchange.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::uint64_t exchange_interval_ns = 1'000'000'000;
constexpr std::uint64_t exchange_retry_ns = 100'000'000;
constexpr std::uint64_t last_exchange_ns = 2'000'000'000;

bool is_destination_of(const endpoint_definition& root, const endpoint_definition& endpoint) {
    const auto is_store = [](const nested_definition& nested) { return nested.store != nullptr; };
    if (&root == &endpoint) return root.type != "null" && std::ranges::all_of(root.nested, is_store);
    return std::ranges::any_of(root.nested, [&](const nested_definition& branch) { return is_destination_of(branch.endpoint, endpoint); });
}

boost::json::object position_report_in(std::string_view json) {
    boost::system::error_code invalid;
    boost::json::value parsed = boost::json::parse(json, invalid);
    return parsed.is_object() ? std::move(parsed.get_object()) : boost::json::object{};
}

void append_reported(boost::json::array& to, const boost::json::value& items) {
    if (items.is_array()) to.insert(to.end(), items.get_array().begin(), items.get_array().end());
}

std::string reported_text(const boost::json::value& text) { return text.is_string() ? text.get_string().c_str() : ""; }

std::string request_with_marks_of(std::string_view response, bool is_start, bool is_dry_run) {
    boost::json::object request;
    boost::json::object of_input = position_report_in(response);
    append_reported(request["marks"].emplace_array(), of_input["marks"]);
    if (is_start && of_input.contains("full_copy")) request["full_copy"] = of_input["full_copy"];
    request["start"] = is_start;
    request["dry_run"] = is_dry_run;
    return boost::json::serialize(request);
}

}  // namespace

// What the outputs have answered in one round. The texts are those of the first output with gaps, or of one with an obstacle.
struct position_exchange::findings {
    void add(const std::string& path, std::string_view response) {
        boost::json::object report = position_report_in(response);
        const std::size_t earlier_gaps = gaps.size();
        append_reported(marks, report["marks"]);
        append_reported(gaps, report["gaps"]);
        if (gaps.size() == earlier_gaps || (earlier_gaps != 0 && !report.contains("obstacle"))) return;
        loss = path + ": " + reported_text(report["loss"]);
        obstacle = reported_text(report["obstacle"]);
        remedy = reported_text(report["remedy"]);
    }
    [[nodiscard]] std::string request() const {
        boost::json::object report;
        report["marks"] = marks;
        report["gaps"] = gaps;
        return boost::json::serialize(report);
    }

    boost::json::array marks;
    boost::json::array gaps;
    std::string loss;
    std::string obstacle;
    std::string remedy;
};

position_exchange::position_exchange(const route_definition& route, bool uses_stamps, timers& clock, logger& log, failure_handler fail)
    : route_(route), uses_stamps_(uses_stamps), log_(log), fail_(std::move(fail)), pause_(clock), deadline_(clock) {
    call_.id = "positions";
}

void position_exchange::add_output(const endpoint_definition& root, const endpoint_definition& endpoint, reconnecting_publisher& link,
                                   bool may_store_positions) {
    if (!is_destination_of(root, endpoint)) return;
    destinations_.push_back({&endpoint, &link});
    outputs_.push_back({endpoint.path, may_store_positions ? &link : nullptr});
}

void position_exchange::start(consumer& input) {
    if (!route_.replayed_route.empty() || route_.borrows_output) return;
    input_ = &input;
    is_running_ = true;
    is_starting_ = true;
    const auto on_end = [this](status) {
        is_running_ = false;
        is_starting_ = false;
        deadline_.ring();
    };
    const status answer = run().start(on_end);
    if (answer != status::pending) on_end(answer);
}

void position_exchange::finish() {
    if (!is_running_ || is_starting_ || is_stopped_) return;
    has_deadline_ = true;
    (void)await_deadline().start([this](status) { has_deadline_ = false; });
    pause_.ring();
}

void position_exchange::stop() {
    is_stopped_ = true;
    pause_.ring();
    deadline_.ring();
}

void position_exchange::fail(std::string cause, bool needs_operator) {
    if (!std::exchange(is_stopped_, true)) fail_(std::move(cause), needs_operator);
}

errand position_exchange::await_deadline() {
    co_await deadline_.after(last_exchange_ns);
    co_return status::ok;
}

// Each side reports a mark only once, so all rounds but the last wait for a lost connection.
template <class Link>
errand position_exchange::ask(Link& link, std::string request) {
    call_.request = std::move(request);
    for (unsigned attempts = 1; !is_stopped_; ++attempts) {
        constexpr unsigned attempts_per_warning = 300;
        call_.answer.clear();
        call_.texts.clear();
        call_.started(link.control(call_));
        const status answer = co_await call_.ended();
        const bool is_transient = answer == status::retry || answer == status::disconnected;
        if (!is_transient || has_deadline_ || is_stopped_) co_return answer;
        const std::string reason{call_.texts.best(whole_call)};
        if (is_starting_ && attempts % attempts_per_warning == 0 && !reason.empty())
            log_.write(log_level::warning, route_.name, {}, "waiting to compare the positions of the input and the output: " + reason);
        co_await pause_.after(is_starting_ ? exchange_retry_ns : exchange_interval_ns);
    }
    co_return status::cancelled;
}

errand position_exchange::ask_input(std::string request) {
    call_.answer.clear();
    call_.texts.clear();
    if (input_ == nullptr) co_return status::unsupported;
    errand asking = ask(*input_, std::move(request));
    const status answer = co_await asking;
    if (answer == status::unsupported) input_ = nullptr;
    co_return answer;
}

errand position_exchange::ask_outputs(std::string request, findings& found) {
    for (output& target : outputs_) {
        if (target.link == nullptr) continue;
        errand asking = ask(*target.link, request);
        const status answer = co_await asking;
        if (answer == status::ok) found.add(target.path, call_.answer);
        if (answer == status::unsupported) target.link = nullptr;
        if (answer == status::bad_config) fail(target.path + ": " + std::string{call_.texts.best(whole_call)}, false);
    }
    co_return status::ok;
}

errand position_exchange::run() {
    const status first = co_await first_round();
    if (first == status::unsupported || route_.connect_only) co_return first;
    is_starting_ = false;
    for (bool is_last = false; !is_last && !is_stopped_;) {
        if (!has_deadline_) co_await pause_.after(exchange_interval_ns);
        is_last = has_deadline_;
        co_await later_round();
    }
    co_return status::ok;
}

errand position_exchange::first_round() {
    findings found;
    errand roll_call = ask_outputs("{}", found);
    co_await roll_call;
    if (std::ranges::none_of(outputs_, &output::link)) co_return status::unsupported;
    errand reading = ask_input("{}");
    co_await reading;
    errand checking = ask_outputs(request_with_marks_of(call_.answer, true, route_.connect_only), found);
    co_await checking;
    if (found.gaps.empty()) co_return status::ok;
    if (route_.connect_only)
        log_.write(log_level::warning, route_.name, {}, found.loss + "; the route will read these messages again, or stop if it cannot");
    else
        co_await go_back(found);
    co_return status::ok;
}

std::string position_exchange::obstacle_to(const findings& found) const {
    const auto other = std::ranges::find_if_not(outputs_, &output::link);
    if (uses_stamps_ || other == outputs_.end()) return found.obstacle;
    return other->path + " would get them twice";
}

errand position_exchange::go_back(findings& found) {
    std::string obstacle = obstacle_to(found);
    if (obstacle.empty()) {
        errand moving = ask_input(found.request());
        const status answer = co_await moving;
        const std::string_view reason = call_.texts.best(whole_call);
        if (answer != status::ok) obstacle = reason.empty() ? "the input cannot go back" : reason;
    }
    if (!obstacle.empty()) {
        fail(found.loss + ". These messages cannot be read again: " + obstacle + ". " + found.remedy, true);
        co_return status::rejected;
    }
    log_.write_uncollapsed(log_level::warning, route_.name, {},
                           found.loss + "; reading these messages again. That does not repeat replays of older dead letters");
    errand telling = ask_outputs(R"({"rewound":true})", found);
    co_return co_await telling;
}

errand position_exchange::later_round() {
    findings found;
    errand reading = ask_input("{}");
    co_await reading;
    errand checking = ask_outputs(request_with_marks_of(call_.answer, false, false), found);
    co_await checking;
    if (!found.gaps.empty()) {
        fail(found.loss + "; the route recovers when it is restarted", false);
    } else if (!found.marks.empty()) {
        errand storing = ask_input(found.request());
        co_await storing;
    }
    co_return status::ok;
}

}  // namespace mqb::core
