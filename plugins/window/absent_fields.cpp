#include "absent_fields.hpp"

namespace mqb::windowing {

namespace {

constexpr std::uint64_t events_before_warning = 100;

}  // namespace

// count(path) is meant for a field that may be missing.
absent_fields::absent_fields(const sdk::host_ref& host, const layout& shape) : host_(host), layout_(shape) {
    for (std::size_t index = 0; index < shape.fields.size(); ++index)
        if (shape.fields[index].kind != function::count) unseen_.push_back(index);
}

void absent_fields::observe(const event& counted) {
    std::erase_if(unseen_, [&](std::size_t index) { return !counted.values[index].json.empty(); });
    ++event_count_;
    if (event_count_ == events_before_warning) warn();
}

void absent_fields::finish() {
    if (event_count_ == 0 || unseen_.empty()) return;
    if (event_count_ < events_before_warning) warn();
    host_.count("absent_fields", static_cast<std::int64_t>(unseen_.size()));
    unseen_.clear();
}

void absent_fields::warn() const {
    for (const std::size_t index : unseen_) {
        const field& aggregate = layout_.fields[index];
        host_.warning("window: fields.", aggregate.name, ": no event has had a value for `", aggregate.path,
                      "`; check the name and the order of the steps");
    }
}

}  // namespace mqb::windowing
