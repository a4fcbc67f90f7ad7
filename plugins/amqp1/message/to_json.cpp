// The direction from AMQP to JSON of json.hpp.
#include "encode.hpp"
#include "json.hpp"
#include "json/text.hpp"
#include "scalar.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/json.hpp>

#include <unordered_set>

namespace mqb::amqp1::codec {

namespace {

constexpr std::size_t max_expansion = 16, expansion_allowance = 4096;

// Each print function returns whether it has appended a shape.
class json_printer {
public:
    json_printer(std::string& json, std::string& shape, std::size_t max_size) : json_(json), shape_(shape), max_size_(max_size) {}

    bool print(const value& source, int depth) {
        if (depth > max_depth) throw malformed(sdk::join("values are nested more than ", max_depth, " levels deep"));
        if (json_.size() + shape_.size() > max_size_)
            throw malformed(sdk::join("a value would expand more than ", max_expansion, " times as JSON"));
        if (!source.descriptors.empty()) return print_described(source, depth);
        if (source.kind == type::map) return print_map(source, depth);
        return is_compound(source.kind) ? print_sequence(source, depth) : print_scalar(source);
    }

private:
    static std::string key_text(const value& key) {
        if (key.is_scalar()) return scalar_text(key);
        std::string encoded, text;
        put_value(encoded, key);
        sdk::append_base64(text, encoded);
        return text;
    }

    bool print_described(value source, int depth) {
        shape_ += R"(["described",")";
        sdk::append_base64(shape_, std::exchange(source.descriptors, {}));
        shape_ += "\",";
        if (!print(source, depth)) shape_ += "null";
        shape_ += ']';
        return true;
    }

    bool print_scalar(const value& source) {
        const type kind = source.kind;
        const std::string text = scalar_text(source);
        bool is_implied = true;
        if (kind == type::null) {
            json_ += "null";
        } else if (kind == type::boolean) {
            json_ += text;
        } else if (is_signed(kind) || is_unsigned(kind)) {
            json_ += text;
            is_implied = kind == default_type_of(source.as_signed());
        } else if (is_floating(kind) && text != "nan" && !text.ends_with("inf")) {
            json_ += text;
            if (text.find_first_of(".e") == std::string::npos) json_ += ".0";
            is_implied = false;  // a transformation may print a whole number without its fraction
        } else {
            sdk::append_json_text(json_, text);
            is_implied = kind == type::string;
        }
        if (!is_implied) sdk::append_json_text(shape_, name_of(kind));
        return !is_implied;
    }

    bool print_sequence(const value& source, int depth) {
        elements items(source);
        const bool is_array = source.kind == type::array;
        if (is_array && items.remaining() == 0) {
            json_ += "[]";
            shape_ += R"(["empty",")";
            sdk::append_base64(shape_, source.content.substr(width_of(source.code)));
            shape_ += "\"]";
            return true;
        }
        const std::size_t start = shape_.size();
        bool has_shape = is_array;
        shape_ += is_array ? R"(["array")" : R"(["list")";
        json_ += '[';
        while (items.remaining() > 0) {
            shape_ += ',';
            if (print(items.next(), depth + 1))
                has_shape = true;
            else
                shape_ += "null";
            if (items.remaining() > 0) json_ += ',';
        }
        json_ += ']';
        shape_ += ']';
        if (!has_shape) shape_.resize(start);
        return has_shape;
    }

    bool print_map(const value& source, int depth) {
        const std::size_t start = shape_.size();
        std::unordered_set<std::string> names;
        std::string key_types = "{";
        json_ += '{';
        shape_ += '{';
        for (elements items(source); items.remaining() > 0;) {
            const value key = items.next();
            const auto [name, is_new] = names.insert(key_text(key));
            if (!is_new) throw malformed("a map has two keys with the same text");
            if (!key.is(type::string)) {
                json::begin_member(key_types, *name);
                sdk::append_json_text(key_types, key.is_scalar() ? name_of(key.kind) : "encoded");
            }
            const std::size_t member_start = shape_.size();
            json::begin_member(json_, *name);
            json::begin_member(shape_, *name);
            if (!print(items.next(), depth + 1)) shape_.resize(member_start);
        }
        json_ += '}';
        shape_ += '}';
        if (key_types != "{") {
            const std::string value_shapes = shape_.substr(start);
            shape_.resize(start);
            shape_ += sdk::join(R"(["map",)", value_shapes, ',', key_types, "}]");
        }
        if (std::string_view(shape_).substr(start) == "{}") shape_.resize(start);
        return shape_.size() > start;
    }

    std::string& json_;
    std::string& shape_;
    const std::size_t max_size_;
};

}  // namespace

std::string to_json(const value& source, std::string& json) {
    std::string shape;
    json.clear();
    const std::size_t size = source.descriptors.size() + source.content.size();
    json_printer(json, shape, max_expansion * size + expansion_allowance).print(source, 0);
    return shape;
}

}  // namespace mqb::amqp1::codec
