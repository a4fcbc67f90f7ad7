#include "replier.hpp"

namespace mqb::amqp {

void replier::add(sdk::message_view request, sdk::message_view reply) {
    pending_.push_back({broker::reply_address(request), broker::addressing::of_answer_to(request), reply});
}

void replier::open() {
    if (connection_.socket() >= 0) return;
    connection_.open(&input_);
    connection_.select_confirms();
    published_ = 0;
}

void replier::serve() {
    try {
        while (connection_.socket() >= 0 && connection_.next()) {}
    } catch (const sdk::failure&) { connection_.close(false); }  // nothing is unconfirmed, and the next reply connects again
}

// Returns why the connection ended, or nothing if every reply has its outcome.
std::string replier::send(std::span<const pending_reply> replies, std::vector<std::string>& dropped) {
    open();
    std::set<std::uint64_t> unconfirmed;
    std::vector<std::string> refused;
    try {
        // All addresses are checked first, so that one that ends the connection repeats no other reply.
        std::vector<const pending_reply*> deliverable;
        for (const pending_reply& reply : replies) {
            if (!is_direct_reply_address(reply.queue) || requesters_.is_listening(connection_, reply.queue))
                deliverable.push_back(&reply);
            else
                refused.push_back("the requester has gone: " + broker::quoted(reply.queue) + " has no consumer");
        }
        for (const pending_reply* reply : deliverable) {
            try {
                connection_.publish("", reply->queue, !is_direct_reply_address(reply->queue), reply->message, &reply->address);
                unconfirmed.insert(++published_);
            } catch (const sdk::failure& failed) {
                if (failed.answer != sdk::status::rejected) throw;
                refused.emplace_back(failed.what());
            }
        }
        connection_.flush();
        for (broker::pace waited; !unconfirmed.empty() && !waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms));) {
            const incoming* const confirm = connection_.next();
            pollfd readable{connection_.socket(), POLLIN, 0};
            if (!confirm) ::poll(&readable, 1, 100);
            if (!confirm) continue;
            if (confirm->what == incoming::kind::returned) {
                refused.push_back("the requester has gone: " + confirm->why);
                continue;
            }
            unconfirmed.erase(confirm->is_multiple ? unconfirmed.begin() : unconfirmed.lower_bound(confirm->tag),
                              unconfirmed.upper_bound(confirm->tag));
            if (confirm->what == incoming::kind::nack) refused.emplace_back("its queue rejected it (basic.nack)");
        }
    } catch (const sdk::failure& failed) {
        connection_.close(false);
        return failed.what();
    }
    if (!unconfirmed.empty()) throw sdk::disconnected(connection_.address(), " has not confirmed a reply within connect_timeout");
    dropped.insert(dropped.end(), refused.begin(), refused.end());
    return {};
}

// A reply that ends a new connection twice on its own is dropped: its request would otherwise be redelivered without end.
std::vector<std::string> replier::flush() {
    const std::vector<pending_reply> replies = std::exchange(pending_, {});
    std::vector<std::string> dropped;
    if (replies.empty() || send(replies, dropped).empty()) return dropped;
    for (const pending_reply& one : replies) {
        if (send({&one, 1}, dropped).empty()) continue;
        if (std::string why = send({&one, 1}, dropped); !why.empty()) open(), dropped.push_back(std::move(why));
    }
    return dropped;
}

}  // namespace mqb::amqp
