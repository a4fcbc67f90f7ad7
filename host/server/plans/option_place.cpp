#include "host/server/plans/option_place.hpp"

#include "host/config/route_options.hpp"

#include <ranges>

namespace mqb::host {

namespace {

template <class Factory>
const config::schema* factory_schema(const std::shared_ptr<Factory>& factory) {
    if (!factory) return nullptr;
    const auto read = config::read_schema(factory->schema());
    return read ? read->get() : nullptr;
}

// Follows a path from left to right, because an option can have the name of a component.
class option_walker {
public:
    explicit option_walker(const config::known_types& types) : types_(types) {}

    // `prefix` is the path up to and including `segment`.
    void enter(std::string_view segment, std::string_view prefix) {
        place_.key = segment.substr(0, segment.find('['));
        if (previous_ == "routes" && place_.holder == option_holder::setting) {
            place_.holder = option_holder::route;
            place_.option = &config::route_schema();
        } else if (previous_ != "endpoints" && !enter_component(prefix)) {
            enter_option();
        }
        if (segment.ends_with(']') && place_.option != nullptr) place_.option = place_.option->items.get();
        if (place_.option != nullptr && !place_.option->store.empty()) place_.holder = option_holder::store;
        previous_ = segment;
    }

    [[nodiscard]] const option_place& place() const noexcept { return place_; }

private:
    bool enter_component(std::string_view prefix) {
        const bool is_in_steps = previous_.starts_with("steps[") || previous_.starts_with("middlewares[");
        const bool may_be_step = is_in_steps || (previous_.ends_with(']') && place_.component == nullptr);
        const bool may_be_endpoint = place_.component == nullptr || (place_.option != nullptr && place_.option->is_endpoint);
        const config::schema* step = may_be_step ? factory_schema(types_.middlewares.find(place_.key)) : nullptr;
        if (previous_ == "handler") step = factory_schema(types_.handlers.find(place_.key));
        const config::schema* const endpoint = may_be_endpoint ? factory_schema(types_.endpoints.find(place_.key)) : nullptr;
        if (step == nullptr && endpoint == nullptr) return false;
        place_.holder = step != nullptr ? option_holder::step : option_holder::endpoint;
        place_.type = place_.key;
        place_.component_path = prefix;
        place_.component = step != nullptr ? step : endpoint;
        place_.option = place_.component;
        return true;
    }

    void enter_option() {
        if (previous_.empty() && config::route_schema().find(place_.key) != nullptr) {  // a file that is one route
            place_.holder = option_holder::route;
            place_.option = &config::route_schema();
        }
        if (place_.option == nullptr) return;
        // These options stand beside a reference to a named endpoint.
        if (place_.option->is_endpoint && place_.key != "ref" && place_.key != "steps" && place_.option->find(place_.key) == nullptr) {
            place_.holder = option_holder::endpoint;
            place_.component = nullptr;
        }
        const config::property* const known = place_.option->find(place_.key);
        place_.option = known != nullptr ? &known->what : place_.option->others.get();
    }

    const config::known_types& types_;
    option_place place_;
    std::string_view previous_;
};

}  // namespace

option_place locate_option(std::string_view path, const config::known_types& types) {
    option_walker walker{types};
    std::size_t length = 0;
    for (const auto part : std::views::split(path, '.')) {
        const std::string_view segment{part};
        length += segment.size();
        walker.enter(segment, path.substr(0, length));
        ++length;
    }
    return walker.place();
}

}  // namespace mqb::host
