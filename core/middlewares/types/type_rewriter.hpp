// Gives the types behind a step for those in front of it, and derives them once for each schema.
#pragma once

#include "core/middlewares/types/shape.hpp"
#include "core/types_entry.hpp"

#include "types/schema_cache.hpp"

#include <functional>
#include <utility>

namespace mqb::core {

// One thread.
class type_rewriter {
public:
    using derivation = std::function<shapes::shape(shapes::shape)>;

    explicit type_rewriter(derivation derive) : derive_(std::move(derive)) {}

    // An empty notation means no types. A malformed one stays, so that the output reports it. The result is valid until the next call.
    // Throws what the derivation throws.
    [[nodiscard]] const std::string& result_for(std::string_view notation);
    // Replaces `notation`, the types of the message. Throws type_error also if the metadata has no room.
    void rewrite(message& subject, std::string_view notation, std::vector<counted_block>& blocks);
    // Not empty once, after the first derivation that can lose a JSON null.
    [[nodiscard]] std::string take_warning() { return std::exchange(warning_, {}); }

private:
    [[nodiscard]] std::string derive(std::string_view notation);

    derivation derive_;
    types::schema_cache<std::string> results_;
    std::size_t result_bytes_ = 0;  // the cache counts only its keys
    std::string warning_;
    bool has_warned_ = false;
};

}  // namespace mqb::core
