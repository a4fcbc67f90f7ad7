#include "core/stateful/join_consumer.hpp"

#include "core/expressions/json_text.hpp"
#include "core/middlewares/types/type_rewriter.hpp"
#include "core/stateful/payload_path.hpp"
#include "core/stateful/store_batch.hpp"
#include "core/templates/text_forms.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <set>

namespace mqb::core {

namespace {

constexpr std::uint64_t bytes_of_a_group = 512;

std::optional<std::string> label_of(const message& m, std::string_view key) {
    constexpr int type_bytes = 1;
    const metadata_entry found = last_entry(m.metadata, key);
    if (found.type <= 0) return {};
    std::string out;
    if (found.type == type_bytes && (base::append_as_utf8(found.value, out), out == found.value)) return out;
    out.clear();
    templates::append_metadata(out, found);
    return out;
}

std::string missing_label(std::string_view option, const std::string& key) {
    return "weak_join: the message lacks the metadata \"" + key + "\", which " + std::string{option} +
           " names; to use a field of the payload, set the key in a metadata step before this one";
}

}  // namespace

join_consumer::join_consumer(consumer& inner, const instance_context& context, join_rules how)
    : holding_consumer(inner, context, "weak_join", {}), rules_(std::move(how)), source_(context.inner),
      most_bytes_(context.byte_budget ? context.byte_budget : UINT64_MAX), max_deliveries_(context.max_deliveries) {}

errand join_consumer::fill(receive_call& c) {
    constexpr std::uint64_t usual_turn_ns = 20'000'000, longest_poll_ns = 1'000'000'000;
    const std::uint64_t now = clock_.now_steady();
    unread_ns_ += now - std::min(now, expected_back_ns_);
    const status answer = co_await read_until_ready(c);
    expected_back_ns_ = clock_.now_steady() + std::min(c.batch ? usual_turn_ns : longest_poll_ns, rules_.timeout_ns / 2);
    co_return answer;
}

errand join_consumer::read_until_ready(receive_call& c) {
    bool is_paused = false;  // a step below then cancels every receive at once
    for (status answer = status::cancelled;;) {
        const bool is_at_end = answer == status::end && !(links_ && (links_->more_will_come() || links_->settling() != 0));
        end_groups(is_at_end || (stops_ && would_lose()));
        if (auto batch = take_ready(c)) co_return give(c, std::move(batch));
        if (answer == status::end && has_messages()) co_return status::ok;
        if (answer != status::cancelled || reading_.is_requested || stops_ || is_paused) co_return answer;
        taken_ptr from;
        answer = co_await read_until_due(c, from);
        is_paused = !from && links_ && links_->reads == chain_links::reading::paused;
        if (from) gather(from), answer = status::cancelled;
    }
}

std::uint64_t join_consumer::next_due() const noexcept {
    return std::min(open_.empty() ? UINT64_MAX : open_.front().due_ns + unread_ns_, ready_.empty() ? UINT64_MAX : ready_.begin()->first);
}

// cancelled: by the caller, or something is due.
errand join_consumer::read_until_due(receive_call& c, taken_ptr& into) {
    if (bytes_ >= most_bytes_) {
        co_await due_.until(next_due(), &reading_);
        co_return status::cancelled;
    }
    errand reading = take(c, into);
    bool is_reading = !reading.has_ended();
    errand watching = interrupt_when_due(is_reading);
    const status answer = co_await reading;
    is_reading = false;
    due_.ring();
    co_await watching;
    co_return answer;
}

errand join_consumer::interrupt_when_due(const bool& is_reading) {
    while (is_reading && next_due() > clock_.now_steady()) co_await due_.until(next_due());
    if (is_reading) reading_.interrupt();
    co_return status::ok;
}

void join_consumer::gather(const taken_ptr& from) {
    settlements below;
    const std::uint64_t due = group_time() + rules_.timeout_ns;
    for (std::uint32_t i = 0; i < from->messages.count; ++i) {
        message m = from->messages.copy(i);
        std::optional<std::string> key = label_of(m, rules_.group_by);
        if (!key) {
            below.add(from, i, disposition::reject, missing_label("group_by", rules_.group_by));
            continue;
        }
        auto at = by_key_.find(*key);
        member one{{from, i}, {}, {}};
        if (!rules_.branch_by.empty()) {
            const auto branch = label_of(m, rules_.branch_by);
            if (!branch) {
                below.add(from, i, disposition::reject, missing_label("branch_by", rules_.branch_by));
                continue;
            }
            if (at != by_key_.end() && std::ranges::count(at->second->members, *branch, &member::branch)) {
                below.add(from, i, disposition::ack, "discarded");
                with_.count("messages_lost", 1);
                continue;
            }
            one.branch = *branch;
        }
        if (rules_.acks_early) {
            m.payload.owner = m.metadata.owner = nullptr;  // copied: it would keep all that came with it
            one.copy = owned_message{m};
            one.source = {};
            below.add(from, i, disposition::ack);
        }
        if (at == by_key_.end()) {
            open_.push_back({std::move(*key), due});
            at = by_key_.emplace(open_.back().key, std::prev(open_.end())).first;
            bytes_ += bytes_of_a_group;
        }
        bytes_ += one.bytes(), ++members_;
        at->second->members.push_back(std::move(one));
        if (is_complete(*at->second)) end_group(at->second, below);
    }
    pass_on(std::move(below));
}

bool join_consumer::is_complete(const group& one) const {
    if (rules_.required.empty()) return one.members.size() >= rules_.expected;
    return std::ranges::all_of(rules_.required,
                               [&](const std::string& name) { return std::ranges::count(one.members, name, &member::branch); });
}

void join_consumer::end_groups(bool all) {
    const std::uint64_t now = group_time();
    const bool is_full = bytes_ >= most_bytes_ || (!rules_.acks_early && members_ == source_.max_unsettled_messages);
    settlements below;
    std::size_t ended = 0;
    for (; !open_.empty() && (all || open_.front().due_ns <= now); ++ended) end_group(open_.begin(), below);
    if (ended == 0) return;
    with_.count("weak_join.incomplete", ended);
    if (is_full && !all && !std::exchange(has_warned_, true))
        log_.warn(
            "groups are timing out while no more messages can be read: raise max_in_flight_bytes or the source's limit on unacknowledged "
            "messages");
    pass_on(std::move(below));
}

void join_consumer::end_group(std::list<group>::iterator at, settlements& into) {
    by_key_.erase(at->key);
    group one = std::move(*at);
    open_.erase(at);
    if (is_complete(one) || (!rules_.discards && !one.members.empty())) return void(ready_.emplace(0, std::move(one)));
    for (const member& m : one.members)
        if (m.source.in) into.add(m.source.in, m.source.index, disposition::ack, "discarded");
    forget(one);
}

// Valid until the next call. The members' types are put into an object, whose keys have the notation's escape.
std::string_view join_consumer::joined_types(const group& one) {
    if (std::ranges::all_of(one.members, [](const member& m) { return types_in(m.get().metadata).empty(); })) return {};
    const bool by_branch = !rules_.branch_by.empty();
    if (!types_)
        types_ = std::make_shared<type_rewriter>([by_branch](shapes::shape members) {
            members.rest = shapes::others::none;
            return shapes::thinned(by_branch ? std::move(members) : shapes::list_of(shapes::any_child_of(members)));
        });
    std::string combined;
    std::set<std::string_view> seen;
    for (const member& m : one.members) {
        const std::string_view notation = types_in(m.get().metadata);
        if (!seen.insert(by_branch ? std::string_view{m.branch} : notation).second) continue;
        combined += combined.empty() ? '{' : ',';
        expressions::append_json(combined, std::string(1, '\\').append(by_branch ? m.branch : std::to_string(seen.size())));
        combined.append(1, ':').append(notation.empty() ? R"("unknown")" : notation);
    }
    combined += '}';
    const std::string& joined = types_->result_for(combined);
    const bool is_unreadable = joined == combined;
    return is_unreadable ? std::string_view{} : std::string_view{joined};
}

void join_consumer::join(group& one) {
    const message& first = one.members.front().get();
    message made{{}, first.lane, first.delivery_count, 0, {}, first.metadata};
    const bool by_branch = !rules_.branch_by.empty();
    if (by_branch) std::ranges::sort(one.members, {}, &member::branch);
    std::string payload = by_branch ? "{" : "[", branches;
    for (const member& m : one.members) {
        if (payload.size() > 1) payload += ',', branches += ',';
        if (by_branch) expressions::append_json(payload, m.branch), payload += ':', branches += m.branch;
        payload += as_json(m.get().payload, reader_);
    }
    payload += by_branch ? '}' : ']';
    std::vector<text_edit> marks{types_edit(joined_types(one))};
    if (by_branch) marks.insert(marks.end(), {{"join_branches", branches}, {"join_complete", is_complete(one) ? "true" : "false"}});
    const counted_block metadata = edited(made.metadata, marks);
    if (!metadata.get().is_null()) made.metadata = metadata.get();
    made.payload = buffer_of(payload);
    ids_.write(made.id);
    one.joined = owned_message{made};
}

// At a stop there is no other receive: all go at once.
std::unique_ptr<join_consumer::joined_batch> join_consumer::take_ready(const receive_call& c) {
    const std::uint64_t now = stops_ && would_lose() ? UINT64_MAX : clock_.now_steady();
    if (ready_.empty() || ready_.begin()->first > now) return nullptr;
    ids_.start(clock_.now_wall());
    auto out = std::make_unique<joined_batch>();
    while (!ready_.empty() && ready_.begin()->first <= now && (stops_ || out->groups.size() < c.max_messages)) {
        group& one = out->groups.emplace_back(std::move(ready_.extract(ready_.begin()).mapped()));
        if (one.joined.get().payload.is_null()) join(one);
        out->messages.push_back(one.joined.get());
    }
    return out;
}

void join_consumer::settled(given_batch& of, std::span<const settle_entry> entries) {
    settlements below;
    for (settle_entry e : entries) {
        group& one = static_cast<joined_batch&>(of).groups[e.index];
        if (e.what == disposition::nack && !std::string_view{e.reason}.starts_with(put_off) && ++one.failures == max_deliveries_)
            e.what = disposition::reject;
        if (e.what == disposition::nack) {
            const std::uint64_t pause = std::max(e.delay_ns, std::uint64_t{50'000'000} << std::min(one.failures, 6u));
            ready_.emplace(later(clock_.now_steady(), pause),
                           group{one.key, 0, std::move(one.members), owned_message{one.joined.get()}, one.failures});
            continue;
        }
        for (const member& m : one.members)
            if (m.source.in) below.add(m.source.in, m.source.index, e);
        if (e.what != disposition::reply_more)
            forget(one, e.what == disposition::reject ? "it failed permanently and no dlq accepted it" : "");
    }
    pass_on(std::move(below));
    due_.ring();
}

void join_consumer::forget(const group& one, std::string_view lost_because) {
    bytes_ -= bytes_of_a_group;
    for (const member& m : one.members) bytes_ -= m.bytes(), --members_;
    if (!rules_.acks_early || lost_because.empty()) return;
    with_.count("weak_join.lost", one.members.size());
    with_.count("messages_lost", one.members.size());
    log_.warn("with \"ack: on_receive\" a group is lost: " + std::string{lost_because});
}

void join_consumer::freed(given_batch& of) {
    for (std::size_t i = 0; i < of.messages.size(); ++i)
        if (!of.is_settled[i]) forget(static_cast<joined_batch&>(of).groups[i], "the route is stopping");
}

void join_consumer::give_back() {
    by_key_.clear();
    for (const group& one : std::exchange(open_, {})) forget(one, "the route is stopping");
    for (const auto& one : std::exchange(ready_, {})) forget(one.second, "the route is stopping");
}

// Whoever gets the lanes next gets these members, with those that they wait for.
void join_consumer::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t) {
    settlements below;
    for (auto at = open_.begin(); at != open_.end();) {
        const auto one = at++;
        std::erase_if(one->members, [&](const member& m) {
            if (!m.source.in || std::ranges::count(lanes, m.get().lane) == 0) return false;
            below.add(m.source.in, m.source.index, disposition::nack, put_off);
            bytes_ -= m.bytes(), --members_;
            return true;
        });
        if (one->members.empty()) end_group(one, below);
    }
    pass_on(std::move(below));
    due_.ring();
}

}  // namespace mqb::core
