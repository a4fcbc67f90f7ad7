// Keeps the marks of a route's outputs beside the input's files, for hosts that lack the state directory.
#pragma once

#include "config.hpp"
#include "small_file.hpp"

#include <mqb/sdk/carried_marks.hpp>

#include <filesystem>
#include <fstream>

namespace mqb::file {

// A group has one reader, so the file needs no lock. Threads: one at a time. Errors are ignored, because the outputs keep their marks too.
class group_marks {
public:
    group_marks(const config& settings, const std::filesystem::path& directory) {
        const std::string group = std::filesystem::path(settings.position_file()).filename();
        path_ = directory / sdk::join("marks-", checksum(group));
    }

    // Stores `changed`. The first call returns the stored marks.
    std::vector<sdk::commit_mark> exchange(std::span<const sdk::commit_mark> changed) {
        const bool is_first = !std::exchange(is_loaded_, true);
        if (is_first) std::getline(std::ifstream(path_), text_);
        if (!changed.empty()) store(changed);
        if (!is_first) return {};
        return sdk::carried_marks(text_);
    }

private:
    // Rotated files share the name of their log, and each needs its own mark.
    void store(std::span<const sdk::commit_mark> changed) {
        constexpr std::size_t max_bytes = 64 << 10;
        const auto key_of = [](const sdk::commit_mark& mark) { return std::tie(mark.incarnation, mark.output); };
        std::vector<sdk::commit_mark> marks = sdk::carried_marks(text_);
        std::erase_if(marks, [&](const sdk::commit_mark& mark) { return std::ranges::count(changed, key_of(mark), key_of) != 0; });
        marks.insert(marks.end(), changed.begin(), changed.end());
        text_ = sdk::carried_text(std::move(marks), max_bytes);
        replace_small_file(path_, text_, false);
    }

    std::string path_;
    std::string text_;
    bool is_loaded_ = false;
};

}  // namespace mqb::file
