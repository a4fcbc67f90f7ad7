// aggregate_stage: folds a batch into the states of its keys, and writes each of them once, by version.
//
// States stay in memory with their versions. One that another writer has changed shows as a conflict: it is read, and its messages are
// folded again. So a single writer never reads what it has written, and several lose no update.
#pragma once

#include "core/expressions/evaluator.hpp"
#include "core/reconnect/connection.hpp"
#include "core/stateful/aggregate_fields.hpp"
#include "core/stateful/batch_stage.hpp"
#include "core/templates/renderer.hpp"

namespace mqb::core {

class type_rewriter;

struct aggregate_entry {
    std::optional<templates::text_template> key;
    payload_path into;
    std::optional<expressions::program> expression, output;
    aggregate_fields fields;
    bool emits_previous = false;
};

struct aggregate_rules {
    std::vector<aggregate_entry> entries;
    std::optional<payload_path> time;
    verdict at_failure = verdict::refused;
    bool has_store = false, is_read_only = false, is_only_writer = false;
    bool evicts = true;  // false: nothing else has the states, and the route has not accepted their loss
    std::uint64_t most_keys = 0, most_bytes = 0;
};

class aggregate_stage final : public batch_stage {
public:
    aggregate_stage(const instance_context& context, aggregate_rules how)
        : batch_stage("aggregate", context), rules_(std::move(how)), states_(rules_.most_keys, rules_.most_bytes) {}

private:
    struct key_state {
        std::string json;                 // empty: there is none
        aggregate_fields::state numbers;  // the same, for `fields`; empty: not read yet
        std::uint64_t version = 0;
        const aggregate_entry* of = nullptr;
        bool is_loaded = false;
        bool is_open = false;  // the batch has messages for it that the store has not
        bool exists = false;
        bool is_changed = false;

        void clear() noexcept { json.clear(), numbers.clear(), *this = {std::move(json), std::move(numbers)}; }
    };
    using keyed_state = lru_map<key_state>::slot;
    // What one entry makes of one message.
    struct share {
        keyed_state* state = nullptr;  // null: it has failed
        std::string result;            // or why
        std::vector<aggregate_fields::input> inputs;
        payload_path::gap gap;
        double time_ms = 0;
        bool is_late = false;
    };

    errand work(std::span<stage_item* const> items, const attachments& with, cancellation& by) override;
    [[nodiscard]] std::span<share> shares_of(std::size_t item) {
        return std::span{shares_}.subspan(item * rules_.entries.size(), rules_.entries.size());
    }
    void read(const message& m, std::span<share> to, double now_ms);
    [[nodiscard]] std::string read(const message& m, const aggregate_entry& entry, share& to, double now_ms);
    errand load(store& from, cancellation& by);
    void fold(const message& m, std::span<share> shares);
    [[nodiscard]] bool fold_fields(const message& m, const aggregate_entry& entry, share& one, key_state& next);
    [[nodiscard]] bool fold_expression(const message& m, const aggregate_entry& entry, share& one, key_state& next);
    errand save(store* to);
    void write(stage_item& item, std::span<const share> shares);

    const aggregate_rules rules_;
    lru_map<key_state> states_;
    std::vector<keyed_state*> open_;
    std::vector<keyed_state*> unused_;  // that the batch has not changed: no write has shown that they are still true
    std::vector<share> shares_;
    std::vector<key_state> next_{rules_.entries.size()};  // of one message, until all entries have taken it
    std::string key_;
    templates::renderer renderer_;
    expressions::evaluator evaluator_;
    expressions::json_document document_;
    std::shared_ptr<type_rewriter> types_;  // null until a message has types
    backoff pauses_{500'000, 50'000'000};
    alarm_clock pause_{clock_};
    bool has_warned_ = false;
};

}  // namespace mqb::core
