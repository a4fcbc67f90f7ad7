#include "core/middlewares/filter.hpp"

#include "core/expressions/call_counters.hpp"
#include "core/expressions/evaluator.hpp"
#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "core/middlewares/changes/change_rules.hpp"
#include "core/middlewares/expression_warnings.hpp"
#include "core/middlewares/field_case_check.hpp"
#include "core/table_marker.hpp"
#include "core/text/lenient_json.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <utility>

namespace mqb::core {

namespace {

// Tells a mirror that rows may be missing on purpose.
staged mark_as_filtered(message& marker, std::vector<counted_block>& blocks) {
    constexpr text_edit entry{"mqb.filtered", "true"};
    counted_block block = edited(marker.metadata, {&entry, 1});
    if (block.get().is_null()) return staged::passes;
    marker.metadata = blocks.emplace_back(std::move(block)).get();
    return staged::changed;
}

std::unique_ptr<change_rules> change_rules_of(const boost::json::value& plan, const expressions::program& condition) {
    if (plan.is_null()) return nullptr;
    return lenient::text(plan, "format") == "debezium" ? debezium_rules(condition) : row_rules(condition);
}

class filter_stage final : public message_stage {
public:
    filter_stage(expressions::program condition, bool discards, const boost::json::value& change_plan)
        : condition_(std::move(condition)), discards_(discards), shares_table_(lenient::member(change_plan, "shares_table") == true),
          changes_(change_rules_of(change_plan, condition_)) {
        add_warnings(warnings_, condition_);
        if (!is_stateless()) watch_ = make_field_watch();
    }

    staged apply(message& m, std::vector<counted_block>& blocks, std::string& why) override {
        if (is_table_marker(m)) return mark_as_filtered(m, blocks);
        if (const auto decided = changes_ ? changes_->decide_without_row(m, blocks) : std::nullopt) return *decided;
        if (case_check_.is_due()) case_check_.inspect(m.payload.text(), condition_.internal().fields);
        if (watch_) watch_->observe(m);
        const auto holds = evaluator_.holds(condition_, m);
        if (holds && changes_) return *holds ? changes_->after_match(m, blocks) : after_mismatch(m, blocks, why);
        if (holds) return *holds ? staged::passes : staged::filtered;
        why = holds.error().full_text();
        return discards_ ? staged::discarded : staged::refused;
    }
    void end_batch() noexcept override {
        evaluator_.trim();
        if (changes_) changes_->trim();
    }
    std::string take_warning() override {
        if (std::string text = case_check_.take_warning(); !text.empty()) return text;
        if (watch_) add_warning(warnings_, watch_->take_warning());
        return take_warnings(warnings_, evaluator_);
    }
    std::shared_ptr<absent_field_watch> make_field_watch() const override {
        std::vector<watched_field> fields;
        add_watched_fields(condition_, reliance::required, true, fields);
        return std::make_shared<absent_field_watch>(std::move(fields));
    }
    void use_field_watch(const std::shared_ptr<absent_field_watch>& shared) override { watch_ = shared; }
    bool is_stateless() const noexcept override { return !expressions::calls_counter(condition_); }
    void use_document(const std::shared_ptr<expressions::json_document>& shared) override { evaluator_ = expressions::evaluator{shared}; }

private:
    staged after_mismatch(message& change, std::vector<counted_block>& blocks, std::string& why) {
        if (!shares_table_) return changes_->after_mismatch(change, blocks);
        message removal = change;
        if (const staged fate = changes_->after_mismatch(removal, blocks); fate != staged::changed) return fate;
        why = "this update would delete a row that another route or branch may keep. " + std::string{shared_table_remedy};
        return staged::refused;
    }

    const expressions::program condition_;
    const bool discards_, shares_table_;
    const std::unique_ptr<change_rules> changes_;  // null unless a later component applies deletes
    expressions::evaluator evaluator_;
    field_case_check case_check_;
    std::shared_ptr<absent_field_watch> watch_;
    std::string warnings_;
};

}  // namespace

std::string_view filter_factory::schema() const noexcept {
    return R"({
  "type": ["string", "object"],
  "x-mqb-traits": {"filters": true, "in_comparison": "apply"},
  "x-mqb-surface": {
    "summary": "Keeps the messages that meet a condition.",
    "common": ["expression", "on_error"],
    "examples": [{"options": {"expression": "total > 100"}}],
    "shorthand": "expression"
  },
  "description": "Passes the messages for which an expression is true, and counts the rest as filtered. A plain string is taken as the expression.",
  "properties": {
    "expression": {"type": "string", "description": "The condition that a message must meet. See docs/components/expressions.md."},
    "expression_file": {"type": "string", "description": "The path of a file that contains the expression. It cannot be combined with `expression`."},
    "on_error": {"type": "string", "enum": ["fail", "drop"], "default": "fail", "description": "Sets what happens when the expression cannot be evaluated. `fail` applies the route's error policy. `drop` discards and counts the message."}
  },
  "additionalProperties": false
})";
}

result<std::unique_ptr<message_stage>> filter_factory::make(std::string_view config, side) const {
    boost::system::error_code failed;
    const boost::json::value value = boost::json::parse({config.data(), config.size()}, failed);
    if (failed) return failure{status::bad_config, failed.message()};
    const boost::json::object* const all = value.if_object();
    const boost::json::value* const source = all ? all->if_contains("expression") : &value;
    if (!source || !source->is_string()) return failure{status::bad_config, "needs an expression; set expression or expression_file"};
    const boost::json::value* const on_error = all ? all->if_contains("on_error") : nullptr;
    const std::string_view text{source->get_string().data(), source->get_string().size()};
    auto condition = expressions::compile(text, expressions::purpose::filter);
    if (!condition)
        return failure{
            status::bad_config, condition.error().text, expressions::excerpt(text, condition.error()), {}, condition.error().offset};
    const bool discards = on_error && on_error->is_string() && on_error->get_string() == "drop";
    return std::unique_ptr<message_stage>{std::make_unique<filter_stage>(*condition, discards, lenient::member(value, change_format_key))};
}

}  // namespace mqb::core
