#include "layout.hpp"

#include "parser.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::copybook {

namespace {

source_error item_error(const item& entry, std::string_view problem) {
    return {entry.line, sdk::join(entry.name.empty() ? "FILLER" : entry.name, ": ", problem)};
}

bool is_within(const item& entry, const item& ancestor) {
    return &entry == &ancestor || (entry.parent && is_within(*entry.parent, ancestor));
}

void keep_record(item& root, const std::string& name) {
    std::erase_if(root.children, [&name](const item& record) { return base::upper_case(record.name) != base::upper_case(name); });
    if (root.children.empty()) throw sdk::bad_config("record: the copybook has no level-01 record ", name);
    root.children.front().redefines.clear();
}

bool defines(const item& area, const std::string& name) {
    if (area.kind != item_kind::choice) return base::upper_case(area.name) == name;
    return std::ranges::any_of(area.children, [&name](const item& definition) { return defines(definition, name); });
}

// Replaces each run of children that share their bytes with one choice.
void gather_choices(item& group) {
    std::vector<item> areas;
    for (item& child : group.children) {
        const bool is_further_record = child.level == 1 && !areas.empty();
        if (child.redefines.empty() && !is_further_record) {
            areas.push_back(std::move(child));
            continue;
        }
        if (is_further_record && areas.back().level != 1) throw item_error(child, "the entries above it belong to no level-01 record");
        if (!is_further_record && (areas.empty() || !defines(areas.back(), child.redefines)))
            throw item_error(child, "it redefines " + child.redefines + ", which is not the preceding item of its level");
        if (areas.back().kind != item_kind::choice) {
            item choice;
            choice.kind = item_kind::choice;
            choice.level = child.level;
            choice.line = child.line;
            choice.children.push_back(std::move(areas.back()));
            areas.back() = std::move(choice);
        }
        areas.back().children.push_back(std::move(child));
    }
    group.children = std::move(areas);
}

std::size_t size_of_binary(const item& field, compiler dialect) {
    const std::size_t digits = field.format.digits;
    if (digits > 18 || field.binary_size > 8) throw sdk::bad_config("a binary number can have at most 18 digits or 8 bytes");
    if (field.binary_size > 0) return field.binary_size;
    if (field.usage == storage::compact_binary) {
        constexpr std::size_t digits_by_size[] = {0, 2, 4, 7, 9, 12, 14, 16, 19};
        return static_cast<std::size_t>(std::ranges::lower_bound(digits_by_size, digits) - std::begin(digits_by_size));
    }
    if (digits <= 2 && dialect == compiler::gnucobol) return 1;
    if (digits <= 4) return 2;
    return digits <= 9 ? 4 : 8;
}

std::size_t size_of_field(const item& field, compiler dialect) {
    const picture& format = field.format;
    if (format.type == category::national_text && (field.usage == storage::display || field.usage == storage::national))
        return 2 * format.length;
    if (field.usage == storage::display) return format.length + (field.sign->is_separate ? 1 : 0);
    if (format.type != category::number || field.usage == storage::national) throw sdk::bad_config("it is not supported with this USAGE");
    if (field.is_float()) return field.usage == storage::short_float ? 4 : 8;
    if (field.usage == storage::packed) return format.digits / 2 + 1;
    if (field.usage == storage::unsigned_packed) return (format.digits + 1) / 2;
    return size_of_binary(field, dialect);
}

// Afterwards the field has a usage and a sign position.
void describe_field(item& field, const record_settings& settings) try {
    if (!field.usage) field.usage = storage::display;
    if (field.usage == storage::pointer) {
        field.usage = storage::native_binary;
        field.binary_size = settings.dialect == compiler::ibm ? 4 : 8;
        field.picture_text = "9";
    }
    if (field.picture_text.empty() && !field.is_float()) throw item_error(field, "it has neither a PICTURE nor subordinate items");
    field.format = parse_picture(field.is_float() ? "S9" : field.picture_text, settings.decimal_comma);
    picture& format = field.format;
    if (format.type == category::text && (field.usage == storage::compact_binary || field.usage == storage::native_binary)) {
        format.type = category::number;
        field.binary_size = format.length;
    }
    if (field.usage == storage::unsigned_packed && format.is_signed) field.usage = storage::packed;
    if (!field.sign || !format.is_signed || format.type != category::number) field.sign = sign_position{};
    if (field.usage != storage::display) field.is_blank_when_zero = false;
    field.size = size_of_field(field, settings.dialect);

    const bool has_word_size = field.size == 2 || field.size == 4 || field.size == 8;
    if (field.is_synchronized && has_word_size && (field.is_binary() || field.is_float())) field.alignment = field.size;
    if (field.is_binary() && settings.dialect == compiler::ibm) field.alignment = std::min<std::size_t>(field.alignment, 4);
} catch (const sdk::failure& failure) { throw item_error(field, sdk::join("PIC ", field.picture_text, ": ", failure.what())); }

bool has_named_item(const item& entry) { return !entry.name.empty() || std::ranges::any_of(entry.children, has_named_item); }

// Keeps a generated key such as A_2 from taking a declared name.
void reserve_names(const item& group, std::map<std::string, std::size_t>& uses) {
    for (const item& child : group.children) {
        if (!child.name.empty())
            uses.try_emplace(child.name, 0);
        else if (!child.is_table())
            reserve_names(child, uses);
    }
}

// `uses` counts the keys of the enclosing JSON object.
void assign_keys(item& group, std::map<std::string, std::size_t>& uses) {
    reserve_names(group, uses);
    for (item& child : group.children) {
        const bool needs_key = !child.name.empty() || (child.is_table() && has_named_item(child));
        if (!needs_key) {
            assign_keys(child, uses);
            continue;
        }
        const std::string name = child.name.empty() ? "FILLER" : child.name;
        child.key = name;
        std::size_t& count = uses[name];
        if (count == 0) {
            count = 1;
        } else {
            while (!uses.try_emplace(child.key, 1).second) child.key = sdk::join(name, '_', ++count);
        }
        std::map<std::string, std::size_t> inner_uses;
        assign_keys(child, inner_uses);
    }
}

// The innermost name is first.
std::vector<std::string> qualified_names(std::string_view reference) {
    std::vector<std::string> names;
    for (std::size_t start = 0; start <= reference.size();) {
        const std::size_t end = std::min(reference.size(), reference.find_first_of(". ", start));
        const std::string word = base::upper_case(reference.substr(start, end - start));
        if (names.empty() || (word != "OF" && word != "IN")) names.push_back(word);
        start = end + 1;
    }
    if (reference.find('.') != std::string_view::npos) std::ranges::reverse(names);
    return names;
}

bool has_qualifiers(const layout::named_item& candidate, const std::vector<std::string>& names) {
    std::size_t matched = 1;
    for (const item* group = candidate.condition ? candidate.entry : candidate.entry->parent; group; group = group->parent) {
        if (matched < names.size() && base::upper_case(group->name) == names[matched]) ++matched;
    }
    return matched == names.size();
}

}  // namespace

std::string_view first_key(const item& entry) noexcept {
    if (!entry.key.empty()) return entry.key;
    for (const item& child : entry.children) {
        if (const std::string_view key = first_key(child); !key.empty()) return key;
    }
    return {};
}

layout::layout(std::string_view source, const record_settings& settings) : root_(parse_copybook(source)) {
    if (settings.record) keep_record(root_, *settings.record);
    place(root_, 0, settings);
    item& first = root_.children.front();
    const bool is_whole_record = first.level == 1 && first.kind == item_kind::group && !first.is_table();
    std::map<std::string, std::size_t> uses;
    assign_keys(is_whole_record ? first : root_, uses);
    for (item* entry : items_) {
        if (!entry->counter_name.empty()) link_counter(*entry);
    }
    const bool has_one_size = !root_.has_variable_size && !first.is_record_choice();
    if (has_one_size && settings.record_bytes && *settings.record_bytes < root_.size)
        throw sdk::bad_config("record_bytes: is less than the ", root_.size, " bytes that the copybook describes");
}

void layout::place(item& entry, std::size_t offset, const record_settings& settings) {
    entry.index = items_.size();
    items_.push_back(&entry);
    if (!entry.name.empty()) names_.emplace(base::upper_case(entry.name), named_item{&entry, nullptr});
    for (const condition_name& condition : entry.conditions)
        names_.emplace(base::upper_case(condition.name), named_item{&entry, &condition});
    entry.has_variable_size = !entry.counter_name.empty();
    if (entry.kind == item_kind::field) {
        describe_field(entry, settings);
        entry.offset = aligned(offset, entry.alignment);
    } else {
        entry.offset = offset;
        place_children(entry, settings);
    }
}

void layout::place_children(item& group, const record_settings& settings) {
    if (!group.picture_text.empty()) throw item_error(group, "it has both a PICTURE and subordinate items; check the level numbers");
    const bool is_sequence = group.kind == item_kind::group;
    if (is_sequence) gather_choices(group);
    bool has_variable_child = false;
    for (item& child : group.children) {
        child.parent = &group;
        if (!child.usage) child.usage = group.usage;
        if (!child.sign) child.sign = group.sign;
        if (group.is_synchronized) child.is_synchronized = true;
        child.follows_variable_sibling = has_variable_child;
        place(child, group.offset + (is_sequence ? group.size : 0), settings);
        const std::size_t end = child.offset + child.size * std::max<std::size_t>(child.max_occurs, 1);
        if (child.size > max_record_size || end > max_record_size) throw item_error(child, "it makes the record larger than 16 MiB");
        group.size = std::max(group.size, end - group.offset);
        group.alignment = std::max(group.alignment, child.alignment);
        if (is_sequence && child.has_variable_size) has_variable_child = true;
    }
    if (has_variable_child) group.has_variable_size = true;
    if (!group.is_table()) return;
    const std::size_t slack = aligned(group.size, group.alignment) - group.size;
    if (slack > 0 && settings.dialect == compiler::gnucobol)
        throw item_error(group, sdk::join("SYNC needs slack bytes in each element; declare them as FILLER PIC X(", slack,
                                          "). GnuCOBOL 3.1 puts them before the last field"));
    group.size += slack;
}

void layout::link_counter(item& table) const try {
    const auto [counter, condition] = find(table.counter_name, table);
    const bool is_integer = !condition && counter->is_number() && !counter->is_float() && counter->format.scale == 0;
    if (!is_integer || counter->offset + counter->size > table.offset || counter->index > table.index)
        throw sdk::bad_config(table.counter_name, " must be an integer field before the table");
    add_control_field(*counter, table);
    table.counter = counter;
} catch (const sdk::failure& failure) { throw item_error(table, sdk::join("DEPENDING ON: ", failure.what())); }

layout::named_item layout::find(std::string_view reference, const item& scope) const {
    const std::vector<std::string> names = qualified_names(reference);
    const auto [first, last] = names_.equal_range(names.front());
    std::optional<named_item> match;
    for (auto candidate = first; candidate != last; ++candidate) {
        if (!is_within(*candidate->second.entry, scope) || !has_qualifiers(candidate->second, names)) continue;
        if (match) throw sdk::bad_config(reference, " is ambiguous; write `", reference, " OF` and the name of its group");
        match = candidate->second;
    }
    if (match) return *match;
    if (!scope.parent) throw sdk::bad_config("the copybook has no item ", reference);
    return find(reference, *scope.parent);
}

void layout::add_control_field(item& field, const item& user) {
    bool may_move = false;  // relative to `entry`
    for (const item* entry = &field; !is_within(user, *entry); entry = entry->parent) {
        if (entry->is_table()) throw sdk::bad_config(field.name, " is in another table, so it has several values");
        if (entry->follows_variable_sibling) may_move = true;
        const bool may_be_unvisited = field.index > user.index || entry->parent->kind == item_kind::choice;
        if (may_move && may_be_unvisited)
            throw sdk::bad_config(field.name, " follows a table of variable length, so its position is not known");
    }
    if (std::ranges::count(field.control_fields, &field) > 0) return;
    for (item* entry = &field; entry; entry = entry->parent) entry->control_fields.push_back(&field);
}

}  // namespace mqb::copybook
