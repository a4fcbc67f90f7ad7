// Parses YAML into the document tree.
#include <yaml-cpp/yaml.h>

#include <algorithm>

#include "document.hpp"

namespace mqb::connect_import {
namespace {

/// Copies aliases, within limits on the depth and the total size.
class yaml_converter {
public:
    explicit yaml_converter(std::string file) : file_(std::move(file)) {}

    node convert(const YAML::Node& value, int depth = 0) {
        count(value);
        if (depth > max_depth) throw bad_file(file_ + ": is nested more than 32 levels deep");
        if (value.IsScalar()) return value.Scalar();
        if (value.IsMap()) return convert_map(value, depth);
        node list = node::list();
        for (const auto& item : value) list.append(convert(item, depth + 1));
        return list;
    }

private:
    static constexpr int max_depth = 32;

    void count(const YAML::Node& value) {
        bytes_ += sizeof(node) + value.Scalar().size();
        if (bytes_ > 16 * max_file_bytes) throw bad_file(file_ + ": has too many values, with each alias counted as a copy");
    }

    node convert_map(const YAML::Node& value, int depth) {
        if (value.size() > max_properties) throw bad_file(file_ + ": has more than 2,000 keys in one map");
        node map;
        for (const auto& member : value) {
            count(member.first);
            if (member.second.IsNull()) continue;
            const node child = convert(member.second, depth + 1);
            if (member.first.Scalar() == "<<")
                merge(child, map);
            else
                map[member.first.Scalar()] = child;
        }
        return map;
    }

    static void merge(const node& defaults, node& map) {
        for (const auto& child : defaults.children()) {
            if (defaults.is_list())
                merge(child, map);
            else if (map.find(child.key()) == nullptr)
                map[child.key()] = child;
        }
    }

    std::string file_;
    std::size_t bytes_ = 0;
};

}  // namespace

// The documents are split here because YAML::LoadAll never returns on some malformed input, such as a lone comma.
definitions read_yaml(const std::string& file, std::string_view text) {
    definitions result;
    yaml_converter converter(file);
    for (std::size_t start = 0; start < text.size();) {
        const auto end = std::min(text.find("\n---", start), text.size() - 1) + 1;
        try {
            read_document(file, converter.convert(YAML::Load(std::string(text.substr(start, end - start)))), result);
        } catch (const YAML::Exception& error) {
            const auto line = std::ranges::count(text.substr(0, start), '\n') + error.mark.line + 1;
            throw bad_file(file + ":" + std::to_string(line) + ": is not valid YAML: " + error.msg);
        }
        start = end;
    }
    return result;
}

}  // namespace mqb::connect_import
