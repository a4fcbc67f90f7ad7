#include "host/tools/try/sample_file.hpp"

#include "core/dead_letters.hpp"
#include "core/expressions/json_document.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/text_decoding.hpp"
#include "host/tools/common/file_extension.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/test/passive_observer.hpp"
#include "host/tools/test/trial.hpp"
#include "host/tools/try/message_forms.hpp"
#include "host/tools/try/sample_parser.hpp"

#include <mqb/base/text_decoding.hpp>

#include <fmt/format.h>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <fstream>
#include <iostream>

namespace mqb::host {

namespace {

constexpr std::size_t max_sample_bytes = 16U << 20;
constexpr std::size_t max_unreadable_records = 100;

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) { return std::ranges::count(names, name) != 0; }

// At most one block more than max_sample_bytes.
std::string sample_bytes(const std::string& path) {
    std::ifstream file;
    if (path != "-") file.open(path, std::ios::binary);
    std::istream& source = path == "-" ? std::cin : file;
    if (!source) throw std::invalid_argument(std::generic_category().message(errno));
    std::string bytes = read_stream(source, max_sample_bytes);
    if (source.bad()) throw std::invalid_argument("cannot be read");
    return bytes;
}

sample_content read_text_sample(const std::string& path, const std::string& format, const std::string& encoding, std::size_t limit) {
    std::string bytes = sample_bytes(path);
    const bool is_cut = bytes.size() > max_sample_bytes;
    const char* const too_large = "is larger than 16 MiB; use a smaller sample, a lower --limit, or --format json_array for an array";
    if (is_cut && (format == "whole" || format == "json")) throw std::invalid_argument(too_large);
    if (format == "whole") return {{written_message{std::move(bytes)}}, {}};
    if (is_cut) bytes.resize(bytes.rfind('\n') + 1);
    const auto text = base::decode_text(bytes, encoding.empty() ? "UTF-8" : encoding);
    if (!text) throw std::invalid_argument(text.error().message() + ", or pass --format whole to take it as one payload");
    sample_layout layout = sample_layout::unknown;
    if (format == "lines") layout = sample_layout::lines;
    if (format == "jsonl") layout = sample_layout::json_lines;
    if (format == "json") layout = sample_layout::json;
    sample_content content{parse_sample(config::normalize_lines(*text), layout, limit), {}};
    if (is_cut && content.messages.size() < limit) throw std::invalid_argument(too_large);
    return content;
}

// Keeps the errors of the records that the input cannot parse.
class unreadable_records final : public core::dead_letter_store {
public:
    explicit unreadable_records(std::vector<std::string>& errors) : errors_(errors) {}
    core::status bury(core::bury_call& call) override {
        for (const core::dead_letter& letter : call.letters)
            if (errors_.size() < max_unreadable_records) errors_.push_back(letter.note->error);
        return core::status::ok;
    }
    void cancel(core::call&) override {}

private:
    std::vector<std::string>& errors_;
};

// Threads: the log is written by any thread, and the messages by the one that runs the route.
class sample_collector final : public passive_observer, public trial_log, public core::dead_letter_stores {
public:
    explicit sample_collector(std::size_t limit) : limit_(limit) {}
    [[nodiscard]] bool is_full() const { return content.messages.size() == limit_; }
    [[nodiscard]] bool has_too_many_errors() const { return errors.size() == max_unreadable_records; }
    sample_content content;
    std::vector<std::string> errors;  // of unreadable records

private:
    std::unique_ptr<core::dead_letter_store> open(const std::string&, std::uint64_t, core::mailbox&, core::logger&) override {
        return std::make_unique<unreadable_records>(errors);
    }
    void on_received(const core::message_list& batch) noexcept override {
        for (std::uint32_t i = 0; i < batch.count && !is_full(); ++i) content.messages.push_back(written_form(batch.copy(i)));
    }
    core::log_level lowest() const noexcept override { return core::log_level::warning; }
    void write(core::log_level level, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        const std::lock_guard lock{mutex_};
        if (level == lowest() && !endpoint.empty() && content.warnings.size() < limit_) content.warnings.emplace_back(text);
    }

    const std::size_t limit_;
    std::mutex mutex_;
};

// It reads no environment, whose overrides could add to the route.
core::route_definition plan_reader(const boost::json::object& file_options, const plugin_options& plugins, config::known_types& types) {
    std::string options_text;
    for (const char character : boost::json::serialize(file_options)) options_text.append(character == '$' ? 2 : 1, character);
    const std::string text = R"({"routes":{"sample":{"input":{"file":)" + options_text + R"(},"output":{"null":{}}}}})";
    config::findings found;
    std::vector<std::string> secrets;
    config::route_set set = config::read_route_texts({{"sample.json", text}}, {}, found, secrets);
    for (config::route_file& file : set.files)
        for (config::route_shape& route : file.routes) route.definition.drain = true;
    add_built_in(types);
    loading::plugin_catalogue catalogue = open_catalogue(plugins);
    for (auto unknown = set.unknown_names(types); !unknown.empty(); unknown = set.unknown_names(types)) look_up(unknown, catalogue, types);
    const std::vector<config::planned_route> routes = config::plan_routes(set, types, found, secrets);
    for (const config::finding& finding : found.sorted())
        if (finding.how == config::severity::error)
            throw std::invalid_argument(finding.path.substr(finding.path.rfind('.') + 1) + ": " + finding.text);
    if (!routes.front().broken.empty()) throw std::invalid_argument(routes.front().broken);
    return routes.front().definition;
}

sample_content read_with_endpoint(const boost::json::object& file_options, const plugin_options& plugins, std::size_t limit) {
    config::known_types types;
    core::route_definition definition = plan_reader(file_options, plugins, types);
    definition.batch_size = static_cast<std::uint32_t>(limit);
    definition.dead_letters.stop_after = 0;
    const auto collector = std::make_shared<sample_collector>(limit);
    boost::asio::io_context io;
    const auto work = boost::asio::make_work_guard(io);
    core::route_environment environment{types.endpoints, types.middlewares, *collector, io.get_executor(), collector.get()};
    environment.observer = collector;
    core::route reader{std::move(definition), environment};
    bool has_ended = false;
    reader.start([&] { has_ended = true; });
    const auto is_retrying = [&] { return reader.snapshot().state == core::route_state::reconnecting; };
    while (!has_ended && !collector->is_full() && !collector->has_too_many_errors() && !is_retrying()) io.run_one();
    const core::route_snapshot end = reader.snapshot();
    reader.stop();
    while (!has_ended) io.run_one();
    const bool has_only_errors = collector->content.messages.empty() && !collector->errors.empty();
    if (has_only_errors || collector->has_too_many_errors()) throw std::invalid_argument(collector->errors.front());
    for (const std::string& error : collector->errors) collector->content.warnings.push_back("a record reaches no step: " + error);
    if (!collector->is_full() && end.state != core::route_state::completed) throw std::invalid_argument(end.cause);
    return std::move(collector->content);
}

std::string input_option(const boost::json::object& options, const char* key) {
    const boost::json::value* const value = options.if_contains(key);
    return value != nullptr && value->is_string() ? value->get_string().c_str() : "";
}

// Empty if only the content can tell.
std::string format_by_name(const std::string& path, const boost::json::object& input) {
    const std::string extension = lower_case_extension(path);
    if (extension.empty()) return {};
    std::string name = extension.substr(1);
    if (name == "jsonl" || name == "ndjson") return "jsonl";
    if (name == "json") return name;
    std::string input_format = input_option(input, "format");
    if (!input_format.empty() && extension == lower_case_extension(input_option(input, "path"))) return input_format;
    if (is_among(name, {"csv", "tsv", "parquet", "avro"})) return name;
    if (name == "xml") return extension == lower_case_extension(input_option(input, "path")) ? name : "whole";
    return {};
}

sample_content read_records(const try_options& options, const config::planned_route& route, std::size_t limit) {
    const boost::json::value config = boost::json::parse(route.definition.input.config);
    const boost::json::object input = config.is_object() ? config.get_object() : boost::json::object{};
    const std::string format = options.format.empty() ? format_by_name(options.sample, input) : options.format;
    if (std::error_code error; options.sample != "-" && (std::filesystem::is_directory(options.sample, error) || error))
        throw std::invalid_argument(error ? error.message() : "is a directory");
    const std::string input_format = input_option(input, "format");
    const bool has_same_format =
        input_format.empty() ? lower_case_extension(input_option(input, "path")) == '.' + format : input_format == format;
    if (is_among(format, {"", "json", "jsonl", "lines", "whole"})) {
        const bool is_like_input = has_same_format || (format.empty() && input_format == "lines");
        return read_text_sample(options.sample, format, is_like_input ? input_option(input, "encoding") : "", limit);
    }
    boost::json::object file_options{{"path", options.sample}, {"format", format}, {"resume", false}};
    for (const char* key : {"csv", "format_options", "encoding", "delimiter", "on_unknown_field", "record_bytes", "length_prefix",
                            "length_includes_rdw", "header_bytes", "footer_bytes", "keep_empty_lines", "source_metadata", "source_types"})
        if (has_same_format && input.contains(key)) file_options[key] = input.at(key);
    if (input.contains("csv") && is_among(format, {"csv", "tsv"})) file_options["csv"] = input.at("csv");
    return read_with_endpoint(file_options, options.plugins, limit);
}

bool reads_json_lines(const config::planned_route& route) {
    const boost::json::value input = core::lenient::parse(route.definition.input.config);
    const std::string format = core::lenient::text(input, "format");
    if (!format.empty() || route.definition.input.type != "file") return format == "jsonl";
    std::string path = core::lenient::text(input, "path");
    while (is_among(lower_case_extension(path), {".gz", ".zst", ".lz4", ".enc"})) path.resize(path.rfind('.'));
    return is_among(lower_case_extension(path), {".jsonl", ".ndjson"});
}

void set_aside_malformed(sample_content& content) {
    core::expressions::json_document document;
    std::size_t number = 0;
    for (written_message& message : std::exchange(content.messages, {})) {
        ++number;
        const std::string_view fault = message.payload ? document.read(*message.payload) : std::string_view{};
        if (fault.empty())
            content.messages.push_back(std::move(message));
        else
            content.malformed[number] = fmt::format("the record is not valid JSON ({}): {}", fault, *message.payload);
    }
}

}  // namespace

sample_content read_sample(const try_options& options, const config::planned_route& route) try {
    sample_content content = read_records(options, route, options.limit + 1);
    if (content.messages.empty()) throw std::invalid_argument("has no messages");
    if (content.messages.size() > options.limit) {
        content.messages.pop_back();
        content.warnings.push_back(fmt::format("the sample has more messages than --limit, which is {}", options.limit));
    }
    if (options.format != "lines" && options.format != "whole" && reads_json_lines(route)) set_aside_malformed(content);
    return content;
} catch (const std::invalid_argument& error) {
    throw std::invalid_argument((options.sample == "-" ? "standard input" : options.sample) + ": " + error.what());
}

}  // namespace mqb::host
