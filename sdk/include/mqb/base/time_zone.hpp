// Time zones from the system's TZif files (RFC 9636), slim or fat. GCC 12 has none, and the date library ignores a file's final rule.
#pragma once

#include <mqb/base/zone_rule.hpp>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <mutex>
#include <vector>

namespace mqb::base {

struct local_offset {
    int offset = 0;           // for a repeated or skipped time, the offset before the change
    bool is_skipped = false;  // no clock of the zone shows this time
};

class time_zone {
public:
    // Empty if the file is malformed, is of version 1, or counts leap seconds.
    static std::optional<time_zone> parse(std::string_view name, std::string_view file) {
        const std::optional<block> legacy = take_block(file, 4);
        const std::optional<block> data = legacy ? take_block(file, 8) : std::nullopt;
        time_zone zone;
        zone.name_ = name;
        if (!data || !zone.read_types(*data) || !zone.read_changes(*data) || !zone.read_rule(file)) return std::nullopt;
        return zone;
    }

    const std::string& name() const noexcept { return name_; }

    // Times are seconds since 1970, within a billion years of it.
    zone_period period_at(std::int64_t time) const noexcept {
        const auto next = std::ranges::upper_bound(changes_, time, {}, &change::time);
        const change last = next == changes_.begin() ? change{-zone_period::unbounded, 0} : *(next - 1);
        if (next == changes_.end() && rule_) {
            zone_period period = rule_->period_at(time);
            period.begin = std::max(period.begin, last.time);
            return period;
        }
        const detail::zone_type& type = types_[last.type];
        return {last.time, next == changes_.end() ? zone_period::unbounded : next->time, type.offset, type.abbreviation};
    }

    local_offset offset_of_local(std::int64_t local_time) const noexcept {
        zone_period period = period_at(local_time - max_offset);
        while (local_time - period.offset >= period.end) {
            const zone_period next = period_at(period.end);
            if (local_time - next.offset < next.begin) return {period.offset, true};
            period = next;
        }
        return {period.offset, false};
    }

private:
    static constexpr int max_offset = 26 * 3600;

    struct change {
        std::int64_t time;
        std::size_t type;
    };

    struct block {
        std::string_view times;
        std::string_view type_indexes;
        std::string_view types;
        std::string_view abbreviations;
    };

    static std::uint64_t big_endian(std::string_view bytes) noexcept {
        std::uint64_t value = 0;
        for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
        return value;
    }

    static std::optional<block> take_block(std::string_view& file, std::size_t time_size) {
        constexpr std::size_t header_size = 44;
        if (file.size() < header_size || !file.starts_with("TZif")) return std::nullopt;
        bool is_complete = true;
        const auto take = [&](std::size_t size) {
            const std::string_view part = file.substr(0, size);
            file.remove_prefix(part.size());
            is_complete = is_complete && part.size() == size;
            return part;
        };
        const std::string_view header = take(header_size);
        const auto count = [header](std::size_t index) { return big_endian(header.substr(20 + 4 * index, 4)); };
        const std::size_t indicators = count(0) + count(1);
        const std::size_t leap_seconds = count(2);
        const block data{take(count(3) * time_size), take(count(3)), take(count(4) * 6), take(count(5))};
        take(indicators);
        if (!is_complete || leap_seconds != 0) return std::nullopt;
        return data;
    }

    bool read_types(const block& data) {
        for (std::string_view rest = data.types; !rest.empty(); rest.remove_prefix(6)) {
            const auto offset = static_cast<std::int32_t>(big_endian(rest.substr(0, 4)));
            const std::size_t start = static_cast<unsigned char>(rest[5]);
            const std::size_t end = data.abbreviations.find('\0', start);
            if (end == std::string_view::npos || offset < -max_offset || offset > max_offset || types_.size() == 256) return false;
            types_.push_back({offset, std::string(data.abbreviations.substr(start, end - start))});
        }
        return !types_.empty();
    }

    bool read_changes(const block& data) {
        for (std::size_t i = 0; i < data.type_indexes.size(); ++i) {
            const auto time = static_cast<std::int64_t>(big_endian(data.times.substr(8 * i, 8)));
            const std::size_t type = static_cast<unsigned char>(data.type_indexes[i]);
            if (type >= types_.size() || (i != 0 && time <= changes_.back().time)) return false;
            changes_.push_back({std::clamp(time, -zone_period::unbounded, zone_period::unbounded), type});
        }
        return true;
    }

    bool read_rule(std::string_view footer) {
        const std::size_t end = footer.find('\n', 1);
        if (!footer.starts_with('\n') || end == std::string_view::npos) return false;
        if (end == 1) return true;
        rule_ = detail::zone_rule_parser{footer.substr(1, end - 1)}.parse();
        return rule_.has_value();
    }

    std::string name_;
    std::vector<change> changes_;
    std::vector<detail::zone_type> types_;
    std::optional<detail::zone_rule> rule_;
};

namespace detail {

// A name can come from a message. It must stay inside the directory, and a file must not have endlessly many: "posix" can link to ".".
inline bool is_zone_name(std::string_view name) noexcept {
    const bool has_dot_or_null = name.find_first_of(std::string_view{".\0", 2}) != std::string_view::npos;
    return !has_dot_or_null && !name.starts_with('/') && name.find("//") == std::string_view::npos && !name.starts_with("posix");
}

// Empty if it cannot be read.
inline std::string zone_file(std::string_view name) {
    const char* const directory = std::getenv("TZDIR");
    std::string path = directory != nullptr && *directory != '\0' ? directory : "/usr/share/zoneinfo";
    path.append("/").append(name);
    std::FILE* const file = std::fopen(path.c_str(), "rbe");
    if (file == nullptr) return {};
    std::string content(std::size_t{1} << 16, '\0');
    content.resize(std::fread(content.data(), 1, content.size(), file));
    (void)std::fclose(file);
    return content;
}

}  // namespace detail

// Reads a zone once, from TZDIR or /usr/share/zoneinfo. Null if there is none of this name. Any thread.
inline const time_zone* find_time_zone(std::string_view name) {
    static std::mutex mutex;
    static std::map<std::string, time_zone, std::less<>> zones;
    const std::scoped_lock lock{mutex};
    if (const auto known = zones.find(name); known != zones.end()) return &known->second;
    if (!detail::is_zone_name(name)) return nullptr;
    std::optional<time_zone> zone = time_zone::parse(name, detail::zone_file(name));
    return zone ? &zones.emplace(name, std::move(*zone)).first->second : nullptr;
}

}  // namespace mqb::base
