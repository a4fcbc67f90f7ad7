#include "host/tools/eval/eval.hpp"

#include "core/expressions/evaluator.hpp"
#include "core/expressions/json_document.hpp"
#include "core/metadata_edit.hpp"
#include "core/middlewares/transform/payload_format.hpp"
#include "core/templates/renderer.hpp"
#include "core/text/readable.hpp"
#include "core/wall_time.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/files.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

#include <charconv>
#include <fstream>
#include <iostream>
#include <optional>
#include <utility>

namespace mqb::host {

namespace {

namespace language = core::expressions;

constexpr std::size_t largest_payload = 100u << 20;
constexpr std::size_t longest_key = 0xffff;

std::optional<std::string> read_all(std::istream& from, const std::string& name) {
    std::string out = read_stream(from, largest_payload);
    if (out.size() > largest_payload) {
        std::cerr << name << ": longer than " << (largest_payload >> 20) << " MiB\n";
        return std::nullopt;
    }
    if (!from.bad()) return out;
    std::cerr << name << ": cannot be read\n";
    return std::nullopt;
}

std::optional<std::string> payload_of(const std::string& message) {
    if (message == "-") return read_all(std::cin, "standard input");
    if (!message.starts_with('@')) return message;
    const std::string name = message.substr(1);
    std::ifstream file{name, std::ios::binary};
    // A folder opens, and is told when it is read.
    if (file && (file.peek(), !file.bad())) return read_all(file, name);
    std::cerr << name << ": cannot be read\n";
    return std::nullopt;
}

std::optional<core::counted_block> metadata_of(const std::vector<std::string>& entries) {
    core::counted_block block;
    for (const std::string& e : entries) {
        const std::size_t end = e.find('=');
        if (end == 0 || end == std::string::npos || end > longest_key) {
            std::cerr << "mqbridge eval: --metadata takes KEY=VALUE, not \"" << e.substr(0, 80) << "\"\n";
            return std::nullopt;
        }
        const core::text_edit edit[] = {{std::string_view{e}.substr(0, end), std::string_view{e}.substr(end + 1)}};
        block = core::edited(block.get(), edit);
        if (block.get().is_null()) {
            std::cerr << "mqbridge eval: the --metadata entries exceed the metadata size limit of a message\n";
            return std::nullopt;
        }
    }
    return block;
}

using message_id = decltype(core::message::id);

std::optional<message_id> id_of(std::string uuid) {
    message_id id{};
    if (uuid.empty()) {
        core::message_ids ids;
        ids.start(core::wall_time_ns());
        ids.write(id);
        return id;
    }
    std::erase(uuid, '-');
    const std::optional<std::string> bytes = base::from_hex(uuid);
    if (!bytes || bytes->size() != id.size()) {
        std::cerr << "mqbridge eval: --id takes a UUID, such as 01890000-0000-7000-8000-000000000001\n";
        return std::nullopt;
    }
    std::ranges::copy(*bytes, id.begin());
    return id;
}

struct message_given {
    std::string payload;
    bool has_payload;
    core::counted_block metadata;
    message_id id;

    [[nodiscard]] core::message whole() const { return {.id = id, .payload = bytes(), .metadata = metadata.get()}; }
    [[nodiscard]] core::buffer bytes() const {
        if (!has_payload) return {};
        return {reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size(), nullptr};
    }
};

// None: what is wrong was told.
std::optional<message_given> given_message(const eval_options& options) {
    auto payload = payload_of(options.message);
    auto metadata = metadata_of(options.metadata);
    const auto id = id_of(options.id);
    if (!payload || !metadata || !id) return std::nullopt;
    return message_given{std::move(*payload), options.has_message, std::move(*metadata), *id};
}

int tell(const std::string& expression, const language::mistake& m, exit_code code) {
    std::cerr << language::with_caret(expression, m);
    // The caret shows the operands.
    if (m.names_line_or_element) std::cerr << "  " << core::readable(m.context) << '\n';
    return code;
}

bool is_json_lines(std::string_view text) {
    text = base::trim(text);
    const std::size_t end = text.find('\n');
    return end != std::string_view::npos && language::json_document{}.read(text.substr(0, end)).empty();
}

// Calls print(message, the prefix of its errors) for each line that is not blank, and returns the worst exit code.
template <class Print>
int print_each_line(const message_given& given, const eval_options& options, Print print) {
    int code = exit_done;
    std::string_view rest = given.payload;
    for (std::size_t number = 1; !rest.empty() && std::cout; ++number) {
        std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (base::trim(line).empty()) continue;
        core::message message = given.whole();
        message.id = *id_of(options.id);
        message.payload = {reinterpret_cast<const std::uint8_t*>(line.data()), line.size(), nullptr};
        code = std::max<int>(code, print(message, "input line " + std::to_string(number) + ": "));
    }
    return code;
}

int render(const core::templates::text_template& from, const message_given& given, const eval_options& options) {
    core::templates::renderer renderer;
    const auto print = [&](const core::message& message, const std::string& place) {
        std::string text;
        const auto made = renderer.append(text, from, message);
        if (const language::mistake* warning = renderer.take_warning()) std::cerr << "warning: " << warning->text << '\n';
        if (!made.is_whole()) std::cerr << place << core::templates::why_not(from, made) << '\n';
        if (made.has_failed()) return exit_failed;
        return std::cout << text << '\n' << std::flush ? exit_done : exit_failed;
    };
    return options.by_line ? print_each_line(given, options, print) : print(given.whole(), "");
}

int print_results(const language::program& expression, const message_given& given, const eval_options& options) {
    using evaluation = language::outcome<std::string_view>;
    const core::payload_format format = core::payload_format_named(options.format);
    language::evaluator evaluator;
    const auto result_for = [&](const core::message& message) -> evaluation {
        if (!options.is_filter) return core::evaluate_payload(evaluator, expression, message, format);
        const auto holds = evaluator.holds(expression, message);
        if (!holds) return holds.error();
        return std::string_view{*holds ? "true" : "false"};
    };
    const auto warn = [&](const language::mistake& warning) {
        std::cerr << "warning: " << language::with_caret(expression.source(), warning);
    };
    const auto print = [&](const evaluation& result, const std::string& place) -> int {
        if (const language::mistake* warning = evaluator.take_warning()) warn(*warning);
        if (result)
            return std::cout << *result << (format == core::payload_format::bytes ? "" : "\n") << std::flush ? exit_done : exit_failed;
        std::cerr << place;
        return tell(options.expression, result.error(), exit_failed);
    };
    std::ranges::for_each(expression.warnings(), warn);
    if (!options.by_line) {
        // An expression such as lines($text) works on the whole.
        const evaluation result = result_for(given.whole());
        const bool needs_json = !result && result.error().payload == language::payload_fault::not_json;
        if (!needs_json || !is_json_lines(given.payload)) return print(result, "");
    }
    return print_each_line(given, options,
                           [&](const core::message& line, const std::string& place) { return print(result_for(line), place); });
}

}  // namespace

int evaluate(const eval_options& options) {
    if (options.is_template) {
        const auto made = core::templates::compile(options.expression);
        if (!made) return tell(options.expression, made.error(), exit_bad_input);
        const auto given = given_message(options);
        return given ? render(*made, *given, options) : exit_bad_input;
    }
    const auto compiled =
        language::compile(options.expression, options.is_filter ? language::purpose::filter : language::purpose::transform);
    if (!compiled) return tell(options.expression, compiled.error(), exit_bad_input);
    const auto given = given_message(options);
    return given ? print_results(*compiled, *given, options) : exit_bad_input;
}

}  // namespace mqb::host
