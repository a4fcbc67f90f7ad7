#include "core/stateful/batch_stage.hpp"

#include "core/stateful/stage_change_notes.hpp"
#include "core/stateful/store_batch.hpp"
#include "core/steps/step_keys.hpp"
#include "core/table_marker.hpp"
#include "core/text/quotations.hpp"
#include "core/types_entry.hpp"

namespace mqb::core {

namespace {

// A source may give one id to several messages.
std::string identity_of(const message& m) {
    return std::string{m.id.begin(), m.id.end()} + std::to_string(std::hash<std::string_view>{}(m.payload.text()));
}

std::size_t metadata_hash(const message& m) { return std::hash<std::string_view>{}(m.metadata.text()); }

}  // namespace

bool stage_item::put(const payload_path& into, std::string_view json, expressions::json_document& reader) {
    const std::string_view now = change.payload ? *change.payload : given.payload.text();
    const std::string fault = why_unreadable(now, reader);
    const auto gap = fault.empty() ? into.gap_in(reader, now) : std::nullopt;
    if (!gap) return what = verdict::refused, why = fault.empty() ? into.why_no_gap() : fault, false;
    std::string next;
    into.fill(*gap, now, json, next);
    change.payload = std::move(next);
    return true;
}

message stage_item::changed() {
    message out = given;
    if (change.payload) out.payload = buffer_of(*change.payload);
    if (change.whole_metadata) out.metadata = change.whole_metadata->empty() ? buffer{} : buffer_of(*change.whole_metadata);
    std::vector<text_edit> edits;
    if (change.whole_metadata && has_stale_types(given, out)) edits.push_back({types_entry_key});
    for (const auto& [key, value] : change.metadata) edits.push_back(key == types_entry_key ? types_edit(value) : text_edit{key, value});
    if (edits.empty()) return out;
    metadata = edited(out.metadata, edits);
    if (!metadata.get().is_null()) out.metadata = metadata.get();
    return out;
}

batch_stage::batch_stage(std::string name, const instance_context& context)
    : clock_(context.clock), log_(context.log, std::move(name), context.route, context.path),
      max_result_bytes_(context.byte_budget ? context.buffer_budget() / (context.send_window + 2) : UINT64_MAX), keys_(context.keys),
      condition_(keys_ && keys_->condition ? std::make_shared<step_condition>(keys_) : nullptr), expected_(0, 4 * context.byte_budget),
      has_callers_((context.input_flags & promises::returns_failures) != 0), notes_(context.notes), path_(context.path),
      place_(path_ + '.' + log_.name()) {}

std::vector<stage_item> batch_stage::items_of(const message_list& all) {
    std::vector<stage_item> out(all.count);
    for (std::uint32_t i = 0; i < all.count; ++i) out[i].given = all.copy(i);
    return out;
}

errand batch_stage::apply(std::vector<stage_item>& all, const attachments& with, cancellation& by) {
    has_stopped_early_ = false;
    std::vector<stage_item*> open;
    for (stage_item& one : all) {
        if (one.what != verdict::untried && one.what != verdict::again) continue;
        if (is_table_marker(one.given)) {
            one.what = verdict::goes_on;
            one.change.metadata.emplace_back(reshaped_entry.key, reshaped_entry.value);
            continue;
        }
        std::optional<stage_change> known = take_expected(one.given);
        one.what = known ? verdict::goes_on : verdict::untried;
        one.why.clear();
        one.origin = failure_origin::message;
        if (known)
            one.change = std::move(*known);
        else if (admit(one))
            open.push_back(&one);
    }
    const status answer = co_await work(open, with, by);
    for (stage_item* one : open) {
        judge(*one);
        conclude(*one);
    }
    co_return answer;
}

void batch_stage::judge(stage_item& item) {
    if (item.what == verdict::goes_on || item.what == verdict::filtered) judge_.note_success(item.given.id);
    const failure_origin reported = std::exchange(item.origin, failure_origin::message);
    if (item.what != verdict::again || reported == failure_origin::message || has_callers_) return;
    const std::optional<std::chrono::nanoseconds> backoff =
        reported == failure_origin::outage ? judge_.note_outage(item.given.id) : judge_.judge_refusal(item.given.id);
    if (!backoff) {
        item.what = verdict::refused;
        return;
    }
    item.origin = failure_origin::outage;
    item.backoff_ns = static_cast<std::uint64_t>(backoff->count());
}

std::optional<stage_change> batch_stage::take_expected(const message& given) {
    if (notes_) return take_change_note(*notes_, place_, given);
    auto* const known = expected_.empty() ? nullptr : expected_.find(identity_of(given));
    // Copies of a message may differ in their metadata alone.
    if (!known || (known->value.whole_metadata && known->value.replaced_metadata != metadata_hash(given))) return std::nullopt;
    stage_change change = std::move(known->value);
    expected_.erase(*known);
    return change;
}

bool batch_stage::admit(stage_item& item) {
    if (!condition_) return true;
    switch (condition_->admit(item.given, item.why)) {
        case admission::enters: return true;
        case admission::bypasses: item.what = verdict::goes_on; break;
        case admission::discarded: item.what = verdict::discarded; break;
        case admission::passed:
        case admission::refused: item.what = verdict::refused; break;
    }
    conclude(item);
    return false;
}

void batch_stage::conclude(stage_item& item) {
    if (!item.why.empty()) item.why = mark_quotations(item.why, item.given.payload.text());
    if (keys_ && !item.why.empty()) item.why = keys_->placed(item.why);
    if (item.what == verdict::discarded && !std::exchange(has_told_, true))
        log_.warn(item.why + "; the message is discarded, and further cases are only counted");
    if (!item.why.empty()) item.why.insert(0, name() + ": ");
    if (!keys_ || (item.what != verdict::refused && item.what != verdict::again)) return;
    if (item.what == verdict::again && notes_ && notes_->is_asked_to_wait(item.given.id, path_)) return;  // it has attempts left
    const step_error_policy policy = keys_->policy_for(item.what == verdict::refused);
    if (policy == step_error_policy::fail) return;
    keys_->note_handled(item.given, item.why);
    const std::string error = std::move(item.why);
    item = {item.given, policy == step_error_policy::pass ? verdict::goes_on : verdict::discarded};
    if (policy == step_error_policy::pass) item.change.metadata = keys_->failure_entries(error);
}

void batch_stage::expect_again(const stage_item& one) {
    if (notes_) return put_change_note(*notes_, place_, one.given, one.change);
    auto& kept = expected_[identity_of(one.given)];
    kept.value = one.change;
    kept.value.replaced_metadata = metadata_hash(one.given);
    expected_.weigh(kept, (one.change.payload ? one.change.payload->size() : 0) + one.change.metadata.size() * 96 +
                              (one.change.whole_metadata ? one.change.whole_metadata->size() : 0));
    expected_.trim();
}

}  // namespace mqb::core
