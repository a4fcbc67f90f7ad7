#include "core/middlewares/changes/change_parts.hpp"
#include "core/middlewares/changes/change_rules.hpp"
#include "core/middlewares/changes/partial_condition.hpp"
#include "core/tombstone.hpp"

namespace mqb::core {

namespace {

// The two halves of a key change name each other.
constexpr std::string_view new_key_entry = "__debezium.newkey", old_key_entry = "__debezium.oldkey";
// It stands for a large value that an update has not changed.
constexpr std::string_view placeholder = "__debezium_unavailable_value";

expressions::program compiled(const std::string& source) { return *expressions::compile(source, expressions::purpose::transform); }

// An expression that edits the event, with or without the {schema, payload} around it. `changes` calls the event `event`.
expressions::program event_editor(std::string_view changes) {
    return compiled("is_bare = op != null; event = is_bare ? $root : payload; edited = merge(event, " + std::string{changes} +
                    "); is_bare ? edited : merge($root, {payload: edited})");
}

// The step of the path that names a member of the event.
std::size_t event_level(const expressions::path& field) noexcept { return name_at(field, 0) == "payload" ? 1 : 0; }

bool is_in_row(const expressions::path& field) noexcept {
    const std::string_view member = name_at(field, event_level(field));
    return member == "after" || member == "before" || member == "updateDescription" || member.empty();
}

// A condition such as `before.price != after.price` selects changes. That it is false says nothing about the row.
bool ignores_history(const expressions::path& field) noexcept {
    const std::string_view member = name_at(field, event_level(field));
    return member != "before" && member != "updateDescription";
}

class rules final : public change_rules {
public:
    explicit rules(const expressions::program& condition) : condition_(condition), selects_rows_(condition_.reads_only(ignores_history)) {}

    std::optional<staged> decide_without_row(message& subject, std::vector<counted_block>& blocks) override {
        if (is_tombstone(subject.payload, subject.metadata)) {
            // A tombstone names neither its table nor its operation. It follows the event of its delete, which does.
            const bool can_judge = condition_.reads_only(is_in_row);
            return can_judge && may_hold(subject, event_of_key(subject, "key")) ? staged::passes : staged::filtered;
        }
        const std::string operation = operation_of(subject);
        if (operation != "d" && operation != "t") return std::nullopt;
        if (!may_hold(subject, result_of(with_old_row_, subject))) return staged::filtered;
        if (!has_key(subject.metadata, new_key_entry)) return staged::passes;
        const bool keeps_new_key = may_hold(subject, event_of_key(subject, new_key_entry), /*has_only_row=*/true);
        return keeps_new_key ? staged::passes : without_new_key(subject, new_key_entry, blocks);
    }

    staged after_match(message&, std::vector<counted_block>&) override { return staged::passes; }

    staged after_mismatch(message& subject, std::vector<counted_block>& blocks) override {
        // The output may have moved the row to its new key already.
        const bool may_be_stored = has_key(subject.metadata, old_key_entry) || operation_of(subject) == "u";
        if (!may_be_stored || !selects_rows_ || !may_hold(subject, subject.payload.text())) return staged::filtered;
        if (may_match_by_omitted_column(subject)) return staged::passes;
        const std::string event = result_of(as_delete_, subject);
        if (event.empty()) return staged::filtered;
        message removal = subject;
        replace_payload(removal, event, blocks);
        if (!may_hold(removal, result_of(with_old_row_, removal))) return staged::filtered;  // the condition excludes deletes
        subject = removal;
        return staged::changed;
    }

    void trim() noexcept override {
        condition_.trim();
        evaluator_.trim();
    }

private:
    // Empty if the payload is not an event.
    std::string result_of(const expressions::program& expression, const message& subject) {
        const auto result = evaluator_.evaluate(expression, subject);
        return result ? std::string{result->bytes} : std::string{};
    }
    std::string operation_of(const message& subject) { return result_of(operation_, subject); }

    // The key from that metadata entry, in both places where a condition may look for it.
    std::string event_of_key(const message& subject, std::string_view entry) {
        message key = subject;
        const std::string_view text = last_entry(subject.metadata, entry).value;
        key.payload = {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
        return result_of(key_as_event_, key);
    }

    bool may_match_by_omitted_column(const message& update) {
        if (!update.payload.text().contains(placeholder)) return false;
        const boost::json::value event = lenient::parse(update.payload.text());
        const boost::json::value& row = lenient::member(has_member(event, "op") ? event : lenient::member(event, "payload"), "after");
        const auto is_known = [&](const expressions::path& field) {
            return lenient::text(row, name_at(field, event_level(field) + 1)) != placeholder;
        };
        return !condition_.reads_only(is_known) && condition_.may_hold(update, update.payload.text(), is_known);
    }

    // Of the row, only the columns of the key are known.
    bool may_hold(const message& subject, std::string_view event, bool has_only_row = false) {
        const boost::json::value record = lenient::parse(last_entry(subject.metadata, "key").value);
        const boost::json::value& key = has_member(record, "schema") ? lenient::member(record, "payload") : record;
        return condition_.may_hold(subject, event, [&](const expressions::path& field) {
            const std::size_t level = event_level(field);
            if (!is_in_row(field)) return !has_only_row;
            return name_at(field, level) == "after" && has_member(key, name_at(field, level + 1));
        });
    }

    partial_condition condition_;
    const bool selects_rows_;
    expressions::evaluator evaluator_;
    const expressions::program operation_ = compiled("op ?? payload.op");
    const expressions::program with_old_row_ = event_editor("{after: event.before}");
    const expressions::program as_delete_ = event_editor("{op: 'd', before: event.before ?? event.after, after: null}");
    const expressions::program key_as_event_ = compiled("key = schema != null ? payload : $root; {after: key, payload: {after: key}}");
};

}  // namespace

std::unique_ptr<change_rules> debezium_rules(const expressions::program& condition) { return std::make_unique<rules>(condition); }

}  // namespace mqb::core
