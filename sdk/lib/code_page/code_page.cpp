#include "code_page.hpp"

#include "code_page_tables.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/encoding_converter.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <map>
#include <stdexcept>
#include <vector>

namespace mqb::code_pages {

namespace transcoding {

namespace tables = code_page_tables;

constexpr int utf16_any_order = 1200;
constexpr int utf16_big_endian = 1201;
constexpr int utf16_little_endian = 1202;
constexpr char32_t last_character = 0x10FFFF;
constexpr char32_t next_line = 0x85;
constexpr std::size_t block_size = 1024;  // characters that are held between reading and writing
constexpr std::size_t max_code_size = 4;

struct conversion_error : std::runtime_error {
    using std::runtime_error::runtime_error;
};

std::string hex_digits(std::uint32_t number, int width) {
    std::array<char, 16> digits{};
    std::snprintf(digits.data(), digits.size(), "%0*X", width, number);
    return digits.data();
}

std::string page_name(int ccsid) { return "code page " + std::to_string(ccsid); }

conversion_error invalid_code(std::string_view text, std::size_t offset, int ccsid) {
    offset = std::min(offset, text.size() - 1);  // some tables of glibc consume the code that they refuse
    const std::string byte = hex_digits(static_cast<unsigned char>(text[offset]), 2);
    return conversion_error("byte 0x" + byte + " at offset " + std::to_string(offset) + " is not valid in " + page_name(ccsid));
}

const tables::page* find_page(int ccsid) {
    const auto* const page = std::ranges::lower_bound(tables::pages, ccsid, {}, &tables::page::ccsid);
    return page != std::end(tables::pages) && page->ccsid == ccsid ? page : nullptr;
}

// For UTF-16, the page of one byte order.
const tables::page& resolve_page(int ccsid, bool is_little_endian) {
    const tables::page* const page = find_page(ccsid);
    if (!page) throw conversion_error(page_name(ccsid) + " is not known");
    if (page->family != tables::utf16 || ccsid == utf16_big_endian || ccsid == utf16_little_endian) return *page;
    return resolve_page(is_little_endian ? utf16_little_endian : utf16_big_endian, is_little_endian);
}

// One direction of iconv, between a page and code points. For a page without a table in glibc, it refuses all input.
class iconv_table {
public:
    iconv_table(const tables::page& page, tables::direction direction) {
        if (*page.iconv_name == '\0') return;
        converter_ = direction == tables::read ? base::encoding_converter::open(page.iconv_name, "WCHAR_T")
                                               : base::encoding_converter::open("WCHAR_T", page.iconv_name);
        if (!converter_)
            throw conversion_error(page_name(page.ccsid) + " needs glibc's gconv module for " + page.iconv_name + ", which is missing");
    }

    // Moves input to output until `room` units are appended. False: the input now starts with something that cannot be converted.
    template <class From, class To>
    bool run(std::basic_string_view<From>& input, std::basic_string<To>& output, std::size_t room) {
        if (!converter_ || input.empty()) return input.empty();
        std::string_view bytes(reinterpret_cast<const char*>(input.data()), input.size() * sizeof(From));
        base::conversion_status status{};
        extend(output, room, [&](std::span<char>& unused) { status = converter_->convert(bytes, unused); });
        input.remove_prefix(input.size() - bytes.size() / sizeof(From));
        return status == base::conversion_status::complete || status == base::conversion_status::output_full;
    }

    // Appends what iconv holds back: a letter that an accent could follow, or the shift back to single bytes.
    template <class To>
    void finish(std::basic_string<To>& output) {
        if (converter_) extend(output, 2 * max_code_size, [this](std::span<char>& unused) { converter_->finish(unused); });
    }

    void reset() {
        if (converter_) converter_->reset();
    }

private:
    template <class To, class Writer>
    static void extend(std::basic_string<To>& output, std::size_t room, Writer write) {
        output.resize(output.size() + room);
        std::span<char> unused(reinterpret_cast<char*>(output.data() + output.size() - room), room * sizeof(To));
        write(unused);
        output.resize(output.size() - unused.size() / sizeof(To));
    }

    std::optional<base::encoding_converter> converter_;
};

// The corrections of one direction, from code to character or from character to code.
class correction_index {
public:
    correction_index(const tables::page& page, tables::direction direction) {
        for (const tables::correction& entry : page.corrections) {
            if (entry.applies_to != tables::both && entry.applies_to != direction) continue;
            ranges_.push_back(direction == tables::read ? range{entry.code, entry.character, entry.count}
                                                        : range{entry.character, entry.code, entry.count});
        }
        std::ranges::sort(ranges_, {}, &range::key);
    }

    bool empty() const noexcept { return ranges_.empty(); }

    std::optional<std::uint32_t> find(std::uint32_t key) const {
        const auto after = std::ranges::upper_bound(ranges_, key, {}, &range::key);
        if (after == ranges_.begin()) return {};
        const range& candidate = *std::prev(after);
        if (key - candidate.key >= candidate.count) return {};
        return candidate.value + (key - candidate.key);
    }

private:
    struct range {
        std::uint32_t key, value, count;
    };
    std::vector<range> ranges_;
};

class page_reader {
public:
    explicit page_reader(const tables::page& page) : table_(page, tables::read), corrections_(page, tables::read) {
        for (const tables::correction& entry : page.corrections) {
            if (entry.code > 0xFF && entry.code <= 0xFFFF) is_lead_byte_[entry.code >> 8] = true;
        }
    }

    void reset() { table_.reset(); }

    // Replaces `block` with the next characters of the input. False: the input now starts with an invalid code.
    bool read_block(std::string_view& input, std::u32string& block) {
        block.clear();
        if (corrections_.empty()) {
            if (!table_.run(input, block, std::min(block_size, input.size() + 1))) return false;
            if (input.empty()) table_.finish(block);
            return true;
        }
        while (!input.empty() && block.size() < block_size) {
            if (!read_character(input, block)) return false;
        }
        return true;
    }

private:
    bool read_character(std::string_view& input, std::u32string& block) {
        const auto first_byte = static_cast<unsigned char>(input.front());
        std::optional<char32_t>& cached = single_bytes_[first_byte];
        if (cached) {
            block += *cached;
            input.remove_prefix(1);
            return true;
        }
        std::string_view rest = input;
        const std::size_t position = block.size();
        // The result of iconv is ignored, because it may describe the following code.
        if (!read_correction(rest, block)) table_.run(rest, block, 1);
        const bool is_single_byte = rest.size() + 1 == input.size();
        if (block.size() == position || (is_single_byte && is_lead_byte_[first_byte])) return false;
        if (is_single_byte) cached = block.back();
        input = rest;
        return true;
    }

    bool read_correction(std::string_view& input, std::u32string& block) const {
        std::uint32_t code = 0;
        for (std::size_t size = 1; size <= std::min(input.size(), max_code_size); ++size) {
            code = code << 8 | static_cast<unsigned char>(input[size - 1]);
            if (const auto character = corrections_.find(code)) {
                block += static_cast<char32_t>(*character);
                input.remove_prefix(size);
                return true;
            }
            if (code == 0) break;  // no longer code starts with NUL
        }
        return false;
    }

    iconv_table table_;
    correction_index corrections_;
    std::array<std::optional<char32_t>, 256> single_bytes_;
    std::array<bool, 256> is_lead_byte_{};  // of a correction; glibc may take it for a control character
};

// iconv reports success when it drops a character or writes a substitute for it. So the writer reads each character back at its first use.
class page_writer {
public:
    explicit page_writer(const tables::page& page)
        : page_(&page), table_(page, tables::write), corrections_(page, tables::write), probe_table_(page, tables::write),
          probe_reader_(page) {}

    void reset() { table_.reset(); }
    void finish(std::string& output) { table_.finish(output); }

    void write_block(std::u32string_view block, std::string& output) {
        const bool is_unicode = page_->family == tables::utf8 || page_->family == tables::utf16;
        std::size_t start = 0;
        for (std::size_t position = 0; position < block.size(); ++position) {
            const char32_t character = block[position];
            if (character > last_character) refuse(character);
            if (is_unicode || (character < verified_.size() && verified_[character])) continue;
            if (const auto code = corrections_.find(character)) {
                write_uncorrected(block.substr(start, position - start), output);
                table_.finish(output);
                write_code(*code, output);
                start = position + 1;
            } else {
                verify(character);
            }
        }
        write_uncorrected(block.substr(start), output);
    }

    void require_round_trip(std::u32string_view block) {
        if (page_->family == tables::utf8 || page_->family == tables::utf16) return;
        for (const char32_t character : block) {
            if (character < reversible_.size() && reversible_[character]) continue;
            if (character > last_character || read_back(character).value_or(character) != character) refuse(character);
            if (reversible_.size() <= character) reversible_.resize(std::size_t{character} + 1);
            reversible_[character] = true;
        }
    }

private:
    void write_uncorrected(std::u32string_view characters, std::string& output) {
        while (!characters.empty()) {
            if (!table_.run(characters, output, (characters.size() + 1) * max_code_size)) refuse(characters.front());
        }
    }

    static void write_code(std::uint32_t code, std::string& output) {
        for (int shift = 24; shift >= 0; shift -= 8) {
            if (code >> shift != 0 || shift == 0) output += static_cast<char>(code >> shift);
        }
    }

    // Nothing if iconv refuses the character. It will do so again, unless the page has one code for it with the preceding letter.
    std::optional<char32_t> read_back(char32_t character) {
        std::u32string_view input(&character, 1);
        std::string code;
        if (const auto correction = corrections_.find(character))
            write_code(correction.value(), code);
        else if (!probe_table_.run(input, code, 2 * max_code_size))
            return {};
        probe_table_.finish(code);

        std::string_view unread = code;
        std::u32string result;
        probe_reader_.reset();
        if (!probe_reader_.read_block(unread, result) || result.size() != 1) refuse(character);
        return result[0];
    }

    void verify(char32_t character) {
        const std::optional<char32_t> result = read_back(character);
        if (!result) return;
        if (result != character && !std::ranges::binary_search(tables::variants, tables::variant(character, result.value())))
            refuse(character);
        if (verified_.size() <= character) verified_.resize(std::size_t{character} + 1);
        verified_[character] = true;
    }

    [[noreturn]] void refuse(char32_t character) const {
        throw conversion_error(page_name(page_->ccsid) + " has no character U+" + hex_digits(character, 4));
    }

    const tables::page* page_;
    iconv_table table_;
    correction_index corrections_;
    iconv_table probe_table_;
    page_reader probe_reader_;
    std::vector<bool> verified_;    // by code point
    std::vector<bool> reversible_;  // likewise
};

// clang-format off
constexpr std::pair<std::string_view, int> charset_aliases[] = {
    {"utf16", 1200}, {"utf16le", 1202}, {"usascii", 367}, {"ascii", 367}, {"latin1", 819}, {"iso88592", 912}, {"iso88595", 915},
    {"iso88596", 1089}, {"iso88597", 813}, {"iso88598", 916}, {"iso88599", 920}, {"iso885913", 921}, {"shiftjis", 943},
    {"windows31j", 943}, {"gb2312", 1383}, {"gbk", 1386}, {"euctw", 964}, {"tis620", 874}, {"windows874", 874}, {"macintosh", 1275},
    {"ebcdiccpus", 37}, {"ebcdiccpca", 37}, {"ebcdiccpnl", 37}, {"ebcdiccpdk", 277}, {"ebcdiccpno", 277}, {"ebcdiccpfi", 278},
    {"ebcdiccpse", 278}, {"ebcdiccpit", 280}, {"ebcdiccpes", 284}, {"ebcdiccpgb", 285}, {"ebcdiccpfr", 297}, {"ebcdiccphe", 424},
    {"ebcdiccpbe", 500}, {"ebcdiccpch", 500}, {"ebcdiccproece", 870}, {"ebcdiccpis", 871}};
// clang-format on

}  // namespace transcoding

std::string charset_of(int ccsid) {
    const auto* const page = transcoding::find_page(ccsid);
    return page ? page->charset : "IBM" + std::to_string(ccsid);
}

std::optional<int> ccsid_of_charset(std::string_view name) {
    const std::string wanted = base::comparable_encoding_name(name);
    for (const auto& [alias, ccsid] : transcoding::charset_aliases) {
        if (wanted == alias) return ccsid;
    }
    for (const std::string_view prefix : {"ibm", "xibm", "cp", "ccsid"}) {
        if (!wanted.starts_with(prefix)) continue;
        int ccsid = 0;
        const char* const end = wanted.data() + wanted.size();
        if (std::from_chars(wanted.data() + prefix.size(), end, ccsid).ptr == end && is_known_ccsid(ccsid)) return ccsid;
    }
    for (const auto& page : code_page_tables::pages) {
        if (wanted == base::comparable_encoding_name(page.charset)) return page.ccsid;
    }
    return {};
}

bool is_known_ccsid(int ccsid) { return transcoding::find_page(ccsid) != nullptr; }

bool is_ebcdic_ccsid(int ccsid) {
    const auto* const page = transcoding::find_page(ccsid);
    return page && page->family == code_page_tables::ebcdic;
}

// The maps have at most one entry for each known CCSID.
struct converter::state {
    std::map<int, transcoding::page_reader> readers;
    std::map<int, transcoding::page_writer> writers;
    std::u32string block;
    std::string result;
};

converter::converter() = default;
converter::converter(converter&&) noexcept = default;
converter& converter::operator=(converter&&) noexcept = default;
converter::~converter() = default;

std::optional<std::string_view> converter::convert(std::string_view text, const conversion& request) {
    if (!state_) state_ = std::make_unique<state>();
    state_->result.clear();
    error_.clear();
    depended_on_newline_ = false;
    had_byte_order_mark_ = false;
    try {
        transcode(text, request);
        return state_->result;
    } catch (const transcoding::conversion_error& failure) {
        error_ = failure.what();
        return {};
    }
}

void converter::transcode(std::string_view text, const conversion& request) {
    const auto* source = &transcoding::resolve_page(request.from, request.is_little_endian);
    const auto& target = transcoding::resolve_page(request.to, request.is_little_endian);
    std::string_view input = text;
    const bool has_little_endian_mark = text.starts_with(base::utf16le_mark.bytes);
    const bool has_mark = has_little_endian_mark || text.starts_with(base::utf16be_mark.bytes);
    had_byte_order_mark_ = source->family == code_page_tables::utf16 && has_mark;
    if (had_byte_order_mark_) {
        source = &transcoding::resolve_page(transcoding::utf16_any_order, has_little_endian_mark);
        if (!request.keeps_byte_order_mark) input.remove_prefix(2);
    }
    auto& reader = state_->readers.try_emplace(source->ccsid, *source).first->second;
    auto& writer = state_->writers.try_emplace(target.ccsid, target).first->second;
    reader.reset();
    writer.reset();

    const bool reads_ebcdic = source->family == code_page_tables::ebcdic;
    const bool writes_ebcdic = target.family == code_page_tables::ebcdic;
    const bool always_writes_lf = std::ranges::binary_search(code_page_tables::pages_with_lf, target.ccsid);
    const bool has_newline_choice = reads_ebcdic != writes_ebcdic && !always_writes_lf;
    const char32_t source_newline = reads_ebcdic ? transcoding::next_line : U'\n';
    const char32_t target_newline = reads_ebcdic ? U'\n' : transcoding::next_line;
    std::u32string& block = state_->block;
    while (!input.empty()) {
        if (!reader.read_block(input, block)) throw transcoding::invalid_code(text, text.size() - input.size(), request.from);
        if (has_newline_choice && block.find(source_newline) != std::u32string::npos) {
            depended_on_newline_ = true;
            if (request.newline == ebcdic_newline::line_feed) std::ranges::replace(block, source_newline, target_newline);
        }
        if (request.requires_round_trip) writer.require_round_trip(block);
        writer.write_block(block, state_->result);
    }
    writer.finish(state_->result);
}

}  // namespace mqb::code_pages
