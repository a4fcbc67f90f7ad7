#include "host/tools/try/step_recorder.hpp"

#include "host/tools/try/message_forms.hpp"

namespace mqb::host {

namespace {

constexpr std::size_t max_recorded_bytes = 256U << 20;
constexpr std::size_t bytes_per_event = 1024;
constexpr std::size_t max_recorded_warnings = 50;

}  // namespace

std::vector<step_record*> try_report::records_at(std::string_view path) {
    std::vector<step_record*> records;
    for (message_history& history : messages)
        for (step_record& record : history.steps)
            if (record.path == path && record.result != step_result::created) records.push_back(&record);
    return records;
}

step_recorder::step_recorder(const test_case& test, const scrubber& secrets) : secrets_(secrets) {
    report_.route = test.route->definition.name;
    note_definitions(test.route->definition.input);
    note_definitions(test.route->definition.output);
    if (const auto& endpoint = test.route->definition.dead_letters.endpoint) note_definitions(*endpoint);
    for (const test_input& input : test.input) {
        report_.messages.push_back({{report_.messages.size() + 1}});
        unread_.emplace(to_message(input.message).get().id, &report_.messages.back());
    }
    current_ = &report_.messages.front();
}

void step_recorder::note_definitions(const core::endpoint_definition& endpoint) {
    endpoint_types_[endpoint.path] = endpoint.type;
    for (const core::nested_definition& nested : endpoint.nested) note_definitions(nested.endpoint);
    for (const core::middleware_definition& step : endpoint.middlewares) {
        if (step.line != 0) step_sources_[step.path] = step.file + ':' + std::to_string(step.line);
        for (const core::nested_definition& nested : step.nested) note_definitions(nested.endpoint);
    }
}

step_record& step_recorder::add_record(message_history& history, const core::point& where) {
    const auto endpoint = endpoint_types_.find(where.path);
    history.steps.push_back({where.path, where.name, endpoint == endpoint_types_.end() ? where.type : endpoint->second});
    history.steps.back().source = step_sources_[where.path];
    return history.steps.back();
}

void step_recorder::on_event(const core::point_event& event) noexcept {
    const std::lock_guard lock{mutex_};
    if (is_stopped_) return;
    bytes_ += bytes_per_event + event.subject.payload.size + event.subject.metadata.size;
    if (bytes_ > max_recorded_bytes) return;
    if (event.where.role == core::point_role::input) return note_input(event);
    if (event.kind == core::point_event_kind::entered) return note_entry(event);
    note_result(event);
}

void step_recorder::note_input(const core::point_event& event) {
    if (event.where.has_branches || event.kind != core::point_event_kind::left) return;
    const id_bytes& id = event.subject.id;
    if (const auto next = unread_.lower_bound(id); next != unread_.end() && next->first == id)
        histories_[id] = unread_.extract(next).mapped();
    current_ = histories_.try_emplace(id, current_).first->second;
    step_record& record = add_record(*current_, event.where);
    record.result = step_result::received;
    record.after = masked_form(event.subject, secrets_);
}

// A request that a step or an endpoint makes has a new id, and belongs to the message that it got last.
void step_recorder::note_entry(const core::point_event& event) {
    const core::point* const parent = event.where.parent;
    message_history* const cause = parent != nullptr && latest_.contains(parent->path) ? latest_[parent->path].history : current_;
    message_history& history = *histories_.try_emplace(event.subject.id, cause).first->second;
    if (parent != nullptr && parent->has_branches) {
        const auto outer = std::ranges::find(history.steps.rbegin(), history.steps.rend(), parent->path, &step_record::path);
        if (outer != history.steps.rend()) outer->result = step_result::routed;
    }
    const visit entry{&history, &add_record(history, event.where)};
    entry.record->before = masked_form(event.subject, secrets_);
    open_.emplace(std::pair{&event.where, event.subject.id}, entry);
    latest_[event.where.path] = entry;
}

void step_recorder::note_creation(const core::point_event& event) {
    const auto last = latest_.find(event.where.path);
    message_history& origin = last == latest_.end() ? *current_ : *last->second.history;
    if (last != latest_.end() && last->second.record->result == step_result::held) last->second.record->result = step_result::replaced;
    message_history& history = report_.messages.emplace_back(message_history{origin.number});
    history.number.push_back(++origin.offspring);
    histories_[event.subject.id] = &history;
    step_record& record = add_record(history, event.where);
    record.result = step_result::created;
    record.after = masked_form(event.subject, secrets_);
}

void step_recorder::note_result(const core::point_event& event) {
    using kind = core::point_event_kind;
    const std::pair key{&event.where, event.before != nullptr ? event.before->id : event.subject.id};
    auto open = open_.lower_bound(key);
    if (open == open_.end() || open->first != key) {
        if (event.kind == kind::left && !histories_.contains(key.second)) return note_creation(event);
        // A further result, such as a retry.
        message_history& history = *histories_.try_emplace(key.second, current_).first->second;
        open = open_.emplace(key, visit{&history, &add_record(history, event.where)});
        open->second.record->before = masked_form(event.subject, secrets_);
    }
    step_record& record = *open->second.record;
    histories_[event.subject.id] = open->second.history;
    if (event.kind != kind::skipped && !event.continues) open_.erase(open);
    if (record.result == step_result::routed) return;
    if (!event.reason.empty()) record.reason = secrets_.clean(event.reason);
    if (event.reason == "discarded" && !record.log.empty()) {  // `on_error: drop` has just logged the error
        record.reason = std::move(record.log.back());
        record.log.pop_back();
    }
    if (event.kind == kind::left || event.kind == kind::delivered) record.after = masked_form(event.subject, secrets_);
    switch (event.kind) {
        case kind::skipped: record.result = step_result::skipped; break;
        case kind::dropped: record.result = step_result::dropped; break;
        case kind::failed: record.result = event.continues ? step_result::failed_and_passed : step_result::failed; break;
        case kind::delivered: record.result = step_result::delivered; break;
        default:
            if (record.result != step_result::skipped && record.result != step_result::failed_and_passed)
                record.result = record.after == record.before ? step_result::unchanged : step_result::changed;
    }
}

void step_recorder::on_stop() noexcept {
    const std::lock_guard lock{mutex_};
    is_stopped_ = true;
}

void step_recorder::write(core::log_level level, std::string_view, std::string_view path, std::string_view text) noexcept {
    if (level < core::log_level::warning) return;
    std::string line = secrets_.clean(std::string{path}.append(path.empty() ? "" : ": ").append(text));
    const std::lock_guard lock{mutex_};
    std::vector<std::string>& warnings = report_.warnings;
    if (warnings.size() < max_recorded_warnings && std::ranges::count(warnings, line) == 0) warnings.push_back(std::move(line));
}

// A step that logs each message does so while it holds that message.
void step_recorder::write_uncollapsed(core::log_level level, std::string_view route, std::string_view path,
                                      std::string_view text) noexcept {
    std::unique_lock lock{mutex_};
    const auto last = latest_.find(path);
    if (last != latest_.end() && last->second.record->result == step_result::held && bytes_ <= max_recorded_bytes)
        return last->second.record->log.push_back(secrets_.clean(text));
    lock.unlock();
    write(level, route, path, text);
}

try_report step_recorder::finish(const observations& seen) {
    const std::lock_guard lock{mutex_};
    // A step that has created nothing since its last message may still be waiting, as a daily window does.
    bool is_waiting = std::ranges::any_of(latest_, [](const auto& last) { return last.second.record->result == step_result::held; });
    latest_.clear();
    try_report report = std::exchange(report_, {});
    for (message_history& history : report.messages) {
        const auto settled = seen.settled.find(history.number.front() - 1);
        if (history.number.size() == 1) history.outcome = settled == seen.settled.end() ? "unsettled" : settled->second;
        if (history.outcome == "unsettled") is_waiting = true;
    }
    std::ranges::sort(report.messages, {}, &message_history::number);
    if (bytes_ > max_recorded_bytes)
        report.warnings.emplace_back("later steps are not shown, because the report has reached 256 MiB; lower --limit");
    else if (is_waiting && seen.end.state == core::route_state::running)
        report.warnings.emplace_back("a step still holds messages after one simulated hour; a route test with \"until\" can run longer");
    std::erase(report.warnings, "failed: " + secrets_.clean(seen.end.cause));
    if (seen.end.state == core::route_state::failed || seen.end.state == core::route_state::paused)
        report.error = "the route has " + std::string{core::to_text(seen.end.state)} + ": " + secrets_.clean(seen.end.cause);
    return report;
}

}  // namespace mqb::host
