// Stamps the messages of an input with the ids of its broker, if the route requires exactly-once delivery.
#pragma once

#include "support/id_retention.hpp"
#include "support/retention_record.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::support {

class id_stamper {
public:
    id_stamper(const sdk::context& context, std::string_view retention)
        : is_required_(sdk::must_give_stamps(context)), retention_(parse_id_retention(retention)) {
        if (is_required_) warn_if_retention_raised(context, retention_);
        if (!is_required_ && retention != default_id_retention)
            context.host().warn("id_retention has no effect unless the route requires exactly_once and uses the broker's ids");
    }

    [[nodiscard]] bool is_required() const noexcept { return is_required_; }
    [[nodiscard]] sdk::stamp stamp_of(std::string_view id, std::string_view payload) const noexcept {
        return sdk::id_stamp(id, payload, retention_);
    }
    template <class Target>
    void write(Target& metadata, const sdk::stamp& stamp) {
        writer_.write(metadata, stamp);
    }

private:
    bool is_required_;
    std::chrono::milliseconds retention_;
    sdk::stamp_writer writer_;
};

}  // namespace mqb::support
