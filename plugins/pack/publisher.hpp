// Publisher: packs the messages of a send, as far as they go together.
#pragma once

#include "config.hpp"

#include "payload/publisher.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/promises.hpp>

#include <string>
#include <unordered_map>

namespace mqb::packing {

// One message goes out for several of one lane, in their order: what breaks a lane below breaks that lane above and no other. Each has the
// outcome of the one that it is in. Nothing is held from one send to the next.
class publisher final : public payload::publisher {
public:
    publisher(const sdk::context& made, const pack_config& with) : payload::publisher(made), config_(with) {}
    // Each send packs anew, under new ids.
    static void promise(const pack_config&, sdk::promises& inner) noexcept {
        inner.clear(MQB_RESPONDS).clear(MQB_IDEMPOTENT).clear(MQB_TRANSACTIONAL);
    }

private:
    struct group {
        std::uint64_t lane = 0, count = 0, bytes = 0;
        bool has_metadata = false;
        sdk::metadata_block metadata;  // of the packed message
    };
    struct packed_send final : one_send {
        std::vector<group> groups;
        std::unordered_map<std::uint64_t, std::uint32_t> last_of_lane;
        std::vector<std::uint32_t> group_of;  // of each message; no_group: refused
        std::string metadata;                 // of all messages, as written
        std::vector<std::size_t> metadata_ends;
        std::vector<mqb_message> packed;
        std::vector<mqb_outcome> outcomes;
    };
    static constexpr std::uint32_t no_group = UINT32_MAX;

    std::unique_ptr<one_send> make() const override { return std::make_unique<packed_send>(); }
    void change(one_send& s) override;
    void report(one_send& s) const override;

    void divide(packed_send& s) const;
    std::uint32_t place(packed_send& s, std::uint64_t lane, std::uint64_t bytes) const;
    void write_head(payload::byte_block& to, const group& of) const;
    void write(payload::byte_block& to, const mqb_message& message, std::string_view metadata) const;

    const pack_config config_;
};

}  // namespace mqb::packing
