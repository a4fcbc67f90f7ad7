#include "core/middlewares/transform/transform.hpp"

#include "core/expressions/call_counters.hpp"
#include "core/expressions/evaluator.hpp"
#include "core/expressions/functions.hpp"
#include "core/expressions/scratch.hpp"
#include "core/json_pointer.hpp"
#include "core/load_snapshot.hpp"
#include "core/metadata_entries.hpp"
#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "core/middlewares/expression_warnings.hpp"
#include "core/middlewares/field_case_check.hpp"
#include "core/middlewares/text_pieces.hpp"
#include "core/middlewares/transform/row_shortcut.hpp"
#include "core/middlewares/transform/schema_keywords.hpp"
#include "core/middlewares/transform/transform_failure.hpp"
#include "core/middlewares/transform/transform_mapping.hpp"
#include "core/middlewares/transform/transform_metadata.hpp"
#include "core/middlewares/transform/transform_schema.hpp"
#include "core/middlewares/types/expression_shape.hpp"
#include "core/middlewares/types/type_rewriter.hpp"
#include "core/table_marker.hpp"
#include "core/tombstone.hpp"

#include <mqb/base/text_decoding.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <new>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::string_view error_key = "mqb.transform_error";
constexpr std::uintmax_t largest_schema = 16u << 20;
// What one message may take, beside what is made of it.
constexpr std::size_t most_memory = 64u << 20;
// Of what was made for one message, kept for the next one.
constexpr std::size_t most_kept = 1u << 20;
constexpr std::size_t shared_block_size = 4096;

enum class at_failure { reject, pass_through, drop };
enum class at_tombstone { transform, pass, filter };

struct transform_config {
    std::optional<transform_mapping> mapping;
    std::optional<expressions::program> expression;
    std::unique_ptr<transform_schema> schema;
    at_failure then = at_failure::reject;
    payload_format format = payload_format::json;
    std::vector<metadata_assignment> metadata;
    std::optional<expressions::program> tombstone;
    at_tombstone on_tombstone = at_tombstone::transform;
};

// Whether it can turn JSON into something else, or the reverse.
bool may_change_payload_type(const transform_config& config) {
    if (!config.expression) return false;
    const auto reads_raw_payload = [](const expressions::node& node) {
        if (node.what != expressions::op::message_part) return false;
        const auto part = static_cast<expressions::message_part>(node.data);
        return part == expressions::message_part::text || part == expressions::message_part::bytes;
    };
    return config.format != payload_format::json || std::ranges::any_of(config.expression->internal().nodes, reads_raw_payload);
}

// The character set of the new payload, or empty if it is not known.
std::string result_charset(const transform_config& config) {
    if (config.format != payload_format::bytes || !config.expression) return "utf-8";
    const expressions::code& code = config.expression->internal();
    const expressions::node* last = &code.nodes[code.start];
    if (last->what == expressions::op::sequence) last = &code.nodes[code.kids_of(*last).back()];
    if (last->what != expressions::op::call) return {};
    const std::string_view name = expressions::all_functions()[last->data].name;
    if (name == "decodeText") return "utf-8";
    if (name != "encodeText") return {};
    const expressions::node& literal = code.nodes[code.kids_of(*last).back()];
    return std::string{code.constants[literal.data].view()};
}

shapes::shape result_shape(const transform_config& config, shapes::shape payload) {
    if (config.format != payload_format::json) return {};
    if (config.mapping) payload = config.mapping->result_shape(payload);
    if (config.expression) payload = shapes::result_of(*config.expression, payload);
    if (config.schema) payload = config.schema->result_shape(payload);
    return payload;
}

bool derives_types(const transform_config& config) {
    const bool assigns_types = std::ranges::find(config.metadata, types_entry_key, &metadata_assignment::key) != config.metadata.end();
    return !assigns_types && (config.mapping || config.expression || config.schema);
}

class transform_stage final : public message_stage {
public:
    explicit transform_stage(transform_config config) : config_(std::move(config)) {
        if (config_.mapping) mapping_fields_ = config_.mapping->fields();
        if (config_.schema) schema_fields_ = config_.schema->fields();
        if (config_.expression) add_warnings(warnings_, *config_.expression);
        if (config_.tombstone) add_warnings(warnings_, *config_.tombstone);
        for (const metadata_assignment& entry : config_.metadata) add_warnings(warnings_, entry.expression);
        if (!is_stateless()) watch_ = make_field_watch();
    }

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override {
        if (is_table_marker(m)) return mark_as_reshaped(m, made) ? staged::changed : staged::passes;
        if (config_.on_tombstone != at_tombstone::transform && is_tombstone(m.payload, m.metadata))
            return config_.on_tombstone == at_tombstone::pass ? staged::passes : staged::filtered;
        try {
            if (watch_) watch_->observe(m);
            const bool has_changed = edits_metadata_ || m.payload.size == 0 ? rewrite_message(m, made) : rewrite_payload(m, made);
            if (!types_in(m.metadata).empty()) [[unlikely]]
                return rewrite_types(m, made, why);
            return has_changed ? staged::changed : staged::passes;
        } catch (const transform_failure& failed) { why = failed.text; } catch (const expressions::arena::exhausted&) {
            why = "failed: the message needs more than " + std::to_string(most_memory >> 20) + " MiB of memory";
        } catch (const std::bad_alloc&) { why = "failed: out of memory"; }
        if (is_tombstone(m.payload, m.metadata)) why += "; to let tombstones pass or to filter them, set on_tombstone";
        return failed(m, made, why);
    }
    void end_batch() noexcept override {
        evaluator_.trim();
        memory_.reset();
        expressions::trim_scratch(joined_);
        expressions::trim_scratch(checked_);
        if (config_.schema) config_.schema->shrink();
    }
    std::string take_warning() override {
        if (std::string text = case_check_.take_warning(); !text.empty()) return text;
        if (std::string text = types_.take_warning(); !text.empty()) return text;
        if (watch_) add_warning(warnings_, watch_->take_warning());
        return take_warnings(warnings_, evaluator_);
    }
    std::shared_ptr<absent_field_watch> make_field_watch() const override {
        std::vector<watched_field> fields;
        if (config_.tombstone) add_watched_fields(*config_.tombstone, reliance::expected, false, fields);
        for (const metadata_assignment& entry : config_.metadata) add_watched_fields(entry.expression, reliance::expected, false, fields);
        // After a mapping, the expression does not read the incoming payload.
        if (config_.expression && !config_.mapping) add_watched_fields(*config_.expression, reliance::optional, true, fields);
        return std::make_shared<absent_field_watch>(std::move(fields));
    }
    void use_field_watch(const std::shared_ptr<absent_field_watch>& shared) override { watch_ = shared; }
    bool is_stateless() const noexcept override {
        if (config_.expression && expressions::calls_counter(*config_.expression)) return false;
        if (config_.tombstone && expressions::calls_counter(*config_.tombstone)) return false;
        return std::ranges::none_of(config_.metadata, &expressions::calls_counter, &metadata_assignment::expression);
    }
    void use_document(const std::shared_ptr<expressions::json_document>& shared) override {
        document_ = shared;
        is_in_chain_ = true;
        evaluator_ = expressions::evaluator{shared};
    }

private:
    // Every expression sees the incoming message, which stays unchanged if one of them fails.
    bool rewrite_message(message& m, std::vector<counted_block>& blocks) {
        if (!is_in_chain_) document_->pin(m.payload.text());
        metadata_.evaluate(m, evaluator_);
        message output = m;
        bool has_changed = true;
        if (writes_tombstone(m)) {
            output.payload = {};
            metadata_.describe_payload(std::nullopt, config_.format);
        } else {
            has_changed = rewrite_payload(output, blocks);
            if (has_changed && m.payload.size == 0) metadata_.remove_tombstone_marker();
            if (may_change_type_) metadata_.describe_payload(output.payload.text(), config_.format);
        }
        has_changed |= metadata_.write(output, blocks);
        m = output;
        return has_changed;
    }

    // A tombstone keeps the types, which also describe its key.
    [[gnu::noinline]] staged rewrite_types(message& m, std::vector<counted_block>& blocks, std::string& why) try {
        if (derives_types_ && !m.payload.is_null()) types_.rewrite(m, types_in(m.metadata), blocks);
        return staged::changed;
    } catch (const types::type_error& error) {
        why = error.what();
        return staged::refused;
    }

    bool writes_tombstone(const message& m) {
        if (!config_.tombstone) return false;
        const auto holds = evaluator_.holds(*config_.tombstone, m);
        if (!holds) throw transform_failure("tombstone", "expression", holds.error().full_text());
        return *holds;
    }

    // False: nothing that is configured has changed anything.
    bool rewrite_payload(message& m, std::vector<counted_block>& made) {
        inspects_ = case_check_.is_due();
        if (config_.mapping) map(m);
        if (config_.mapping && !config_.expression && !config_.schema) {
            mapped_.write(new_payload(m, mapped_.size(), made));
            return true;
        }
        const std::string_view result = transformed(m);
        if (!config_.expression && result.data() == m.payload.text().data()) return false;
        std::memcpy(new_payload(m, result.size(), made), result.data(), result.size());
        return true;
    }

    // Small payloads share a block.
    char* new_payload(message& m, std::size_t size, std::vector<counted_block>& made) {
        if (4 * size > shared_block_size) {
            m.payload = made.emplace_back(size).get();
            return reinterpret_cast<char*>(made.back().bytes());
        }
        if (block_.get().size - used_ <= size) {
            block_ = counted_block{shared_block_size};
            used_ = 0;
            // The output's core may still cache this memory. One bulk write claims it faster than a miss for each message.
            std::memset(block_.bytes(), 0, shared_block_size);
        }
        if (made.empty() || made.back().get().owner != block_.get().owner) made.push_back(block_.share());
        m.payload = {block_.bytes() + used_, size, block_.get().owner};
        return reinterpret_cast<char*>(block_.bytes()) + std::exchange(used_, used_ + size);
    }

    void map(const message& m) {
        read(m.payload.text(), !m.payload.is_null());
        if (inspects_) case_check_.inspect(m.payload.text(), mapping_fields_);
        mapped_.clear();
        config_.mapping->write(*document_, memory_, mapped_);
    }

    // What the expression and the schema make of it, behind the mapping.
    std::string_view transformed(const message& m) {
        std::string_view now = m.payload.text();
        bool is_there = !m.payload.is_null();
        if (config_.mapping) {
            begin(joined_);
            joined_.resize(mapped_.size());
            mapped_.write(joined_.data());
            now = joined_;
            is_there = true;
        }
        if (config_.expression) {
            message input = m;
            input.payload = {is_there ? reinterpret_cast<const std::uint8_t*>(now.data()) : nullptr, now.size(), nullptr};
            if (inspects_) case_check_.inspect(now, config_.expression->internal().fields);
            const auto result = evaluate_payload(evaluator_, *config_.expression, input, config_.format);
            if (!result) throw transform_failure("$", "expression", result.error().full_text());
            now = *result;
            is_there = true;
        }
        return config_.schema ? apply_schema(now, is_there) : now;
    }

    std::string_view apply_schema(std::string_view text, bool is_there) {
        if (inspects_) case_check_.inspect(text, schema_fields_);
        if (const std::string_view row = rows_.apply(text); !row.empty()) return row;
        read(text, is_there);
        begin(checked_);
        config_.schema->shrink();
        const bool has_changed = config_.schema->write(*document_, memory_, checked_);
        rows_.learn(*config_.schema, *document_, memory_);
        return has_changed ? checked_ : text;
    }

    void read(std::string_view text, bool is_there) {
        memory_.reset();
        document_->shrink();
        if (!is_there) throw transform_failure("$", "parse", "the message has no payload");
        const std::string_view wrong = document_->read(text);
        if (!wrong.empty()) throw transform_failure("$", "parse", "the payload is not structured JSON: " + document_->fault());
    }

    static void begin(std::string& text) {
        if (text.capacity() > most_kept) std::string{}.swap(text);
        text.clear();
    }

    staged failed(message& m, std::vector<counted_block>& made, std::string& why) const {
        if (config_.then == at_failure::drop) return staged::discarded;
        if (config_.then == at_failure::reject) return staged::refused;
        const std::string text = "transform " + why;
        const text_edit edit[] = {{error_key, text}};
        counted_block block = edited(m.metadata, edit);
        if (block.get().is_null()) {
            why += "; the metadata has no room for mqb.transform_error";
            return staged::refused;
        }
        m.metadata = made.emplace_back(std::move(block)).get();
        return staged::changed;
    }

    transform_config config_;
    const bool may_change_type_ = may_change_payload_type(config_);
    const bool edits_metadata_ = may_change_type_ || config_.tombstone || !config_.metadata.empty();
    transform_metadata metadata_{config_.metadata, result_charset(config_)};
    const bool derives_types_ = derives_types(config_);
    type_rewriter types_{[this](shapes::shape payload) { return result_shape(config_, std::move(payload)); }};
    bool is_in_chain_ = false;  // which pins the payload in document_
    std::shared_ptr<expressions::json_document> document_ = std::make_shared<expressions::json_document>();
    expressions::arena memory_{most_memory};
    expressions::evaluator evaluator_{document_};
    text_pieces mapped_;  // of the payload
    std::string joined_, checked_;
    row_shortcut rows_;
    counted_block block_;
    std::size_t used_ = 0;
    field_case_check case_check_;
    std::shared_ptr<absent_field_watch> watch_;
    std::string warnings_;
    std::vector<expressions::path> mapping_fields_, schema_fields_;
    bool inspects_ = false;  // the current message is in the sample of case_check_
};

failure mistake(std::string text) { return {status::bad_config, std::move(text)}; }

result<std::string> text_of_file(const std::string& path) {
    const auto broken = [&](const std::string& why) { return mistake("schema_file: " + path + ": " + why); };
    std::error_code failed;
    if (!std::filesystem::is_regular_file(path, failed)) return broken(failed ? failed.message() : "is not a regular file");
    if (std::filesystem::file_size(path, failed) > largest_schema || failed) return broken("is larger than 16 MiB");
    std::ifstream file{path, std::ios::binary};
    if (!file) return broken(std::generic_category().message(errno));
    auto text = base::decode_text(std::string{std::istreambuf_iterator<char>{file}, {}});
    if (!text) return broken(text.error().message());
    return std::move(*text);
}

result<std::string> text_as_loaded(const std::string& path) {
    failure error = mistake("schema_file: " + path + ": cannot be read");
    std::optional<std::string> text = load_snapshot::file(path, [&]() -> std::optional<std::string> {
        auto content = text_of_file(path);
        if (content) return std::move(*content);
        error = content.error();
        return std::nullopt;
    });
    if (!text) return error;
    return std::move(*text);
}

result<std::unique_ptr<transform_schema>> read_schema(const json_view& all, expressions::arena& memory) {
    const auto is_on = [&](const char* key, bool standard) {
        const auto v = all.find_value(key);
        return v ? v->is_true() : standard;
    };
    const transform_schema::options how{is_on("coerce", true), is_on("apply_defaults", true), is_on("coerce_empty_as_null", false),
                                        is_on("validate", false)};
    const auto inside = all.find_value("schema"), file = all.find_value("schema_file");
    if (inside && file) return mistake("set either schema or schema_file, not both");
    if (inside) return transform_schema::read(*inside, how);
    if (!file || !file->is_text()) return std::unique_ptr<transform_schema>{};
    const auto text = text_as_loaded(file->text());
    if (!text) return text.error();
    expressions::json_document document;
    if (!document.read(*text).empty()) return mistake("schema_file: " + file->text() + ": is not valid JSON: " + document.fault());
    auto made = transform_schema::read({document, document.at(0), memory}, how);
    if (!made) return mistake("schema_file: " + file->text() + ": " + made.error().text);
    return made;
}

// `pointer`: the JSON pointer of the option.
std::optional<expressions::program> read_expression(const json_view& source, expressions::purpose purpose, std::string pointer,
                                                    std::vector<failure>& mistakes) {
    const std::string text = source.is_text() ? source.text() : source.json();
    auto compiled = expressions::compile(text, purpose);
    if (compiled) return std::move(*compiled);
    std::string reason = compiled.error().text;
    if (text.find("${") != std::string::npos && text.find('`') == std::string::npos)
        reason += "; this is an expression, not a template, so name fields without ${…}";
    mistakes.push_back(
        {status::bad_config, std::move(reason), expressions::excerpt(text, compiled.error()), std::move(pointer), compiled.error().offset});
    return std::nullopt;
}

void read_message_options(const json_view& all, transform_config& config, std::vector<failure>& mistakes) {
    if (const auto format = all.find_value("format"); format && format->is_text()) config.format = payload_format_named(format->text());
    if (config.format != payload_format::json && !all.find_value("expression")) mistakes.push_back(mistake("format: needs expression"));
    if (config.format != payload_format::json && config.schema)
        mistakes.push_back(mistake("format: a schema applies only to JSON; put it in a transform step of its own"));
    if (const auto policy = all.find_value("on_tombstone"); policy && policy->is_text()) {
        if (policy->text() == "pass") config.on_tombstone = at_tombstone::pass;
        if (policy->text() == "filter") config.on_tombstone = at_tombstone::filter;
    }
    if (const auto condition = all.find_value("tombstone")) {
        config.tombstone = read_expression(*condition, expressions::purpose::filter, "/tombstone", mistakes);
        const bool is_unconditional = config.tombstone && config.tombstone->source() == "true";
        if (is_unconditional && (config.mapping || config.expression || config.schema))
            mistakes.push_back(mistake("tombstone: true leaves no payload for mapping, expression or schema; use a condition"));
    }
    const auto entries = all.find_value("metadata");
    if (!entries || !entries->is_object()) return;
    for (const auto& [key, source] : entries->members()) {
        if (!is_valid_metadata_key(key)) {
            mistakes.push_back(mistake("metadata: a key must be 1 to 65535 bytes long and must not contain U+0000"));
        } else if (auto value = read_expression(source, expressions::purpose::transform, "/metadata" + pointer_step(key), mistakes)) {
            config.metadata.push_back({key, std::move(*value)});
        }
    }
}

// Of each part its first mistake is added.
transform_config read(std::string_view config, std::vector<failure>& mistakes) {
    expressions::json_document document;
    expressions::arena memory{most_memory};
    transform_config out;
    if (!document.read(config).empty()) {
        mistakes.push_back(mistake("is not valid JSON: " + document.fault()));
        return out;
    }
    const json_view all{document, document.at(0), memory};
    if (all.is_text()) {
        out.expression = read_expression(all, expressions::purpose::transform, {}, mistakes);
        return out;
    }
    if (!all.is_object()) {
        mistakes.push_back(mistake("must be a map"));
        return out;
    }
    if (const auto mapping = all.find_value("mapping"); mapping && mapping->is_object() && !mapping->members().empty()) {
        if (auto made = transform_mapping::read(*mapping))
            out.mapping = std::move(*made);
        else
            mistakes.push_back(made.error());
    }
    if (const auto source = all.find_value("expression"); source && source->is_text()) {
        const std::string text = source->text();
        if (auto made = expressions::compile(text, expressions::purpose::transform))
            out.expression = std::move(*made);
        else
            mistakes.push_back({status::bad_config,
                                "expression: " + made.error().text,
                                expressions::excerpt(text, made.error()),
                                {},
                                made.error().offset});
    }
    // The reader of route files has replaced it with `expression`.
    if (all.find_value("expression_file")) mistakes.push_back(mistake("expression_file works only in a route file; set expression"));
    if (auto schema = read_schema(all, memory))
        out.schema = std::move(*schema);
    else
        mistakes.push_back(schema.error());
    read_message_options(all, out, mistakes);
    if (const auto then = all.find_value("on_error"); then && then->is_text())
        out.then = then->text() == "drop" ? at_failure::drop : then->text() == "pass" ? at_failure::pass_through : at_failure::reject;
    if (const auto validate = all.find_value("validate"); validate && validate->is_true()) {
        if (!all.find_value("schema") && !all.find_value("schema_file"))
            mistakes.push_back(mistake("validate: needs schema or schema_file"));
        if (out.then == at_failure::pass_through)
            mistakes.push_back(mistake("validate: cannot be combined with on_error: pass; use fail or drop"));
    }
    return out;
}

}  // namespace

std::string_view transform_factory::schema() const noexcept {
    return R"json({
  "type": ["string", "object"],
  "x-mqb-traits": {"transforms": true, "in_comparison": "apply"},
  "x-mqb-surface": {
    "summary": "Rewrites the payload and the metadata.",
    "common": ["expression", "metadata", "format", "schema", "schema_file", "on_error"],
    "examples": [{"options": {"expression": "set($root, 'total', price * quantity)"}}],
    "shorthand": "expression",
    "terms": {"needs_validator": "matches(toJson(schema), '\"((min|max)(imum|Contains|Items|Length|Properties)|exclusiveM(in|ax)imum|multipleOf|const|pattern|(all|any|one)Of|not|if|contains|propertyNames|(additional|unevaluated|unique|prefix|pattern)(Items|Properties)|dependen(cies|tSchemas|tRequired)|[$](ref|dynamicRef|recursiveRef))\":')"},
    "rules": [{"option": "validate", "value": true, "when": "(schema_file != null or (schema != null and <needs_validator>)) and on_error != 'pass'", "description": "It is on with `schema_file`, and if the schema has such keywords."}]
  },
  "description": "Rewrites the payload and the metadata of each message. The payload passes the mapping, then the expression, then the schema. Without any of them it is not changed. A plain string is taken as the expression.",
  "properties": {
    "mapping": {"type": "object", "default": {}, "description": "Maps each field of the new payload to a source path, such as `$.a.b`, `items[0]` or `$` for the whole payload. Dots in a field name create nested objects. Unmapped fields are removed. A message that has none of the source fields fails.",
      "additionalProperties": {
        "type": ["string", "object"],
        "properties": {
          "path": {"type": "string", "description": "The path of the source field."},
          "default": {"description": "The value to use if the source field is missing."},
          "required": {"type": "boolean", "default": false, "description": "Whether a message fails if the source field is missing and there is no default."}
        },
        "required": ["path"],
        "additionalProperties": false
      }
    },
    "expression": {"type": "string", "description": "An expression whose result becomes the new payload. See docs/components/expressions.md."},
    "expression_file": {"type": "string", "description": "The path of a file that contains the expression. It cannot be combined with `expression`."},
    "format": {"type": "string", "enum": ["json", "text", "bytes"], "default": "json", "description": "How the result of `expression` is written. `text` writes a string without quotes or escapes. `bytes` also accepts data that is not UTF-8."},
    "metadata": {"type": "object", "additionalProperties": {"type": ["string", "null"]}, "description": "The metadata keys to set, each with an expression that reads the incoming message. A null result removes the key."},
    "tombstone": {"type": ["boolean", "string"], "description": "A condition on the incoming message, or `true`. If it holds, the message becomes a tombstone, which has metadata but no payload."},
    "on_tombstone": {"type": "string", "enum": ["transform", "pass", "filter"], "default": "transform", "description": "Sets what happens to an incoming tombstone. `transform` treats it like any message, so reading a field fails. `pass` forwards it unchanged. `filter` counts it as filtered."},
    "schema": {"type": "object", "additionalProperties": {}, "description": "A JSON Schema for the payload. Without `validate`, only type, nullable, properties, required, default, items, enum, contentMediaType and contentSchema apply."},
    "schema_file": {"type": "string", "description": "The path of a JSON file that contains the schema. It cannot be combined with `schema`."},
    "validate": {"type": "boolean", "default": false, "description": "Whether to enforce the other keywords of the schema too, such as minimum, pattern and oneOf. It needs the json_schema plugin."},
    "coerce": {"type": "boolean", "default": true, "description": "Whether to convert strings to integers, numbers and booleans, and numbers to strings, where the schema requires that type."},
    "apply_defaults": {"type": "boolean", "default": true, "description": "Whether to fill in missing fields with the schema's defaults."},
    "coerce_empty_as_null": {"type": "boolean", "default": false, "description": "Whether an empty string becomes null in a field whose type is not string. The field must be nullable."},
    "on_error": {"type": "string", "enum": ["fail", "pass", "drop"], "default": "fail", "description": "Sets what happens when a message cannot be transformed. `fail` applies the route's error policy. `pass` forwards it unchanged, with the reason in the metadata `mqb.transform_error`. `drop` discards and counts it."}
  },
  "additionalProperties": false
})json";
}

// The field that a mistake begins with is its place in a file.
std::vector<failure> transform_factory::mistakes(std::string_view config) const {
    std::vector<failure> all;
    (void)read(config, all);
    for (failure& one : all)
        for (const std::string field : {"mapping", "expression", "schema_file", "validate", "format", "tombstone", "metadata"})
            if (one.where.empty() && one.text.starts_with(field + ": ")) {
                one.text.erase(0, field.size() + 2);
                one.where = '/' + field;
            }
    return all;
}

failure unenforced_schema_keywords(std::string_view transform_config) {
    expressions::json_document document, from_file;
    expressions::arena memory{most_memory};
    failure out = mistake({});
    if (!document.read(transform_config).empty()) return out;
    const json_view all{document, document.at(0), memory};
    const auto validate = all.find_value("validate"), file = all.find_value("schema_file");
    const bool validates = validate && validate->is_true();
    std::set<std::string> keywords;
    if (const auto inside = all.find_value("schema")) {
        out.where = "/schema";
        collect_unenforced_keywords(*inside, validates, keywords);
    } else if (file && file->is_text()) {
        out.where = "/schema_file";
        const auto text = text_of_file(file->text());
        if (text && from_file.read(*text).empty()) collect_unenforced_keywords({from_file, from_file.at(0), memory}, validates, keywords);
    }
    if (keywords.empty()) return out;
    for (const std::string& keyword : keywords) out.text += (out.text.empty() ? "these keywords are not enforced: " : ", ") + keyword;
    out.text += ". Messages that violate them are delivered";
    const bool has_format = keywords.erase("format") != 0;
    if (!keywords.empty()) out.text += "; set validate: true to enforce them";
    if (has_format) out.text += ". format is never enforced; use pattern with validate: true instead";
    return out;
}

shapes::shape transformed_shape(std::string_view config, const shapes::shape& payload) {
    std::vector<failure> reported_elsewhere;
    return result_shape(read(config, reported_elsewhere), payload);
}

result<std::unique_ptr<message_stage>> transform_factory::make(std::string_view config, side) const {
    std::vector<failure> wrong;
    transform_config made = read(config, wrong);
    if (!wrong.empty()) return wrong.front();
    return std::unique_ptr<message_stage>{std::make_unique<transform_stage>(std::move(made))};
}

}  // namespace mqb::core
