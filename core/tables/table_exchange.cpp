#include "core/tables/table_exchange.hpp"

#include "core/metadata_edit.hpp"
#include "core/schema/component_description.hpp"
#include "core/tables/table_report.hpp"
#include "core/text/lenient_json.hpp"
#include "core/text/readable.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::core {

table_exchange::table_exchange(const route_definition& route, const route_environment& environment, timers& clock)
    : route_(route), endpoints_(environment.endpoints), observer_(dynamic_cast<table_observer*>(environment.observer.get())),
      task_(observer_ != nullptr ? observer_->task() : table_task::follow), pause_(clock) {
    call_.id = "tables";
}

bool table_exchange::takes_part(const endpoint_definition& endpoint) const {
    return description_of(endpoints_.find(endpoint.type)).answers_tables;
}

bool table_exchange::has_participants() const {
    return input_ != nullptr || std::ranges::any_of(outputs_, [](const publisher* output) { return output != nullptr; });
}

void table_exchange::add_output(const endpoint_definition& endpoint, publisher& link) {
    if (takes_part(endpoint)) outputs_.push_back(&link);
}

void table_exchange::start(consumer& input) {
    if (!route_.replayed_route.empty() || route_.borrows_output) return;
    if (route_.connect_only && task_ == table_task::follow) return;
    if (takes_part(route_.input)) input_ = &input;
    if (!has_participants()) return;
    responses_.assign(1 + outputs_.size(), "{}");
    is_running_ = true;
    const auto on_end = [this](status) {
        is_running_ = false;
        holds_input_ = false;
    };
    errand work = route_.connect_only ? perform(task_ == table_task::check ? "check" : "cut_over") : relay();
    const status answer = std::move(work).start(on_end);
    if (answer != status::pending) on_end(answer);
}

void table_exchange::stop() {
    is_stopped_ = true;
    pause_.ring();
}

bool table_exchange::accepts_end(std::uint64_t received) {
    if (!is_running_ || !route_.drain || received_at_end_ == received) return true;
    received_at_end_ = received;
    holds_input_ = true;
    pause_.ring();
    return false;
}

void table_exchange::announce_skip(const buffer& metadata) {
    if (!is_running_ || std::ranges::none_of(outputs_, std::identity{})) return;
    const boost::json::object table{{"schema", readable(text_of(metadata, "cdc.schema"))},
                                    {"table", readable(text_of(metadata, "cdc.table"))}};
    skipped_table_ = boost::json::serialize(table);
    pause_.ring();
}

std::string table_exchange::request_for_outputs() const {
    if (!is_announcing_skip()) return responses_.front();
    boost::json::value request = lenient::parse(responses_.front());
    if (!request.is_object()) request.emplace_object();
    request.get_object()["skipped"] = lenient::parse(skipped_table_);
    return boost::json::serialize(request);
}

std::string table_exchange::failure_at_end() const {
    if (route_.connect_only) return error_;
    if (task_ != table_task::follow || responses_.empty()) return {};
    const boost::json::value report = table_report::merge(responses_);
    std::string cause;
    std::size_t count = 0;
    for (const boost::json::value& table : lenient::items(report, "tables")) {
        if (lenient::text(table, "state") != "set_aside") continue;
        if (count == 0) cause = "the table " + table_report::name(table) + " is set aside: " + lenient::text(table, "reason");
        ++count;
    }
    if (count > 1) cause += " (" + std::to_string(count) + " tables are set aside)";
    return cause;
}

// It grows with the reports, so that thousands of tables do not keep the endpoints busy.
std::uint64_t table_exchange::interval_ns() const {
    constexpr std::uint64_t ns_per_byte = 200;
    std::uint64_t interval = 1'000'000'000;
    if (route_.drain || is_announcing_skip()) interval = task_ == table_task::compare ? 10'000'000 : 100'000'000;
    for (const std::string& response : responses_) interval += response.size() * ns_per_byte;
    return interval;
}

template <class Link>
errand table_exchange::ask(Link*& link, std::string request, std::string& response) {
    if (link == nullptr || is_stopped_) co_return status::unsupported;
    call_.request = std::move(request);
    call_.answer.clear();
    call_.texts.clear();
    call_.started(link->control(call_));
    const status answer = co_await call_.ended();
    if (answer == status::unsupported) {
        link = nullptr;
    } else if (answer != status::ok) {
        const std::string_view reason = call_.texts.best(whole_call);
        error_ = reason.empty() ? to_text(answer) : reason;
    } else if (!call_.answer.empty() && call_.answer != response) {
        response = call_.answer;
        has_news_ = true;
    }
    co_return answer;
}

errand table_exchange::ask_outputs(std::string request) {
    for (std::size_t index = 0; index < outputs_.size(); ++index) {
        errand asking = ask(outputs_[index], request, responses_[index + 1]);
        co_await asking;
    }
    co_return status::ok;
}

void table_exchange::publish() {
    if (!has_news_ || observer_ == nullptr) return;
    has_news_ = false;
    observer_->on_tables(boost::json::serialize(table_report::merge(responses_)));
}

// An endpoint that fails after the last message has been settled delays the end of a drain for a few seconds only.
errand table_exchange::relay() {
    constexpr unsigned max_failed_rounds = 50;
    unsigned failed_rounds = 0;
    while (!is_stopped_ && has_participants()) {
        const bool is_closing = holds_input_;
        error_.clear();
        const std::string announced = skipped_table_;
        errand writing = ask_outputs(request_for_outputs());
        co_await writing;
        if (error_.empty() && !is_stopped_ && skipped_table_ == announced) skipped_table_.clear();
        const std::span<const std::string> of_outputs = std::span{responses_}.subspan(1);
        std::string request = of_outputs.size() == 1 ? of_outputs.front() : boost::json::serialize(table_report::merge(of_outputs));
        errand reading = ask(input_, std::move(request), responses_.front());
        co_await reading;
        publish();
        failed_rounds = is_closing && !error_.empty() ? failed_rounds + 1 : 0;
        if (is_closing) holds_input_ = failed_rounds != 0 && failed_rounds < max_failed_rounds;
        const bool is_due = holds_input_ && !is_closing;
        if (!is_due && !is_stopped_ && has_participants()) co_await pause_.after(interval_ns());
    }
    co_return status::ok;
}

errand table_exchange::perform(std::string action) {
    boost::json::object request;
    request["action"] = action;
    if (observer_->omits_steps()) request["has_steps"] = true;
    errand reading = ask(input_, boost::json::serialize(request), responses_.front());
    const status answer = co_await reading;
    if (answer != status::ok) co_return answer;
    const boost::json::value catalog = lenient::parse(responses_.front());
    request["tables"] = lenient::items(catalog, "tables");
    request["sequences"] = lenient::items(catalog, "sequences");
    errand writing = ask_outputs(boost::json::serialize(request));
    co_await writing;
    publish();
    co_return status::ok;
}

}  // namespace mqb::core
