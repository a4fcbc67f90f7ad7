#include "sdk/crash/build_id.hpp"

#include <mqb/base/hex.hpp>

#include <elf.h>

#include <cstring>

namespace mqb::crash {

std::string build_id_in(std::span<const unsigned char> notes) {
    std::size_t at = 0;
    while (at + sizeof(Elf64_Nhdr) <= notes.size()) {
        Elf64_Nhdr note;
        std::memcpy(&note, notes.data() + at, sizeof note);
        const std::size_t name = at + sizeof note;
        const std::size_t text = name + ((std::size_t{note.n_namesz} + 3) & ~std::size_t{3});
        const std::size_t end = text + ((std::size_t{note.n_descsz} + 3) & ~std::size_t{3});
        if (text > notes.size() || text + note.n_descsz > notes.size() || end <= at) break;
        if (note.n_type == NT_GNU_BUILD_ID && note.n_namesz == 4 && std::memcmp(notes.data() + name, "GNU", 4) == 0)
            return base::to_hex(notes.subspan(text, note.n_descsz));
        at = end;
    }
    return {};
}

}  // namespace mqb::crash
