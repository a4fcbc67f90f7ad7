#include "core/waiting/resume_notes.hpp"

#include "core/route.hpp"
#include "core/text/lenient_json.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <ranges>

namespace mqb::core {

namespace {

std::uint64_t bytes_of_note(const resume_note& note) {
    std::uint64_t bytes = 2 * sizeof note + note.place.size();
    for (const std::string& field : note.fields) bytes += sizeof(std::string) + field.size();
    return bytes;
}

template <class Generation>
auto notes_of(Generation& all, const resume_notes::message_id& id) {
    const auto [first, last] = all.equal_range(id);
    return std::ranges::subrange{first, last} | std::views::values;
}

boost::json::object note_to_json(const resume_note& note) {
    boost::json::object saved{{"place", note.place}, {"fields", boost::json::array(note.fields.begin(), note.fields.end())}};
    if (note.attempts == 0) return saved;
    saved["attempts"] = note.attempts;
    saved["first_at"] = note.first_at;
    saved["due_at"] = note.due_at;
    saved["may_have_arrived"] = note.may_have_arrived;
    return saved;
}

resume_note note_from_json(const boost::json::value& saved) {
    return {.place = lenient::text(saved, "place"),
            .fields = lenient::texts(saved, "fields"),
            .attempts = lenient::number(saved, "attempts"),
            .first_at = lenient::number(saved, "first_at"),
            .due_at = lenient::number(saved, "due_at"),
            .may_have_arrived = lenient::member(saved, "may_have_arrived") == true};
}

}  // namespace

resume_notes::resume_notes(const endpoint_definition& output, std::uint64_t max_bytes) : max_generation_bytes_(max_bytes / 2) {
    std::size_t count = 0;
    number_steps(output, count);
}

void resume_notes::number_steps(const endpoint_definition& endpoint, std::size_t& count) {
    for (const middleware_definition& step : endpoint.middlewares | std::views::reverse) {
        steps_.try_emplace(step.path, step_extent{++count});
        for (const nested_definition& inner : step.nested) number_steps(inner.endpoint, count);
    }
    for (const nested_definition& branch : endpoint.nested) number_steps(branch.endpoint, count);
    for (const middleware_definition& step : endpoint.middlewares) steps_.at(step.path).last_below = count;
}

void resume_notes::put(const message_id& id, resume_note note) {
    const std::scoped_lock lock{mutex_};
    if (recent_bytes_ >= max_generation_bytes_) {
        earlier_ = std::exchange(recent_, {});
        recent_bytes_ = 0;
    }
    recent_bytes_ += bytes_of_note(note);
    recent_.emplace(id, std::move(note));
    is_empty_ = false;
}

resume_note resume_notes::remove(generation& from, generation::iterator position) {
    resume_note note = std::move(from.extract(position).mapped());
    if (&from == &recent_) recent_bytes_ -= bytes_of_note(note);
    is_empty_ = recent_.empty() && earlier_.empty();
    return note;
}

std::vector<resume_note> resume_notes::remove_all(const message_id& id) {
    std::vector<resume_note> removed;
    if (is_empty()) return removed;
    const std::scoped_lock lock{mutex_};
    for (generation* const notes : {&earlier_, &recent_})
        for (auto [next, last] = notes->equal_range(id); next != last;) removed.push_back(remove(*notes, next++));
    return removed;
}

std::optional<resume_note> resume_notes::take(const message_id& id, std::string_view place, const filter& fits) {
    if (is_empty()) return std::nullopt;
    const std::scoped_lock lock{mutex_};
    for (generation* const notes : {&recent_, &earlier_})
        for (auto [next, last] = notes->equal_range(id); next != last; ++next)
            if (next->second.place == place && (!fits || fits(next->second))) return remove(*notes, next);
    return std::nullopt;
}

bool resume_notes::is_asked_to_wait(const message_id& id, std::string_view path) const {
    const auto own = is_empty() ? steps_.end() : steps_.find(path);
    if (own == steps_.end()) return false;
    const auto asks_from_below = [&](const resume_note& note) {
        const auto other = note.asks_to_wait ? steps_.find(note.place) : steps_.end();
        return other != steps_.end() && other->second.number > own->second.number && other->second.number <= own->second.last_below;
    };
    const std::scoped_lock lock{mutex_};
    return std::ranges::any_of(notes_of(recent_, id), asks_from_below) || std::ranges::any_of(notes_of(earlier_, id), asks_from_below);
}

void resume_notes::begin_send(const void* send, const message_list& messages) {
    const std::scoped_lock lock{mutex_};
    sends_[send] = {messages, {}};
}

void resume_notes::end_send(const void* send) {
    const std::scoped_lock lock{mutex_};
    sends_.erase(send);
}

bool resume_notes::is_being_sent(const message_id& id) {
    const std::scoped_lock lock{mutex_};
    for (open_send& send : sends_ | std::views::values) {
        if (send.sorted_ids.empty()) {
            for (std::uint32_t index = 0; index < send.messages.count; ++index) send.sorted_ids.push_back(send.messages[index].id);
            std::ranges::sort(send.sorted_ids);
        }
        if (std::ranges::binary_search(send.sorted_ids, id)) return true;
    }
    return false;
}

std::optional<resume_note> resume_notes::take_wait(const message_id& id) {
    std::optional<resume_note> first;
    if (is_empty()) return first;
    const std::scoped_lock lock{mutex_};
    for (generation* const notes : {&earlier_, &recent_})
        for (resume_note& note : notes_of(*notes, id)) {
            const bool is_request = std::exchange(note.asks_to_wait, false);
            if (is_request && (!first || note.due_at < first->due_at))
                first = resume_note{note.place, {}, note.attempts, note.first_at, note.due_at, note.may_have_arrived};
        }
    return first;
}

void resume_notes::forget(const message_id& id) { std::ignore = remove_all(id); }

std::string resume_notes::extract(const message_id& id, std::uint32_t deliveries) {
    boost::json::array notes;
    for (const resume_note& note : remove_all(id)) notes.emplace_back(note_to_json(note));
    if (notes.empty() && deliveries <= 1) return {};
    return boost::json::serialize(boost::json::object{{"deliveries", deliveries}, {"notes", std::move(notes)}});
}

std::uint32_t resume_notes::restore(const message_id& id, std::string_view saved, std::uint64_t waived_until) {
    if (saved.empty()) return 1;
    const boost::json::value all = lenient::parse(saved);
    for (const boost::json::value& item : lenient::items(all, "notes")) {
        resume_note note = note_from_json(item);
        if (note.due_at <= waived_until) note.due_at = 0;
        put(id, std::move(note));
    }
    return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(lenient::number(all, "deliveries"), 1, UINT32_MAX));
}

}  // namespace mqb::core
