// evaluator: runs programs over messages. It keeps its memory between evaluations; one thread, any number of programs.
#pragma once

#include "core/expressions/program.hpp"
#include "core/expressions/value.hpp"
#include "core/message.hpp"

#include <concepts>
#include <memory>
#include <string>
#include <string_view>

namespace mqb::core::expressions {

class json_document;
struct workspace;

struct typed_result {
    kind what = kind::null;  // never a raw kind or a range
    // A string, bytes or a date without quotes or escapes, and any other value as JSON. Valid until the next evaluation.
    std::string_view bytes;
    // A missing or null field that went into an array or an object without a default, as the expression spells it. Such a result
    // can be a payload, but not a key.
    std::string_view null_field;

    [[nodiscard]] std::string why_incomplete() const;  // if there is a null_field
};

class evaluator {
public:
    evaluator();
    // Parses payloads into a document that others use between its evaluations.
    explicit evaluator(std::shared_ptr<json_document> shared);
    ~evaluator();
    evaluator(evaluator&&) noexcept;
    evaluator& operator=(evaluator&&) noexcept;

    // Whether the result is true; a function over a missing field does not hold. A mistake: the evaluation failed, or its result is neither
    // true nor false, such as a field that is missing.
    [[nodiscard]] outcome<bool> holds(const program& p, const buffer& payload, const buffer& metadata);
    // The result as JSON text, which lives until the next evaluation. What came in the payload stands in it byte for byte.
    // `state`: JSON, for a fold; empty: null.
    [[nodiscard]] outcome<std::string_view> json(const program& p, const buffer& payload, const buffer& metadata,
                                                 std::string_view state = {});

    // These also give the expression the message id.
    [[nodiscard]] outcome<bool> holds(const program& p, const message& input);
    template <std::same_as<message> Message>  // keeps json(p, {}, {}) unambiguous
    [[nodiscard]] outcome<std::string_view> json(const program& p, const Message& input, std::string_view state = {}) {
        return json_of(p, input, state);
    }
    [[nodiscard]] outcome<typed_result> evaluate(const program& p, const message& input);

    // The first warning of any evaluation, or null. It is returned only once.
    [[nodiscard]] const mistake* take_warning() noexcept;
    // After a batch: frees what large messages needed, which ends the life of the last result.
    void trim() noexcept;

private:
    outcome<std::string_view> json_of(const program& p, const message& input, std::string_view state);

    std::unique_ptr<workspace> work_;
    std::string out_;
};

}  // namespace mqb::core::expressions
