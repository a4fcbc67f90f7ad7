#include "core/middlewares/stage/stage_chain.hpp"

#include "core/expressions/json_document.hpp"

#include <utility>

namespace mqb::core {

stage_chain::stage_chain(std::vector<member> members)
    : members_(std::move(members)), document_(std::make_shared<expressions::json_document>()) {
    for (const member& one : members_) one.stage->use_document(document_);
}

staged stage_chain::apply(message& m, std::vector<counted_block>& made, std::string& why) {
    staged result = staged::passes;
    document_->pin(m.payload.text());
    for (const member& one : members_) {
        std::string reason;
        const staged what = one.stage->apply(m, made, reason);
        if (!reason.empty()) reason.insert(0, one.name + ": ");
        if (what != staged::passes && what != staged::changed) {
            why = std::move(reason);
            return what;
        }
        if (why.empty() && !reason.empty()) why = std::move(reason);
        if (what == staged::passes) continue;
        result = staged::changed;
        document_->pin(m.payload.text());
    }
    return result;
}

std::string stage_chain::take_warning() {
    for (const member& one : members_)
        if (const std::string text = one.stage->take_warning(); !text.empty()) return one.name + ": " + text;
    return {};
}

}  // namespace mqb::core
