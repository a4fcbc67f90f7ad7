// An input that delivers each *.job file of a directory, and deletes it when the route acknowledges it.
#include <mqb/sdk.hpp>

#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

namespace {

namespace fs = std::filesystem;
namespace sdk = mqb::sdk;

struct config {
    std::string path;

    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().uri_path().doc("The directory to read."));
    }
};

std::string read_file(const fs::path& path) {
    std::string content(fs::file_size(path), '\0');
    std::ifstream file(path, std::ios::binary);
    if (!file.read(content.data(), std::ssize(content))) throw sdk::retry_later("cannot read ", path.string());
    return content;
}

class inbox : public sdk::blocking_consumer {
public:
    inbox(const sdk::context& context, const config& settings) : blocking_consumer(context), directory_(settings.path) {}

    static sdk::promises promise(const config& /*settings*/) {
        return sdk::promises().acknowledges(sdk::settles::message).keeps_position().redelivers_late();
    }

    void connect() {
        if (!fs::is_directory(directory_)) throw sdk::bad_config("path: ", directory_.string(), " is not a directory");
    }

    sdk::status receive(sdk::receive_call& call, std::chrono::milliseconds slice) {
        auto batch = batches_.open();
        for (const auto& file : fs::directory_iterator(directory_)) {
            if (file.path().extension() != ".job" || in_flight_.contains(file.path())) continue;
            if (!batch->takes(call, file.file_size())) break;
            batch->add(read_file(file.path()));
            batch->extra.push_back(file.path());
        }
        in_flight_.insert(batch->extra.begin(), batch->extra.end());
        if (batch->size() > 0) return batch.give(call);
        if (call.drains()) return sdk::status::end;
        std::this_thread::sleep_for(slice);
        return sdk::status::pending;
    }

    void settle(sdk::settle_call& call) {
        const auto& receipts = batches_.of(call)->extra;
        for (const auto entry : call) {
            fs::remove(receipts[entry.index()]);
            entry.ok();
        }
    }

    void free_batch(void* batch) {
        for (const auto& receipt : batches_.of(batch)->extra) in_flight_.erase(receipt);
        batches_.recycle(batch);
    }

private:
    fs::path directory_;
    std::set<fs::path> in_flight_;
    sdk::batch_pool<std::vector<fs::path>> batches_;
};

}  // namespace

MQB_PLUGIN("inbox", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"inbox", config, inbox, sdk::none>);
