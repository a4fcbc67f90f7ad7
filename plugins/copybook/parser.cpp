#include "parser.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

#include <algorithm>
#include <map>

namespace mqb::copybook {

namespace {

struct usage_word {
    std::string_view name;
    storage usage;
    std::size_t binary_size = 0;
};

// clang-format off
constexpr usage_word usage_words[] = {
    {"DISPLAY", storage::display}, {"NATIONAL", storage::national}, {"POINTER", storage::pointer}, {"INDEX", storage::native_binary, 4},
    {"COMP-3", storage::packed}, {"PACKED-DECIMAL", storage::packed}, {"COMP-6", storage::unsigned_packed},
    {"COMP", storage::binary}, {"COMP-4", storage::binary}, {"BINARY", storage::binary},
    {"COMP-5", storage::native_binary}, {"COMP-X", storage::compact_binary},
    {"BINARY-CHAR", storage::native_binary, 1}, {"BINARY-SHORT", storage::native_binary, 2},
    {"BINARY-LONG", storage::native_binary, 4}, {"BINARY-DOUBLE", storage::native_binary, 8},
    {"COMP-1", storage::short_float}, {"FLOAT-SHORT", storage::short_float},
    {"COMP-2", storage::long_float}, {"FLOAT-LONG", storage::long_float}};

constexpr std::string_view clause_words[] = {
    "ASCENDING", "BLANK", "DESCENDING", "EXTERNAL", "GLOBAL", "INDEXED", "IS", "JUST", "JUSTIFIED", "LEADING", "OCCURS", "PIC", "PICTURE",
    "REDEFINES", "SIGN", "SYNC", "SYNCHRONIZED", "SYNCHRONISED", "TRAILING", "USAGE", "VALUE", "VALUES", "DEPENDING"};
// clang-format on

class entry_parser {
public:
    explicit entry_parser(std::vector<token> tokens) : tokens_(std::move(tokens)) {}

    item parse() {
        constexpr std::size_t max_entries = 20'000;
        open_items_ = {&root_};
        for (std::size_t entries = 0; next().type != token::kind::end; ++entries) {
            if (entries == max_entries) fail(sdk::join("the copybook has more than ", max_entries, " entries"));
            if (next().type != token::kind::period) parse_entry();
            if (next().type != token::kind::period) expected("a period");
            take();
        }
        if (root_.children.empty()) fail("the copybook has no data item");
        return std::move(root_);
    }

private:
    const token& next() const { return tokens_[position_]; }
    std::string keyword() const { return next().type == token::kind::word ? base::upper_case(next().text) : std::string(); }
    bool at_entry_end() const { return next().type == token::kind::period || next().type == token::kind::end; }
    const std::string& take() { return tokens_[position_++].text; }

    bool accept(std::initializer_list<std::string_view> words) {
        if (std::ranges::find(words, keyword()) == words.end()) return false;
        take();
        return true;
    }

    [[noreturn]] void fail(const std::string& problem) const { throw source_error(next().line, problem); }
    [[noreturn]] void expected(std::string_view wanted) const {
        const std::string found = next().text.size() > 80 ? "a long word" : '"' + next().text + '"';
        fail(sdk::join("expected ", wanted, ", but found ", next().type == token::kind::end ? "the end" : found));
    }

    const usage_word* next_usage() const {
        constexpr std::string_view long_form = "COMPUTATIONAL";
        std::string word = keyword();
        if (word.starts_with(long_form)) word.erase(4, long_form.size() - 4);
        const auto* const found = std::ranges::find(usage_words, std::string_view(word), &usage_word::name);
        return found == std::end(usage_words) ? nullptr : found;
    }

    bool at_name() const {
        constexpr std::size_t max_name_size = 128;
        const std::string word = keyword();
        if (word.empty() || word.size() > max_name_size || is_digits(word) || next_usage()) return false;
        return std::ranges::find(clause_words, word) == std::end(clause_words);
    }

    std::string take_name() {
        if (!at_name()) expected("a name");
        return take();
    }

    std::size_t take_count(std::string_view wanted) {
        const auto constant = constants_.find(keyword());
        const std::string digits = constant == constants_.end() ? keyword() : constant->second.text;
        if (!is_digits(digits) || digits.size() > 9) expected(wanted);
        take();
        return std::stoul(digits);
    }

    void skip_entry() {
        while (!at_entry_end()) take();
    }

    void parse_entry() {
        if (keyword() == "COPY" || keyword() == "REPLACE") fail(keyword() + " is not supported; replace the statement with its result");
        if (accept({"FD", "SD"})) return skip_entry();
        item entry;
        entry.line = next().line;
        entry.level = take_count("a level number such as 01 or 05");
        if (entry.level == 66) return skip_entry();
        if (entry.level == 78) return parse_constant();
        if (entry.level == 88) return parse_condition();
        if (entry.level == 77) entry.level = 1;
        if (entry.level < 1 || entry.level > 49) throw source_error(entry.line, sdk::join(entry.level, " is not a level number"));
        if (!accept({"FILLER"}) && at_name()) entry.name = take();
        while (!at_entry_end()) parse_clause(entry);

        while (open_items_.back()->level >= entry.level) open_items_.pop_back();
        item& parent = *open_items_.back();
        parent.kind = item_kind::group;
        open_items_.push_back(&parent.children.emplace_back(std::move(entry)));
    }

    void parse_constant() {
        const std::string name = base::upper_case(take_name());
        if (!accept({"VALUE"})) expected("VALUE");
        accept({"IS"});
        literal value = take_literal();
        if (value.text.size() > 256) fail("the constant " + name + " has more than 256 bytes");
        constants_[name] = std::move(value);
    }

    void parse_condition() {
        condition_name condition{take_name(), {}};
        if (!accept({"VALUE", "VALUES"})) expected("VALUE");
        accept({"IS", "ARE"});
        while (!at_entry_end() && !accept({"WHEN", "FALSE"})) {
            const literal low = take_literal();
            condition.ranges.push_back({low, accept({"THRU", "THROUGH"}) ? take_literal() : low});
        }
        while (accept({"SET", "TO", "FALSE", "IS"})) {}
        if (!at_entry_end()) take_literal();
        open_items_.back()->conditions.push_back(std::move(condition));
    }

    void parse_clause(item& entry) {
        if (accept({"PIC", "PICTURE"})) {
            parse_picture_clause(entry);
        } else if (accept({"USAGE"}) || next_usage()) {
            parse_usage(entry);
        } else if (accept({"REDEFINES"})) {
            entry.redefines = base::upper_case(take_name());
        } else if (accept({"OCCURS"})) {
            parse_occurs(entry);
        } else if (accept({"ASCENDING", "DESCENDING", "INDEXED"})) {
            accept({"KEY", "BY"});
            accept({"IS"});
            while (at_name()) take();
        } else if (accept({"VALUE", "VALUES"})) {
            accept({"IS", "ARE"});
            entry.initial_value = take_literal();
        } else if (accept({"SIGN"}) || keyword() == "LEADING" || keyword() == "TRAILING") {
            parse_sign(entry);
        } else if (accept({"SYNC", "SYNCHRONIZED", "SYNCHRONISED"})) {
            accept({"LEFT", "RIGHT"});
            entry.is_synchronized = true;
        } else if (accept({"JUST", "JUSTIFIED"})) {
            accept({"RIGHT"});
            entry.is_justified = true;
        } else if (accept({"BLANK"})) {
            accept({"WHEN"});
            if (!accept({"ZERO", "ZEROS", "ZEROES"})) expected("ZERO");
            entry.is_blank_when_zero = true;
        } else if (!accept({"IS", "EXTERNAL", "GLOBAL", "VOLATILE"})) {
            expected("a supported clause, or the period that ends " + (entry.name.empty() ? "FILLER" : entry.name));
        }
    }

    void parse_picture_clause(item& entry) {
        accept({"IS"});
        if (!entry.picture_text.empty()) fail("this entry cannot have another PICTURE");
        if (next().type != token::kind::word) expected("a picture");
        std::string text = base::upper_case(take());
        if (keyword().starts_with('(')) text += base::upper_case(take());
        if (text.size() > 255) fail("the picture has more than 255 characters");
        for (std::size_t open = text.find('('); open != std::string::npos; open = text.find('(', open + 1)) {
            const auto constant = constants_.find(text.substr(open + 1, text.find(')', open) - open - 1));
            if (constant != constants_.end() && is_digits(constant->second.text))
                text.replace(open + 1, constant->first.size(), constant->second.text);
        }
        entry.picture_text = std::move(text);
    }

    void parse_usage(item& entry) {
        accept({"IS"});
        const usage_word* const word = next_usage();
        if (!word) expected("a supported usage, such as DISPLAY, COMP or COMP-3");
        take();
        entry.usage = word->usage;
        entry.binary_size = word->binary_size;
        if (word->binary_size == 0) return;
        accept({"SIGNED"});
        entry.picture_text = accept({"UNSIGNED"}) ? "9" : "S9";
    }

    void parse_sign(item& entry) {
        accept({"IS"});
        const bool is_leading = accept({"LEADING"});
        if (!is_leading && !accept({"TRAILING"})) expected("LEADING or TRAILING");
        entry.sign = sign_position{is_leading, accept({"SEPARATE"})};
        accept({"CHARACTER"});
    }

    void parse_occurs(item& entry) {
        entry.max_occurs = take_count("the number of occurrences");
        const bool has_range = accept({"TO"});
        if (has_range) {
            entry.min_occurs = entry.max_occurs;
            entry.max_occurs = take_count("the maximum number of occurrences");
        }
        if (entry.max_occurs == 0 || entry.max_occurs < entry.min_occurs) fail("the maximum of OCCURS is zero or less than its minimum");
        accept({"TIMES"});
        if (accept({"DEPENDING"})) {
            accept({"ON"});
            entry.counter_name = take_name();
            while (accept({"OF", "IN"})) entry.counter_name += " OF " + take_name();
        } else if (has_range) {
            expected("DEPENDING ON");
        }
    }

    literal take_literal() {
        using kind = literal::kind;
        const bool repeats = accept({"ALL"});
        if (accept({"SPACE", "SPACES"})) return {kind::text, " ", true};
        if (accept({"ZERO", "ZEROS", "ZEROES"})) return {kind::number, "0", true};
        if (accept({"QUOTE", "QUOTES"})) return {kind::text, "\"", true};
        if (accept({"LOW-VALUE", "LOW-VALUES", "NULL", "NULLS"})) return {kind::bytes, std::string(1, '\0'), true};
        if (accept({"HIGH-VALUE", "HIGH-VALUES"})) return {kind::bytes, "\xff", true};
        if (next().type == token::kind::hex) return {kind::bytes, take_hex(), repeats};
        if (next().type == token::kind::text) return {kind::text, take(), repeats};
        if (constants_.contains(keyword())) return constants_.at(base::upper_case(take()));
        if (keyword().empty() || keyword().find_first_not_of("0123456789+-.,E") != std::string::npos) expected("a literal");
        return {kind::number, take(), repeats};
    }

    std::string take_hex() {
        const std::optional<std::string> bytes = base::from_hex(next().text);
        if (!bytes) expected("pairs of hex digits");
        take();
        return *bytes;
    }

    std::vector<token> tokens_;
    std::size_t position_ = 0;
    item root_;
    std::vector<item*> open_items_;  // from the root to the last entry
    std::map<std::string, literal> constants_;
};

}  // namespace

item parse_copybook(std::string_view source) {
    std::exception_ptr first_error;
    for (const margins columns : possible_margins(source)) {
        try {
            item root = entry_parser(tokenize(source, columns)).parse();
            root.source_warning = margin_warning(source, columns);
            return root;
        } catch (const source_error&) {
            if (!first_error) first_error = std::current_exception();
        }
    }
    std::rethrow_exception(first_error);
}

}  // namespace mqb::copybook
