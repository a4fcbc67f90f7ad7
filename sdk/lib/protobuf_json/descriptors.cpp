#include "protobuf_json/descriptors.hpp"

#include <mqb/sdk/status.hpp>

#include <map>

namespace mqb::protobuf_json {

const pb::FileDescriptor& build_file(pb::DescriptorPool& pool, const std::string& name, const file_finder& find, int depth) {
    if (const pb::FileDescriptor* const known = pool.FindFileByName(name)) return *known;
    if (depth > 100) throw sdk::bad_config("the imports of '", name, "' form a cycle or are deeper than 100 files");
    const pb::FileDescriptorProto source = find(name);
    for (const std::string& dependency : source.dependency()) build_file(pool, dependency, find, depth + 1);
    first_error problem;
    const pb::FileDescriptor* const file = pool.BuildFileCollectingErrors(source, &problem);
    if (!file) throw sdk::bad_config("the descriptor of '", name, "' cannot be used: ", problem.text());
    return *file;
}

std::vector<const pb::FileDescriptor*> build_descriptor_set(pb::DescriptorPool& pool, const std::string& bytes) {
    pb::FileDescriptorSet set;
    if (!set.ParseFromString(bytes) || set.file().empty())
        throw sdk::bad_config("the descriptor set is not valid; create it with protoc --include_imports --descriptor_set_out=FILE");
    std::map<std::string, const pb::FileDescriptorProto*> sources;
    for (const pb::FileDescriptorProto& source : set.file()) sources.emplace(source.name(), &source);
    const file_finder find = [&sources](const std::string& name) {
        const auto entry = sources.find(name);
        if (entry == sources.end())
            throw sdk::bad_config("the descriptors lack the imported file '", name, "'; run protoc with --include_imports");
        return *entry->second;
    };
    std::vector<const pb::FileDescriptor*> files;
    files.reserve(sources.size());
    for (const pb::FileDescriptorProto& source : set.file()) files.push_back(&build_file(pool, source.name(), find));
    return files;
}

}  // namespace mqb::protobuf_json
