#include "writer.hpp"

#include "../prefixes.hpp"
#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::xml {

namespace {

std::string start_tag_of(const std::string& name, const std::map<std::string, std::string>& attributes) {
    sdk::json_value content{sdk::json_kind::object, false, {}, {}, {}};
    for (const auto& [key, value] : attributes) content.members.push_back({'@' + key, {sdk::json_kind::text, false, value, {}, {}}});
    std::string tag;
    append_document(tag, name, content, {});
    tag.erase(tag.rfind('/'), 1);
    return tag;
}

}  // namespace

record_writer::record_writer(record_format& format, sdk::byte_sink sink) : format_(format), sink_(sink) {
    constexpr std::string_view declaration = "xmlns:";
    const auto& attributes = format.options().root_attributes;
    for (const auto& attribute : attributes) {
        const std::string_view key = attribute.first;
        if (key.starts_with(declaration)) root_prefixes_.insert(key.substr(declaration.size()));
    }
    std::vector<std::string> parents = format.path().names;
    parents.pop_back();
    if (parents.empty()) parents.emplace_back("records");
    std::string head = declaration_for("UTF-8") + '\n';
    for (const std::string& name : parents) {
        head += end_tags_.empty() ? start_tag_of(name, attributes) : start_tag_of(name, {});
        head += '\n';
        end_tags_ = sdk::join("</", name, ">\n", end_tags_);
        report_unbound_prefix(name, {});
    }
    sink_.write(head);
}

sdk::append_result record_writer::append(std::string_view payload, std::string_view notation) {
    try {
        convert(plain_form(payload, notation));
    } catch (const sdk::failure& failure) { return sdk::append_result::refused(failure.what()); } catch (const types::type_error& error) {
        return sdk::append_result::refused(error.what());
    }
    sink_.write(line_);
    return sdk::append_result::accepted();
}

std::string_view record_writer::plain_form(std::string_view payload, std::string_view notation) {
    if (notation.empty() || payload.size() > format_.options().max_bytes) return payload;
    const auto& known = schemas_.get(notation, [](std::string_view text) { return types::schema(text); });
    return known->plain_payload(payload, plain_);
}

void record_writer::convert(std::string_view payload) {
    const format_config& options = format_.options();
    if (payload.size() > options.max_bytes)
        throw sdk::rejected("the payload has ", payload.size(), " bytes, more than format_options.max_bytes");
    const sdk::json_value& content = reader_.read(payload);
    if (!content.is(sdk::json_kind::object)) throw sdk::rejected("an XML record must be a JSON object, not ", sdk::name_of(content.kind));
    const std::string& name = format_.path().names.back();
    line_.clear();
    append_document(line_, name, content, {.max_depth = options.max_depth, .max_name_bytes = options.max_bytes});
    line_ += '\n';
    report_unbound_prefix(name, content);
}

void record_writer::report_unbound_prefix(std::string_view name, const sdk::json_value& content) {
    if (has_reported_prefix_) return;
    const std::string_view unbound = find_unbound_name(name, content, root_prefixes_);
    if (unbound.empty()) return;
    has_reported_prefix_ = true;
    format_.warn(sdk::join("the prefix of ", sdk::broker::quoted(unbound),
                           " is not declared, which most parsers reject; add `xmlns:PREFIX` to format_options.root_attributes"));
}

}  // namespace mqb::xml
