#include "core/handlers/typed_handlers.hpp"

#include <stdexcept>

namespace mqb::core {

typed_handlers& typed_handlers::add(std::string kind, handler_function made) {
    if (kinds_.of.contains(kind)) throw std::invalid_argument("a handler for the kind \"" + kind + "\" is already registered");
    kinds_.of.emplace(std::move(kind), std::move(made));
    return *this;
}

std::shared_ptr<handler_factory> typed_handlers::blocking_handler(boost::asio::any_io_executor threads, handler_options options) const {
    handler_function made = dispatch_by_kind(kinds_);
    if (made.suspends) throw std::invalid_argument("a coroutine cannot be used in a blocking handler; use handler() instead");
    return in_code::on_threads(std::move(threads), std::move(made), options);
}

}  // namespace mqb::core
