#include "host/config/step_lists.hpp"

#include "host/config/near_match.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <ranges>
#include <string>
#include <unordered_map>
#include <utility>

namespace mqb::config {

namespace {

constexpr std::size_t max_joined_steps = 1'000;
constexpr std::uint64_t max_inserted_values = 2'000'000;

struct named_steps {
    position at;  // of its name
    node_ptr written;
    bool is_used = false;
};

node_ptr with_measures(node value) {
    value.weight = 1;
    value.depth = 1;
    const auto add = [&](const node& part) {
        value.weight += part.weight;
        value.depth = std::max(value.depth, part.depth + 1);
    };
    for (const node_ptr& item : value.items) add(*item);
    for (const entry& member : value.entries) add(*member.value);
    return std::make_shared<const node>(std::move(value));
}

bool is_list_of_steps(const node& value) {
    const auto is_step = [](const node_ptr& item) { return item->what == shape::map || is_list_of_steps(*item); };
    return value.what == shape::list && std::ranges::all_of(value.items, is_step);
}

// Each value is visited once, however many aliases, rows or references share it.
class step_inserter {
public:
    explicit step_inserter(findings& to) : to_(to) {}

    void define(const entry& section) {
        if (section.value->what == shape::null) return;
        if (section.value->what != shape::map) return to_.error(section.at, section.key, "must be a map of names to lists of steps");
        for (const entry& list : section.value->entries) {
            const std::string path = joined(section.key, list.key);
            if (list.value->what != shape::list)
                to_.error(list.at, path, R"(must be a list; start each step with "- ")", finding_code::wrong_shape);
            const auto [first, is_new] = lists_.emplace(list.key, named_steps{list.at, list.value});
            if (!is_new) to_.error(list.at, path, "a list with this name is already defined at " + to_.place_text(first->second.at));
        }
    }

    node_ptr in_value(const node_ptr& value, const std::string& path) {
        if (value->items.empty() && value->entries.empty()) return value;
        if (const auto known = values_.find(value); known != values_.end()) return reused(value, known->second, path);
        node made = *value;
        for (std::size_t i = 0; i < made.items.size(); ++i) made.items[i] = in_value(made.items[i], std::format("{}[{}]", path, i));
        for (entry& member : made.entries) {
            const bool is_steps = member.key == "steps" && member.value->what == shape::list;
            const std::string inner = joined(path, member.key);
            member.value = is_steps ? in_steps(member.value, inner) : in_value(member.value, inner);
        }
        const bool is_same =
            made.items == value->items && std::ranges::equal(made.entries, value->entries, {}, &entry::value, &entry::value);
        if (is_same) return values_[value] = value;
        return values_[value] = with_measures(std::move(made));
    }

    void warn_of_unused() {
        for (const auto& [name, list] : lists_)
            if (!list.is_used) to_.warning(list.at, joined(step_lists_key, name), "no route refers to it", finding_code::unused_endpoint);
    }

private:
    // The result has no steps after an error about its size, so the lists that use it cause no further ones.
    node_ptr in_steps(const node_ptr& list, const std::string& path) {
        if (const auto known = steps_.find(list); known != steps_.end()) return reused(list, known->second, path);
        node made = *list;
        made.items.clear();
        for (std::size_t i = 0; i < list->items.size(); ++i) {
            const node_ptr& item = list->items[i];
            const std::string item_path = std::format("{}[{}]", path, i);
            // Without any list, the planner reports the step, unless it is a plugin's own data.
            if (!lists_.empty() && item->find("ref") != nullptr)
                made.items.append_range(referred_steps(*item, item_path));
            else if (!is_list_of_steps(*item))
                made.items.push_back(in_value(item, item_path));
            else if (const node_ptr inner = in_steps(item, item_path); inner->what == shape::list)
                made.items.push_back(inner);
        }
        const bool is_same = made.items == list->items;
        if (is_same && flattened_steps(*list) == list->items) return steps_[list] = list;
        node_ptr result = is_same ? list : with_measures(made);
        if (result->weight > most_values || result->depth > deepest || flattened_steps(*result).size() > max_joined_steps) {
            to_.error(list->at, path,
                      std::format("has more than {} steps, {} values or {} levels with the lists that it uses", max_joined_steps,
                                  most_values, deepest));
            made.items.clear();
            result = with_measures(std::move(made));
        }
        return steps_[list] = result;
    }

    std::vector<node_ptr> referred_steps(const node& step, const std::string& path) {
        const node& name = *step.find("ref")->value;
        const std::string name_path = joined(path, "ref");
        const auto list = lists_.find(name.text);
        if (list == lists_.end()) {
            const auto known = lists_ | std::views::keys | std::ranges::to<std::vector<std::string>>();
            to_.error(name.at, name_path,
                      name.what == shape::scalar
                          ? std::format(R"(there is no "{}" under "step_lists"{})", name.text, did_you_mean(name.text, known))
                          : R"(takes the name of one list under "step_lists")");
            return {};
        }
        list->second.is_used = true;
        for (const entry& member : step.entries)
            if (member.key != "ref")
                to_.error(member.at, joined(path, member.key), R"(cannot stand beside "ref"; set it on the steps of the list)");
        if (!may_open(name, name_path)) return {};
        open_.push_back(name.text);
        const bool is_first_use = !steps_.contains(list->second.written);
        const node_ptr steps = in_steps(list->second.written, joined(step_lists_key, name.text));
        open_.pop_back();
        const bool is_counted = !is_first_use && steps != list->second.written;
        return is_counted || has_room_for(*steps, name.at, name_path) ? steps->items : std::vector<node_ptr>{};
    }

    bool may_open(const node& name, const std::string& path) {
        if (const auto first = std::ranges::find(open_, name.text); first != open_.end()) {
            std::string chain;
            for (const std::string& outer : std::ranges::subrange{first, open_.end()}) chain += std::format(R"("{}" refers to )", outer);
            to_.error(name.at, path, std::format(R"(circular reference: {}"{}" again)", chain, name.text));
            return false;
        }
        if (open_.size() == deepest) to_.error(name.at, path, std::format("lists of steps are nested more than {} levels deep", deepest));
        return open_.size() < deepest;
    }

    // Whoever reads the result later visits each use, so each one counts.
    node_ptr reused(const node_ptr& written, const node_ptr& result, const std::string& path) {
        if (result == written || has_room_for(*result, written->at, path)) return result;
        return std::make_shared<const node>();
    }

    bool has_room_for(const node& value, position at, const std::string& path) {
        if (inserted_ > max_inserted_values) return false;
        inserted_ += value.weight;
        if (inserted_ <= max_inserted_values) return true;
        to_.error(at, path, std::format("the named lists of steps add more than {} values to the routes", max_inserted_values));
        return false;
    }

    findings& to_;
    std::map<std::string, named_steps> lists_;
    std::vector<std::string> open_;                  // the names that are being inserted, from the outermost
    std::unordered_map<node_ptr, node_ptr> values_;  // results, by the value as it is written
    std::unordered_map<node_ptr, node_ptr> steps_;   // the same for lists of steps
    std::uint64_t inserted_ = 0;
};

}  // namespace

void substitute_step_lists(const std::vector<node_ptr*>& roots, findings& to) {
    step_inserter inserter{to};
    for (node_ptr* const root : roots) {
        const entry* const section = (*root)->find(step_lists_key);
        if (section == nullptr) continue;
        inserter.define(*section);
        auto rest = std::make_shared<node>(**root);
        std::erase_if(rest->entries, [](const entry& member) { return member.key == step_lists_key; });
        *root = std::move(rest);
    }
    for (node_ptr* const root : roots) *root = inserter.in_value(*root, "");
    inserter.warn_of_unused();
}

std::vector<node_ptr> flattened_steps(const node& list) {
    std::vector<node_ptr> steps;
    for (const node_ptr& item : list.items) {
        if (is_list_of_steps(*item))
            steps.append_range(flattened_steps(*item));
        else
            steps.push_back(item);
    }
    return steps;
}

}  // namespace mqb::config
