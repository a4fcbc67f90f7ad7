#include "records.hpp"

#include "pgoutput.hpp"
#include "snapshot/engine.hpp"

#include <sstream>

namespace mqb::sqlx {

namespace {

void validate_slot_record(const std::string& text) {
    const bool has_system = broker::number_in<std::uint64_t>(text.substr(0, text.find('/'))).has_value();
    if (!has_system || std::ranges::count(text, '/') < 2) throw std::runtime_error("it is not SYSTEM/DATABASE/SLOT");
}

void validate_transaction_record(const std::string& text) {
    std::istringstream numbers(text.substr(text.rfind('\n') + 1));
    std::uint64_t number = 0;
    if (!(numbers >> number >> number >> number)) throw std::runtime_error("it does not end in three numbers");
}

void validate_stop_record(const std::string& text) {
    if (!parse_lsn(text)) throw std::runtime_error("it is not an LSN");
}

void validate_tables_record(const std::string& text) {
    if (!sdk::parse_json(text, {.bytes = text.size()}).is(sdk::json_kind::object)) throw std::runtime_error("it is not a JSON object");
}

void validate_layouts_record(const std::string& text) {
    if (!sdk::parse_json(text, {.bytes = text.size()}).is(sdk::json_kind::array)) throw std::runtime_error("it is not a JSON array");
}

}  // namespace

capture_record::capture_record(const support::checkpoint_context& context, const capture_config& settings, std::string_view prefix,
                               support::checkpoint::validator validate, std::string_view default_file) {
    if (!settings.resume || settings.mode() == capture_mode::snapshot) return;
    const std::string key = sdk::join(prefix, settings.cursor_id.value_or(settings.slot_name));
    auto storage = context.storage(settings.checkpoint_store, key, default_file);
    if (!storage) return;
    checkpoint_.emplace(context, key, std::move(storage), support::checkpoint_source{"postgres_cdc:" + settings.slot_name},
                        std::move(validate));
}

std::string capture_record::load() {
    if (checkpoint_) text_ = checkpoint_->load().value_or("");
    return text_;
}

void capture_record::save(const std::string& text) {
    if (checkpoint_ && text != text_) checkpoint_->save(text.empty() ? std::nullopt : std::optional(text));
    text_ = text;
}

capture_records::capture_records(const support::checkpoint_context& context, const capture_config& settings)
    : directory(context.directory), slot(context, settings, "postgres_cdc:", validate_slot_record),
      transaction(context, settings, "postgres_cdc_transaction:", validate_transaction_record),
      stop(context, settings, "postgres_cdc_stop:", validate_stop_record),
      tables(context, settings, "postgres_cdc_tables:", validate_tables_record),
      snapshot(context, settings, "postgres_cdc_snapshot:", snapshots::validate_progress, "snapshots.json"),
      schema(context, settings, "postgres_cdc_schema:", validate_tables_record, "schemas.json"),
      layouts(context, settings, "postgres_cdc_layouts:", validate_layouts_record, "layouts.json"),
      reached(context, settings, "postgres_cdc_reached:", validate_transaction_record) {}

sdk::checkpoint_reports capture_records::handle(const sdk::checkpoint_request& request) const {
    if (request.action == sdk::checkpoint_action::set)
        throw sdk::rejected("the replication slot keeps the position; move it with pg_replication_slot_advance");
    sdk::checkpoint_reports reports;
    for (const capture_record* const record : {&slot, &transaction, &stop, &tables, &snapshot, &schema})
        if (record->checkpoint()) reports.push_back(record->checkpoint()->handle(request));
    for (const capture_record* const record : {&layouts, &reached}) {
        if (!record->checkpoint()) continue;
        sdk::checkpoint_report report = record->checkpoint()->handle(request);
        if (!report.problem.empty()) reports.push_back(std::move(report));
    }
    return reports;
}

}  // namespace mqb::sqlx
