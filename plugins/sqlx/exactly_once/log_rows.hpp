// Finds the row that holds the positions of a stamp's log.
#pragma once

#include "state_table.hpp"

#include <mqb/sdk/log_overlap.hpp>
#include <mqb/sdk/position_options.hpp>

namespace mqb::sqlx {

inline std::string hash_of_pair(std::string_view first, std::string_view second) {
    return broker::hex_of(sdk::stamp_hash_of(sdk::join(first.size(), ':', first, second)).data());
}

// For operators. Any database encoding can store it.
inline std::string ascii_label(std::string_view name) {
    constexpr std::size_t max_size = 1024;
    const auto is_unprintable = [](char byte) { return byte < ' ' || byte > '~'; };
    std::string label(name.substr(0, max_size));
    std::ranges::replace_if(label, is_unprintable, '?');
    return label;
}

inline sdk::committed_set decode_positions(std::string_view id, std::string_view bytes) {
    std::optional<sdk::committed_set> decoded = sdk::committed_set::decode(bytes);
    if (!decoded)
        throw sdk::bad_config("the row ", id, " of ", log_table_name, " is damaged or was written by a later version; restore it, ",
                              "or set a new exactly_once_scope and accept that redelivered messages are written again");
    return std::move(decoded.value());
}

// All readers of a source share one row, whose column `log` names the first of them. Its id is made of the source. Older versions made
// the id of the whole log, and those rows are used where they are. An empty row with such an id records that its reader
// began after everything that was written, so that it did not mean to write the source again. Threads: one.
class log_rows {
public:
    struct name {
        std::string id;
        std::string label;  // the column `log`
    };

    // `database` must outlive it.
    log_rows(sdk::host_ref host, connection& database, std::string scope, sdk::new_reader_policy policy)
        : host_(host), database_(database), scope_(std::move(scope)), policy_(policy) {}

    // The row need not exist yet. Throws bad_config if a new reader repeats messages and the policy is to stop, or as
    // log_overlap does.
    name find(const sdk::stamp& stamp) {
        name own{id_of(stamp.log, stamp.incarnation), ascii_label(stamp.log)};
        const bool has_reader = sdk::source_of(stamp) != stamp.log;
        if (!has_reader && !sdk::log_overlap::is_possible(stamp)) return own;
        if (const auto known = shared_.find(own.id); known != shared_.end()) return known->second;
        if (!has_reader) check_overlap(stamp, own.id);
        name row = has_reader ? choose(stamp, own) : own;
        shared_[own.id] = row;
        return row;
    }

    // Another host may insert the same row first.
    void insert(const name& row, std::string_view log, std::string_view incarnation) {
        const std::array<std::string, 1> key{"id"};
        const std::array texts{row.id, hash_of_pair(scope_, log), ascii_label(scope_), row.label, ascii_label(incarnation)};
        const std::string empty_set = sdk::committed_set().encode();
        statement insertion = database_.sql("INSERT INTO ");
        insertion << log_table_name << " (id, log_id, scope, log, incarnation, positions) VALUES (";
        for (const std::string& text : texts) insertion << value{type::text, text} << ", ";
        insertion << value{type::binary, empty_set} << ")" << database_.language.upsert_clause(key, {});
        database_.query(insertion);
    }

private:
    struct summary {
        std::string label;
        sdk::log_position top;
    };

    [[nodiscard]] std::string id_of(std::string_view log, std::string_view incarnation) const {
        return hash_of_pair(hash_of_pair(scope_, log), incarnation);
    }

    // A reader that has written to a row of its own may be halfway through writing the source again.
    name choose(const sdk::stamp& stamp, const name& own) {
        const std::string source_id = id_of(sdk::source_of(stamp), stamp.incarnation);
        std::map<std::string, summary> rows = rows_of_source(stamp, source_id, own.id);
        if (rows.empty()) {
            check_overlap(stamp, own.id);
            return {source_id, own.label};
        }
        const bool has_own_row = rows.contains(own.id);
        const auto by_top = [](const auto& row) { return row.second.top; };
        const auto& [id, row] = rows.contains(source_id) ? *rows.find(source_id) : *std::ranges::max_element(rows, {}, by_top);
        if (has_own_row && row.label != own.label && rows.at(own.id).top != sdk::log_position()) return own;
        if (row.label == own.label || has_own_row || policy_ == sdk::new_reader_policy::skip || stamp.is_replay()) return {id, row.label};
        if (stamp.end <= row.top) throw sdk::bad_config(sdk::new_reader_error(own.label, row.label));
        if (id == source_id || row.top != sdk::log_position()) insert(own, stamp.log, stamp.incarnation);
        return {id, row.label};
    }

    void check_overlap(const sdk::stamp& stamp, const std::string& own_id) {
        if (!sdk::log_overlap::is_possible(stamp)) return;
        const sdk::log_overlap overlap(stamp);
        const std::string scope = ascii_label(scope_);
        const std::string prefix = ascii_label(overlap.family()) + '/';
        statement query = database_.sql(sdk::join("SELECT id, log, incarnation, log_id, positions FROM ", log_table_name));
        query << " WHERE scope = " << value{type::text, scope};
        query << sdk::join(" AND SUBSTR(log, 1, ", prefix.size(), ") = ") << value{type::text, prefix};
        const auto rows = database_.rows(query);
        if (std::ranges::any_of(rows, [&](const auto& row) { return row.at(0) == own_id; })) return;
        for (const auto& row : rows) {
            const std::string& label = row.at(1);
            const bool is_of_family = label.starts_with(prefix) && row.at(3) == hash_of_pair(scope_, label);
            if (is_of_family) overlap.check(host_, label, row.at(2), decode_positions(row.at(0), row.at(4)));
        }
    }

    // By id. A label has a question mark for each byte that it cannot hold, and then does not give the id.
    std::map<std::string, summary> rows_of_source(const sdk::stamp& stamp, const std::string& source_id, const std::string& own_id) {
        const std::string scope = ascii_label(scope_);
        const std::string incarnation = ascii_label(stamp.incarnation);
        const std::string prefix = ascii_label(sdk::source_of(stamp)) + '/';
        statement query = database_.sql(sdk::join("SELECT id, log, positions FROM ", log_table_name, " WHERE id IN ("));
        query << value{type::text, source_id} << ", " << value{type::text, own_id} << ") OR scope = " << value{type::text, scope};
        query << " AND incarnation = " << value{type::text, incarnation};
        query << sdk::join(" AND SUBSTR(log, 1, ", prefix.size(), ") = ") << value{type::text, prefix};
        std::map<std::string, summary> rows;
        for (const auto& row : database_.rows(query)) {
            const std::string& id = row.at(0);
            const std::string& label = row.at(1);
            const bool is_inexact = label.find('?') != std::string::npos && scope == scope_;
            const bool is_of_source = label.starts_with(prefix) && (is_inexact || id_of(label, stamp.incarnation) == id);
            if (id == source_id || id == own_id || is_of_source) rows[id] = {label, decode_positions(id, row.at(2)).top()};
        }
        return rows;
    }

    sdk::host_ref host_;
    connection& database_;
    std::string scope_;
    sdk::new_reader_policy policy_;
    std::map<std::string, name> shared_;  // by the id of the whole log
};

}  // namespace mqb::sqlx
