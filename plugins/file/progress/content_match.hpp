// Compares the content of files with what the table knows.
#pragma once

#include "progress_table.hpp"

namespace mqb::file {

enum class likeness { different, same, undecided };

// Whether the file begins with all that was read of the entry. Unless `is_thorough`, only the head and the tail are compared.
likeness has_stored_bytes(const tracked_file& entry, probed_file& file, bool is_thorough);

struct text_match {
    likeness result = likeness::different;
    bool has_more = false;  // than was read
};

// The same for the text of a packed file and the entry of a plain one.
text_match has_packed_text(const tracked_file& entry, probed_file& packed);

// Whether the file begins like the entry, but ends before the position that was read. `text_size` gets its size.
likeness is_shorter_copy(const tracked_file& entry, probed_file& file, bool is_packed, std::uint64_t& text_size);

// Whether the plain file `original` begins with all the text of `copy`. A packed file without text may be damaged, so it counts only
// with `may_be_empty`.
likeness is_prefix(probed_file& copy, bool is_packed, probed_file& original, bool may_be_empty);

}  // namespace mqb::file
