// The tables of a mirror as `verify` compares them.
#pragma once

#include "mirror/comparison.hpp"
#include "state_table.hpp"

namespace mqb::clickhouse::mirroring {

// A temporary table would need a session, so it uses ordinary ones. A later comparison drops those that a killed one has left.
class verifier final : public mirror::comparison_target {  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final
public:
    verifier(server& database, state_table& state, incoming& item) : database_(database), state_(state), item_(item) {}

    std::unique_ptr<mirror::compared_table> open_table(sdk::message_view message, const mirror::marker& first) override;

private:
    class table;

    void start();

    server& database_;
    state_table& state_;
    incoming& item_;  // has read each message before the comparison takes it
    std::optional<mirror::verdict_writer> verdicts_;
    bool has_owner_ = false;
};

}  // namespace mqb::clickhouse::mirroring
