#include "progress.hpp"

#include <mqb/base/fnv.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <sstream>

namespace mqb::object_store {

std::uint64_t progress::fingerprint(const object_info& object) noexcept {
    const std::uint64_t of_key = base::fnv1a(object.key);
    return base::fnv1a(object.version, base::fnv1a_step(of_key, 0));  // a zero byte separates them
}

progress progress::up_to(std::string key, std::int64_t now_ms) {
    progress position;
    position.keys_.start_key = key;
    position.keys_.last_key = std::move(key);
    position.horizon_ms_ = now_ms;
    position.known_objects_ = INT64_MAX;  // not known before the next survey, which must not report a gap
    return position;
}

bool progress::has_read(const object_info& object, const key_bounds& earlier_keys) const noexcept {
    if (undecodable_.contains(digest_of(object.key))) return false;
    return object.modified_ms > horizon_ms_ ? recent_.contains(fingerprint(object)) : earlier_keys.contains(object.key);
}

void progress::add(const object_info& object) {
    if (undecodable_.erase(digest_of(object.key)) == 0) ++known_objects_;
    keys_.add(object.key);
    if (object.modified_ms > horizon_ms_) recent_[fingerprint(object)] = object.modified_ms;
    if (fingerprint(object) == partial_.version) partial_ = {};
}

void progress::add_undecodable(const object_info& object) {
    const part settled = part_of(object);
    add(object);
    undecodable_[digest_of(object.key)] = settled;
}

object_marks::key_set progress::undecodable_keys() const {
    object_marks::key_set keys;
    for (const auto& [key, settled] : undecodable_) keys.insert(key);
    return keys;
}

const progress::part* progress::undecodable_part(const object_info& object) const noexcept {
    const auto found = undecodable_.find(digest_of(object.key));
    return found != undecodable_.end() && found->second.version == fingerprint(object) ? &found->second : nullptr;
}

progress::part progress::part_of(const object_info& object) const noexcept {
    const std::uint64_t version = fingerprint(object);
    if (version == partial_.version) return partial_;
    const part* const settled = undecodable_part(object);
    return settled != nullptr ? *settled : part{version};
}

bool progress::adopt(const survey& seen) {
    horizon_ms_ = std::max(horizon_ms_, seen.horizon_ms);
    std::erase_if(recent_, [&](const auto& one) { return one.second <= horizon_ms_; });
    bool has_changed = std::exchange(known_objects_, seen.objects) != seen.objects;
    for (const std::uint64_t key : seen.deleted) has_changed = marks_.erase(key) || has_changed;
    for (const std::uint64_t key : seen.unlisted_undecodable) has_changed = undecodable_.erase(key) > 0 || has_changed;
    return has_changed;
}

// The key is base64, because that of a local file need not be UTF-8.
std::string progress::serialize() const {
    std::string text = R"({"format":1,"last_key":")";
    sdk::append_base64(text, keys_.last_key);
    text += R"(","last_path":")";
    sdk::append_base64(text, keys_.last_path);
    text += R"(","start_key":")";
    sdk::append_base64(text, keys_.start_key);
    text += sdk::join(R"(","horizon_ms":)", horizon_ms_, R"(,"objects":)", known_objects_);
    text += sdk::join(R"(,"partial":")", partial_.version, ' ', partial_.records);
    if (partial_.position != partial_.records) text += sdk::join(' ', partial_.position);  // they are equal in the built-in formats
    text += R"(","recent":")";
    for (const auto& [hash, modified_ms] : recent_) text += sdk::join(hash, ' ', modified_ms, ' ');
    if (const std::string marks = marks_.text(); !marks.empty()) text += R"(","marks":")" + marks;
    if (!undecodable_.empty()) text += R"(","undecodable":")";
    for (const auto& [key, settled] : undecodable_)
        text += sdk::join(key, ' ', settled.version, ' ', settled.records, ' ', settled.position, ' ');
    return text + "\"}";
}

progress progress::parse(const std::string& saved) {
    const auto invalid = [] { return sdk::bad_config("it is not a position that this input has saved"); };
    progress out;
    sdk::json_value record;
    try {
        record = sdk::parse_json(saved, {.bytes = saved.size()});
    } catch (const sdk::json_error&) { throw invalid(); }
    const auto text = [&](std::string_view name) {
        const sdk::json_value* const found = record.find(name);
        if (found == nullptr) throw invalid();
        return found->text;
    };
    const auto horizon = broker::number_in<std::int64_t>(text("horizon_ms"));
    std::istringstream partial(text("partial")), recent(text("recent"));
    const auto key = [&](std::string_view name) {
        const std::string encoded = text(name);
        std::string decoded;
        if (!encoded.empty() && !broker::decode_base64(encoded, decoded)) throw invalid();
        return decoded;
    };
    const bool has_path = record.find("last_path") != nullptr;
    out.keys_ = {key(has_path ? "start_key" : "last_key"), key("last_key"), has_path ? key("last_path") : ""};
    if (text("format") != "1" || !horizon || !(partial >> out.partial_.version >> out.partial_.records)) throw invalid();
    if (!(partial >> out.partial_.position)) out.partial_.position = out.partial_.records;
    out.horizon_ms_ = *horizon;
    out.known_objects_ = broker::number_in<std::uint64_t>(text("objects")).value_or(0);
    std::uint64_t hash = 0;
    for (std::int64_t modified_ms = 0; recent >> hash >> modified_ms;) out.recent_[hash] = modified_ms;
    std::istringstream undecodable(record.find("undecodable") != nullptr ? text("undecodable") : "");
    for (part settled; undecodable >> hash >> settled.version >> settled.records >> settled.position;) out.undecodable_[hash] = settled;
    std::optional<object_marks> marks = object_marks::parse(record.find("marks") != nullptr ? text("marks") : "");
    if (!marks) throw invalid();
    out.marks_ = std::move(*marks);
    return out;
}

}  // namespace mqb::object_store
