// Has the server find the rows in which a table differs from its work table.
#pragma once

#include "mirror/report.hpp"
#include "work_table.hpp"

namespace mqb::sqlx::repair {

// Two tables, and how their rows are matched. Statements call the target `t`, the work table `w` and the suspects `s`.
struct table_pair {
    table_description target;
    table_description work;
    std::string target_rows = {};       // for FROM: without the tables that inherit from it
    std::string suspects = {};          // the quoted name of the table of differences
    std::vector<column> compared = {};  // as the target has them
    std::vector<column> key = {};       // unique in both tables; none: they are multisets

    const std::vector<column>& identity() const noexcept { return key.empty() ? compared : key; }
};

// The differences stay on the server, in a table that lives as long as the work table. It has the digest of a row's identity as `mqb_id`,
// the number of such rows on each side as `mqb_source` and `mqb_target`, a 1 for each differing column in `mqb_columns`, and the key.
// The connection must outlive it, and should come from connect_for_comparison. Errors: those of the connection.
class table_diff {
public:
    // Compares the tables. The work table stands for the rows of `t` that meet the condition `scope`, if there is one.
    // After a migration, the target's rows can lack the source's key. They are then matched by `former_key`, if that is still unique.
    table_diff(connection& database, const table_description& target, work_table work, const std::string& scope = {},
               std::span<const std::string> former_key = {});

    // Sets `rows`, which are those of the work table, `missing`, `extra` and `different`. The target has rows - missing + extra.
    mirror::pass_result count() const;
    // Only multisets still need their work table for it.
    std::vector<mirror::row_difference> list(bool includes_extra) const;
    // The first ones, as JSON objects. It needs a key.
    std::vector<std::string> extra_keys(std::size_t max_keys) const;
    // Forgets the differences of the rows in a table with the columns of table_pair::identity.
    void excuse(const table_description& changed);
    // Forgets the differences of the rows that an earlier comparison of the same columns does not have.
    void intersect(const table_diff& earlier);

    connection& database() const noexcept { return database_; }
    const table_pair& tables() const noexcept { return tables_; }

private:
    void choose_key(std::span<const std::string> former_key);
    void compare_by_key(const std::string& scope);
    void compare_multisets(const std::string& scope);

    connection& database_;
    table_pair tables_;
    std::uint64_t work_rows_ = 0;
};

}  // namespace mqb::sqlx::repair
