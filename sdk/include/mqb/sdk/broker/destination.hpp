// Destinations that a template computes per message, and a bounded cache for what a client keeps per destination.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/option.hpp>

#include <unordered_map>

namespace mqb::sdk::broker {

// A name from a message, shortened and quoted for an error text.
inline std::string quoted(std::string_view name) {
    constexpr std::size_t max_shown = 120;
    std::string text = "\"";
    append_as_utf8(name.substr(0, max_shown), text);
    return text + (name.size() > max_shown ? "…\"" : "\"");
}

// For the check() of a configuration: only an output has a message to fill a template, and only an input reads several names.
inline void check_name_field(std::string_view option, const name_field& field, std::uint32_t side) {
    if (side == MQB_SIDE_CONSUMER && field.has_tokens()) throw bad_config(option, ": templates are supported only on outputs");
    if (side == MQB_SIDE_PUBLISHER && field.list.size() > 1) throw bad_config(option, ": an output takes one name, not a list");
}

// The value of one option for each message. Threads: one.
class destination {
public:
    destination(host_ref host, std::string_view option, const name_field& field)
        : host_(host), option_(option), template_{field.number}, name_(std::string_view(field)) {}

    bool is_templated() const noexcept { return static_cast<bool>(template_); }

    // Valid until the next call. Throws rejected. The caller checks a templated name against the rules of its protocol.
    const std::string& of(message_view message) {
        if (!template_) return name_;
        if (constexpr std::size_t max_kept = 4096; name_.capacity() > max_kept) std::string().swap(name_);
        if (!host_.render(template_, message.raw(), name_)) {
            const std::string why = host_.why_not_rendered(template_, message.raw());
            throw rejected(option_, ": the message has no valid value for the template", why.empty() ? "" : ": ", why);
        }
        return name_;
    }
    // Rejects the message of the last call.
    [[noreturn]] void reject(std::string_view reason) const { throw rejected(option_, ": ", broker::quoted(name_), ' ', reason); }

private:
    host_ref host_;
    std::string option_;
    template_field template_;
    std::string name_;
};

// The option that sizes a destination_cache.
template <class Config>
constexpr auto max_destinations_option(std::uint32_t Config::*member) {
    return option("max_destinations", member)
        .by_default(1000)
        .at_least(1)
        .publisher_only()
        .doc("How many destinations a template may use within five minutes. A message for a further one is dead-lettered.");
}

// The limit also keeps bad data from creating topics or queues without bound. Threads: one.
template <class Handle>
class destination_cache {
public:
    explicit destination_cache(std::size_t capacity) : capacity_(capacity) {}

    Handle* find(const std::string& name) {
        const auto found = entries_.find(name);
        if (found == entries_.end()) return nullptr;
        found->second.used_at = clock::now();
        return &found->second.handle;
    }
    // Calls `open()` for a new name, unless the cache is full of active destinations: then it throws rejected.
    Handle& get(const std::string& name, const auto& open) {
        if (Handle* const known = find(name)) return *known;
        if (entries_.size() >= capacity_ && swept_.is_due(std::chrono::seconds(1)))
            std::erase_if(entries_, [oldest = clock::now() - idle_time](const auto& one) { return one.second.used_at < oldest; });
        if (entries_.size() >= capacity_)
            throw rejected(broker::quoted(name), " would exceed the limit of ", capacity_, " active destinations: raise max_destinations");
        return entries_.emplace(name, entry{open(), clock::now()}).first->second.handle;
    }
    void erase(const std::string& name) { entries_.erase(name); }
    void clear() noexcept { entries_.clear(); }

private:
    static constexpr std::chrono::minutes idle_time{5};
    struct entry {
        Handle handle;
        clock::time_point used_at;
    };

    std::size_t capacity_;
    std::unordered_map<std::string, entry> entries_;
    pace swept_;
};

}  // namespace mqb::sdk::broker
