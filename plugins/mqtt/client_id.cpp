#include "client_id.hpp"

#include <mutex>

namespace mqb::mqtt {

namespace {

struct claims {
    std::mutex mutex;
    std::map<std::pair<std::string, std::string>, std::string> owners;  // by server and id

    static claims& of_this_process() {
        static auto* const one = new claims;  // never destroyed: a thread may be late
        return *one;
    }
};

std::string default_id(const sdk::context& made) {
    const bool is_nested = made.path() != "input" && made.path() != "output";
    return sdk::join("mq-bridge-", made.route(), is_nested ? sdk::join('-', made.path()) : "",
                     made.side() == MQB_SIDE_PUBLISHER ? "-out" : "");
}

}  // namespace

client_id::client_id(const sdk::context& made, const config& with)
    : server_(with.identity_of(with.servers().front())), owner_(sdk::join(made.route(), '.', made.path())),
      may_change_(!with.client_id && !with.resume), text_(with.client_id.value_or(default_id(made))) {}

client_id::~client_id() {
    if (!is_claimed_) return;
    std::lock_guard lock(claims::of_this_process().mutex);
    claims::of_this_process().owners.erase({server_, text_});
}

const std::string& client_id::claim() {
    claims& all = claims::of_this_process();
    std::lock_guard lock(all.mutex);
    const std::string wanted = text_;
    for (int next = 2; !is_claimed_; ++next) {
        const auto [other, is_new] = all.owners.try_emplace({server_, text_}, owner_);
        is_claimed_ = is_new;
        if (!is_new && !may_change_)
            throw sdk::bad_config("client_id: \"", text_, "\" is used by both ", other->second, " and ", owner_, ": give each its own");
        if (!is_new) text_ = sdk::join(wanted, '-', next);
    }
    return text_;
}

}  // namespace mqb::mqtt
