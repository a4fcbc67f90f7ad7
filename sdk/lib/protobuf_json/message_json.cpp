// The order of members and the limit on nesting are those of libprotobuf 3.21; message_json_test.cpp compares the two.
#include "protobuf_json/message_json.hpp"

#include "protobuf_json/scalar_json.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>
#include <vector>

namespace mqb::protobuf_json {

namespace {

using pb::Descriptor;
using pb::FieldDescriptor;

// Consecutive occurrences of one field, with their tags.
struct field_run {
    const FieldDescriptor* field;
    std::string_view bytes;
};

// Null for a scalar and for a group. It saves most calls of `message_type`, which is not inline.
const Descriptor* inner_type(const FieldDescriptor& field) {
    return field.type() == FieldDescriptor::TYPE_MESSAGE ? field.message_type() : nullptr;
}

// Null for an unknown field and for a group.
const FieldDescriptor* printed_field(const Descriptor& type, const wire_field& value) {
    const FieldDescriptor* const field = type.FindFieldByNumber(value.number);
    if (!field || field->type() == FieldDescriptor::TYPE_GROUP) return nullptr;
    const bool is_packed = field->is_packable() && value.type == wire_type::delimited;
    return is_packed || value.type == wire_type_of(*field) ? field : nullptr;
}

// The last occurrence of the field with this number, or of any field for 0. The result has the number 0 if there is none.
wire_field last_value(const Descriptor& type, std::string_view bytes, int number = 0) {
    wire_field last;
    for (wire_reader reader(bytes); !reader.is_at_end();) {
        const wire_field value = reader.read_field();
        if ((number == 0 || value.number == number) && printed_field(type, value)) last = value;
    }
    return last;
}

std::vector<field_run> runs_of(const Descriptor& type, std::string_view bytes) {
    std::vector<field_run> runs;
    runs.reserve(std::min(bytes.size() / 2, std::size_t{16}));
    const FieldDescriptor* previous = nullptr;
    for (wire_reader reader(bytes); !reader.is_at_end();) {
        const char* const start = reader.rest().data();
        const FieldDescriptor* const field = printed_field(type, reader.read_field());
        const char* const end = reader.rest().data();
        if (field && field == previous && field->is_repeated())
            runs.back().bytes = {runs.back().bytes.data(), end};
        else if (field)
            runs.push_back({field, {start, end}});
        previous = field;
    }
    return runs;
}

void for_each_element(const field_run& run, const auto& visit) {
    const wire_type type = wire_type_of(*run.field);
    for (wire_reader reader(run.bytes); !reader.is_at_end();) {
        const wire_field value = reader.read_field();
        if (value.type == type)
            visit(value);
        else
            for (wire_reader packed(value.bytes); !packed.is_at_end();) visit(packed.read_value(type));
    }
}

seconds_and_nanos time_of(const Descriptor& type, std::string_view bytes) {
    return {static_cast<std::int64_t>(last_value(type, bytes, 1).bits), static_cast<std::int32_t>(last_value(type, bytes, 2).bits)};
}

bool is_value_without_kind(const Descriptor* type, std::string_view bytes) {
    return type && type->well_known_type() == Descriptor::WELLKNOWNTYPE_VALUE && last_value(*type, bytes).number == 0;
}

// A scalar in a oneof, or one message whose JSON form is not an object, such as a Timestamp.
bool follows_other_members(const field_run& run) {
    constexpr int struct_value = 5;
    const Descriptor* const type = inner_type(*run.field);
    if (run.field->is_repeated()) return false;
    if (!type) return run.field->containing_oneof() != nullptr;
    switch (type->well_known_type()) {
        case Descriptor::WELLKNOWNTYPE_UNSPECIFIED:
        case Descriptor::WELLKNOWNTYPE_ANY:
        case Descriptor::WELLKNOWNTYPE_STRUCT: return false;
        case Descriptor::WELLKNOWNTYPE_VALUE: return last_value(*type, wire_reader(run.bytes).read_field().bytes).number != struct_value;
        default: return true;
    }
}

class json_writer {
public:
    json_writer(const pb::DescriptorPool& pool, json_style style, std::string& json)
        : pool_(pool), style_(style), json_(json), writes_defaults_(style.default_values) {}

    void write_message(const Descriptor& type, std::string_view bytes) {
        switch (type.well_known_type()) {
            case Descriptor::WELLKNOWNTYPE_UNSPECIFIED: return write_object(type, bytes);
            case Descriptor::WELLKNOWNTYPE_ANY: return write_any(type, bytes);
            case Descriptor::WELLKNOWNTYPE_DURATION: return append_duration(json_, time_of(type, bytes));
            case Descriptor::WELLKNOWNTYPE_TIMESTAMP: return append_timestamp(json_, time_of(type, bytes));
            case Descriptor::WELLKNOWNTYPE_FIELDMASK: return write_field_mask(type, bytes);
            case Descriptor::WELLKNOWNTYPE_VALUE: return write_kind(type, last_value(type, bytes));
            default: return write_only_field(type, bytes);
        }
    }

    void check_size() const {
        if (json_.size() > max_printed_bytes) throw error("the record is larger than 64 MiB as JSON");
    }

private:
    std::string_view key_of(const FieldDescriptor& field) const { return style_.proto_names ? field.name() : field.json_name(); }

    void begin_item() {
        check_size();
        if (json_.back() != '{' && json_.back() != '[') json_ += ',';
    }

    void begin_member(std::string_view name) {
        begin_item();
        append_string(json_, name);
        json_ += ':';
    }

    void write_single(const FieldDescriptor& field, const wire_field& value) {
        if (!inner_type(field)) return append_scalar(json_, field, value, style_);
        ++depth_;
        if (depth_ > 64) throw error("the record is nested deeper than 64 levels");
        write_message(*field.message_type(), value.bytes);
        --depth_;
    }

    void write_element(const FieldDescriptor& field, const wire_field& value) {
        if (is_value_without_kind(inner_type(field), value.bytes)) return;
        begin_item();
        write_single(field, value);
    }

    void write_entry(const Descriptor& entry, std::string_view bytes) {
        const wire_field value = last_value(entry, bytes, 2);
        if (is_value_without_kind(entry.map_value()->message_type(), value.bytes)) return;
        begin_item();
        const std::size_t key_start = json_.size();
        append_scalar(json_, *entry.map_key(), last_value(entry, bytes, 1), style_);
        if (json_[key_start] != '"') json_.insert(key_start, 1, '"').push_back('"');
        json_ += ':';
        write_single(*entry.map_value(), value);
    }

    void write_repeated(const FieldDescriptor& field, std::span<const field_run> runs) {
        json_ += field.is_map() ? '{' : '[';
        for (const field_run& run : runs)
            for_each_element(run, [&](const wire_field& value) {
                field.is_map() ? write_entry(*field.message_type(), value.bytes) : write_element(field, value);
            });
        json_ += field.is_map() ? '}' : ']';
    }

    // `runs` are of this field, and only a repeated field may have none.
    void write_member(const FieldDescriptor& field, std::span<const field_run> runs) {
        const std::string_view name = key_of(field);
        if (field.is_repeated()) {
            begin_member(name);
            return write_repeated(field, runs);
        }
        const wire_field value = wire_reader(runs.back().bytes).read_field();
        if (is_value_without_kind(inner_type(field), value.bytes)) return;
        begin_member(name);
        write_single(field, value);
    }

    // libprotobuf 3.21 also writes the default of an unset proto2 field, which a reader cannot tell from a value that was sent.
    void write_unset_member(const FieldDescriptor& field) {
        if (field.has_presence()) return;
        begin_member(key_of(field));
        append_default(json_, field, style_);
    }

    // The fields are in the order of their declarations, and the late ones in the order of the message.
    void write_declared_members(const Descriptor& type, std::span<field_run> runs) {
        const auto index_of = [](const field_run& run) { return run.field->index(); };
        // The stable algorithms allocate, also for the usual message, which is in order already.
        const auto first_late = std::ranges::find_if(runs, follows_other_members);
        const auto boundary = std::stable_partition(first_late, runs.end(), std::not_fn(follows_other_members));
        std::span<field_run> early_runs(runs.begin(), boundary);
        const std::span<field_run> late_runs(boundary, runs.end());
        if (!std::ranges::is_sorted(early_runs, {}, index_of)) std::ranges::stable_sort(early_runs, {}, index_of);
        for (int index = 0; index < type.field_count(); ++index) {
            const FieldDescriptor& field = *type.field(index);
            const auto own_end = std::ranges::find_if(early_runs, [&](const field_run& run) { return run.field != &field; });
            const std::span<field_run> own_runs(early_runs.begin(), own_end);
            early_runs = early_runs.subspan(own_runs.size());
            if (field.is_repeated() || !own_runs.empty())
                write_member(field, own_runs);
            else
                write_unset_member(field);
        }
        for (const field_run& run : late_runs) write_member(*run.field, {&run, 1});
    }

    void write_members(const Descriptor& type, std::string_view bytes) {
        std::vector<field_run> runs = runs_of(type, bytes);
        if (writes_defaults_) return write_declared_members(type, runs);
        for (const field_run& run : runs) write_member(*run.field, {&run, 1});
    }

    void write_object(const Descriptor& type, std::string_view bytes) {
        json_ += '{';
        write_members(type, bytes);
        json_ += '}';
    }

    // For Struct, ListValue and the wrappers. A schema may declare other types with their names.
    void write_only_field(const Descriptor& type, std::string_view bytes) {
        if (type.field_count() != 1) throw value_without_json();
        const FieldDescriptor& field = *type.field(0);
        if (field.is_repeated()) return write_repeated(field, runs_of(type, bytes));
        write_single(field, last_value(type, bytes));
    }

    void write_kind(const Descriptor& type, const wire_field& kind) {
        if (kind.number != 0) write_single(*type.FindFieldByNumber(kind.number), kind);
    }

    void write_field_mask(const Descriptor& type, std::string_view bytes) {
        std::string paths;
        for (const field_run& run : runs_of(type, bytes))
            for_each_element(run, [&](const wire_field& path) {
                if (!paths.empty()) paths += ',';
                paths += camel_case_path(path.bytes);
            });
        append_string(json_, paths);
    }

    void write_any(const Descriptor& type, std::string_view bytes) {
        const std::string_view url = last_value(type, bytes, 1).bytes;
        const std::string_view content = last_value(type, bytes, 2).bytes;
        json_ += '{';
        if (!url.empty()) {
            begin_member("@type");
            append_string(json_, url);
        }
        if (!content.empty()) write_any_content(url, content);
        json_ += '}';
    }

    // The content has a nesting limit of its own. An Any that is directly in another has no defaults.
    void write_any_content(std::string_view url, std::string_view content) {
        const std::size_t slash = url.rfind('/');
        const Descriptor* const type = slash == url.npos ? nullptr : pool_.FindMessageTypeByName(std::string(url.substr(slash + 1)));
        if (!type || any_depth_ == 10) throw value_without_json();
        const int outer_depth = std::exchange(depth_, 0);
        const bool had_defaults = writes_defaults_;
        if (type->well_known_type() == Descriptor::WELLKNOWNTYPE_ANY) writes_defaults_ = false;
        ++any_depth_;
        if (type->well_known_type() == Descriptor::WELLKNOWNTYPE_UNSPECIFIED) {
            write_members(*type, content);
        } else if (!is_value_without_kind(type, content)) {
            begin_member("value");
            write_message(*type, content);
        }
        --any_depth_;
        writes_defaults_ = had_defaults;
        depth_ = outer_depth;
    }

    const pb::DescriptorPool& pool_;
    const json_style style_;
    std::string& json_;
    bool writes_defaults_;
    int depth_ = 0;
    int any_depth_ = 0;
};

}  // namespace

wire_type wire_type_of(const FieldDescriptor& field) {
    switch (field.type()) {
        case FieldDescriptor::TYPE_DOUBLE:
        case FieldDescriptor::TYPE_FIXED64:
        case FieldDescriptor::TYPE_SFIXED64: return wire_type::fixed64;
        case FieldDescriptor::TYPE_FLOAT:
        case FieldDescriptor::TYPE_FIXED32:
        case FieldDescriptor::TYPE_SFIXED32: return wire_type::fixed32;
        case FieldDescriptor::TYPE_BYTES:
        case FieldDescriptor::TYPE_MESSAGE:
        case FieldDescriptor::TYPE_STRING: return wire_type::delimited;
        case FieldDescriptor::TYPE_GROUP: return wire_type::group_start;
        default: return wire_type::varint;
    }
}

std::string message_json(const pb::DescriptorPool& pool, const Descriptor& type, std::string_view bytes, json_style style) {
    std::string json;
    json.reserve(std::min(2 * bytes.size(), max_printed_bytes));
    json_writer writer(pool, style, json);
    writer.write_message(type, bytes);
    writer.check_size();
    return json;
}

}  // namespace mqb::protobuf_json
