#include "dynamic/method_probe.hpp"

namespace mqb::grpc::dynamic {

sdk::status method_probe::start(sdk::control_call& request, std::function<void()> check) {
    auto on_resolved = [this, check = std::move(check)] {
        check();
        if (operation_) open_call();
    };
    channel_.post([this, operation = request.later(), on_resolved = std::move(on_resolved)]() mutable {
        operation_ = std::move(operation);
        method_.resolve(std::move(on_resolved), [this](const sdk::failure& error) { complete(sdk::status::rejected, error.what()); });
    });
    return sdk::status::pending;
}

void method_probe::open_call() {
    if (method_->streams_requests()) return complete(sdk::status::done);
    call_handlers handlers;
    handlers.on_close = [this](const call_status& status) {
        if (status.is_ok() || status.is_rejection()) return complete(sdk::status::done);
        complete(sdk::status::rejected, method_->path() + ": " + status.text());
    };
    call_ = channel_.start(method_->path(), std::chrono::milliseconds(0), std::move(handlers));
    deadline_ = net::clock::now() + std::chrono::seconds(2);
}

void method_probe::tick(net::clock::time_point now) {
    if (call_ && now >= deadline_) complete(sdk::status::done);
}

void method_probe::cancel(std::uint64_t operation) {
    if (operation_ && operation_.id() == operation) complete(sdk::status::cancelled);
}

void method_probe::complete(sdk::status result, std::string_view reason) {
    if (call_) call_->cancel();
    call_.reset();
    if (operation_) operation_.complete(result, reason);
}

}  // namespace mqb::grpc::dynamic
