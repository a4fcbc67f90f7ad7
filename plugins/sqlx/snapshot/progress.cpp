#include "progress.hpp"

#include "mirror/json_form.hpp"
#include "mirror/marker.hpp"
#include "sql/value.hpp"

#include <mqb/sdk/json.hpp>

#include <stdexcept>

template <>
struct mqb::mirror::json_form<mqb::sqlx::snapshots::pass_progress> {
    static void members(auto& pass, const auto& visit) {
        visit("id", pass.id);
        visit("opening", pass.opening);
        visit("copy", pass.is_copy);
        visit("begun", pass.is_begun);
        visit("optional", pass.is_optional);
        visit("periodic", pass.is_periodic);
        visit("replaces_table", pass.replaces_table);
        visit("misses_cascades", pass.misses_cascades);
    }
};

template <>
struct mqb::mirror::json_form<mqb::sqlx::snapshots::saved_notice> {
    static void members(auto& notice, const auto& visit) {
        visit("table", notice.table);
        visit("marker", notice.marker);
    }
};

template <>
struct mqb::mirror::json_form<mqb::sqlx::snapshots::mirror_notes> {
    static void members(auto& notes, const auto& visit) {
        visit("notices", notes.notices);
        visit("former_tables", notes.former_tables);
        visit("last_pass", notes.last_pass);
        visit("compared_ms", notes.compared_ms);
    }
};

namespace mqb::sqlx::snapshots {

namespace {

void append_range(std::string& text, const key_range& range) {
    row_encoder equal;
    equal.clear();
    for (const auto& [name, cell] : range.equal) equal.add(name, {type::text, cell});
    text.append(R"({"equal":)").append(equal.finish()).append(R"(,"after":)");
    append_json_string(text, range.after);
    text += '}';
}

template <class Items, class Append>
void append_list(std::string& text, const Items& items, Append append) {
    text += '[';
    for (const auto& item : items) {
        if (text.back() != '[') text += ',';
        append(text, item);
    }
    text += ']';
}

template <class Value>
void append_unless_default(std::string& text, std::string_view name, const Value& member) {
    if (member != Value{}) text += sdk::join(",\"", name, "\":", mirror::to_json_form(member));
}

template <class Value>
void read_if_present(const sdk::json_value& object, std::string_view name, Value& member) {
    if (const sdk::json_value* const field = object.find(name)) mirror::json_forms::read(*field, name, member);
}

void append_table(std::string& text, const progress::value_type& entry) {
    const table_progress& table = entry.second;
    append_json_string(text.append(R"({"table":)"), entry.first);
    append_json_string(text.append(R"(,"identity":)"), table.identity);
    append_list(text.append(R"(,"unread":)"), table.unread, append_range);
    if (table.lacks_snapshot) text.append(R"(,"no_snapshot":true)");
    append_unless_default(text, "defined", table.is_defined);
    append_unless_default(text, "wanted_pass", table.wanted_pass);
    append_unless_default(text, "doubt", table.doubt);
    if (!table.unread.empty()) {
        append_json_string(text.append(R"(,"snapshot":)"), table.snapshot_id);
        append_list(text.append(R"(,"key":)"), table.key, append_json_string);
        append_json_string(text.append(R"(,"key_types":)"), table.key_types);
        text.append(R"(,"pending":)").append(table.is_pending ? "true" : "false");
        text.append(R"(,"requested":)").append(table.is_requested ? "true" : "false");
        append_unless_default(text, "pass", table.pass);
        append_unless_default(text, "rows_read", table.rows_read);
        append_unless_default(text, "rows_expected", table.rows_expected);
    }
    text += '}';
}

const sdk::json_value& record_field(const sdk::json_value& object, const std::string& name, sdk::json_kind kind = sdk::json_kind::text) {
    const sdk::json_value* const field = object.find(name);
    if (field == nullptr || !field->is(kind)) throw std::runtime_error("the field \"" + name + "\" is missing or has the wrong type");
    return *field;
}

table_progress parse_table(const sdk::json_value& entry) {
    table_progress table{record_field(entry, "identity").text};
    for (const sdk::json_value& item : record_field(entry, "unread", sdk::json_kind::array).items) {
        key_range& range = table.unread.emplace_back();
        range.after = record_field(item, "after").text;
        for (const sdk::json_member& member : record_field(item, "equal", sdk::json_kind::object).members)
            range.equal[member.name] = member.value.text;
    }
    table.lacks_snapshot = entry.find("no_snapshot") != nullptr;
    read_if_present(entry, "defined", table.is_defined);
    read_if_present(entry, "wanted_pass", table.wanted_pass);
    read_if_present(entry, "doubt", table.doubt);
    if (table.unread.empty()) return table;
    read_if_present(entry, "pass", table.pass);
    read_if_present(entry, "rows_read", table.rows_read);
    read_if_present(entry, "rows_expected", table.rows_expected);
    if (table.pass.exists()) static_cast<void>(mirror::decode_marker(table.pass.opening));
    table.snapshot_id = record_field(entry, "snapshot").text;
    for (const sdk::json_value& name : record_field(entry, "key", sdk::json_kind::array).items) table.key.push_back(name.text);
    table.key_types = record_field(entry, "key_types").text;
    table.is_pending = record_field(entry, "pending", sdk::json_kind::boolean).boolean;
    table.is_requested = record_field(entry, "requested", sdk::json_kind::boolean).boolean;
    return table;
}

}  // namespace

std::string progress_text(const progress_record& record) {
    std::string text = R"({"sequence":)" + std::to_string(record.max_sequence) + R"(,"tables":)";
    append_list(text, record.tables, append_table);
    append_unless_default(text, "mirror", record.notes);
    return text + '}';
}

progress_record parse_progress(const std::string& text) {
    if (text.empty()) return {};
    progress tables;
    const sdk::json_value record = sdk::parse_json(text, {.bytes = text.size(), .values = text.size()});
    for (const sdk::json_value& entry : record_field(record, "tables", sdk::json_kind::array).items)
        tables[record_field(entry, "table").text] = parse_table(entry);
    const auto sequence = record_field(record, "sequence", sdk::json_kind::number).as_integer<std::uint64_t>();
    if (!sequence) throw std::runtime_error("the field \"sequence\" is out of range");
    mirror_notes notes;
    read_if_present(record, "mirror", notes);
    for (const saved_notice& notice : notes.notices) static_cast<void>(mirror::decode_marker(notice.marker));
    return {std::move(tables), *sequence, std::move(notes)};
}

void journal::amend(const std::string& table, const std::function<void(table_progress&)>& edit) {
    edit(pushed_[table]);
    edit(settled_[table]);
    for (progress_mark& waiting : marks_)
        if (waiting.table == table) edit(waiting.state);
}

void journal::erase(const std::string& table) {
    std::erase_if(marks_, [&](const progress_mark& waiting) { return waiting.table == table; });
    settled_.erase(table);
    pushed_.erase(table);
}

void journal::mark(const std::string& table, std::string after, std::uint64_t end) {
    table_progress& state = pushed_.at(table);
    const bool ends_range = after.empty();
    if (ends_range)
        state.unread.erase(state.unread.begin());
    else
        state.unread.front().after = std::move(after);
    if (state.unread.empty()) state.pass = {};
    // A copy of the list for each of its ranges would take quadratic memory.
    if (!ends_range || state.unread.size() <= 1) marks_.push_back({end, table, state});
}

void journal::mark_begun(const std::string& table, std::uint64_t end) {
    table_progress& state = pushed_.at(table);
    state.pass.is_begun = true;
    marks_.push_back({end, table, state});
}

bool journal::settle(std::uint64_t end) {
    const std::size_t waiting = marks_.size();
    for (; !marks_.empty() && marks_.front().end <= end; marks_.pop_front())
        settled_[marks_.front().table] = std::move(marks_.front().state);
    return marks_.size() != waiting;
}

}  // namespace mqb::sqlx::snapshots
