// Keeps a message's types apart from the fields that a stage writes.
#pragma once

#include "core/middlewares/types/path_shapes.hpp"
#include "core/middlewares/types/type_rewriter.hpp"
#include "core/stateful/batch_stage.hpp"

namespace mqb::core {

// Creates `rewriter` at the first typed message. Each of the entries has a path `into`, and they outlive the rewriter.
template <class Entry>
void rewrite_enriched_types(stage_item& item, const std::vector<Entry>& entries, std::shared_ptr<type_rewriter>& rewriter) {
    const std::string_view notation = types_in(item.given.metadata);
    if (notation.empty()) return;
    if (!rewriter)
        rewriter = std::make_shared<type_rewriter>([&entries](shapes::shape payload) {
            for (const Entry& entry : entries) payload = shapes::enriched(std::move(payload), entry.into.text());
            return payload;
        });
    item.change.metadata.emplace_back(types_entry_key, rewriter->result_for(notation));
}

}  // namespace mqb::core
