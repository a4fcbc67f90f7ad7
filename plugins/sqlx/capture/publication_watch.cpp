#include "publication_watch.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx {

publication_watch::publication_watch(sdk::host_ref host, const capture_config& settings, connection& database,
                                     const table_selection& selection, capture_record& record)
    : host_(host), settings_(settings), database_(database), selection_(selection), record_(record) {
    const std::string text = record.load();
    if (text.empty()) return;
    const sdk::json_value saved = sdk::parse_json(text, {.bytes = text.size()});
    for (const sdk::json_member& member : saved.members) known_.emplace(member.name, member.value.text);
}

// Nothing if the publication does not exist.
std::optional<publication_watch::members> publication_watch::read_members() const {
    statement query = database_.sql(
        "SELECT nspname, relname, hashtext(concat(p.oid, to_jsonb(r) -> 'prattrs', to_jsonb(r) -> 'prqual')) || '/' || r.oid "
        "FROM pg_publication p LEFT JOIN pg_publication_rel r ON prpubid = p.oid LEFT JOIN pg_class c ON c.oid = prrelid "
        "LEFT JOIN pg_namespace s ON s.oid = relnamespace WHERE pubname = ");
    const text_rows rows = database_.rows(query << value{type::text, settings_.publication});
    if (rows.empty()) return {};
    members present;
    for (const auto& row : rows) {
        const relation table{row[0], row[1]};
        if (!table.name.empty() && selection_.has_name(table)) present.emplace(qualified_name(table), row[2]);
    }
    return present;
}

publication_watch::table_state publication_watch::state_of(const std::string& table) const {
    const text_rows found = database_.rows(database_.sql("SELECT to_regclass(") << value{type::text, table} << ")");
    if (found.at(0).at(0).empty()) return table_state::absent;
    for (const published_table& published : published_tables(database_, settings_.publication))
        if (published.id.text() == table) return table_state::published;
    return table_state::unpublished;
}

// If changes are made while the whole publication is missing, the server reports that in the stream.
void publication_watch::check() {
    constexpr std::size_t max_absent = 32;
    std::optional<members> present = read_members();
    const std::string publication = broker::quoted(settings_.publication);
    if (!present && !is_dropped_) host_.warn(sdk::join("the publication ", publication, " was dropped, so no changes are captured"));
    is_dropped_ = !present;
    if (is_dropped_) return;

    std::size_t absent = 0;
    for (const auto& [table, membership] : known_) {
        if (const auto member = present->find(table); member != present->end()) {
            // A new column list or row filter also replaces the membership, but without an interruption.
            const bool has_same_definition = member->second.starts_with(membership.substr(0, membership.find('/') + 1));
            if (has_same_definition && member->second != membership)
                broker::report_gap(host_, sdk::join("the table ", table, " was replaced, or was not in the publication ", publication,
                                                    " for a while, so changes may be missing"));
            continue;
        }
        const table_state state = state_of(table);
        if (state == table_state::unpublished)
            broker::report_gap(host_, sdk::join("the table ", table, " is no longer in the publication ", publication,
                                                ", so its changes are not captured; add it with ALTER PUBLICATION"));
        if (state == table_state::absent && absent < max_absent) {
            present->emplace(table, membership);
            ++absent;
        }
    }
    known_ = std::move(*present);
    save();
}

void publication_watch::save() const {
    row_encoder json;
    json.clear();
    for (const auto& [table, membership] : known_) json.add(table, {type::text, membership});
    record_.save(std::string(json.finish()));
}

}  // namespace mqb::sqlx
