#include "progress.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <sstream>

namespace mqb::object_store {

std::uint64_t progress::fingerprint(const object_info& object) noexcept {
    std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
    for (const std::string_view part : {std::string_view(object.key), std::string_view("\0", 1), std::string_view(object.version)})
        for (const std::uint8_t byte : sdk::bytes_of(part)) hash = (hash ^ byte) * 0x100000001b3;
    return hash;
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
    return object.modified_ms > horizon_ms_ ? recent_.contains(fingerprint(object)) : earlier_keys.contains(object.key);
}

void progress::add(const object_info& object) {
    ++known_objects_;
    keys_.add(object.key);
    if (object.modified_ms > horizon_ms_) recent_[fingerprint(object)] = object.modified_ms;
    if (fingerprint(object) == partial_) partial_ = partial_records_ = partial_position_ = 0;
}

bool progress::adopt(const survey& seen) {
    horizon_ms_ = std::max(horizon_ms_, seen.horizon_ms);
    std::erase_if(recent_, [&](const auto& one) { return one.second <= horizon_ms_; });
    bool has_changed = std::exchange(known_objects_, seen.objects) != seen.objects;
    for (const std::uint64_t key : seen.deleted) has_changed = marks_.erase(key) || has_changed;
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
    text +=
        sdk::join(R"(","horizon_ms":)", horizon_ms_, R"(,"objects":)", known_objects_, R"(,"partial":")", partial_, ' ', partial_records_);
    if (partial_position_ != partial_records_) text += sdk::join(' ', partial_position_);  // they are equal in the built-in formats
    text += R"(","recent":")";
    for (const auto& [hash, modified_ms] : recent_) text += sdk::join(hash, ' ', modified_ms, ' ');
    if (const std::string marks = marks_.text(); !marks.empty()) text += R"(","marks":")" + marks;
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
    if (text("format") != "1" || !horizon || !(partial >> out.partial_ >> out.partial_records_)) throw invalid();
    if (!(partial >> out.partial_position_)) out.partial_position_ = out.partial_records_;
    out.horizon_ms_ = *horizon;
    out.known_objects_ = broker::number_in<std::uint64_t>(text("objects")).value_or(0);
    std::uint64_t hash = 0;
    for (std::int64_t modified_ms = 0; recent >> hash >> modified_ms;) out.recent_[hash] = modified_ms;
    std::optional<object_marks> marks = object_marks::parse(record.find("marks") != nullptr ? text("marks") : "");
    if (!marks) throw invalid();
    out.marks_ = std::move(*marks);
    return out;
}

}  // namespace mqb::object_store
