#include "host/loading/elf_file.hpp"

#include "host/loading/abi_text.hpp"
#include "host/unique_fd.hpp"
#include "sdk/crash/build_id.hpp"

#include <elf.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <span>
#include <string_view>
#include <vector>

namespace mqb::loading {

namespace {

#if defined(__x86_64__)
constexpr std::uint16_t our_machine = EM_X86_64;
#elif defined(__aarch64__)
constexpr std::uint16_t our_machine = EM_AARCH64;
#elif defined(__riscv)
constexpr std::uint16_t our_machine = EM_RISCV;
#elif defined(__powerpc64__)
constexpr std::uint16_t our_machine = EM_PPC64;
#elif defined(__s390x__)
constexpr std::uint16_t our_machine = EM_S390;
#else
#error "which ELF machine is this?"
#endif
static_assert(sizeof(void*) == 8);

#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
constexpr unsigned char our_data = ELFDATA2LSB;
#else
constexpr unsigned char our_data = ELFDATA2MSB;
#endif

std::string machine_name(std::uint16_t machine) {
    switch (machine) {
        case EM_X86_64: return "x86-64";
        case EM_386: return "x86 (32 bit)";
        case EM_AARCH64: return "aarch64";
        case EM_ARM: return "arm (32 bit)";
        case EM_RISCV: return "riscv";
        case EM_PPC64: return "ppc64";
        case EM_S390: return "s390";
        default: return "machine " + std::to_string(machine);
    }
}

class open_file {
public:
    explicit open_file(const std::filesystem::path& file) : fd_(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)) {}

    [[nodiscard]] int fd() const { return fd_.get(); }
    // True if all of it is there.
    bool read(void* to, std::size_t size, std::uint64_t at) const {
        auto* p = static_cast<char*>(to);
        while (size > 0) {
            const ssize_t n = ::pread(fd_.get(), p, size, static_cast<off_t>(at));
            if (n < 0 && errno == EINTR) continue;
            if (n <= 0) return false;
            p += n;
            at += static_cast<std::uint64_t>(n);
            size -= static_cast<std::size_t>(n);
        }
        return true;
    }

private:
    host::unique_fd fd_;
};

file_identity identity_of(const struct stat& s) {
    const auto n = [](auto number) { return static_cast<std::uint64_t>(number); };
    return {{n(s.st_dev), n(s.st_ino), n(s.st_size), n(s.st_mtim.tv_sec), n(s.st_mtim.tv_nsec), n(s.st_ctim.tv_sec), n(s.st_ctim.tv_nsec)}};
}

std::string cut_text(std::uint64_t needed, std::uint64_t size) {
    return "is truncated: it should have " + std::to_string(needed) + " bytes and has " + std::to_string(size);
}

// The segments: all of them must be in the file, since the loader maps them and a missing page is a SIGBUS.
std::string read_segments(const open_file& in, const Elf64_Ehdr& head, elf_facts& facts) {
    if (head.e_phentsize != sizeof(Elf64_Phdr) || head.e_phnum == 0) return "is a damaged ELF file: it has no segments";
    std::vector<Elf64_Phdr> segments(head.e_phnum);
    const std::uint64_t bytes = std::uint64_t{head.e_phnum} * sizeof(Elf64_Phdr);
    if (!in.read(segments.data(), bytes, head.e_phoff)) return cut_text(head.e_phoff + bytes, facts.size);
    std::uint64_t needed = head.e_shoff ? head.e_shoff + std::uint64_t{head.e_shnum} * head.e_shentsize : 0;
    for (const Elf64_Phdr& s : segments)
        if (s.p_type != PT_NULL && s.p_filesz) needed = std::max<std::uint64_t>(needed, s.p_offset + s.p_filesz);
    if (needed > facts.size) return cut_text(needed, facts.size);
    constexpr std::uint64_t largest_page = 65536;
    for (const Elf64_Phdr& s : segments)
        if (s.p_type == PT_LOAD)
            facts.mapped_size = std::max(facts.mapped_size, std::min(s.p_offset + s.p_filesz + largest_page, facts.size));
    for (const Elf64_Phdr& s : segments) {
        if (s.p_type != PT_NOTE || s.p_filesz > 65536 || !facts.build_id.empty()) continue;
        std::vector<unsigned char> notes(s.p_filesz);
        if (in.read(notes.data(), notes.size(), s.p_offset)) facts.build_id = crash::build_id_in(notes);
    }
    return {};
}

std::string fault_in_machine(const Elf64_Ehdr& head) {
    if (head.e_ident[EI_CLASS] == ELFCLASS64 && head.e_ident[EI_DATA] == our_data && head.e_machine == our_machine) return {};
    return "is built for another architecture: " + machine_name(head.e_machine) + ", this is " + machine_name(our_machine);
}

std::string read_head(const open_file& in, elf_facts& facts) {
    Elf64_Ehdr head{};
    const std::size_t size = std::min<std::size_t>(facts.size, sizeof head);
    if (!in.read(&head, size, 0)) return std::string{"cannot be read: "} + std::strerror(errno);
    const bool begins_like_elf = std::memcmp(head.e_ident, ELFMAG, std::min<std::size_t>(size, SELFMAG)) == 0;
    if (!begins_like_elf || size < SELFMAG) return "is not a shared library: it is not an ELF file";
    if (size < sizeof head) return cut_text(sizeof head, facts.size);
    if (std::string fault = fault_in_machine(head); !fault.empty()) return fault;
    if (head.e_type != ET_DYN) return "is not a shared library: it is another kind of ELF file";
    return read_segments(in, head, facts);
}

// The loader binds a unique symbol to its first definition in the process, so a second version would use the data of the first.
std::string fault_in_symbol_table(const open_file& in, const Elf64_Shdr& table, const Elf64_Shdr& names) {
    Elf64_Sym symbol{};
    for (std::uint64_t at = 0; at < table.sh_size && in.read(&symbol, sizeof symbol, table.sh_offset + at); at += sizeof symbol) {
        if (ELF64_ST_BIND(symbol.st_info) != STB_GNU_UNIQUE || symbol.st_shndx == SHN_UNDEF) continue;
        std::array<char, 101> name{};
        in.read(name.data(), name.size() - 1, names.sh_offset + symbol.st_name);
        return "exports the unique symbol " + readable(name.data()) +
               ", which it would share with the loaded version; link it with the version script of docs/extend/plugin-abi.md, or restart "
               "the host";
    }
    return {};
}

}  // namespace

file_identity identity_of(const std::filesystem::path& file) {
    struct stat s {};
    return ::stat(file.c_str(), &s) == 0 ? identity_of(s) : file_identity{};
}

std::string fault_in_file(const std::filesystem::path& file, elf_facts& facts) {
    facts = {};
    struct stat about {};
    if (::stat(file.c_str(), &about) != 0) {
        struct stat link {};
        if (errno == ENOENT && ::lstat(file.c_str(), &link) == 0) return "is a link to a file that does not exist";
        return errno == ENOENT ? "does not exist" : std::string{"cannot be read: "} + std::strerror(errno);
    }
    if (S_ISDIR(about.st_mode)) return "is a directory";
    if (!S_ISREG(about.st_mode)) return "is not a regular file";
    facts.size = static_cast<std::uint64_t>(about.st_size);
    facts.identity = identity_of(about);
    if (facts.size == 0) return "is empty";
    const open_file in{file};
    if (in.fd() < 0) return std::string{"cannot be read: "} + std::strerror(errno);
    return read_head(in, facts);
}

std::string fault_in_architecture(const std::filesystem::path& file) {
    Elf64_Ehdr head{};
    const bool is_elf = open_file{file}.read(&head, sizeof head, 0) && std::memcmp(head.e_ident, ELFMAG, SELFMAG) == 0;
    return is_elf ? fault_in_machine(head) : std::string{};
}

std::string fault_in_symbols(const std::filesystem::path& file) {
    const open_file in{file};
    Elf64_Ehdr head{};
    std::vector<Elf64_Shdr> sections(in.read(&head, sizeof head, 0) ? head.e_shnum : 0);
    if (!in.read(sections.data(), sections.size() * sizeof(Elf64_Shdr), head.e_shoff)) sections.clear();
    for (const Elf64_Shdr& section : sections)
        if (section.sh_type == SHT_DYNSYM && section.sh_link < sections.size())
            return fault_in_symbol_table(in, section, sections[section.sh_link]);
    // The section table comes last, so it is still zero in a file that was allocated first and is being filled.
    return "has no section with its symbols, so it may still be being written; reload when it is complete, or restart the host";
}

}  // namespace mqb::loading
