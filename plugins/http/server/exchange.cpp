#include "server/exchange.hpp"

#include "server/service.hpp"

namespace mqb::http {

exchange::exchange(setup with)
    : owner_(std::move(with.owner)), message_(std::move(with.message)), coding_(with.coding), to_(with.to), stream_(with.stream) {
    restart_timeout();
}

void exchange::on_body(std::string_view data) {
    if (!is_finished()) add_data(data);
}

void exchange::on_end() {
    is_complete_ = true;
    if (!is_finished()) complete();
}

void exchange::tick(net::clock::time_point now) {
    if (is_finished()) return;
    if (!owner_->is_open() && !is_complete_) return finish(service::stopping());
    if (owner_->is_route_blocked() && is_waiting_for_route())
        return finish(unavailable("The route cannot deliver messages at the moment; the message may still be delivered"));
    if (now < deadline_) return;
    if (owner_->settings().limits_read_ahead() && is_paused() && !is_waiting_for_route()) return finish(service::overloaded());
    if (is_waiting_for_route()) owner_->warn_of_timeout();
    finish(is_waiting_for_route() ? text_response(504, "The route did not finish in time; the message may still be delivered")
                                  : text_response(408, "The request body arrived too slowly"));
}

void exchange::abandon() {
    if (is_finished()) return;
    if (!is_complete_) owner_->count(service::requests_incomplete);
    end();
}

void exchange::on_hangup() {
    if (has_departed_ || !is_waiting_for_route()) return;
    has_departed_ = true;
    owner_->add_departure(shared_from_this());
}

void exchange::settle(std::uint64_t index, outcome result) {
    forget(index);
    if (!is_finished())
        add_outcome(index, std::move(result));
    else if (result.is_reply)
        owner_->count(service::late_replies);
}

void exchange::finish(response answer) {
    if (is_finished()) return;
    responder& to = *to_;
    has_succeeded_ = answer.status < 300;
    end();
    owner_->respond(to, stream_, std::move(answer));
}

void exchange::end() {
    to_ = nullptr;
    on_hangup();
    release_memory();
    reserve(0);
}

bool exchange::reserve(std::size_t bytes) {
    if (!owner_->change_share(reserved_, bytes)) return finish(service::overloaded()), false;
    reserved_ = bytes;
    return true;
}

void exchange::collect(std::string& body, std::string_view data, std::uint64_t announced_bytes) {
    const std::size_t size = body.size() + data.size();
    if (size > owner_->settings().max_message_bytes) return finish(owner_->too_large());
    if (!reserve(size)) return;
    if (size > slice_bytes) body.reserve(announced_bytes);
    body += data;
    deadline_ = std::min(deadline_ + net::time_allowed_for(data.size()), net::clock::now() + owner_->settings().request_timeout());
}

void exchange::resume_reading() {
    if (!is_finished() && !is_complete_ && !is_paused()) to_->resume(stream_);
}

void exchange::restart_timeout() { deadline_ = net::clock::now() + owner_->settings().request_timeout(); }

}  // namespace mqb::http
