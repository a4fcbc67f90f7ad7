#include "table_comparison.hpp"

#include "digest/digest.hpp"
#include "output/change_planner.hpp"
#include "repair/saved_rows.hpp"
#include "repair/table_diff.hpp"
#include "row_loader.hpp"
#include "schema/source_table.hpp"
#include "sql/mirror_direction.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::sqlx {

namespace {

// For a planner that only decodes messages.
class no_table_lookup final : public table_lookup {
public:
    bool has_stored_row(row_action /*search*/) override { return false; }
    bool has_children(const outgoing& /*item*/) override { return false; }
    bool has_cascading_key() override { return false; }
    bool excludes_repeats() const override { return true; }
    bool extend(const outgoing& /*item*/, field_span /*fields*/, std::string_view /*key*/) override { return false; }
    bool refresh(const outgoing& /*item*/) override { return false; }
};

// In the order of `cdc.columns`, on which digests depend.
std::vector<std::string> declared_column_names(std::string_view definition) {
    json::document document;
    std::vector<std::string> names;
    for (const json::node& entry : document.read(definition, "the metadata cdc.columns")["columns"]) names.emplace_back(entry["name"].text);
    return names;
}

// Each round has three temporary tables: the source's rows, the suspects, and the identities of the changes in flight.
class table_comparison final : public mirror::compared_table {
public:
    table_comparison(comparison_context& context, const std::string& name, const outgoing& item, const mirror::marker& content)
        : context_(context), source_{std::string(item.source_schema()), std::string(item.source_table())} {
        const std::optional<table_description> table = database_.describe(name);
        const table_id id = table_id::parse(name);
        facts_.name = id.schema.empty() ? id.name : sdk::join(id.schema, '.', id.name);
        facts_.exists = table.has_value();
        facts_.keeps_extra_rows = mirror::keeps_extra_rows(context_.records.policy_for(config_), stored_record());
        facts_.obstacle = context_.records.direction_refusal(name, item.metadata(mirror_of_key));
        if (!table || !facts_.obstacle.empty()) return;
        target_ = *table;
        facts_.obstacle = source_obstacle(item, content);
        if (facts_.obstacle.empty()) read_definition(item);
    }

    ~table_comparison() override { release_tables(); }

    mirror::target_facts facts() override { return facts_; }

    std::optional<bool> has_digest(const mirror::marker& digest) override {
        const digests::match found = digests::compare(database_, digested_, digest);
        if (found == digests::match::unusable) return {};
        return found == digests::match::equal;
    }

    void begin(const mirror::marker& /*start*/) override {
        apply_excuses();
        rows_.emplace(context_.host, config_, database_, new_table_name(), target_, key_);
        added_rows_ = 0;
    }

    void add_row(sdk::message_view row) override {
        const outgoing item = read(row);
        const changes::row_values& decoded = planner_.decode(item);
        if (decoded.row.empty()) return;
        const field_span fields = planner_.fields_of(item, decoded);
        for (const json_field& field : fields)
            if (!field.parsed.is_null()) require_column(field.name);
        rows_->add(fields, decoded.json_nulls, item.change.server);
        ++added_rows_;
    }

    std::uint64_t find_suspects(const mirror::marker& end) override {
        if (added_rows_ == 0) declare_source_columns();
        const std::string scope = digests::span_condition(database_.language, digested_.key, end.spans, "t.");
        auto found = std::make_unique<repair::table_diff>(database_, target_, rows_->flush(), scope);
        rows_.reset();
        const repair::table_pair& tables = found->tables();
        const mirror::pass_result counts = found->count();
        const std::uint64_t suspects = counts.missing + counts.extra + counts.different;
        if (differences_) found->intersect(*differences_);
        std::erase(own_tables_, tables.work.sql_name);
        release_tables();
        own_tables_.push_back(tables.suspects);
        const bool lists_work_rows = tables.key.empty() && suspects > 0;
        (lists_work_rows ? own_tables_ : context_.used_tables).push_back(tables.work.sql_name);
        differences_ = std::move(found);
        return suspects;
    }

    void excuse(sdk::message_view change) override {
        const outgoing item = read(change);
        const changes::operation action = item.change.action;
        if (action == changes::operation::truncate) return database_.execute("DELETE FROM " + differences_->tables().suspects);
        if (action == changes::operation::none || action == changes::operation::tombstone) return;
        if (!changes_) create_change_table();
        const changes::row_values& decoded = planner_.decode(item);
        changes_->add(planner_.fields_of(item, decoded), decoded.json_nulls, item.change.server);
        for (const std::string_view image : {decoded.before, decoded.old_key, decoded.new_key}) {
            if (image.empty()) continue;
            const field_span fields = typed_.apply(image_fields_.read_object(image), item.row_type.get(), &target_);
            changes_->add(fields, decoded.old_json_nulls, item.change.server);
        }
    }

    mirror::pass_result remaining() override {
        apply_excuses();
        mirror::pass_result result = differences_->count();
        if (result.missing + result.extra + result.different > 0) result.listed = differences_->list(!facts_.keeps_extra_rows);
        if (result.rows < added_rows_ && !may_merge_rows_)
            result.reason = sdk::join("the table ", facts_.name, " merges ", added_rows_, " rows of the source into ", result.rows,
                                      "; give its key (", joined(key_), ") the types and collations of the source");
        if (!missing_columns_.empty()) result.reason = sdk::join("the table ", facts_.name, " has no column ", joined(missing_columns_));
        return result;
    }

    std::vector<mirror::saved_table> saved_tables() override { return repair::list_saved_tables(database_, target_); }

    void record(const mirror::pass_result& result) override {
        context_.verdicts.write(context_.records, source_.schema, source_.name, result);
    }

private:
    mirror::table_record stored_record() const {
        const mirror::table_record* const stored = context_.verdicts.find(source_.schema, source_.name);
        return stored != nullptr ? *stored : mirror::table_record{};
    }

    std::string source_obstacle(const outgoing& item, const mirror::marker& content) const {
        const mirror::table_survey survey =
            context_.records.survey(target_, item.change.source, sdk::join(source_.schema, '.', source_.name));
        return mirror::source_refusal(context_.records.policy_for(config_), stored_record(), survey, content.origin);
    }

    void read_definition(const outgoing& item) {
        const std::string_view definition = item.metadata("cdc.columns");
        const std::vector<std::string> source_key = schema::source_table::parse(definition).key;
        const std::vector<std::string> names = declared_column_names(definition);
        const bool writes_all_columns = item.metadata("mqb.reshaped").empty() && config_.fields.empty();
        for (const std::string& name : names) {
            if (writes_all_columns) require_column(name);
            if (const column* const found = target_.find(name)) digested_.compared.push_back(*found);
        }
        for (const std::string& name : source_key)
            if (const column* const found = target_.find(name)) digested_.key.push_back(*found);
        digested_.from = (database_.language.can_have_heirs(database_, target_) ? "ONLY " : "") + target_.sql_name;
        facts_.takes_digests = writes_all_columns && digested_.compared.size() == names.size();
        may_merge_rows_ = config_.key || !item.metadata("mqb.reshaped").empty();
        key_ = repair::work_key(config_, target_, source_key);
        planner_.adopt(std::make_shared<const target_table>(target_, config_, true));
    }

    void require_column(std::string_view name) {
        constexpr std::size_t max_named = 10;
        const bool may_lack_columns = config_.extra_column || (!policy_.rejects_unknown_fields && !policy_.adds_columns);
        if (may_lack_columns || missing_columns_.size() >= max_named || target_.find(name) != nullptr) return;
        std::string shown = broker::quoted(name);
        if (std::ranges::count(missing_columns_, shown) == 0) missing_columns_.push_back(std::move(shown));
    }

    outgoing read(sdk::message_view message) {
        outgoing item{0, 0, message, context_.reader.read(message), context_.reader};
        if (config_.format == changes::format::row) item.row_type = context_.types.read(message.metadata());
        return item;
    }

    static std::vector<json_field> fields_for(columns named) {
        std::vector<json_field> fields;
        for (const column& member : named) fields.push_back({member.name, {}, {}});
        return fields;
    }

    // Without a key, only these identify the target's extra rows.
    void declare_source_columns() { rows_->declare(fields_for(digested_.compared)); }

    void create_change_table() {
        table_description identity = target_;
        identity.columns = differences_->tables().identity();
        for (column& member : identity.columns) member.has_default = false;  // a change may omit any column
        changes_.emplace(context_.host, config_, database_, new_table_name(), identity, std::vector<std::string>());
        changes_->declare(fields_for(identity.columns));
    }

    void apply_excuses() {
        if (changes_) differences_->excuse(changes_->flush().description());
        changes_.reset();
    }

    std::string new_table_name() {
        std::string name = "mqb_compared_" + broker::unique_name();
        own_tables_.push_back(database_.language.quote(name));
        return name;
    }

    void release_tables() {
        std::ranges::move(own_tables_, std::back_inserter(context_.used_tables));
        own_tables_.clear();
    }

    comparison_context& context_;
    const config& config_ = context_.options;
    connection& database_ = context_.database;
    const write_policy policy_ = config_.policy();
    const table_id source_;
    mirror::target_facts facts_;
    table_description target_;
    digests::table_scope digested_;
    std::vector<std::string> key_;
    std::vector<std::string> missing_columns_;

    no_table_lookup lookup_;
    change_planner planner_{context_.host, config_, database_.language, lookup_};
    json_fields image_fields_;
    schema::typed_fields typed_{database_.language};

    std::optional<row_loader> rows_;
    std::optional<row_loader> changes_;
    std::unique_ptr<repair::table_diff> differences_;
    std::vector<std::string> own_tables_;
    std::uint64_t added_rows_ = 0;
    bool may_merge_rows_ = false;  // the route chooses its own key
};

}  // namespace

std::unique_ptr<mirror::compared_table> compare_table(comparison_context& context, const std::string& name, const outgoing& item,
                                                      const mirror::marker& content) {
    return std::make_unique<table_comparison>(context, name, item, content);
}

}  // namespace mqb::sqlx
