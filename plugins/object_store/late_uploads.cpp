#include "late_uploads.hpp"

#include "files/written_positions.hpp"

namespace mqb::object_store {

void late_uploads::repeat_uncertain() {
    while (!uncertain_.empty()) {
        const upload& object = uncertain_.back();
        try {
            uploader_.store().put(object.key, object.content);
        } catch (const sdk::failure& error) {
            if (error.answer != sdk::status::rejected) throw;
        }
        uncertain_.pop_back();
    }
}

void late_uploads::watch(const std::string& key, std::size_t stem_size, std::int64_t created_ms) {
    constexpr std::size_t max_watched = 1000;
    if (watched_.size() == max_watched) return;
    const std::size_t first_position = key.find_first_of("0123456789", stem_size);
    const watched_object object{key, key.substr(0, key.find('-', first_position)), created_ms};
    watched_.emplace(broker::clock::now() + object.delay, object);
}

// One request at most, so that messages do not wait for long.
void late_uploads::check_due() {
    constexpr std::chrono::minutes max_delay{10};
    constexpr int delay_factor = 8;
    if (watched_.empty() || watched_.begin()->first > broker::clock::now()) return;
    const bool is_reported = report_overlap(watched_.begin()->second);
    auto entry = watched_.extract(watched_.begin());
    entry.mapped().delay *= delay_factor;
    if (is_reported || entry.mapped().delay > max_delay) return;
    entry.key() = broker::clock::now() + entry.mapped().delay;
    watched_.insert(std::move(entry));
}

void late_uploads::check_all() noexcept try {
    const auto deadline = broker::clock::now() + std::chrono::seconds(2);
    for (const auto& [due_at, object] : std::exchange(watched_, {}))
        if (broker::clock::now() < deadline) report_overlap(object);
} catch (const std::exception& error) { host_.warning("cannot look for late uploads of an earlier run: ", error.what()); }

bool late_uploads::report_overlap(const watched_object& object) {
    bucket& store = uploader_.store();
    const listing page = store.list(object.key_start, "", "");
    if (std::ranges::count(page.objects, object.key, &object_info::key) == 0) return false;
    for (const object_info& other : page.objects) {
        const std::string_view name = std::string_view(other.key).substr(object.key_start.size() - files::position_digits);
        const auto range = files::written_range::parse(name, other.modified_ms);
        if (other.key == object.key || !range || !range->holds(range->first, object.created_ms)) continue;
        host_.warning(store.url_of(object.key), " and ", store.url_of(other.key),
                      " begin with the same messages, because an upload of another run completed late; remove the duplicates");
        host_.count("objects_overlapping", 1);
        return true;
    }
    return false;
}

}  // namespace mqb::object_store
