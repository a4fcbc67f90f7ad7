// The keys that a step works with, and the changes to them that wait for the delivery of their messages.
#pragma once

#include "stateful/store_client.hpp"
#include "step/processor.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>

namespace mqb::step {

// The effect of one message on the store. States: open -> accepted -> saving -> saved, or from the first two to undone.
struct transaction {
    enum class phase : std::uint8_t { open, accepted, saving, saved, undone };

    // Its message has been delivered, or has failed. state::save() does the rest.
    void finish(bool is_delivered) noexcept {
        if (now == phase::open) now = is_delivered ? phase::accepted : phase::undone;
    }
    [[nodiscard]] bool is_over() const noexcept { return now == phase::saved || now == phase::undone; }

    phase now = phase::open;
    // Of a dropped message: the unsaved changes that it has read. It is saved after them and undone with them, because the message
    // may have been dropped as the repeat of one that is never delivered.
    std::vector<std::shared_ptr<transaction>> causes;
};

// Threads: as a middleware. load() and save() return as stateful::store_client::run() does, and may be pending at the same time.
class state final : public key_values {
public:
    // `on_loaded` and `on_saved` are called when a pending load() or save() should be repeated.
    state(mqb_store* store, std::function<void()> on_loaded, std::function<void()> on_saved);

    [[nodiscard]] std::optional<std::string> get(std::string_view key) override;

    // Keys without unsaved changes are read again, because they may have expired. No load may be pending.
    void forget_saved_keys();

    void begin_message() noexcept;
    // Whether the message has used a key that is not loaded, so that its result is worthless.
    [[nodiscard]] bool has_missed() const noexcept { return has_missed_; }
    // Shows its changes to later messages. Null if the message need not wait for the store.
    [[nodiscard]] std::shared_ptr<transaction> end_message(bool is_dropped);

    // Reads the keys that were missed.
    [[nodiscard]] sdk::status load();
    // Writes the changes of accepted transactions. Throws bad_config if another writer has changed one of their keys.
    [[nodiscard]] sdk::status save();
    void cancel_load() { reader_.cancel(); }
    void cancel_save() { writer_.cancel(); }

private:
    struct change {
        std::optional<std::string> value;  // none: the key is erased
        std::chrono::milliseconds ttl{};
        std::shared_ptr<transaction> owner{};
    };
    struct entry {
        std::optional<std::string> stored;
        std::uint64_t version = 0;
        std::vector<change> unsaved{};  // in the order of their messages
    };

    void write(std::string_view key, std::optional<std::string> value, std::chrono::milliseconds ttl) override;
    [[nodiscard]] entry* find(std::string_view key);

    [[nodiscard]] bool begin_saving();
    void request_write(const std::string& key, const entry& target);
    void finish_writes();

    std::map<std::string, entry, std::less<>> entries_;
    std::set<std::string, std::less<>> missed_keys_;
    std::vector<std::shared_ptr<transaction>> transactions_;  // not over, in the order of their messages
    stateful::store_client reader_;
    stateful::store_client writer_;
    int write_attempts_ = 0;  // the completed calls for the writer's requests

    // Of the current message.
    bool has_missed_ = false;
    std::vector<std::pair<entry*, change>> staged_;
    std::vector<std::shared_ptr<transaction>> read_from_;
};

}  // namespace mqb::step
