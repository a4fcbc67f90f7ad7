// The dead letters of a deployment on its state server.
#pragma once

#include "host/state/letter_archive.hpp"
#include "host/state/letter_transaction.hpp"

namespace mqb::state {

// Equal for two deliveries of one message.
[[nodiscard]] std::string repeat_identity(const letter_body& body);

// Blocks. It has no state of its own, so any number of threads and hosts can use one server.
class server_letters {
public:
    enum class parts { head, whole };

    explicit server_letters(state_server& server) : server_(server) {}

    // As in letter_archive.
    [[nodiscard]] core::result<std::vector<letter>> list(const letter_filter& filter, std::int64_t after, std::uint32_t most);
    [[nodiscard]] core::result<std::optional<letter>> find(std::int64_t id);
    [[nodiscard]] core::result<std::optional<letter_content>> content(std::int64_t id);
    [[nodiscard]] core::result<std::vector<letter_archive::usage>> usage_by_route();
    [[nodiscard]] core::result<std::int64_t> last_id();
    [[nodiscard]] core::result<std::uint64_t> purge(const letter_filter& filter);
    [[nodiscard]] core::result<void> remove(std::span<const std::int64_t> ids, std::span<const std::string_view> replayed);
    [[nodiscard]] core::result<void> add_attempts(std::span<const letter_archive::attempt> failed);
    [[nodiscard]] core::result<void> edit(std::int64_t id, const std::optional<std::string>& payload, const payload_check& is_expected);
    [[nodiscard]] core::result<std::optional<std::string>> original(std::int64_t id);

    // Leaves out the ids that are not stored.
    [[nodiscard]] core::result<std::vector<stored_letter>> load(std::span<const std::int64_t> ids, parts wanted);
    [[nodiscard]] core::result<std::int64_t> bytes_of(const std::string& route);
    // Returns the first of them.
    [[nodiscard]] core::result<std::int64_t> reserve_ids(std::int64_t count);
    // Stores all or none. A letter with the id 0 gets a new one.
    [[nodiscard]] core::result<void> insert(std::vector<stored_letter> letters, const fence& held = {});
    // Gives the letters of one route their identities, and takes out those that repeat a stored or an earlier one.
    [[nodiscard]] core::result<void> drop_repeats(std::vector<stored_letter>& letters);
    [[nodiscard]] core::result<std::uint64_t> rename(const std::string& from, const std::string& to);

private:
    // Called again if another host has changed a letter meanwhile.
    using decision = std::function<void(const stored_letter& current, letter_transaction& changes)>;

    // These two return the number of changed letters.
    [[nodiscard]] core::result<std::uint64_t> change(std::span<const std::int64_t> ids, parts wanted, const decision& decide);
    [[nodiscard]] core::result<std::uint64_t> change_matches(const letter_filter& filter, const decision& decide);
    [[nodiscard]] core::result<std::vector<std::int64_t>> candidates(const letter_filter& filter, std::int64_t after, std::uint32_t most);
    [[nodiscard]] core::result<std::int64_t> counter(const char* table, const std::string& key);

    state_server& server_;
};

}  // namespace mqb::state
