#include "verifier.hpp"

#include "saved_rows.hpp"
#include "table_diff.hpp"
#include "table_editor.hpp"

#include <mqb/sdk/broker/identity.hpp>

namespace mqb::clickhouse::mirroring {

// After each pass, the work table is emptied and takes the keys of the changes in flight.
class verifier::table final : public mirror::compared_table {
public:
    table(verifier& owner, std::string origin)
        : owner_(owner), database_(owner.database_), item_(owner.item_),
          name_(item_.target()), identity_{.route = owner.state_.owner(),
                                           .schema = std::string(item_.schema()),
                                           .table = std::string(item_.table()),
                                           .target = name_.text()},
          origin_(std::move(origin)), target_(describe_table(database_, name_)) {}

    ~table() override {
        try {
            if (!work_) return;
            drop_table(database_, work_name_);
            suspects_of(0).drop();
            suspects_of(1).drop();
        } catch (const std::exception&) {}
    }

    mirror::target_facts facts() override {
        item_.key();  // refuses a table without one
        const mirror::table_record* const record = owner_.verdicts_->find(identity_.schema, identity_.table);
        const mirror::table_survey survey{.has_rows = target_ && has_rows(database_, *target_), .rival = owner_.state_.rival_of(identity_)};
        const bool has_record = record != nullptr && record->target == identity_.target;
        const mirror::table_record stored = has_record ? *record : mirror::table_record();
        keeps_extra_rows_ = mirror::keeps_extra_rows(policy_, stored);
        return {.name = name_.text(),
                .obstacle = mirror::source_refusal(policy_, stored, survey, origin_),
                .exists = target_.has_value(),
                .keeps_extra_rows = keeps_extra_rows_};
    }

    void begin(const mirror::marker& /*start*/) override {
        forget_excused();
        work_.emplace(database_, table_editor{database_, item_}.create_work_table(work_name_, &*target_));
    }

    void add_row(sdk::message_view /*row*/) override {
        item_.decode(&*target_);
        encoded_row row;
        try {
            row = work_->encode(item_);
        } catch (const sdk::failure&) {
            work_->insert();
            table_editor{database_, item_}.fit_work_table(*work_, &*target_);
            row = work_->encode(item_);
        }
        work_->require_repeatable(row);
        add(std::move(row));
    }

    std::uint64_t find_suspects(const mirror::marker& /*end*/) override {
        work_->insert();
        const table_diff earlier = suspects_of(passes_);
        ++passes_;
        suspects_of(passes_).find(work_->table(), &*target_, passes_ > 1 ? &earlier : nullptr);
        database_.execute("TRUNCATE TABLE " + work_name_.sql());
        const mirror::difference_counts counts = suspects_of(passes_).counts();
        return counts.missing + counts.extra + counts.different;
    }

    void excuse(sdk::message_view /*change*/) override {
        if (item_.change().action == changes::operation::none) return;
        if (item_.change().action == changes::operation::truncate) return suspects_of(passes_).forget_all();
        item_.decode(&*target_);
        has_excused_ = true;
        add(work_->encode_key(item_, item_.fields()));
        if (item_.old_fields() != nullptr) add(work_->encode_key(item_, *item_.old_fields()));
    }

    mirror::pass_result remaining() override {
        forget_excused();
        const mirror::difference_counts counts = suspects_of(passes_).counts();
        mirror::pass_result result{.missing = counts.missing, .extra = counts.extra, .different = counts.different};
        result.listed = suspects_of(passes_).list(!keeps_extra_rows_);
        for (const stored_column& column : work_->table().columns)
            if (target_->find(column.name) == nullptr) result.reason = "the target has no column " + sdk::broker::quoted(column.name);
        return result;
    }

    std::vector<mirror::saved_table> saved_tables() override { return list_saved_tables(database_, *target_); }

    void record(const mirror::pass_result& result) override {
        owner_.verdicts_->write(owner_.state_, identity_.schema, identity_.table, result);
    }

private:
    table_diff suspects_of(unsigned pass) const { return {database_, work_name_.with_suffix(pass % 2 == 0 ? "_even" : "_odd")}; }

    void add(encoded_row row) {
        bytes_ += work_->add(std::move(row));
        if (bytes_ < database_.settings().max_request_bytes) return;
        bytes_ = 0;
        work_->insert();
    }

    void forget_excused() {
        if (!std::exchange(has_excused_, false)) return;
        work_->insert();
        suspects_of(passes_).forget(work_->table());
    }

    verifier& owner_;
    server& database_;
    incoming& item_;
    const mirror::repair_policy policy_ = repair_policy_of(database_.settings());
    const table_name name_;
    const table_name work_name_{"", "mqb_verify_" + sdk::broker::unique_name()};
    const table_progress identity_;
    const std::string origin_;
    const std::optional<stored_table> target_;
    std::optional<row_buffer> work_;
    std::size_t bytes_ = 0;
    unsigned passes_ = 0;
    bool has_excused_ = false;
    bool keeps_extra_rows_ = false;
};

void verifier::start() {
    const text_rows leftovers = database_.select(
        "SELECT name FROM system.tables WHERE database = currentDatabase() AND match(name, '^mqb_verify_[0-9a-f]{32}') "
        "AND metadata_modification_time < now() - INTERVAL 3 DAY");
    for (const std::vector<std::string>& row : leftovers) drop_table(database_, {"", row.at(0)});
    verdicts_.emplace(state_);
}

std::unique_ptr<mirror::compared_table> verifier::open_table(sdk::message_view /*message*/, const mirror::marker& first) {
    if (!verdicts_) start();
    // A pair of routes is compared under the name of its capture, but its load route has the records.
    const std::vector<table_progress> fillers = state_.load_progress(item_.target().text());
    const bool is_loaded = fillers.size() == 1 && !fillers[0].positions.empty() && !fillers[0].positions[0].partition.empty();
    if (is_loaded && !has_owner_) {
        state_.act_for(fillers[0].route);
        verdicts_.emplace(state_);
    }
    has_owner_ = has_owner_ || !fillers.empty();
    return std::make_unique<table>(*this, first.origin);
}

}  // namespace mqb::clickhouse::mirroring
