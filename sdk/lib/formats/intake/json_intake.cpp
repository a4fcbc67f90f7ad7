#include "json_intake.hpp"

#include <algorithm>

#include "formats/envelope_reader.hpp"
#include "formats/excerpt.hpp"
#include "formats/json/json_array_splitter.hpp"
#include "formats/json/json_check.hpp"
#include "formats/reader.hpp"
#include "json/text.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

namespace mqb::formats {
namespace {

constexpr std::string_view not_json_lines =
    "this is a JSON document, not JSON Lines. `format: json_array` reads it as one message per array element";

std::string invalid_json(std::string_view text) { return sdk::join("`", excerpt(text), "` is not valid JSON: ", why_not_json(text)); }

std::size_t first_line_end(std::string_view text) { return text.find_first_of("\r\n", text.find_first_not_of(" \t\r\n")); }

// Splits lines on LF, or on CR if has_cr_json_lines() says so.
class line_intake : public intake {
public:
    explicit line_intake(const format_options& c)
        : splitter_(c.delimiter_byte(), c.max_record_bytes, false), longest_(c.max_record_bytes), line_end_(c.delimiter_byte()),
          detects_(!c.delimiter) {}

    bool resume(std::string_view start) override {
        detect(start, true);
        return true;
    }
    char line_end() const override { return line_end_; }
    void set_longest(std::size_t longest) override {
        longest_ = longest;
        splitter_.set_longest(longest);
    }

protected:
    look next_line(std::string_view rest, bool at_end) {
        if (detects_ && !detect(rest, at_end)) return {};
        return splitter_.next(rest, at_end);
    }

private:
    bool detect(std::string_view start, bool at_end) {
        constexpr std::size_t window = 1 << 20;
        if (!detects_) return true;
        start = start.substr(0, window);
        const std::size_t end = first_line_end(start);
        const bool is_known = start.find_first_not_of('\r', end) != std::string_view::npos;
        if (!is_known && !at_end && start.size() < window) return false;
        detects_ = false;
        if (has_cr_json_lines(start)) {
            line_end_ = '\r';
            splitter_ = line_splitter(line_end_, longest_, false);
        }
        return true;
    }

    line_splitter splitter_;
    std::size_t longest_;
    char line_end_;
    bool detects_;
};

class envelope_intake : public line_intake {
public:
    explicit envelope_intake(const format_options& c) : line_intake(c), reader_(c.format) {}

    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        return take_all(unread, 0, to, limits, [&](std::string_view rest) {
            const look seen = next_line(rest, at_end);
            if (seen.what != found::record) return seen;
            const std::string_view text = rest.substr(seen.begin, seen.size);
            auto* const start = reinterpret_cast<char*>(to.prepare(envelope_reader::most_room(seen.size)));
            const envelope line = reader_.read(text, start);
            if (!line.why_raw.empty() && is_invalid_text(text)) return as_wrong(seen);
            if (!limits.admits(to, line.payload.size())) return full;
            const auto behind = [start](std::string_view part) { return static_cast<std::size_t>(part.data() + part.size() - start); };
            const std::size_t metadata_end = line.metadata.empty() ? 0 : behind(line.metadata);
            const std::size_t at = to.keep(std::max(behind(line.payload), metadata_end));
            const auto payload_at = at + static_cast<std::size_t>(line.payload.data() - start);
            mqb_message& message = to.add_part(payload_at, line.payload.size()).id(line.id.data()).lane(lane_).raw();
            if (!line.metadata.empty())
                message.metadata = {reinterpret_cast<const std::uint8_t*>(line.metadata.data()), line.metadata.size(),
                                    message.payload.owner};
            report(line, text);
            return seen;
        });
    }

private:
    enum warning : unsigned { not_envelope = 1, ignored_keys = 2 };

    // A line that cannot be an envelope is read as `lines` reads it.
    bool is_invalid_text(std::string_view line) const noexcept {
        return (requires_utf8_ || base::trim(line).starts_with('{')) && !base::is_utf8(line);
    }

    void report(const envelope& line, std::string_view text) {
        if (!line.why_raw.empty() && is_new(not_envelope)) {
            const std::string_view first = base::trim(text);
            const bool is_document = first == "{" || first == "[" || first.starts_with("[{");
            warn_once(
                not_envelope,
                is_document
                    ? sdk::join("each line is delivered as a payload, but ", not_json_lines)
                    : sdk::join(
                          "a line is not an envelope because ", line.why_raw,
                          ", so the whole line is the payload. Use `format: lines` for plain lines or `format: jsonl` for JSON Lines"),
                text.data());
        }
        if (!line.ignored_keys.empty() && is_new(ignored_keys))
            warn_once(ignored_keys,
                      sdk::join("the line is read as an envelope, so these keys are ignored: ", line.ignored_keys,
                                ". Use `format: lines` or `format: jsonl` to keep the whole line"),
                      text.data());
    }

    envelope_reader reader_;
};

class json_lines_intake : public line_intake {
public:
    explicit json_lines_intake(const format_options& c) : line_intake(c) {}

    bool resume(std::string_view start) override {
        is_first_ = false;
        return line_intake::resume(start);
    }
    std::string why_wrong() const override { return why_wrong_; }

    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        return take_all(unread, 0, to, limits, [&](std::string_view rest) -> look {
            for (std::size_t passed = 0;;) {
                look seen = next_line(rest.substr(passed), at_end);
                seen.begin += passed;
                seen.taken += passed;
                if (seen.what != found::record) return seen;
                passed = seen.taken;
                const std::string_view value = base::trim(base::without_byte_order_mark(rest.substr(seen.begin, seen.size)));
                if (value.empty()) continue;
                if (!is_json(value)) {
                    if (is_first_ && (value == "{" || value == "[" || value.starts_with("[{")))
                        throw undecodable(std::string(not_json_lines));
                    why_wrong_ = invalid_json(value);
                    seen.what = found::wrong_type;
                } else if (limits.admits(to, value.size())) {
                    to.add(value).lane(lane_);
                } else {
                    return full;
                }
                is_first_ = false;
                return seen;
            }
        });
    }

private:
    std::string why_wrong_;
    bool is_first_ = true;
};

class json_array_intake : public intake {
public:
    json_array_intake(const format_options& c, const intake_source& source)
        : splitter_(c.max_record_bytes), is_group_(source.is_resumed_later) {}

    bool resume(std::string_view start) override {
        splitter_.resume(start);
        return true;
    }
    void set_longest(std::size_t longest) override { splitter_.set_longest(longest); }
    std::string why_wrong() const override { return why_wrong_; }

    look take(std::string_view unread, bool at_end, sdk::batch& to, const batch_limits& limits) override {
        return take_all(unread, 0, to, limits, [&](std::string_view rest) -> look {
            look seen = splitter_.next(rest, at_end);
            if (is_group_ && seen.what == found::open_quote && seen.size == 0) {
                warn_once(1, "the JSON array has no closing bracket; the file is still being written or is truncated");
                seen.what = found::more;
            }
            if (seen.what != found::record) return seen;
            const std::string_view element = rest.substr(seen.begin, seen.size);
            if (!is_json(element)) {
                why_wrong_ = invalid_json(element);
                seen.what = found::wrong_type;
                return seen;
            }
            auto* const start = reinterpret_cast<char*>(to.prepare(element.size()));
            const auto size = static_cast<std::size_t>(json::put_compact(start, element) - start);
            if (!limits.admits(to, size)) return {found::no_room, 0, 0, seen.begin};  // the splitter has passed the punctuation
            to.add_part(to.keep(size), size).lane(lane_);
            return seen;
        });
    }

private:
    json_array_splitter splitter_;
    bool is_group_;  // the next run continues after the last element
    std::string why_wrong_;
};

}  // namespace

bool has_cr_json_lines(std::string_view start) {
    constexpr std::size_t lookahead = 4096;
    const std::size_t end = first_line_end(start);
    if (end == std::string_view::npos || start.substr(end, lookahead).find('\n') != std::string_view::npos) return false;
    const std::string_view first = base::trim(start.substr(0, end));
    return (first.starts_with('{') || first.starts_with('[')) && is_json(first);
}

std::unique_ptr<intake> make_json_intake(const format_options& chosen, const intake_source& source) {
    if (chosen.format == record_format::jsonl) return std::make_unique<json_lines_intake>(chosen);
    if (chosen.format == record_format::json_array) return std::make_unique<json_array_intake>(chosen, source);
    return std::make_unique<envelope_intake>(chosen);
}

}  // namespace mqb::formats
