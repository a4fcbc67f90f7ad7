#include "host/config/yaml_reader.hpp"

#include "host/config/syntax_hints.hpp"
#include "host/config/text_decoding.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <istream>
#include <map>
#include <streambuf>
#include <utility>

namespace mqb::config {

namespace {

constexpr const char* cut_by_comment = "\" #\" starts a YAML comment, which cuts this value short; put the whole value in quotes";

position place_of(const YAML::Mark& mark) {
    return {static_cast<std::uint32_t>(mark.line + 1), static_cast<std::uint32_t>(mark.column + 1)};
}

// Where the first line of a `|` block starts, or nothing for another scalar. `source` is the file from the mark on.
position block_start(const YAML::Mark& mark, std::string_view source, std::string_view text) {
    while (source.starts_with('&') || source.starts_with('!'))
        source.remove_prefix(std::min(source.find_first_not_of(' ', source.find_first_of(" \n")), source.size()));
    if (!source.starts_with('|')) return {};
    const std::size_t in_text = text.find_first_not_of(" \n");
    const std::size_t in_source = source.find_first_not_of(" \n", source.find('\n'));
    if (in_text == std::string_view::npos || in_source == std::string_view::npos) return {};
    return {place_of(mark).line + 1, position_of(source, in_source).column - position_of(text, in_text).column + 1};
}

// Gives the text out as the parser asks for it, and no more than so much before its next event: until the parser knows whether a
// bracket opens a key, it keeps every token behind it.
class metered_text final : public std::streambuf {
public:
    explicit metered_text(const std::string& text) : text_(text) {}
    [[nodiscard]] std::string_view from(const YAML::Mark& mark) const noexcept {
        return std::string_view{text_}.substr(std::min(static_cast<std::size_t>(mark.pos), text_.size()));
    }
    void passed(position at) noexcept {
        last_ = at;
        until_ = given_;
    }

protected:
    int_type underflow() override {
        constexpr std::size_t part = 4096;
        if (given_ == text_.size()) return traits_type::eof();
        if (given_ - until_ > max_yaml_token_bytes)
            throw unreadable(last_, "the value is longer than 512 KiB; a closing quote or bracket is probably missing");
        const std::size_t size = std::min(part, text_.size() - given_);
        char* from = const_cast<char*>(text_.data()) + given_;  // the interface of streams; nobody writes
        setg(from, from, from + size);
        given_ += size;
        return traits_type::to_int_type(*from);
    }

private:
    const std::string& text_;
    std::size_t given_ = 0;
    std::size_t until_ = 0;
    position last_{1, 1};
};

// The events, because the library's own tree drops repeated keys, does not know merge keys and keeps no place of keys.
class events final : public YAML::EventHandler {
public:
    events(tree_builder& to, metered_text& from, findings& warnings) : to_(to), from_(from), warnings_(warnings) {}

    void OnDocumentStart(const YAML::Mark&) override {}
    void OnDocumentEnd() override {}
    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        // The mark of an omitted value is that of the next token.
        const std::string_view rest = from_.from(mark), word = rest.substr(0, rest.find_first_of(" \t\n,]}"));
        to_.null(place(mark), word != "null" && word != "Null" && word != "NULL" && word != "~");
        remember(mark, anchor, shape::null, "", false);
    }
    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto at = anchored_.find(anchor);
        if (at == anchored_.end()) throw unreadable(place(mark), "the alias refers to an anchor that contains it");
        to_.share(place(mark), at->second);
    }
    void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, const std::string& text) override {
        if (const std::string_view problem = lookalike_in(text);
            !problem.empty() && !is_text(mark, tag) && !std::exchange(has_warned_, true))
            warnings_.warning(place_of(mark), "", std::string{problem});
        if (!is_text(mark, tag) && is_cut_by_comment(text, from_.from(mark))) warnings_.warning(place_of(mark), "", cut_by_comment);
        to_.scalar(place(mark), text, is_text(mark, tag), block_start(mark, from_.from(mark), text));
        remember(mark, anchor, shape::scalar, text, is_text(mark, tag));
    }
    void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, YAML::EmitterStyle::value) override {
        refuse_tag(mark, tag);
        to_.start_list(place(mark));
        open_.push_back(anchor);
    }
    void OnSequenceEnd() override { end(); }
    void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, YAML::EmitterStyle::value) override {
        refuse_tag(mark, tag);
        to_.start_map(place(mark));
        open_.push_back(anchor);
    }
    void OnMapEnd() override { end(); }

private:
    void end() {
        const YAML::anchor_t anchor = open_.back();
        open_.pop_back();
        node_ptr value = to_.end();
        if (anchor != YAML::NullAnchor) anchored_[anchor] = std::move(value);
    }
    // A copy: the one in the tree may have become a key.
    void remember(const YAML::Mark& mark, YAML::anchor_t anchor, shape what, const std::string& text, bool is_quoted) {
        if (anchor == YAML::NullAnchor) return;
        auto copy = std::make_shared<node>();
        copy->what = what;
        copy->at = to_.placed(place(mark));
        copy->text = text;
        copy->is_quoted = is_quoted;
        copy->text_start = to_.placed(block_start(mark, from_.from(mark), text));
        anchored_[anchor] = std::move(copy);
    }
    position place(const YAML::Mark& mark) {
        from_.passed(place_of(mark));
        return place_of(mark);
    }
    static void refuse_tag(const YAML::Mark& mark, const std::string& tag) {
        if (!tag.empty() && tag != "?" && tag != "!" && !tag.starts_with("tag:yaml.org,2002:"))
            throw unreadable(place_of(mark), "tags are not supported; a value that starts with ! needs quotes");
    }
    static bool is_text(const YAML::Mark& mark, const std::string& tag) {
        refuse_tag(mark, tag);
        return tag == "!" || tag == "tag:yaml.org,2002:str";
    }

    tree_builder& to_;
    metered_text& from_;
    findings& warnings_;
    bool has_warned_ = false;
    std::map<YAML::anchor_t, node_ptr> anchored_;
    std::vector<YAML::anchor_t> open_;
};

// Inside {…} or […], a comment also takes the closing bracket, and the parser fails before it reports the value.
void warn_of_swallowed_bracket(std::string_view text, findings& warnings) {
    for (std::uint32_t number = 1; !text.empty(); ++number) {
        const std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        const std::string_view before = line.substr(0, line.find('#'));
        const auto count = [&](char character) { return std::ranges::count(before, character); };
        const bool has_comment = before.size() < line.size() && before.ends_with(' ') && count('"') % 2 == 0 && count('\'') % 2 == 0;
        const bool is_in_flow = count('[') > count(']') || count('{') > count('}');
        if (has_comment && is_in_flow && count('(') > count(')'))
            return warnings.warning({number, static_cast<std::uint32_t>(before.size() + 1)}, "", cut_by_comment);
    }
}

}  // namespace

void read_yaml(const std::string& text, tree_builder& to, findings& warnings) {
    metered_text source{text};
    std::istream stream{&source};
    try {
        YAML::Parser parser{stream};
        events handler{to, source, warnings};
        parser.HandleNextDocument(handler);
        if (!to.root()) to.null({1, 1});
        tree_builder second;
        events ignored{second, source, warnings};
        if (parser.HandleNextDocument(ignored)) {
            const bool has_marker = text.contains("---") || text.contains("\n...");
            throw unreadable(second.root() ? second.root()->at : position{},
                             has_marker ? "more than one document; remove the \"---\" or use separate files"
                                        : "the document ends before this line; check the indentation, and that the file is YAML, not TOML");
        }
    } catch (const YAML::Exception& e) {
        warn_of_swallowed_bracket(text, warnings);
        throw explain_yaml_error(text, static_cast<std::size_t>(e.mark.pos), e.msg);
    } catch (const unreadable&) {
        warn_of_swallowed_bracket(text, warnings);
        throw;
    }
}

}  // namespace mqb::config
