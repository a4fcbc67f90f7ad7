// aggregate_fields: the running values that `fields` names, of one entry. Immutable; the state of a key is a list of numbers beside it.
#pragma once

#include "core/result.hpp"
#include "core/stateful/payload_path.hpp"

#include <span>

namespace mqb::core {

class aggregate_fields {
public:
    struct state {
        std::vector<double> numbers;              // the first is the newest time that it has seen, in ms; NaN: none
        std::vector<expressions::decimal> exact;  // one for each field that keeps a value of the messages or their plain sum

        [[nodiscard]] bool empty() const noexcept { return numbers.empty(); }
        void clear() noexcept { numbers.clear(), exact.clear(); }
        [[nodiscard]] double& time_ms() noexcept { return numbers.front(); }
        [[nodiscard]] std::size_t bytes() const noexcept {
            return numbers.capacity() * sizeof(double) + exact.capacity() * sizeof(expressions::decimal);
        }
    };
    struct input {
        double approximate = 1;
        expressions::decimal exact;
    };

    // function: `count`, `sum(amount)`, `ema(amount, 10s)`. In the order in which they are written. The failure is one of the configuration.
    [[nodiscard]] result<void> add(const std::string& name, std::string_view function);
    [[nodiscard]] std::size_t size() const noexcept { return all_.size(); }
    [[nodiscard]] bool fades() const noexcept;

    // One number for each field. Empty, or what the payload lacks.
    [[nodiscard]] std::string read_inputs(const expressions::json_document& payload, std::span<input> to) const;
    // Lets the time pass until `time_ms`, unless the state has seen a later one.
    void advance(state& of, double time_ms) const;
    // After advance. False: a value has left the range of numbers.
    [[nodiscard]] bool update(state& of, std::span<const input> inputs, double time_ms) const;
    void write_result(const state& of, std::string& to) const;

    // As it is stored: a JSON object with a list of numbers for each function, so that fields can be added, renamed and removed.
    void write_state(const state& of, std::string& to) const;
    // json: empty for a new key. False: it is no such state.
    [[nodiscard]] bool read_state(std::string_view json, expressions::json_document& reader, state& to) const;

private:
    enum class function { count, sum, min, max, last, mean, stddev, variance };
    struct field {
        std::string name, call;  // as JSON
        std::string text;        // the call without blanks
        function what = function::count;
        std::optional<payload_path> path;
        double keeps = 1;         // of the weight of all before, with each message
        double half_life_ms = 0;  // 0: time changes nothing
        std::size_t at = 0;       // of its numbers in a state
        std::optional<std::size_t> exact_at;

        // A mean and its spread have four: the sums of the weights, of their squares, of the weighted values, and of the weighted squares around the mean.
        [[nodiscard]] std::size_t width() const noexcept { return what >= function::mean ? 4 : 1; }
        // The number that the exact one stands for. Of `min`, `max` and `last`, it only shows with NaN that there is no value yet.
        [[nodiscard]] std::size_t exact_part() const noexcept { return what == function::mean ? 2 : 0; }
        void fade(state& of, double factor) const noexcept;
        [[nodiscard]] bool update_exact(state& of, const expressions::decimal& number, bool is_late) const noexcept;
    };

    std::vector<field> all_;
    std::size_t width_ = 1;
    std::size_t exact_count_ = 0;
};

// A number, or a text that says one.
[[nodiscard]] std::optional<double> number_in(const expressions::value& v);

}  // namespace mqb::core
