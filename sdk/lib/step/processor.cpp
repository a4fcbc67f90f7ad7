#include "step/processor.hpp"

#include <utility>

namespace mqb::step {

std::string_view message::text() const noexcept { return changes_->payload ? *changes_->payload : sdk::view(original_->payload); }

sdk::metadata_view message::metadata() const noexcept {
    return changes_->metadata ? changes_->metadata->view() : sdk::metadata_view(original_->metadata);
}

std::string message::render(sdk::template_field field) const {
    std::string value;
    if (!host_.render(field, *original_, value)) throw sdk::rejected(host_.why_not_rendered(field, *original_));
    return value;
}

void message::set_metadata(std::string_view key, std::string_view value) {
    changes_->metadata = std::move(metadata_without(key).text(key, value));
}

void message::set_metadata(std::string_view key, std::int64_t value) {
    changes_->metadata = std::move(metadata_without(key).number(key, value));
}

sdk::metadata_block message::metadata_without(std::string_view key) const {
    sdk::metadata_block rest;
    rest.append_without(metadata(), [key](std::string_view other) { return other == key; });
    return rest;
}

key_values& processor::store() const {
    if (store_ == nullptr) throw sdk::bad_config("the step needs a store; set its option `store`");
    return *store_;
}

}  // namespace mqb::step
