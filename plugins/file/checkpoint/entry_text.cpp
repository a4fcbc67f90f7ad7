#include "entry_text.hpp"

#include <charconv>
#include <ranges>
#include <type_traits>

#include <mqb/base/fnv.hpp>
#include <mqb/base/url.hpp>

namespace mqb::file {
namespace {

// The order of the fields is the format.
void visit_fields(auto& file, auto&& visit) {
    visit(file.number, file.rank, file.id.inode, file.id.born, file.id.device, file.id.name);
    visit(file.size, file.changed, file.begun, file.written);
    visit(file.print.length, file.print.lead.size, file.print.lead.sum, file.print.head.size, file.print.head.sum);
    visit(file.print.tail.size, file.print.tail.sum, file.print.digest.size, file.print.digest.sum);
    visit(file.settled.position, file.settled.records, file.settled.dead_letters, file.settled_size);
    visit(file.role, file.state, file.end);
    visit(file.is_packed, file.is_confirmed, file.was_sought, file.was_replaced, file.is_damaged, file.has_cut_record);
    visit(file.origin, file.path);
}

class line_writer {
public:
    void operator()(const auto&... fields) { (put(fields), ...); }
    std::string finish() { return text_.append(std::to_string(base::fnv1a(text_))).append("\n"); }

private:
    template <class Number>
    void put(Number number) {
        if constexpr (std::is_same_v<Number, std::int64_t>)
            text_.append(std::to_string(number)) += ' ';
        else
            text_.append(std::to_string(static_cast<std::uint64_t>(number))) += ' ';
    }
    void put(const std::optional<std::uint64_t>& number) { text_.append(number ? std::to_string(*number) : "-") += ' '; }
    void put(const std::string& name) {
        base::append_percent_encoded(text_, name,
                                     [](char byte) { return static_cast<unsigned char>(byte) > ' ' && byte != 0x7f && byte != '%'; });
        text_ += ' ';
    }

    std::string text_;
};

class line_reader {
public:
    explicit line_reader(std::vector<std::string_view> words) : words_(std::move(words)) {}

    void operator()(auto&... fields) { (take(fields), ...); }
    [[nodiscard]] bool is_complete() const noexcept { return is_valid_ && next_ == words_.size(); }

private:
    std::string_view next_word() {
        is_valid_ = is_valid_ && next_ < words_.size();
        return is_valid_ ? words_[next_++] : "";
    }
    template <class Number>
    void take(Number& number) {
        const std::string_view word = next_word();
        std::conditional_t<std::is_same_v<Number, std::int64_t>, std::int64_t, std::uint64_t> value = 0;
        const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
        constexpr int max_enumerator = 3;
        is_valid_ =
            is_valid_ && error == std::errc{} && end == word.data() + word.size() && (!std::is_enum_v<Number> || value <= max_enumerator);
        if (is_valid_) number = static_cast<Number>(value);
    }
    void take(std::optional<std::uint64_t>& number) {
        if (next_ < words_.size() && words_[next_] == "-")
            ++next_;
        else
            take(number.emplace());
    }
    void take(std::string& name) { name = base::percent_decoded(next_word()); }

    std::vector<std::string_view> words_;
    std::size_t next_ = 0;
    bool is_valid_ = true;
};

constexpr int entry_line = 4, erased_line = 5, mirror_line = 6;

bool is_plausible(const saved_file& file) {
    const fingerprint& print = file.print;
    return file.number > 0 && file.role <= file_role::removed && print.lead.size <= fingerprint::lead_bytes &&
           print.head.size <= fingerprint::head_bytes &&
           print.tail.size <= std::min<std::uint64_t>(print.length, fingerprint::tail_bytes) && print.digest.size <= print.length &&
           print.digest.size % content_digest::word_bytes == 0;
}

}  // namespace

std::string line_of(const saved_file& file) {
    line_writer line;
    line(entry_line);
    visit_fields(file, line);
    return line.finish();
}

std::string line_of(erased_entry erased) {
    line_writer line;
    line(erased_line, erased.number);
    return line.finish();
}

std::string line_of(const sidecar_mirror& mirror) {
    line_writer line;
    line(mirror_line, mirror.number, mirror.position, mirror.before, mirror.is_before_earlier);
    return line.finish();
}

std::vector<std::string_view> checked_words(std::string_view line) {
    const std::size_t last_blank = line.rfind(' ');
    if (last_blank == std::string_view::npos || line.substr(last_blank + 1) != std::to_string(base::fnv1a(line.substr(0, last_blank + 1))))
        return {};
    std::vector<std::string_view> words;
    for (const auto word : line.substr(0, last_blank) | std::views::split(' ')) words.emplace_back(word.begin(), word.end());
    return words;
}

std::optional<journal_line> parse_journal_line(std::string_view line) {
    line_reader fields(checked_words(line));
    int kind = 0;
    fields(kind);
    if (kind == entry_line) {
        saved_file file;
        visit_fields(file, fields);
        if (fields.is_complete() && is_plausible(file)) return file;
    } else if (kind == erased_line) {
        erased_entry erased;
        fields(erased.number);
        if (fields.is_complete()) return erased;
    } else if (kind == mirror_line) {
        sidecar_mirror mirror;
        fields(mirror.number, mirror.position, mirror.before, mirror.is_before_earlier);
        if (fields.is_complete()) return mirror;
    }
    return std::nullopt;
}

}  // namespace mqb::file
