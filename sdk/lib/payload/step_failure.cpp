#include "payload/step_failure.hpp"

#include <mqb/route.h>
#include <mqb/sdk/status.hpp>

#include <array>
#include <new>
#include <system_error>
#include <utility>

namespace mqb::payload {

message_failure current_message_failure() {
    try {
        throw;
    } catch (const sdk::failure& failure) {
        if (failure.answer != sdk::status::rejected) throw;
        return {failure.what(), true};
    } catch (const std::system_error& error) { throw sdk::retry_later(std::string_view(error.what())); } catch (const std::bad_alloc&) {
        throw;
    } catch (const std::exception& error) { return {sdk::join("unexpected exception: ", std::string_view(error.what()))}; } catch (...) {
        return {"unexpected exception that is not a std::exception"};
    }
}

retry_policy::retry_policy(const sdk::context& context) : keeps_order_(context.requires_order() || context.transaction() != 0) {
    const auto* const settings = context.table_of<mqb_route_settings>("", MQB_ROUTE_SETTINGS_ID);
    if (settings == nullptr || !MQB_HAS(mqb_route_settings, settings, passes_failures)) return;
    max_deliveries_ = settings->max_deliveries(context.raw().host);
    passes_failures_ = settings->passes_failures(context.raw().host) != 0;
}

bool retry_policy::allows_another_attempt(const mqb_message& message) noexcept {
    const sdk::message_id id = std::to_array(message.id);
    if (std::exchange(failing_, id) != id) attempts_ = 0;
    ++attempts_;
    if (attempts_ != max_deliveries_) return true;
    attempts_ = 0;
    return false;
}

}  // namespace mqb::payload
