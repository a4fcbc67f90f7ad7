#include "content_match.hpp"

#include <algorithm>
#include <limits>

namespace mqb::file {
namespace {

likeness same_if(bool is_same) noexcept { return is_same ? likeness::same : likeness::different; }

// It reads little more than the head, so it rules out most files before their text is unpacked.
std::optional<text_outline> unpacked_head(probed_file& packed) { return packed.outline({0, 0}, true); }

}  // namespace

likeness has_stored_bytes(const tracked_file& entry, probed_file& file, bool is_thorough) {
    if (!entry.read_print.is_in(file)) return likeness::different;
    const content_digest& digest = entry.print.digest;
    if (!is_thorough || digest.size == 0) return likeness::same;
    const std::optional<text_outline> text = file.outline({digest.size, digest.size}, false);
    return text ? same_if(text->digest() == digest) : likeness::undecided;
}

text_match has_packed_text(const tracked_file& entry, probed_file& packed) {
    const fingerprint& print = entry.read_print;
    std::optional<text_outline> text = unpacked_head(packed);
    if (!text) return {likeness::undecided};
    if (!print.head.begins(text->head())) return {};
    const content_digest digest = entry.print.digest.size <= print.length ? entry.print.digest : content_digest{};
    text = packed.outline({print.length, digest.size}, true);
    if (!text) return {likeness::undecided};
    if (text->size() < print.length || !text->has_tail(print.tail) || text->digest() != digest) return {};
    if (entry.read.position <= print.length) return {likeness::same, text->has_more() || entry.read.position < print.length};
    text = packed.outline({entry.read.position, 0}, true);
    if (!text) return {likeness::undecided};
    return {same_if(text->size() == entry.read.position), text->has_more()};
}

likeness is_shorter_copy(const tracked_file& entry, probed_file& file, bool is_packed, std::uint64_t& text_size) {
    const fingerprint& print = entry.read_print;
    std::optional<text_outline> text = is_packed ? unpacked_head(file) : std::nullopt;
    if (is_packed && !text) return likeness::undecided;
    const std::string head = is_packed ? std::string(text->head()) : file.read(0, fingerprint::head_bytes);
    const sample& known = head.size() >= print.head.size ? print.head : print.lead;
    if (known.size < fingerprint::lead_bytes || !known.begins(head)) return likeness::different;
    const std::uint64_t known_size = std::max({entry.read.position, print.length, print.head.size});
    if (is_packed) text = file.outline({known_size, 0}, true);
    if (is_packed && !text) return likeness::undecided;
    text_size = is_packed ? text->size() : file.size();
    return same_if(text_size < known_size);
}

likeness is_prefix(probed_file& copy, bool is_packed, probed_file& original, bool may_be_empty) {
    if (!is_packed) return same_if(fingerprint().at(copy.size(), copy).is_in(original));
    std::optional<text_outline> text = unpacked_head(copy);
    if (!text) return likeness::undecided;
    if ((text->head().empty() && !may_be_empty) || original.read(0, text->head().size()) != text->head()) return likeness::different;
    text = copy.outline({std::numeric_limits<std::uint64_t>::max(), 0}, true);
    return text ? same_if(text->print().is_in(original)) : likeness::undecided;
}

}  // namespace mqb::file
