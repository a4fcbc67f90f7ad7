#include "schema.hpp"

#include "protobuf_json/descriptors.hpp"
#include "protobuf_json/error.hpp"
#include "protobuf_source/editions.hpp"
#include "protobuf_source/known_files.hpp"
#include "protobuf_source/source.hpp"
#include "types/schema_file.hpp"

#include <mqb/base/text_decoding.hpp>

#include <filesystem>

namespace mqb::protobuf {

namespace {

using file_list = std::vector<const pb::FileDescriptor*>;

std::string read_proto_file(const std::string& path) {
    auto text = base::decode_text(types::read_schema_file("schema_file", path));
    if (!text) throw sdk::bad_config("schema_file: '", path, "': ", text.error().message());
    return std::move(*text);
}

std::string read_source(const config& options, const std::string& name) {
    if (name == options.schema_file) return read_proto_file(name);
    std::vector<std::filesystem::path> directories(options.import_paths.begin(), options.import_paths.end());
    directories.push_back(std::filesystem::path(options.schema_file).parent_path());
    directories.emplace_back(".");
    for (const std::filesystem::path& directory : directories) {
        const std::filesystem::path path = directory / name;
        std::error_code ignored;
        if (std::filesystem::exists(path, ignored)) return read_proto_file(path.string());
    }
    if (const auto built_in = protobuf_json::known_proto_file(name)) return *built_in;
    throw sdk::bad_config("schema_file: cannot find the import '", name, "'; add the directory in which that path starts to import_paths");
}

pb::FileDescriptorProto parse_file(const config& options, const std::string& name) try {
    pb::FileDescriptorProto file = protobuf_json::parse_source(read_source(options, name));
    if (file.syntax() == "editions") protobuf_json::lower_edition(file);
    file.set_name(name);
    return file;
} catch (const protobuf_json::error& error) { throw sdk::bad_config("schema_file: '", name, "': ", error.what()); }

file_list load_files(pb::DescriptorPool& pool, const config& options) {
    const protobuf_json::log_silencer quiet;
    if (!options.schema_file.ends_with(".proto"))
        return protobuf_json::build_descriptor_set(pool, types::read_schema_file("schema_file", options.schema_file));
    const protobuf_json::file_finder find = [&options](const std::string& name) { return parse_file(options, name); };
    return {&protobuf_json::build_file(pool, options.schema_file, find)};
}

std::string list_of_names(const std::vector<const pb::Descriptor*>& messages) {
    constexpr std::size_t max_bytes = 500;
    std::string names;
    for (const pb::Descriptor* const message : messages) {
        if (names.size() > max_bytes) return names + " and more";
        if (!names.empty()) names += ", ";
        names += message->full_name();
    }
    return names.empty() ? "none" : names;
}

const pb::Descriptor& load_type(pb::DescriptorPool& pool, const config& options) {
    std::vector<const pb::Descriptor*> messages;
    for (const pb::FileDescriptor* const file : load_files(pool, options)) {
        if (file->pool() != &pool) continue;
        for (int index = 0; index < file->message_type_count(); ++index) messages.push_back(file->message_type(index));
    }
    if (!options.record_name) {
        if (messages.size() == 1) return *messages.front();
        throw sdk::bad_config("set record_name to the message type; the schema has ", list_of_names(messages));
    }
    if (const pb::Descriptor* const type = pool.FindMessageTypeByName(*options.record_name)) return *type;
    throw sdk::bad_config("record_name: the schema has no message '", *options.record_name, "'; it has ", list_of_names(messages));
}

}  // namespace

schema::schema(const config& options) : type(load_type(pool, options)) {}

}  // namespace mqb::protobuf
