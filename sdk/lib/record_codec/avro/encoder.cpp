// From JSON to Avro's binary encoding.
#include "json_tree.hpp"
#include "logical_types.hpp"
#include "type_hints.hpp"
#include "wire.hpp"

#include "types/connect_schema.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

namespace mqb::schema_registry::avro {

namespace {

using sdk::json_kind;
using sdk::json_value;

// In a schema's `default`, each character of a string is one byte.
std::optional<std::string> latin1_bytes(std::string_view text) {
    std::string bytes;
    while (!text.empty()) {
        const char32_t code = base::take_code_point(text);
        if (code > 0xff) return {};
        bytes += static_cast<char>(code);
    }
    return bytes;
}

std::optional<std::string> bytes_of_string(const type& what, const std::string& text) {
    std::string bytes(std::max<std::size_t>(text.size(), 16), '\0');
    if (what.logical == meaning::uuid) {
        const bool is_uuid =
            text.size() == sdk::uuid_text_size && sdk::get_uuid(text.data(), reinterpret_cast<std::uint8_t*>(bytes.data()));
        return is_uuid ? std::optional(bytes.substr(0, 16)) : std::nullopt;
    }
    const auto size = sdk::read_base64(bytes.data(), text);
    return size ? std::optional(bytes.substr(0, *size)) : std::nullopt;
}

// Whether decoding could have given this value for the type. A hint must not round a number that the route has changed.
template <class Float>
bool is_kept_by(const json_value& value) {
    if (!value.is(json_kind::number)) return true;
    Float number = 0;
    std::from_chars(value.text.data(), value.text.data() + value.text.size(), number);
    std::array<char, 32> digits{};
    json_value decoded = value;
    decoded.text.assign(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
    const auto given = value.as_integer<std::int64_t>(), kept = decoded.as_integer<std::int64_t>();
    return given && kept ? given == kept : value.as_double() == decoded.as_double();
}

// What is wrong with a value that the type has refused. Empty: the type takes no value of that kind.
std::string scalar_problem(const type& what, const json_value& value) {
    const bool is_text = value.is(json_kind::text);
    if (!is_text && !value.is(json_kind::number)) return {};
    if (what.logical == meaning::decimal)
        return "it must be a number with at most " + std::to_string(what.precision - what.scale) + " digits before the point and " +
               std::to_string(what.scale) + " after it";
    switch (what.kind) {
        case kind::int32:
        case kind::int64:
            if (is_text) return what.logical == meaning::none ? "" : temporal_problem(what, value.text);
            if (whole_number(value.text)) return "it does not fit a signed 32-bit integer";
            return std::abs(value.as_double().value_or(1e19)) < 9e18 ? "it has a fraction" : "it does not fit a signed 64-bit integer";
        case kind::float32:
        case kind::float64: return is_text ? "" : "it is out of range or would be rounded";
        case kind::enumeration: return is_text ? "it is none of the symbols" : "";
        case kind::bytes: return "it must be base64";
        case kind::fixed:
            return what.logical == meaning::uuid ? "it must be a UUID with hyphens"
                                                 : "it must be " + std::to_string(what.size) + " bytes in base64";
        default: return {};
    }
}

// The first pass takes the forms that decoding gives. Only if that fails, a lenient pass also takes others, such as 3.0 for a long. So
// those never draw a value away from a branch that takes it as it is.
// A function that returns false has written something and has set the problem. A union then tries its next branch.
class encoder {
public:
    encoder(std::string& to, std::size_t json_bytes, const encoding_hints& hints)
        : to_(to), steps_left_(1'000'000 + 16 * static_cast<std::int64_t>(json_bytes + hints.types.size())), hints_(hints.types),
          uses_hints_(!hints_.empty()), takes_first_record_(hints.takes_first_record), is_exact_(hints.is_exact),
          has_metadata_(hints.has_metadata) {}

    void write_all(const type& root, const json_value& value) {
        const std::size_t start = to_.size();
        if (!write(root, value, 0)) {
            to_.resize(start);
            write_leniently(root, value);
        }
        if (!ambiguity_.empty()) throw invalid(ambiguity_);
    }

    void write_default(const type& root, const json_value& value) {
        is_default_ = true;
        write_all(root, value);
    }

private:
    void write_leniently(const type& root, const json_value& value) {
        ambiguity_.clear();
        has_encoded_bytes_ = false;
        is_lenient_ = true;
        if (!write(root, value, 0)) throw invalid('$' + path_ + ": " + problem_);
        if (has_named_branch_ && has_encoded_bytes_)
            throw invalid(
                "the payload has unions in Avro's JSON form, so its strings for bytes or decimals are ambiguous; write unions as plain "
                "values");
    }

    bool fail_as(const type& what, const json_value& value) {
        if (!is_lenient_) return fail({});
        std::string detail = scalar_problem(what, value);
        if (what.kind == kind::choice)
            for (const type* branch : what.inner)
                if (detail.empty()) detail = scalar_problem(*branch, value);
        return fail(std::string(name_of(value.kind)) + " is not a valid " + what.name + (detail.empty() ? "" : ": ") + detail);
    }

    bool fail(std::string problem) {
        problem_ = std::move(problem);
        path_.clear();
        return false;
    }
    bool fail_inside(const std::string& step) {
        path_.insert(0, step);
        return false;
    }

    bool write(const type& what, const json_value& value, int depth) {
        if (depth > max_depth) throw invalid("the record is nested deeper than 100 levels");
        if ((steps_left_ -= 1 + std::ssize(value.text) / 16 + std::ssize(value.members)) < 0)
            throw invalid("choosing among the branches of the unions takes too many steps");
        if (to_.size() > max_json_bytes) throw invalid("the record is larger than 64 MiB");
        if (what.is_struct && !is_default_ && value.is(json_kind::object)) return write_union_struct(what, value, depth + 1);
        if (what.is_pair && value.items.size() == 2)
            return write(*what.fields[0].what, value.items[0], depth + 1) && write(*what.fields[1].what, value.items[1], depth + 1);
        if (what.kind == kind::choice) return write_choice(what, value, depth);
        if (what.kind == kind::record && value.is(json_kind::object)) return write_record(what, value, depth + 1);
        if (what.kind == kind::map && value.is(json_kind::object)) return write_map(*what.inner[0], value, depth + 1);
        if (what.kind == kind::array && value.is(json_kind::array)) return write_array(*what.inner[0], value, depth + 1);
        return write_scalar(what, value) || fail_as(what, value);
    }

    bool write_scalar(const type& what, const json_value& value) {
        switch (what.kind) {
            case kind::null: return value.is(json_kind::null);
            case kind::boolean: to_ += static_cast<char>(value.boolean); return value.is(json_kind::boolean);
            case kind::int32:
            case kind::int64: return write_integer(what, value);
            case kind::float32: return write_float<float>(value);
            case kind::float64: return write_float<double>(value);
            case kind::bytes:
            case kind::fixed: return write_bytes(what, value);
            case kind::string:
                if (what.is_json_value && !is_default_) return write_json(value);
                put_counted(value.text);
                return value.is(json_kind::text);
            case kind::enumeration: {
                const auto symbol = std::ranges::find(what.symbols, value.text);
                append_varint(to_, symbol - what.symbols.begin());
                return value.is(json_kind::text) && symbol != what.symbols.end();
            }
            default: return false;
        }
    }

    bool write_json(const json_value& value) {
        std::string text;
        types::append_connect_value(text, value);
        put_counted(text);
        return true;
    }

    void put_counted(std::string_view bytes) {
        append_varint(to_, std::ssize(bytes));
        to_ += bytes;
    }

    bool write_integer(const type& what, const json_value& value) {
        const bool is_temporal = what.logical != meaning::none && value.is(json_kind::text);
        std::optional<std::int64_t> number = is_temporal ? temporal_value(what, value.text, is_lenient_) : value.as_integer<std::int64_t>();
        if (!number && is_lenient_ && value.is(json_kind::number)) number = whole_number(value.text);
        if (!number && is_lenient_ && is_exact_)
            number = is_temporal ? temporal_value_in_any_year(what, value.text) : whole_number(value.text);
        if (!number || (what.kind == kind::int32 && !std::in_range<std::int32_t>(*number))) return false;
        append_varint(to_, *number);
        return true;
    }

    template <class Float>
    bool write_float(const json_value& value) {
        const std::string& text = value.text;
        const bool takes_string = is_lenient_ && is_exact_ && !is_default_;
        if (!value.is(json_kind::number) && !is_non_finite(text) && !takes_string) return false;
        if (is_exact_ && !is_default_ && !exact_float<Float>(text)) return false;
        Float number = 0;
        if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) return false;
        to_.append(std::bit_cast<std::array<char, sizeof number>>(number).data(), sizeof number);
        return true;
    }

    bool write_bytes(const type& what, const json_value& value) {
        std::optional<std::string> bytes;
        if (is_default_ && value.is(json_kind::text))
            bytes = latin1_bytes(value.text);
        else if (what.logical == meaning::decimal)
            bytes = is_lenient_ || !value.text.starts_with('+') ? decimal_bytes(what, value.text) : std::nullopt;  // +49… suits a string
        else if (value.is(json_kind::text))
            bytes = bytes_of_string(what, value.text);
        if (!bytes || (what.kind == kind::fixed && std::ssize(*bytes) != what.size)) return false;
        if (!is_default_ && value.is(json_kind::text) && !bytes->empty()) has_encoded_bytes_ = true;
        what.kind == kind::fixed ? void(to_ += *bytes) : put_counted(*bytes);
        return true;
    }

    std::string pointer() {
        std::string text = position_.pointer();
        steps_left_ -= std::ssize(text) / 16;
        return text;
    }

    // Leaves nothing behind if the value does not fit, or if this is only a trial.
    bool write_branch(const type& choice, std::size_t index, const json_value& value, int depth, bool is_trial = false) {
        const std::size_t start = to_.size();
        const bool was_ambiguous = !ambiguity_.empty();
        append_varint(to_, static_cast<std::int64_t>(index));
        const bool fits = write(*choice.inner[index], value, depth);
        if (fits && !is_trial) return true;
        to_.resize(start);
        if (!was_ambiguous) ambiguity_.clear();
        return fits;
    }

    bool write_hinted_branch(const type& choice, const json_value& value, int depth) {
        if (!uses_hints_ || is_default_) return false;
        const std::string_view name = hints_.type_at(pointer());
        const auto branch = std::ranges::find_if(choice.inner, [&](const type* candidate) { return candidate->branch_name() == name; });
        if (branch == choice.inner.end()) return false;
        if ((*branch)->kind == kind::float32 && !is_kept_by<float>(value)) return false;
        if ((*branch)->kind == kind::float64 && !is_kept_by<double>(value)) return false;
        return write_branch(choice, static_cast<std::size_t>(branch - choice.inner.begin()), value, depth);
    }

    // An object that has exactly the fields of the chosen record is not contested by one that would need defaults.
    void find_rival_record(const type& choice, std::size_t chosen, const json_value& value, int depth) {
        const type& record = *choice.inner[chosen];
        if (record.kind != kind::record || takes_first_record_ || is_default_) return;
        const bool is_exact = record.fields.size() == value.members.size();
        for (std::size_t i = chosen + 1; i < choice.inner.size() && ambiguity_.empty(); ++i) {
            const type& rival = *choice.inner[i];
            if (rival.kind != kind::record || (is_exact && rival.fields.size() != record.fields.size())) continue;
            if (!write_branch(choice, i, value, depth, true)) continue;
            ambiguity_ = "the value at \"" + pointer().substr(0, 200) + "\" fits both " + record.name + " and " + rival.name +
                         (has_metadata_ ? "; name its type in the metadata schema_registry.types, or" : ";") +
                         " set ambiguous_union: first";
        }
    }

    static std::optional<std::size_t> branch_named(const type& choice, std::string_view name) {
        if (name.empty()) return {};
        for (std::size_t i = 0; i < choice.inner.size(); ++i) {
            const type& branch = *choice.inner[i];
            if (name == (choice.is_struct ? branch.short_name() : std::string_view(branch.branch_name())) ||
                name == primitive_name(branch.kind))
                return i;
        }
        return {};
    }

    bool write_union_struct(const type& choice, const json_value& value, int depth) {
        const auto is_set = [](const sdk::json_member& member) { return !member.value.is(json_kind::null); };
        if (std::ranges::count_if(value.members, is_set) != 1) return fail("exactly one member of a union must have a value");
        const sdk::json_member& member = *std::ranges::find_if(value.members, is_set);
        const auto index = branch_named(choice, member.name);
        if (!index) return fail("the union has no branch `" + member.name.substr(0, 100) + '`');
        return write_branch(choice, *index, member.value, depth);
    }

    // Avro's own JSON form of a union, {"string": "x"}. It writes bytes as a default does.
    bool write_named_branch(const type& choice, std::size_t index, const sdk::json_member& member, int depth) {
        const kind branch = choice.inner[index]->kind;
        const bool was_default = is_default_;
        if (branch == kind::bytes || branch == kind::fixed) is_default_ = true;
        const bool fits = write_branch(choice, index, member.value, depth);
        is_default_ = was_default;
        if (!fits) return fail_inside('.' + member.name);
        has_named_branch_ = true;
        return true;
    }

    bool write_strict_choice(const type& choice, const json_value& value, int depth) {
        is_lenient_ = false;
        const bool fits = write_choice(choice, value, depth);
        is_lenient_ = true;
        return fits;
    }

    // If no branch fits, the problem is that of the branch that came furthest.
    bool write_choice(const type& what, const json_value& value, int depth) {
        if (is_lenient_ && !value.text.empty() && write_strict_choice(what, value, depth)) return true;
        if (write_hinted_branch(what, value, depth)) return true;
        std::string best_path, best_problem;
        for (const std::size_t i : what.preference) {
            if (what.inner[i]->kind == kind::null && !value.is(json_kind::null)) continue;
            if (write_branch(what, i, value, depth)) {
                find_rival_record(what, i, value, depth);
                return true;
            }
            if (path_.size() > best_path.size()) best_path = path_, best_problem = problem_;
        }
        if (is_lenient_ && value.members.size() == 1)
            if (const auto index = branch_named(what, value.members[0].name))
                return write_named_branch(what, *index, value.members[0], depth);
        if (best_path.empty()) return fail_as(what, value);
        fail(best_problem);
        return fail_inside(best_path);
    }

    bool write_missing(const field& wanted, int depth) {
        const bool was_default = std::exchange(is_default_, true);
        const bool is_written = write(*wanted.what, wanted.fallback ? *wanted.fallback : json_value(), depth);
        is_default_ = was_default;
        return is_written || fail(wanted.fallback ? "the field is missing, and its default is invalid" : "the field is missing");
    }

    bool write_record(const type& what, const json_value& value, int depth) {
        // Members are usually in the order of the fields.
        std::vector<const json_value*> given(what.fields.size());
        std::size_t next = 0;
        for (const sdk::json_member& member : value.members) {
            if (next >= what.fields.size() || what.fields[next].name != member.name)
                next = static_cast<std::size_t>(std::ranges::find(what.fields, member.name, &field::name) - what.fields.begin());
            if (next == what.fields.size()) return fail(what.name + " has no such field") || fail_inside('.' + member.name.substr(0, 100));
            given[next++] = &member.value;
        }
        for (std::size_t i = 0; i < given.size(); ++i) {
            const field& wanted = what.fields[i];
            const json_path::step step(position_, wanted.name);
            const bool is_written = given[i] ? write(*wanted.what, *given[i], depth) : write_missing(wanted, depth);
            if (!is_written) return fail_inside('.' + wanted.name);
        }
        return true;
    }

    bool write_array(const type& of, const json_value& value, int depth) {
        const bool used_hints = uses_hints_;
        if (uses_hints_ && hints_.has_changed(pointer(), value)) uses_hints_ = false;
        const bool is_written = write_items(of, value, depth);
        uses_hints_ = used_hints;
        return is_written;
    }

    bool write_items(const type& of, const json_value& value, int depth) {
        if (!value.items.empty()) append_varint(to_, std::ssize(value.items));
        for (std::size_t i = 0; i < value.items.size(); ++i) {
            const json_path::step step(position_, i);
            if (!write(of, value.items[i], depth)) return fail_inside('[' + std::to_string(i) + ']');
        }
        to_ += '\0';
        return true;
    }

    bool write_map(const type& of, const json_value& value, int depth) {
        if (!value.members.empty()) append_varint(to_, std::ssize(value.members));
        for (const sdk::json_member& member : value.members) {
            const json_path::step step(position_, member.name);
            put_counted(member.name);
            if (!write(of, member.value, depth)) return fail_inside('.' + member.name.substr(0, 100));
        }
        to_ += '\0';
        return true;
    }

    std::string& to_;
    std::int64_t steps_left_;
    type_hints hints_;
    bool uses_hints_;
    const bool takes_first_record_, is_exact_, has_metadata_;
    json_path position_;
    std::string ambiguity_;  // the first one; it counts only if the branches around it are chosen
    bool is_default_ = false, is_lenient_ = false;
    bool has_named_branch_ = false, has_encoded_bytes_ = false;
    std::string path_, problem_;
};

}  // namespace

void encode(const type& root, std::string_view json, std::string& to, const encoding_hints& hints) {
    encoder(to, json.size(), hints).write_all(root, read_json_tree(json));
}

void encode(const type& root, std::string_view json, std::string& to, const encoding_hints& hints, json::tree_reader& reader) {
    constexpr std::size_t max_kept_text = 16 << 10;  // a reader keeps its last tree, and a step can have a thousand readers
    if (json.size() > max_kept_text) return encode(root, json, to, hints);
    encoder(to, json.size(), hints).write_all(root, read_json_tree(json, reader));
}

void encode_default(const type& root, const json_value& value, std::string& to) { encoder(to, 0, {}).write_default(root, value); }

}  // namespace mqb::schema_registry::avro
