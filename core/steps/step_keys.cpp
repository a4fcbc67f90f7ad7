#include "core/steps/step_keys.hpp"

#include "core/points/point.hpp"
#include "core/steps/step_place.hpp"
#include "core/table_marker.hpp"
#include "core/text/quotations.hpp"
#include "core/text/readable.hpp"
#include "core/tombstone.hpp"

namespace mqb::core {

step_keys::step_keys(const middleware_definition& step, const instance_context& context)
    : error_prefix(step.type + ": "), place(step_place_text(step)), on_error(step.on_error), observed(context.observed), log_(context.log),
      route_(context.route), path_(context.path), name_(step.name.empty() ? step.path : step.name) {}

std::string step_keys::placed(std::string_view error) const {
    std::string text{error};
    if (!names_step(text)) text += place;
    return text;
}

void step_keys::note_handled(const message& subject, std::string_view error) const {
    const bool passes = on_error == step_error_policy::pass;
    if (passes && observed) observed->note_passed_failure(subject, error);
    const auto marked = [&] { return placed(mark_quotations(error, subject.payload.text())); };
    if (!passes && log_.lowest() <= log_level::debug) log_.write_uncollapsed(log_level::debug, route_, path_, marked());
    if (has_logged_.exchange(true)) return;
    const char* const effect = passes ? "; the message continues unchanged" : "; the message is discarded";
    warn(marked() + effect + ", and further cases are only counted");
}

std::vector<std::pair<std::string, std::string>> step_keys::failure_entries(std::string_view error) const {
    constexpr std::size_t max_error_bytes = 1024;
    const std::string shown = log_.without_secrets(show_quotations(error));
    return {{"mqb.failed_step", name_}, {"mqb.step_error", readable(shown.substr(0, max_error_bytes))}};
}

counted_block step_keys::mark_failed(message& subject, std::string_view error) const {
    const auto entries = failure_entries(error);
    std::vector<text_edit> edits;
    edits.reserve(entries.size());
    for (const auto& [key, value] : entries) edits.push_back({key, value});
    counted_block metadata = edited(subject.metadata, edits);
    if (!metadata.get().is_null()) subject.metadata = metadata.get();
    return metadata;
}

void step_keys::warn(std::string_view text) const { log_.write(log_level::warning, route_, path_, text); }

admission step_condition::admit(const message& subject, std::string& error) {
    if (!keys_->condition) return admission::enters;
    const bool is_marker = is_table_marker(subject);
    if (is_marker && !keys_->tests_markers) return admission::enters;
    if (is_marker && keys_->condition->needs_payload()) return admission::bypasses;
    const auto holds = evaluator_.holds(*keys_->condition, subject);
    if (const expressions::mistake* const warning = evaluator_.take_warning()) keys_->warn("when: " + warning->text);
    if (holds && *holds) return admission::enters;
    if (holds || is_marker || is_tombstone(subject.payload, subject.metadata)) {
        if (keys_->observed) keys_->observed->note_skipped(subject);
        return admission::bypasses;
    }
    error = "when: " + holds.error().full_text();
    if (keys_->on_error == step_error_policy::pass) return admission::passed;
    return keys_->on_error == step_error_policy::drop ? admission::discarded : admission::refused;
}

}  // namespace mqb::core
