// What the steps of an output know about messages that they have handed back, and need when those are sent again.
#pragma once

#include "core/message.hpp"

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::core {

struct endpoint_definition;

// Times are in ns since 1970.
struct resume_note {
    std::string place;                     // identifies the step or endpoint, also in a later run
    std::vector<std::string> fields = {};  // any bytes
    // Of a `retry` step:
    std::uint64_t attempts = 0;
    std::uint64_t first_at = 0;
    std::uint64_t due_at = 0;  // no attempt is made before
    bool may_have_arrived = false;
    bool asks_to_wait = false;  // the route has not heard of `due_at` yet; not saved
};

// A step leaves a note when it returns a message undelivered, and takes it when the message arrives again. If the message leaves the
// route meanwhile, its notes go with it as a string. The oldest notes are forgotten beyond a bound, which repeats work and loses nothing.
//
// Threads: any, because workers have steps of their own.
class resume_notes {
public:
    using message_id = decltype(message::id);
    using filter = std::function<bool(const resume_note&)>;

    resume_notes(const endpoint_definition& output, std::uint64_t max_bytes);

    // For steps.
    [[nodiscard]] bool is_empty() const noexcept { return is_empty_.load(std::memory_order_relaxed); }
    void put(const message_id& id, resume_note note);
    // `fits` tells apart the notes of messages that share an id.
    [[nodiscard]] std::optional<resume_note> take(const message_id& id, std::string_view place, const filter& fits = {});
    // Whether a step inside or below the one at `path` asks that the message wait. Those of other branches do not count.
    [[nodiscard]] bool is_asked_to_wait(const message_id& id, std::string_view path) const;
    // Whether the route is sending a message with this id. It could not find the notes of one that a step has made.
    [[nodiscard]] bool is_being_sent(const message_id& id);

    // For the route. `messages` stay valid until end_send.
    void begin_send(const void* send, const message_list& messages);
    void end_send(const void* send);
    // The request to wait that ends first, without its fields. It withdraws all requests for the message.
    [[nodiscard]] std::optional<resume_note> take_wait(const message_id& id);
    void forget(const message_id& id);
    // Removes the notes of a message, and returns them with the number of its deliveries.
    [[nodiscard]] std::string extract(const message_id& id, std::uint32_t deliveries);
    // Undoes that, and returns the number. Waits that end by `waived_until` count as over. Whatever is damaged is omitted.
    std::uint32_t restore(const message_id& id, std::string_view saved, std::uint64_t waived_until);

private:
    using generation = std::multimap<message_id, resume_note>;
    struct open_send {
        message_list messages;
        std::vector<message_id> sorted_ids;  // empty until they are needed
    };

    // Steps are numbered so that those inside and below one follow it.
    struct step_extent {
        std::size_t number = 0;
        std::size_t last_below = 0;
    };

    void number_steps(const endpoint_definition& endpoint, std::size_t& count);
    resume_note remove(generation& from, generation::iterator position);
    [[nodiscard]] std::vector<resume_note> remove_all(const message_id& id);

    const std::uint64_t max_generation_bytes_;
    std::map<std::string, step_extent, std::less<>> steps_;  // by path; constant after the constructor
    std::atomic<bool> is_empty_{true};
    mutable std::mutex mutex_;  // guards what follows
    generation recent_;
    generation earlier_;
    std::uint64_t recent_bytes_ = 0;
    std::map<const void*, open_send> sends_;
};

}  // namespace mqb::core
