// What a mirror's output does instead of writing when `verify` runs it.
#pragma once

#include "output/table_names.hpp"
#include "support/interrupter.hpp"
#include "table_comparison.hpp"

namespace mqb::sqlx {

// It has its own connection, and writes only temporary tables and the results. Threads: one. Errors: as for mirror::comparison.
class comparison_output final : private mirror::comparison_target {
public:
    // `options` and `reader` must outlive it.
    comparison_output(const sdk::context& context, const config& options, changes::reader& reader)
        : host_(context.host()), config_(options), reader_(reader), records_(context, options) {}

    void open(support::interrupter& cancellation);
    void close() noexcept;
    void take(sdk::message_view message);
    mirror::report status() const { return comparison_.status(); }

private:
    std::unique_ptr<mirror::compared_table> open_table(sdk::message_view message, const mirror::marker& first) override;

    sdk::host_ref host_;
    const config& config_;
    changes::reader& reader_;
    schema::message_types types_;
    table_names names_{host_, config_};
    std::unique_ptr<connection> database_;
    mirror_records records_;
    std::optional<mirror::verdict_writer> verdicts_;
    std::optional<comparison_context> context_;
    mirror::comparison comparison_{*this};
};

}  // namespace mqb::sqlx
