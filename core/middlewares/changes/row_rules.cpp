#include "core/captured_change.hpp"
#include "core/middlewares/changes/change_parts.hpp"
#include "core/middlewares/changes/change_rules.hpp"
#include "core/middlewares/changes/partial_condition.hpp"
#include "core/tombstone.hpp"

namespace mqb::core {

namespace {

// The metadata of a change. It points into the block from which it was read.
class row_change {
public:
    explicit row_change(const buffer& metadata) : operation(operation_in(metadata)), metadata_(metadata) {}

    [[nodiscard]] std::string key_of(std::string_view name) const { return std::string{operation.prefix()}.append(name); }
    [[nodiscard]] std::string_view entry(std::string_view name) const { return text_of(metadata_, key_of(name)); }

    // A JSON object. Empty if the table has no key.
    [[nodiscard]] std::string row_key() const {
        if (operation.name.empty()) return std::string{last_entry(metadata_, "key").value};
        if (const std::string_view id = entry("document_id"); !id.empty()) return R"({"_id":)" + std::string{id} + '}';
        return std::string{entry("key")};
    }

    const captured_operation operation;

private:
    const buffer metadata_;
};

class rules_of_rows final : public change_rules {
public:
    explicit rules_of_rows(const expressions::program& condition) : condition_(condition) {}

    std::optional<staged> decide_without_row(message& subject, std::vector<counted_block>& blocks) override {
        const row_change change{subject.metadata};
        const bool has_only_key = is_tombstone(subject.payload, subject.metadata);
        if (!has_only_key && !change.operation.removes_rows() && change.operation.name != "alter") return std::nullopt;
        const std::string key = change.row_key();
        const std::string_view row = has_only_key ? key : subject.payload.text();
        // Without a key, the whole row identifies itself.
        if (!may_hold(subject, row, key.empty() ? row : key)) return staged::filtered;
        const std::string_view new_key = change.entry("new_key");
        return new_key.empty() || may_hold(subject, new_key, new_key) ? staged::passes
                                                                      : without_new_key(subject, change.key_of("new_key"), blocks);
    }

    // An output finds a row without a key by its old values, so it cannot update one that it has never stored.
    staged after_match(message& subject, std::vector<counted_block>& blocks) override {
        const row_change change{subject.metadata};
        if (!change.operation.is_update()) return staged::passes;
        const std::string_view old_row = change.entry("old_row");
        if (old_row.empty() || !change.row_key().empty() || may_hold(subject, old_row, old_row)) return staged::passes;
        const std::string old_row_key = change.key_of("old_row");
        const text_edit edits[] = {{change.operation.key, "insert"}, {old_row_key}};
        return edit_metadata(subject, edits, blocks) ? staged::changed : staged::passes;
    }

    staged after_mismatch(message& subject, std::vector<counted_block>& blocks) override {
        const row_change change{subject.metadata};
        if (!change.operation.is_update()) return staged::filtered;
        if (may_match_by_omitted_column(subject, change)) return staged::passes;
        const std::string key = change.row_key();
        // If the delete of the old key has been sent separately, the output may have taken it for a move, so the new key is deleted.
        const std::string_view old_identity =
            change.entry("old_key_deleted").empty() ? change.entry(key.empty() ? "old_row" : "old_key") : "";
        const std::string_view old_values = old_identity.empty() ? subject.payload.text() : old_identity;
        const std::string_view known = key.empty() ? old_identity : key;
        if (!may_hold(subject, old_values, known)) return staged::filtered;

        message removal = subject;
        if (!make_delete(removal, change, old_identity, blocks)) return staged::filtered;
        if (!may_hold(removal, old_values, known)) return staged::filtered;  // the condition excludes deletes
        subject = removal;
        return staged::changed;
    }

    void trim() noexcept override { condition_.trim(); }

private:
    // The fields of `row` count as known if the object `known` has them.
    bool may_hold(const message& subject, std::string_view row, std::string_view known) {
        const boost::json::value names = lenient::parse(known);
        return condition_.may_hold(subject, row, [&](const expressions::path& field) { return has_member(names, name_at(field, 0)); });
    }

    bool may_match_by_omitted_column(const message& update, const row_change& change) {
        if (change.entry("unchanged").empty()) return false;
        const boost::json::value omitted = lenient::parse(change.entry("unchanged"));
        const auto is_known = [&](const expressions::path& field) {
            return !omitted.is_array() || !std::ranges::contains(omitted.get_array(), boost::json::value(name_at(field, 0)));
        };
        return !condition_.reads_only(is_known) && condition_.may_hold(update, update.payload.text(), is_known);
    }

    // The row stays as the payload, because an earlier step may have renamed its key, and a later one may need other fields.
    static bool make_delete(message& update, const row_change& change, std::string_view old_identity, std::vector<counted_block>& blocks) {
        const std::string key = change.key_of("key"), old_key = change.key_of("old_key"), unchanged = change.key_of("unchanged");
        const std::string old_key_deleted = change.key_of("old_key_deleted");
        std::vector<text_edit> edits{{change.operation.key, "delete"}, {old_key}, {old_key_deleted}, {unchanged}};
        if (!old_identity.empty()) {
            replace_payload(update, old_identity, blocks);
            const std::string_view json_nulls = text_of(update.metadata, "cdc.old_json_nulls");
            edits.push_back({"cdc.json_nulls", json_nulls.empty() ? std::string_view{} : json_nulls});
            if (!change.entry("key").empty()) edits.push_back({key, old_identity});
            if (!change.entry("key").empty() && text_of(update.metadata, "key") == change.entry("key"))
                edits.push_back({"key", old_identity});
        }
        return edit_metadata(update, edits, blocks);
    }

    partial_condition condition_;
};

}  // namespace

std::unique_ptr<change_rules> row_rules(const expressions::program& condition) { return std::make_unique<rules_of_rows>(condition); }

}  // namespace mqb::core
