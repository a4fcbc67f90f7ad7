#include "sdk/dropin/search_path.hpp"

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <limits>
#include <optional>
#include <ranges>
#include <string_view>
#include <vector>

namespace mqb::dropin {

namespace {

constexpr std::uint64_t max_dynamic_entries = 4096;
constexpr std::size_t max_search_path = 65536;

bool seek_to(std::istream& file, std::uint64_t offset) {
    file.clear();
    return offset <= std::numeric_limits<std::int64_t>::max() && file.seekg(static_cast<std::streamoff>(offset));
}

template <class Record>
std::optional<Record> record_at(std::istream& file, std::uint64_t offset) {
    Record record{};
    if (!seek_to(file, offset) || !file.read(reinterpret_cast<char*>(&record), sizeof record)) return std::nullopt;
    return record;
}

std::string string_at(std::istream& file, std::uint64_t offset) {
    std::string text;
    if (!seek_to(file, offset)) return text;
    for (char character = 0; text.size() < max_search_path && file.get(character) && character != 0;) text += character;
    return text;
}

std::vector<Elf64_Phdr> segments_of(std::istream& file) {
    std::vector<Elf64_Phdr> segments;
    const auto head = record_at<Elf64_Ehdr>(file, 0);
    if (!head || std::memcmp(&head->e_ident[0], ELFMAG, SELFMAG) != 0 || head->e_ident[EI_CLASS] != ELFCLASS64) return segments;
    for (std::uint64_t index = 0; index < head->e_phnum; ++index) {
        const auto segment = record_at<Elf64_Phdr>(file, head->e_phoff + (index * sizeof(Elf64_Phdr)));
        if (!segment) break;
        segments.push_back(*segment);
    }
    return segments;
}

std::vector<Elf64_Dyn> dynamic_entries(std::istream& file, const std::vector<Elf64_Phdr>& segments) {
    std::vector<Elf64_Dyn> entries;
    for (const Elf64_Phdr& segment : segments) {
        if (segment.p_type != PT_DYNAMIC) continue;
        for (std::uint64_t index = 0; index < max_dynamic_entries; ++index) {
            const auto entry = record_at<Elf64_Dyn>(file, segment.p_offset + (index * sizeof(Elf64_Dyn)));
            if (!entry || entry->d_tag == DT_NULL) break;
            entries.push_back(*entry);
        }
        break;
    }
    return entries;
}

std::optional<std::uint64_t> string_table_offset(const std::vector<Elf64_Dyn>& entries, const std::vector<Elf64_Phdr>& segments) {
    for (const Elf64_Dyn& entry : entries) {
        if (entry.d_tag != DT_STRTAB) continue;
        for (const Elf64_Phdr& segment : segments) {
            const std::uint64_t distance = entry.d_un.d_ptr - segment.p_vaddr;
            if (segment.p_type == PT_LOAD && distance < segment.p_filesz) return segment.p_offset + distance;
        }
    }
    return std::nullopt;
}

bool is_anchored(std::string_view path) {
    const std::string_view first = path.substr(0, path.find('/'));
    return path.starts_with('/') || first == "$ORIGIN" || first == "${ORIGIN}";
}

// The loader ignores a path that is empty as a whole, which has no entries here either.
std::string fault_in_entries(const std::string& path) {
    for (const auto part : std::views::split(path, ':')) {
        const std::string_view entry{part};
        if (is_anchored(entry)) continue;
        const std::string what = entry.empty() ? "an empty entry" : "the relative entry \"" + std::string{entry} + '"';
        return std::string{"its search path \""}.append(path).append("\" has ").append(what);
    }
    return {};
}

}  // namespace

std::string fault_in_search_path(std::istream& library) {
    const std::vector<Elf64_Phdr> segments = segments_of(library);
    const std::vector<Elf64_Dyn> entries = dynamic_entries(library, segments);
    const std::optional<std::uint64_t> strings = string_table_offset(entries, segments);
    if (!strings) return {};
    for (const Elf64_Dyn& entry : entries) {
        if (entry.d_tag != DT_NEEDED && entry.d_tag != DT_RPATH && entry.d_tag != DT_RUNPATH) continue;
        const std::string text = string_at(library, *strings + entry.d_un.d_val);
        std::string fault;
        if (entry.d_tag != DT_NEEDED)
            fault = fault_in_entries(text);
        else if (text.contains('/') && !is_anchored(text))
            fault = "it needs \"" + text + '"';
        if (!fault.empty())
            return "loads libraries from the working directory, because " + fault +
                   "; build it again with the current SDK, and with only absolute paths or $ORIGIN";
    }
    return {};
}

}  // namespace mqb::dropin
