// offset_map: where the records of one source partition are in the target partition, in bounded space.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::kafka::mirror {

// Invariants:
// - Runs ascend in both offsets and do not overlap. Of several copies of a record, the earliest known one counts.
// - The mirror writes in order, so every later record has a copy behind a run. Forgetting runs therefore only lowers a translation.
class offset_map {
public:
    // Consecutive source offsets that were written to consecutive target offsets.
    struct run {
        std::int64_t source = 0, target = 0, count = 1;
        [[nodiscard]] std::int64_t source_end() const noexcept { return source + count; }
        [[nodiscard]] std::int64_t target_end() const noexcept { return target + count; }
    };
    // The exact target offset is in this closed range. A consumer that starts at `low` misses no record.
    struct range {
        std::int64_t low = 0, high = 0;
    };

    // In the order of target offsets.
    void append(run next);
    void merge(const offset_map& other);
    [[nodiscard]] range translate(std::int64_t source_offset) const;
    // How many target offsets in [begin, end) precede the first run, or exceed what the source has between two runs.
    [[nodiscard]] std::int64_t count_unexplained(std::int64_t begin, std::int64_t end) const noexcept;
    // False if the map has records beyond these end offsets, as after a truncation.
    [[nodiscard]] bool fits(std::int64_t source_end, std::int64_t target_end) const noexcept;
    [[nodiscard]] std::size_t size() const noexcept { return runs_.size(); }
    [[nodiscard]] run last_run() const noexcept { return runs_.empty() ? run{0, 0, 0} : runs_.back(); }
    // A target that was truncated to this end lacks no record below the result.
    [[nodiscard]] std::int64_t source_end_at(std::int64_t target_end) const;

    // "SOURCE_GAP,TARGET_GAP,COUNT," for each run. Omits runs to stay within max_bytes, which is at least 120.
    [[nodiscard]] std::string encode(std::size_t max_bytes) const;
    static std::optional<offset_map> decode(std::string_view text);

    static constexpr std::size_t max_runs = 1024;

private:
    void thin(std::int64_t resolution);
    [[nodiscard]] std::string encode_all() const;

    std::vector<run> runs_;
};

}  // namespace mqb::kafka::mirror
