// The stores embedded (also as sled, the name in files of others) and sqlite. The endpoints sled and disk_buffer keep queues.
#include "buffer.hpp"
#include "queue.hpp"
#include "store_file.hpp"

#include <mqb/sdk/blocking_store.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::sqlite {

// IsAlone: a folder of one host. Else a file that the hosts of one machine share.
template <bool IsAlone>
class store : public sdk::blocking_store {
public:
    store(const sdk::context& made, const config& with) : blocking_store(made), config_(with) { set_idle_period(std::chrono::seconds(1)); }

    void connect() {
        if (!file_) file_ = store_file::open(IsAlone ? config_.path + "/store.sqlite" : config_.path, config_, IsAlone, host());
        prefix_ = file_->prefix_of(config_.table, host());
    }
    void apply(sdk::apply_call& call) {
        if (prefix_.empty()) throw sdk::disconnected("the store is not open");
        file_->apply(prefix_, call, host());
    }
    void idle() {
        if (file_) file_->tidy(host());
    }
    void disconnect() {
        if (file_) file_->leave(host());
    }

private:
    const config config_;
    std::shared_ptr<store_file> file_;
    std::string prefix_;
};

using buffer_offer = sdk::with_traits<sdk::offer_endpoint<"disk_buffer", buffer_config, buffer_consumer, buffer_publisher>,
                                      R"({"forwards":["path","max_age"]})">;

}  // namespace mqb::sqlite

using namespace mqb::sqlite;

MQB_PLUGIN("sqlite", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_store<"embedded", config, store<true>>,
           mqb::sdk::offer_store<"sled", config, store<true>>, mqb::sdk::offer_store<"sqlite", config, store<false>>,
           mqb::sdk::offer_endpoint<"sled", queue_config, queue_consumer, queue_publisher>, buffer_offer, mqb::sdk::offer_surface,
           mqb::sdk::offer_reloadable);
