#include "core/stateful/lookup_stage.hpp"

#include "core/stateful/enriched_types.hpp"
#include "core/stateful/store_batch.hpp"

#include <algorithm>
#include <deque>

namespace mqb::core {

namespace {

std::string with_key_prefix(const buffer& metadata, const std::string& prefix) {
    std::deque<std::string> keys;
    const auto prefixed = [&](std::string_view key) -> std::string_view {
        if (key.starts_with("mqb.src.") || prefix.size() + key.size() > UINT16_MAX) return {};
        return keys.emplace_back(prefix).append(key);
    };
    return std::string{rekeyed(metadata, prefixed).get().text()};
}

}  // namespace

struct lookup_stage::asking : errand_call<send_call> {
    const lookup_entry* entry = nullptr;
    std::vector<question*> questions;
    std::vector<message> sent;
    std::vector<outcome> came;
};

errand lookup_stage::work(std::span<stage_item* const> given, const attachments& with, cancellation& by) {
    std::vector<stage_item*> items;
    std::ranges::copy_if(given, std::back_inserter(items), [this](stage_item* one) { return has_room(*one); });
    std::vector<inquiry> inquiries(rules_.entries.size());
    for (std::size_t e = 0; e < inquiries.size(); ++e) {
        inquiries[e].by.is_requested = by.is_requested;
        prepare(inquiries[e], rules_.entries[e], items);
    }
    std::uint64_t bytes = 0;
    for (std::size_t begin = 0; begin < items.size() && !has_stopped_early_;) {
        const std::size_t end = std::min(items.size(), begin + window());
        std::vector<errand> under_way;
        for (std::size_t e = 0; e < inquiries.size(); ++e) under_way.push_back(ask(inquiries[e], end, rules_.entries[e], with));
        by.ends_wait = [&inquiries] {
            for (inquiry& one : inquiries) one.by.request();
        };
        for (errand& one : under_way) co_await one;
        by.ends_wait = nullptr;
        largest_result_ = 1;
        for (; begin < end; ++begin) {
            enrich(*items[begin], begin, inquiries);
            const std::size_t size = items[begin]->change.payload ? items[begin]->change.payload->size() : 0;
            const std::uint64_t added = size - std::min<std::size_t>(size, items[begin]->given.payload.size);
            largest_result_ = std::max(largest_result_, added);
            bytes += added;
        }
        has_stopped_early_ = bytes >= max_result_bytes_ && end < items.size();
    }
    document_.shrink();
    if (const auto* warning = renderer_.take_warning()) log_.warn(warning->text);
    co_return status::ok;
}

// How many messages are looked up before the size of their results is checked. It starts small, since no size is known yet.
std::size_t lookup_stage::window() const noexcept {
    constexpr std::uint64_t first_window = 16, max_window = 1 << 20;
    return largest_result_ == 0 ? first_window : std::clamp<std::uint64_t>(max_result_bytes_ / largest_result_, 1, max_window);
}

// Nobody is asked about a message that cannot take the answer.
bool lookup_stage::has_room(stage_item& item) {
    if (rules_.entries.front().into.is_whole()) return true;
    const std::string_view payload = item.given.payload.text();
    const std::string fault = why_unreadable(payload, document_);
    for (const lookup_entry& entry : rules_.entries)
        if (!fault.empty() || !entry.into.gap_in(document_, payload))
            return item.what = verdict::refused, item.why = fault.empty() ? entry.into.why_no_gap() : fault, false;
    return true;
}

lookup_stage::question lookup_stage::question_about(const message& m, const lookup_entry& entry) {
    std::vector<std::string> texts;
    texts.reserve(entry.metadata.size() + 1);
    bool fits = true;
    std::string evaluation_error;
    const auto rendered = [&](const templates::text_template& from) -> std::string_view {
        const templates::rendering text = renderer_.append(texts.emplace_back(), from, m);
        fits &= text.what != templates::rendered::too_long;
        if (fits && text.has_failed()) evaluation_error = templates::why_not(from, text);
        return texts.back();
    };
    // What says where the message was going, and who waits for it, is not for the one who is asked.
    std::vector<text_edit> edits{{"http_path"}, {"http_method"}, {"http_query"}, {"reply_to"}};
    if (entry.keyed_parts.omits_record_key) edits.push_back({"key"});
    for (const auto& [key, from] : entry.metadata) edits.push_back({key, rendered(from)});
    const counted_block metadata = edited(entry.payload ? buffer{} : m.metadata, edits);
    question out{
        owned_message{message{m.id, m.lane, 0, 0, entry.payload ? buffer_of(rendered(*entry.payload)) : m.payload, metadata.get()}}};
    if (!fits || (metadata.get().is_null() && !entry.metadata.empty())) out.what = verdict::refused, out.why = "the request is too large";
    if (!evaluation_error.empty()) {
        out.what = verdict::refused;
        out.why = std::move(evaluation_error);
    }
    if (entry.cache_ns == 0 || out.what == verdict::refused) return out;
    out.key = entry.where;
    for (const std::string& text : texts) append_key_text(out.key, text);
    if (!keys_.append(out.key, entry.keyed_parts, out.asked.get())) out.key.clear();
    shorten_key(out.key);
    return out;
}

void lookup_stage::prepare(inquiry& all, const lookup_entry& entry, std::span<stage_item* const> items) {
    const std::uint64_t now = clock_.now_steady();
    std::unordered_map<std::string, std::size_t> seen;
    for (const stage_item* item : items) {
        question one = question_about(item->given, entry);
        const std::size_t next = all.questions.size();
        if (all.of_item.emplace_back(one.key.empty() ? next : seen.try_emplace(one.key, next).first->second) != next) {
            has_reused_response_ = true;
            continue;
        }
        if (const auto* known = cache_.find(one.key); known && known->value.until_ns > now) {
            one.what = verdict::goes_on;
            one.answer = known->value.answer;
            one.answer_metadata = known->value.metadata;
            has_reused_response_ = true;
        } else if (!one.key.empty()) {
            note_cache_miss(entry, one.asked.get());
        }
        all.questions.push_back(std::move(one));
    }
}

// A cache whose keys contain what differs in every message has no effect, and nothing else would show why.
void lookup_stage::note_cache_miss(const lookup_entry& entry, const message& request) {
    constexpr std::uint64_t misses_before_warning = 1000;
    if (has_reused_response_ || entry.payload || ++cache_misses_ != misses_before_warning) return;
    std::string parts = entry.keyed_parts.has_payload ? "the whole payload" : "";
    const std::vector<std::string> names = keyed_metadata(entry.keyed_parts, request);
    if (!names.empty()) parts += parts.empty() ? "the metadata " : " and the metadata ";
    for (const std::string& name : names) parts.append(&name == names.data() ? "" : ", ").append(name);
    if (parts.empty()) return;
    log_.warn("cache_ttl: no two of the first " + std::to_string(misses_before_warning) + " requests were alike, and each includes " +
              parts + "; if the endpoint needs less, send only that (docs/components/steps.md#caching)");
}

// Asks the open questions of the first `items` messages.
errand lookup_stage::ask(inquiry& all, std::size_t items, const lookup_entry& entry, const attachments& with) {
    const std::size_t end = std::ranges::max(std::span{all.of_item}.first(items)) + 1;
    for (std::size_t first = 0; !all.by.is_requested;) {
        while (first < end && all.questions[first].what != verdict::untried) ++first;
        asking now;
        now.entry = &entry;
        for (std::size_t next = first; next < end && now.sent.size() < entry.at_once; ++next)
            if (question& one = all.questions[next]; one.what == verdict::untried)
                now.questions.push_back(&one), now.sent.push_back(one.asked.get());
        if (now.sent.empty()) break;
        now.came.resize(now.sent.size());
        now.messages = std::span<const message>{now.sent};
        now.outcomes = std::span<outcome>{now.came};
        now.answer = [](send_call& c, std::uint32_t k, const message& response) {
            const auto& asked = static_cast<asking&>(c);
            if (k >= asked.questions.size()) return;
            question& one = *asked.questions[k];
            const std::string_view code = text_of(response.metadata, "http_status_code");
            one.answer = code == "404" ? "" : response.payload.text();
            one.is_error_response = code.starts_with('4') || code.starts_with('5');
            if (!asked.entry->response_prefix.empty())
                one.answer_metadata = with_key_prefix(response.metadata, asked.entry->response_prefix);
        };
        with.count("lookup.asked", now.sent.size());
        const status answer = co_await now.started(entry.from->to->send(now)).ended(*entry.from->to, all.by);
        if (answer == status::bad_config && with.events) with.events->on_bad_config(entry.from->placed(now.texts.best(whole_call)));
        take_outcomes(now, all.by.is_requested, entry);
    }
    co_return status::ok;
}

void lookup_stage::take_outcomes(const asking& of, bool is_cancelled, const lookup_entry& entry) {
    const std::uint64_t until = later(clock_.now_steady(), entry.cache_ns);
    bool is_behind_failure = false;  // what an endpoint holds back for its order is asked once more
    for (std::uint32_t k = 0; k < of.came.size(); ++k) {
        question& one = *of.questions[k];
        const send_result became = of.came[k].sent();
        if (became == send_result::done && one.answer) {
            one.what = verdict::goes_on;
            if (one.key.empty() || one.is_error_response || one.answer->empty() || *one.answer == "null") continue;
            auto& kept = cache_[one.key];
            kept.value = {*one.answer, one.answer_metadata, until};
            cache_.weigh(kept, kept.value.answer.capacity() + kept.value.metadata.size());
        } else if (!is_cancelled && !(is_behind_failure && became == send_result::unsent)) {
            is_behind_failure |= became != send_result::unsent;
            one.what = became == send_result::done || became == send_result::refused ? verdict::refused : verdict::again;
            if (became == send_result::unsent) one.origin = failure_origin::outage;
            one.why = entry.from->placed(of.texts.best(k).empty() ? "returned no response" : of.texts.best(k));
        }
    }
    cache_.trim();
}

// False if the result would exceed the bounds of a metadata block. Earlier entries with a prefix are removed, so none passes for a response's.
bool lookup_stage::keep_metadata(stage_item& item, std::size_t number, const std::vector<inquiry>& inquiries) const {
    if (std::ranges::all_of(rules_.entries, [](const lookup_entry& entry) { return entry.response_prefix.empty(); })) return true;
    const auto unless_prefixed = [this](std::string_view key) {
        const auto owns = [key](const lookup_entry& entry) {
            return !entry.response_prefix.empty() && key.starts_with(entry.response_prefix);
        };
        return std::ranges::any_of(rules_.entries, owns) ? std::string_view{} : key;
    };
    std::string block{rekeyed(item.given.metadata, unless_prefixed).get().text()};
    for (const inquiry& all : inquiries) block += all.questions[all.of_item[number]].answer_metadata;
    if (!block.empty() && edited(buffer_of(block), {}).get().is_null()) return false;
    item.change.whole_metadata = std::move(block);
    return true;
}

void lookup_stage::enrich(stage_item& item, std::size_t number, const std::vector<inquiry>& inquiries) {
    item.what = verdict::goes_on;
    for (const inquiry& all : inquiries) {
        const question& one = all.questions[all.of_item[number]];
        if (one.what == verdict::goes_on || item.what == verdict::refused) continue;
        item.what = one.what;
        item.why = one.why;
        item.origin = one.origin;
    }
    if (item.what != verdict::goes_on) return;
    if (!keep_metadata(item, number, inquiries)) {
        item.what = verdict::refused;
        item.why = "the metadata of the response does not fit beside that of the message; remove response_metadata_prefix";
        return;
    }
    bool has_all = true;
    for (std::size_t e = 0; e < inquiries.size(); ++e) {
        const payload_path& into = rules_.entries[e].into;
        const std::string& answer = *inquiries[e].questions[inquiries[e].of_item[number]].answer;
        std::string json = answer.empty() ? "null" : as_json(buffer_of(answer), document_);
        has_all &= json != "null";
        if (!into.is_whole()) item.change.metadata.emplace_back("lookup." + into.text() + ".found", json == "null" ? "false" : "true");
        if (into.is_whole())
            item.change.payload = std::move(json);
        else if (!item.put(into, json, document_))
            return;
    }
    rewrite_enriched_types(item, rules_.entries, types_);
    item.change.metadata.emplace_back("lookup.found", has_all ? "true" : "false");
}

}  // namespace mqb::core
