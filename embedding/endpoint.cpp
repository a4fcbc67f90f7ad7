#include "embedding/endpoint.hpp"

#include "embedding/detail/json_text.hpp"

namespace mqb::embedding {

namespace {

std::string list_entry(std::string_view key, const std::vector<middleware>& items) {
    if (items.empty()) return {};
    std::string list = "[";
    for (const middleware& item : items) append_item(list, '{' + item.entry() + '}');
    return ", " + in_quotes(key) + ": " + list + ']';
}

}  // namespace

std::string typed_options::value() const {
    if (!items_.empty()) {
        std::string out = options_.empty() ? "[" : opened(options_, ']');
        for (const std::string& item : items_) append_item(out, item);
        return out + ']';
    }
    if (entries_.empty()) return options_.empty() ? "null" : options_;
    return entries_.json(options_);
}

std::string typed_options::entry() const { return in_quotes(type_) + ": " + value(); }

void typed_options::add_faults(const std::string& path, std::vector<std::string>& to) const {
    const std::string place = path + '.' + type_;
    if (type_.empty()) to.push_back(path + ": the type is empty");
    if (const std::string why = fault_in_json(options_); !why.empty()) return to.push_back(place + ": the options are not JSON: " + why);
    if (!options_.empty() && !items_.empty() && !is_list(options_)) to.push_back(place + ": add() needs options that are a JSON array");
    if (!options_.empty() && !entries_.empty() && !is_map(options_)) to.push_back(place + ": set() needs options that are a JSON object");
    if (!items_.empty() && !entries_.empty()) to.push_back(place + ": add() and set() cannot be used on the same options");
}

void typed_options::set_value(const std::string& key, std::string value) { entries_.set_json(key, std::move(value)); }
void typed_options::add_value(std::string value) { items_.push_back(std::move(value)); }

middleware& middleware::set(const std::string& key, const endpoint& inner) { return set_value(key, inner.json()), *this; }

endpoint& endpoint::set(const std::string& key, const endpoint& inner) { return set_value(key, inner.json()), *this; }
endpoint& endpoint::add(const endpoint& inner) { return add_value(inner.json()), *this; }

endpoint& endpoint::step(middleware next) {
    steps_.push_back(std::move(next));
    return *this;
}

std::string endpoint::json() const { return '{' + entry() + list_entry("steps", steps_) + '}'; }

void endpoint::add_faults(const std::string& path, std::vector<std::string>& to) const {
    typed_options::add_faults(path, to);
    for (std::size_t i = 0; i < steps_.size(); ++i) steps_[i].add_faults(path + ".steps[" + std::to_string(i) + ']', to);
}

}  // namespace mqb::embedding
