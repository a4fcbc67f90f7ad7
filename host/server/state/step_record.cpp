#include "host/server/state/step_record.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <optional>
#include <stdexcept>

namespace mqb::host {

namespace {

bool is_same_kind(const step_holding& one, const step_holding& other) { return one.type == other.type && one.store == other.store; }
bool is_same_place(const step_holding& one, const step_holding& other) { return one.store == other.store && one.place == other.place; }

// Pairs the current holdings with the recorded ones of the same steps.
class step_comparison {
public:
    step_comparison(const std::vector<step_holding>& recorded, const std::vector<step_holding>& current, const state_test& has_state)
        : current_(current), recorded_(recorded), has_state_(has_state), predecessors_(current.size()) {
        pair_where([](const step_holding& old, const step_holding& now) { return !now.name.empty() && old.name == now.name; });
        pair_where([](const step_holding& old, const step_holding& now) { return old.options == now.options && old.place == now.place; });
        pair_where([](const step_holding& old, const step_holding& now) { return old.options == now.options && !old.is_removed; });
    }

    [[nodiscard]] std::optional<step_conflict> conflict_of(std::size_t index) const {
        using enum step_conflict::kind;
        const step_holding& now = current_[index];
        const step_holding* const own = predecessors_[index];
        if (own != nullptr && own->place == now.place) return std::nullopt;
        if (now.is_chosen && !now.store.empty()) return std::nullopt;
        if (own != nullptr && has_state_(*own)) return step_conflict{abandons, index, own->place};

        const auto owner = std::ranges::find_if(recorded_, [&](const step_holding& old) { return is_same_place(old, now); });
        if (owner == recorded_.end()) return own == nullptr ? renamed_and_edited(index) : std::nullopt;
        const bool is_wanted = now.is_chosen && is_same_kind(*owner, now) && !is_paired(*owner);
        if (is_wanted || !has_state_(*owner)) return std::nullopt;
        if (own != nullptr || !is_unaccounted(*owner, now)) return step_conflict{takes_over, index, now.place};
        if (unaccounted_count(now) == new_count(now)) return std::nullopt;
        return step_conflict{ambiguous, index, now.place};
    }

private:
    void pair_where(bool (*is_same_step)(const step_holding& old, const step_holding& now)) {
        for (std::size_t i = 0; i < current_.size(); ++i)
            for (const step_holding& old : recorded_)
                if (predecessors_[i] == nullptr && is_same_kind(old, current_[i]) && !is_paired(old) && is_same_step(old, current_[i]))
                    predecessors_[i] = &old;
    }

    [[nodiscard]] bool is_paired(const step_holding& old) const { return std::ranges::contains(predecessors_, &old); }

    // Whether `old` was in the last run, and might have become `now` by an edit.
    [[nodiscard]] bool is_unaccounted(const step_holding& old, const step_holding& now) const {
        return is_same_kind(old, now) && !old.is_removed && !is_paired(old);
    }

    [[nodiscard]] std::size_t unaccounted_count(const step_holding& now) const {
        return static_cast<std::size_t>(
            std::ranges::count_if(recorded_, [&](const step_holding& old) { return is_unaccounted(old, now); }));
    }

    [[nodiscard]] std::size_t new_count(const step_holding& now) const {
        std::size_t count = 0;
        for (std::size_t i = 0; i < current_.size(); ++i) count += predecessors_[i] == nullptr && is_same_kind(current_[i], now) ? 1 : 0;
        return count;
    }

    // A new step beside one of its type that has vanished with its state.
    [[nodiscard]] std::optional<step_conflict> renamed_and_edited(std::size_t index) const {
        for (const step_holding& old : recorded_) {
            const bool is_used = std::ranges::any_of(current_, [&](const step_holding& other) { return is_same_place(old, other); });
            if (is_unaccounted(old, current_[index]) && !is_used && has_state_(old))
                return step_conflict{step_conflict::kind::abandons, index, old.place};
        }
        return std::nullopt;
    }

    const std::vector<step_holding>& current_;
    const std::vector<step_holding>& recorded_;
    const state_test& has_state_;
    std::vector<const step_holding*> predecessors_;  // for each current holding; null if it has none
};

}  // namespace

step_record parse_step_record(const std::string& text) try {
    step_record record;
    if (text.empty()) return record;
    const boost::json::value root = boost::json::parse(text);
    for (const auto& route : root.at("routes").as_object())
        for (const boost::json::value& entry : route.value().as_array()) {
            const auto member = [&](std::string_view key) { return std::string{entry.at(key).as_string()}; };
            record[std::string{route.key()}].push_back({member("type"), member("store"), member("place"), member("name"), member("options"),
                                                        entry.at("chosen").as_bool(), entry.at("removed").as_bool()});
        }
    return record;
} catch (const std::exception&) { throw std::runtime_error(std::string{step_record_note} + " is damaged"); }

std::string step_record_text(const step_record& record) {
    if (record.empty()) return {};
    boost::json::object routes;
    for (const auto& [route, holdings] : record) {
        boost::json::array& entries = routes[route].emplace_array();
        for (const step_holding& one : holdings)
            entries.push_back(boost::json::object{{"type", one.type},
                                                  {"store", one.store},
                                                  {"place", one.place},
                                                  {"name", one.name},
                                                  {"options", one.options},
                                                  {"chosen", one.is_chosen},
                                                  {"removed", one.is_removed}});
    }
    return boost::json::serialize(boost::json::object{{"routes", std::move(routes)}}) + '\n';
}

std::vector<step_conflict> find_step_conflicts(const std::vector<step_holding>& recorded, const std::vector<step_holding>& current,
                                               const state_test& has_state) {
    const step_comparison comparison{recorded, current, has_state};
    std::vector<step_conflict> conflicts;
    for (std::size_t i = 0; i < current.size(); ++i)
        if (const auto conflict = comparison.conflict_of(i)) conflicts.push_back(*conflict);
    return conflicts;
}

std::vector<step_holding> updated_holdings(const std::vector<step_holding>& recorded, std::vector<step_holding> current,
                                           const state_test& has_state) {
    for (const step_holding& old : recorded) {
        const bool is_used = std::ranges::any_of(current, [&](const step_holding& now) { return is_same_place(old, now); });
        if (!is_used && has_state(old)) current.emplace_back(old).is_removed = true;
    }
    return current;
}

}  // namespace mqb::host
