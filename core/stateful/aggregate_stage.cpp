#include "core/stateful/aggregate_stage.hpp"

#include "core/expressions/date_format.hpp"
#include "core/expressions/dates.hpp"
#include "core/stateful/enriched_types.hpp"
#include "core/stateful/store_batch.hpp"

#include <algorithm>
#include <cmath>

namespace mqb::core {

namespace {

constexpr const char* no_room =
    "the states have reached max_keys or max_bytes; raise them, set a store, or set on_full: evict to lose the least recently used";

// 10^11 is the year 5138 in seconds, and 1973 in ms.
std::optional<double> event_time_ms(const expressions::value& v) {
    if (const auto number = number_in(v)) return std::abs(*number) < 1e11 ? *number * 1000 : *number;
    const auto date = v.is_text() ? expressions::read_date(v.view(), nullptr) : std::nullopt;
    return date ? std::optional{static_cast<double>(*date)} : std::nullopt;
}

std::string time_fault_of(const expressions::value& v) { return v.is_text() ? expressions::date_fault_note(v.view()) : ""; }

}  // namespace

errand aggregate_stage::work(std::span<stage_item* const> items, const attachments& with, cancellation& by) {
    shares_.resize(items.size() * rules_.entries.size());
    const auto now_ms = static_cast<double>(clock_.now_wall() / 1'000'000);
    for (std::size_t i = 0; i < items.size(); ++i) read(items[i]->given, shares_of(i), now_ms);
    status answer = status::ok;
    cancellation never;  // once a part of the batch is written, to give up would count that part twice
    pauses_.reset();
    for (int round = 0; !open_.empty() && answer == status::ok; ++round) {
        if (round > 0) with.count("aggregate.conflicts", open_.size());
        if (round > 1) co_await pause_.after(pauses_.next());
        cancellation& now_by = round == 0 ? by : never;
        if (with.store) answer = co_await load(*with.store, now_by);
        if (answer != status::ok) break;
        std::uint64_t bytes = 0;
        for (std::size_t i = 0; i < items.size(); ++i) {
            fold(items[i]->given, shares_of(i));
            for (const share& one : shares_of(i)) bytes += one.result.size();
            if (round == 0 && bytes > max_result_bytes_ && i + 1 < items.size()) items = items.first(i + 1), has_stopped_early_ = true;
        }
        answer = co_await save(with.store.get());
    }
    for (keyed_state* one : open_) states_.erase(*one);
    open_.clear();
    for (std::size_t i = 0; i < items.size() && answer == status::ok; ++i) write(*items[i], shares_of(i));
    for (keyed_state* one : unused_) states_.erase(*one);
    unused_.clear();
    if (has_stopped_early_) shares_.clear();
    document_.shrink();
    if (const auto* warning = renderer_.take_warning()) log_.warn(warning->text);
    if (const auto* warning = evaluator_.take_warning()) log_.warn(warning->text);
    if (const std::size_t gone = rules_.evicts ? states_.trim() : 0; gone != 0 && !with.store) {
        with.count("aggregate.forgotten", gone);
        if (!std::exchange(has_warned_, true))
            log_.warn("the least recently used states are being evicted and lost: raise max_keys or max_bytes, or set a store");
    }
    co_return answer;
}

void aggregate_stage::read(const message& m, std::span<share> to, double now_ms) {
    const std::string fault = why_unreadable(m.payload.text(), document_);
    for (std::size_t e = 0; e < to.size(); ++e) {
        to[e].state = nullptr;
        to[e].is_late = false;
        if (std::string why = fault.empty() ? read(m, rules_.entries[e], to[e], now_ms) : fault; !why.empty())
            to[e].result = std::move(why);
    }
}

// Empty, or why the entry cannot take the message.
std::string aggregate_stage::read(const message& m, const aggregate_entry& entry, share& to, double now_ms) {
    const auto gap = entry.into.gap_in(document_, m.payload.text());
    if (!gap) return entry.into.why_no_gap();
    to.gap = *gap;
    if (!entry.expression) {
        to.inputs.resize(entry.fields.size());
        if (std::string why = entry.fields.read_inputs(document_, to.inputs); !why.empty()) return why;
        const auto time = rules_.time ? event_time_ms(rules_.time->in(document_)) : entry.fields.fades() ? now_ms : std::nan("");
        if (!time)
            return "the field \"" + rules_.time->text() + "\" is missing or is not a timestamp" + time_fault_of(rules_.time->in(document_));
        to.time_ms = *time;
    }
    key_.assign(entry.into.text()) += ':';
    if (const auto made = renderer_.append(key_, *entry.key, m); !made.is_whole())
        return "the message has no key: " + templates::why_not(*entry.key, made);
    shorten_key(key_);
    if (!rules_.evicts && !states_.has_room_for_key() && !states_.find(key_)) return no_room;
    keyed_state& found = states_[key_];
    if (found.value.of && found.value.of != &entry)
        return "the key collides with a key of the entry \"" + found.value.of->into.text() + '"';
    found.value.of = &entry;
    if (!std::exchange(found.value.is_open, true)) open_.push_back(&found);
    to.state = &found;
    return {};
}

errand aggregate_stage::load(store& from, cancellation& by) {
    store_batch values;
    std::vector<key_state*> wanted;
    for (keyed_state* one : open_)
        if (!one->value.is_loaded) values.get(one->key), wanted.push_back(&one->value);
    const status answer = co_await values.apply(from, by);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        wanted[i]->json = values.value(i);
        wanted[i]->numbers.clear();
        wanted[i]->version = values.version(i);
        wanted[i]->exists = values.is_ok(i);
    }
    co_return answer;
}

// A message that fails changes no state.
void aggregate_stage::fold(const message& m, std::span<share> shares) {
    const auto is_open = [](const share& one) { return one.state && one.state->value.is_open; };
    for (std::size_t e = 0; e < shares.size(); ++e) {
        const aggregate_entry& entry = rules_.entries[e];
        if (is_open(shares[e]) &&
            !(entry.expression ? fold_expression(m, entry, shares[e], next_[e]) : fold_fields(m, entry, shares[e], next_[e])))
            shares[e].state = nullptr;
    }
    if (rules_.is_read_only || (rules_.at_failure != verdict::goes_on && !std::ranges::all_of(shares, &share::state))) return;
    for (std::size_t e = 0; e < shares.size(); ++e) {
        if (!is_open(shares[e])) continue;
        key_state& now = shares[e].state->value;
        rules_.entries[e].expression ? void(now.json = next_[e].json) : std::swap(now.numbers, next_[e].numbers);
        now.is_changed = now.exists = true;
    }
}

bool aggregate_stage::fold_fields(const message& m, const aggregate_entry& entry, share& one, key_state& next) {
    key_state& now = one.state->value;
    if (now.numbers.empty() && !entry.fields.read_state(now.json, document_, now.numbers))
        return now.numbers.clear(), one.result = "the stored state for this key is not in the format that \"fields\" uses", false;
    next.numbers = now.numbers;
    one.is_late = one.time_ms < next.numbers.time_ms();
    // A clock that was set back makes no message late.
    if (one.is_late && (!rules_.time || text_of(m.metadata, "mqb.aggregate.overwrite") == "true"))
        one.is_late = false, next.numbers.time_ms() = one.time_ms;
    entry.fields.advance(next.numbers, one.time_ms);
    if (entry.emits_previous) now.exists ? entry.fields.write_result(next.numbers, one.result) : void(one.result = "null");
    if (!entry.fields.update(next.numbers, one.inputs, one.time_ms)) return one.result = "a result would overflow the numeric range", false;
    if (!entry.emits_previous) entry.fields.write_result(next.numbers, one.result);
    return true;
}

bool aggregate_stage::fold_expression(const message& m, const aggregate_entry& entry, share& one, key_state& next) {
    const std::string& before = one.state->value.json;
    auto made = evaluator_.json(*entry.expression, m, before);
    if (made) {
        if (made->size() > largest_stored_value) return one.result = "the state for this key would be larger than 1 MiB", false;
        if (!rules_.evicts && !states_.has_room_for_bytes() && made->size() > before.capacity()) return one.result = no_room, false;
        next.json = *made;
        const std::string_view shown = entry.emits_previous ? before : next.json;
        made = entry.output && !shown.empty() ? evaluator_.json(*entry.output, m, shown) : shown.empty() ? "null" : shown;
    }
    one.result = made ? *made : made.error().full_text();
    return made.has_value();
}

// What another writer has changed meanwhile stays open.
errand aggregate_stage::save(store* to) {
    store_batch changes;
    for (keyed_state* one : open_) {
        key_state& now = one->value;
        if (!to || !now.is_changed) continue;
        if (!now.of->expression) now.of->fields.write_state(now.numbers, now.json);
        changes.replace(one->key, now.version, now.json);
    }
    status answer = status::ok;
    if (to) answer = co_await changes.apply(*to);
    if (to && answer == status::ok && rules_.is_only_writer) answer = co_await changes.find_lost_puts(*to);
    std::size_t i = 0;
    for (keyed_state* one : open_) {
        key_state& now = one->value;
        const bool was_changed = std::exchange(now.is_changed, false);
        now.is_open = to && was_changed && !changes.is_ok(i);
        now.is_loaded = !now.is_open;
        if (to && was_changed) now.version = changes.version(i++);
        if (!was_changed && (to || !now.exists)) unused_.push_back(one);
        states_.weigh(*one, now.json.capacity() + now.numbers.bytes());
    }
    std::erase_if(open_, [](const keyed_state* one) { return !one->value.is_open; });
    co_return answer;
}

void aggregate_stage::write(stage_item& item, std::span<const share> shares) {
    std::string skipped, late;
    item.what = verdict::goes_on;
    for (std::size_t e = 0; e < shares.size() && item.what == verdict::goes_on; ++e) {
        const payload_path& into = rules_.entries[e].into;
        const share& one = shares[e];
        if (!one.state) {
            item.what = rules_.at_failure;
            item.why = into.text() + ": " + one.result;
            skipped += ',' + into.text();
        } else if (item.change.payload) {
            item.put(into, one.result, document_);
        } else {
            into.fill(one.gap, item.given.payload.text(), one.result, item.change.payload.emplace());
        }
        if (one.state && one.is_late) late += ',' + into.text();
    }
    if (item.what == verdict::goes_on) rewrite_enriched_types(item, rules_.entries, types_);
    if (!skipped.empty()) item.change.metadata.emplace_back("mqb.aggregate.skipped", skipped.substr(1));
    if (!late.empty()) item.change.metadata.emplace_back("mqb.aggregate.late", late.substr(1));
}

}  // namespace mqb::core
