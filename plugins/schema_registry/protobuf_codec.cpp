// Protobuf: the body is the path of the message type in its file, followed by the message.
#include "protobuf_codec.hpp"

#include "json_tree.hpp"
#include "protobuf_json/decoded_types.hpp"
#include "protobuf_json/encoder.hpp"
#include "protobuf_json/payload_adapter.hpp"
#include "protobuf_json/printer.hpp"
#include "protobuf_restore.hpp"
#include "protobuf_source/editions.hpp"
#include "protobuf_source/known_files.hpp"
#include "protobuf_source/source.hpp"
#include "type_hints.hpp"
#include "types/json_nulls.hpp"
#include "wire.hpp"

#include <google/protobuf/util/json_util.h>

#include <mqb/base/json_scanner.hpp>
#include <mqb/sdk/base64.hpp>

#include <algorithm>
#include <cstring>
#include <set>

namespace mqb::schema_registry {

namespace {

namespace pb = google::protobuf;
using protobuf_json::first_error;
using protobuf_json::full_name_of;

// The parser adds a nested type for each map field. Unlike an entry type that the text declares, it has no message index.
void collect_added_types(const pb::DescriptorProto& message, const std::string& prefix, std::set<std::string>& to) {
    if (message.options().map_entry()) to.insert(prefix + message.name());
    for (const pb::DescriptorProto& nested : message.nested_type()) collect_added_types(nested, prefix + message.name() + '.', to);
}

// Some serializers register a file descriptor in base64, and some registries return it as it is.
bool read_descriptor(std::string_view text, pb::FileDescriptorProto& file) {
    std::string bytes(text.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), text);
    if (!size) return false;
    if (!file.ParseFromArray(bytes.data(), static_cast<int>(*size))) throw invalid("it is neither a .proto file nor a file descriptor");
    return true;
}

// Precedes the message in record_details::original.
struct original_header {
    std::size_t type_hash = 0;  // of the schemas and the name of the type
    std::size_t json_hash = 0;
    std::size_t hidden_parts = 0;  // messages in it whose JSON form may drop or add something
};

std::size_t hash_of(std::string_view text) noexcept { return std::hash<std::string_view>()(text); }

// Empty for a large or deep text, and for one that is not standard JSON.
std::optional<sdk::json_value> read_small_tree(std::string_view text) try {
    constexpr std::size_t max_bytes = 1 << 20;
    constexpr std::size_t max_depth = 128;
    if (text.size() > max_bytes || base::scan_json(text).depth > max_depth) return std::nullopt;
    return read_json_tree(text);
} catch (const invalid&) { return std::nullopt; }

class protobuf_codec final : public codec {
public:
    protobuf_codec(const schema_set& schemas, const std::string& message, protobuf_json::json_style style)
        : is_type_fixed_(!message.empty()), style_(style) {
        for (const schema_text& schema : schemas) {
            file_ = &build(schema);
            schema_hash_ = schema_hash_ * 31 + hash_of(schema.text);
        }
        if (file_->message_type_count() == 0) throw invalid("it declares no message");
        written_ = message.empty() ? file_->message_type(0) : pool_.FindMessageTypeByName(message);
        if (!written_ || written_->file() != file_)
            throw invalid("it has no message `" + message + "`; record_name must include the package");
        written_indexes_ = indexes_of(*written_);
    }

    record_details decode(std::string_view body, std::string& to) override {
        wire_reader in(body);
        const pb::Descriptor& type = read_type(in);
        const protobuf_json::log_silencer quiet;
        protobuf_json::printed_message printed = print(type, in.rest());
        to += printed.json;
        decoded_ = &type;
        hint_writer hints;
        if (&type != file_->message_type(0)) hints.add_type(json_path(), type.full_name());
        record_details details{type.full_name(), hints.text(), {}};
        if (in.rest().size() <= max_hint_bytes) {
            const original_header header{type_hash(type), hash_of(printed.json), printed.hidden_parts};
            details.original.assign(reinterpret_cast<const char*>(&header), sizeof header).append(in.rest());
        } else if (printed.hidden_parts != 0) {
            details.types = hints_overflow;
        }
        json_with_nulls_ = printed.json.find("null") != std::string::npos ? std::move(printed.json) : std::string();
        return details;
    }

    std::string_view result_types() override {
        if (!notations_.contains(decoded_)) notations_.emplace(decoded_, protobuf_json::decoded_types(*decoded_, style_));
        return types::with_all_nulls_marked(notations_.at(decoded_), json_with_nulls_, marked_notation_);
    }

    void encode(std::string_view json, std::string& to, const encoding_hints& hints) override {
        const protobuf_json::log_silencer quiet;
        if (const pb::Descriptor* const hinted = hinted_type(hints); hinted && hinted != written_) {
            try {
                to += indexes_of(*hinted) + message_of(*hinted, adapted(*hinted, json, hints), hints.original);
                return;
            } catch (const invalid&) {
                // The route may have converted the payload to the default type.
            }
        }
        to += written_indexes_ + message_of(*written_, adapted(*written_, json, hints), hints.original);
    }

private:
    [[nodiscard]] std::size_t type_hash(const pb::Descriptor& type) const noexcept { return schema_hash_ ^ hash_of(type.full_name()); }

    [[nodiscard]] const pb::Descriptor* hinted_type(const encoding_hints& hints) const {
        const std::string name(type_hints(hints.types).type_at(""));
        if (is_type_fixed_ || name.empty() || added_types_.contains(name)) return nullptr;
        const pb::Descriptor* const type = pool_.FindMessageTypeByName(name);
        return type && type->file() == file_ ? type : nullptr;
    }

    std::string_view adapted(const pb::Descriptor& type, std::string_view json, const encoding_hints& hints) try {
        if (hints.notation.empty()) return json;
        protobuf_json::payload_adapter& adapter = adapters_.try_emplace(&type, type).first->second;
        return adapter.adapt(json, hints.notation);
    } catch (const protobuf_json::error& error) { throw invalid(error.what()); }

    std::string message_of(const pb::Descriptor& type, std::string_view json, std::string_view original) {
        original_header header;
        if (original.size() < sizeof header) return binary_of(type, json);
        std::memcpy(&header, original.data(), sizeof header);
        original.remove_prefix(sizeof header);
        if (header.type_hash != type_hash(type)) return binary_of(type, json);
        if (header.json_hash == hash_of(json)) return std::string(original);
        if (header.hidden_parts == 0) return binary_of(type, json);
        const auto edited = parse(type, binary_of(type, json));
        const auto source = parse(type, original);
        const auto unedited = parse(type, binary_of(type, print(*source).json));
        restore_unedited_parts(*source, *unedited, *edited);
        return edited->SerializeAsString();
    }

    protobuf_json::printed_message print(const pb::Descriptor& type, std::string_view bytes) try {
        return printer_.print(type, bytes, style_);
    } catch (const protobuf_json::error& error) { throw invalid(error.what()); }

    protobuf_json::printed_message print(const pb::Message& message) try {
        return printer_.print(message, style_);
    } catch (const protobuf_json::error& error) { throw invalid(error.what()); }

    std::string binary_of(const pb::Descriptor& type, std::string_view payload) {
        constexpr std::size_t max_shown = 200;
        const std::string_view json = base::without_byte_order_mark(payload);
        std::string bytes;
        const auto result =
            pb::util::JsonToBinaryString(printer_.resolver(), protobuf_json::printer::url_of(type), {json.data(), json.size()}, &bytes);
        if (!result.ok()) {
            const base::scanned_json scanned = base::scan_json(payload);
            const std::string text = scanned ? std::string(result.message()) : scanned.fault();
            throw invalid("the payload is not a valid " + full_name_of(type) + ": " + text.substr(0, std::min(text.find('\n'), max_shown)));
        }
        refuse_changed_values(type, json);
        return bytes;
    }

    void refuse_changed_values(const pb::Descriptor& type, std::string_view json) const {
        try {
            if (const auto tree = read_small_tree(json)) return protobuf_json::refuse_changed_values(pool_, type, *tree);
            protobuf_json::refuse_changed_values_in_text(pool_, type, json);
        } catch (const protobuf_json::changed_value& error) {
            throw invalid("the payload is not a valid " + full_name_of(type) + ": " + error.what());
        } catch (const protobuf_json::unreadable_json& error) { throw invalid(error.what()); }
    }

    [[nodiscard]] std::vector<const pb::Descriptor*> declared_types(const pb::Descriptor* parent) const {
        std::vector<const pb::Descriptor*> types;
        for (int i = 0; i < (parent ? parent->nested_type_count() : file_->message_type_count()); ++i)
            if (const auto* const one = parent ? parent->nested_type(i) : file_->message_type(i);
                !added_types_.contains(full_name_of(*one)))
                types.push_back(one);
        return types;
    }

    [[nodiscard]] std::string indexes_of(const pb::Descriptor& message) const {
        std::string bytes;
        std::int64_t count = 0;
        for (const pb::Descriptor* one = &message; one; one = one->containing_type(), ++count) {
            const auto siblings = declared_types(one->containing_type());
            std::string index;
            append_varint(index, std::ranges::find(siblings, one) - siblings.begin());
            bytes.insert(0, index);
        }
        if (count == 1 && bytes[0] == '\0') return bytes;  // the short form for the first type
        std::string counted;
        append_varint(counted, count);
        return counted + bytes;
    }

    std::unique_ptr<pb::Message> parse(const pb::Descriptor& type, std::string_view bytes) try {
        return printer_.parse(type, bytes);
    } catch (const protobuf_json::error& error) { throw invalid(error.what()); }

    const pb::FileDescriptor& build(const schema_text& schema) {
        if (const pb::FileDescriptor* const built_in = pool_.FindFileByName(schema.name)) return *built_in;
        const protobuf_json::log_silencer quiet;
        first_error error;
        pb::FileDescriptorProto parsed;
        if (!read_descriptor(schema.text, parsed)) {
            parsed = protobuf_json::parse_source(schema.text);
            for (const pb::DescriptorProto& message : parsed.message_type())
                collect_added_types(message, parsed.package().empty() ? "" : parsed.package() + '.', added_types_);
        }
        const bool has_edition = parsed.syntax() == "editions";
        if (has_edition) protobuf_json::lower_edition(parsed);
        for (const std::string& name : parsed.dependency())
            if (const auto source = protobuf_json::known_proto_file(name)) build({name, *source});
        parsed.set_name(schema.name.empty() ? "mqbridge-main.proto" : schema.name);
        const pb::FileDescriptor* const file = pool_.BuildFileCollectingErrors(parsed, &error);
        if (!file) throw invalid(error.text() + (has_edition ? " An edition is supported as far as proto3 can express it." : ""));
        return *file;
    }

    const pb::Descriptor& read_type(wire_reader& in) const {
        std::int64_t count = in.varint();
        if (count < 0) throw invalid("the record has a negative number of message indexes");
        const pb::Descriptor* type = count == 0 ? file_->message_type(0) : nullptr;
        for (; count > 0; --count) {
            const auto types = declared_types(type);
            type = types[in.index(types.size(), "message with the index")];
        }
        return *type;
    }

    pb::DescriptorPool pool_{pb::DescriptorPool::generated_pool()};  // which has the well-known types
    protobuf_json::printer printer_{pool_};
    const pb::FileDescriptor* file_ = nullptr;
    const pb::Descriptor* written_ = nullptr;
    const pb::Descriptor* decoded_ = nullptr;
    const bool is_type_fixed_;
    const protobuf_json::json_style style_;
    std::map<const pb::Descriptor*, std::string> notations_;
    std::string json_with_nulls_;  // the last decoded record, if it may have any
    std::string marked_notation_;
    std::map<const pb::Descriptor*, protobuf_json::payload_adapter> adapters_;
    std::size_t schema_hash_ = 0;
    std::string written_indexes_;
    std::set<std::string> added_types_;
};

}  // namespace

std::unique_ptr<codec> make_protobuf_codec(const schema_set& schemas, const std::string& message, protobuf_json::json_style style) try {
    return std::make_unique<protobuf_codec>(schemas, message, style);
} catch (const protobuf_json::error& error) { throw invalid(error.what()); }

}  // namespace mqb::schema_registry
