// Publisher: a middleware on an output that sends below what it makes of the messages of a send.
#pragma once

#include "payload/byte_block.hpp"

#include <mqb/sdk/middleware.hpp>

#include <memory>
#include <vector>

namespace mqb::payload {

// Several sends may be under way, as far as the inner side takes them. A derived class has `change`; one of which the messages below are
// others than those above has more. Threads: as a middleware.
class publisher : public sdk::publisher_middleware {
public:
    explicit publisher(const sdk::context& made) : publisher_middleware(made) {}
    virtual ~publisher() = default;

    sdk::status send(sdk::send_call& call);
    void cancel(std::uint64_t operation);

protected:
    // Used again and again. The messages above are never changed: whoever sees their failure has them as they were.
    struct one_send {
        virtual ~one_send() = default;
        publisher* self = nullptr;
        bool is_free = true;
        sdk::changed_messages messages;    // of those above, to be changed
        std::vector<byte_block> payloads;  // of what is sent below
        sdk::send_call given;
        sdk::outgoing<mqb_send> below;
        sdk::operation<sdk::send_call> above;
    };

    [[nodiscard]] virtual std::unique_ptr<one_send> make() const { return std::make_unique<one_send>(); }
    // Sends s.messages below, a copy of those above; outcomes, texts and answers are at the same places.
    static void copy_given(one_send& s);
    // Outcomes and texts of the messages above. This one: those below are the same.
    virtual void report(one_send& s) const;

private:
    // Sets messages, outcomes and answer of s.below, as s.given is to be sent. May throw: then nothing is sent.
    virtual void change(one_send& s) = 0;

    one_send& free_one();
    static void ended(one_send& s, sdk::status answer);

    std::vector<std::unique_ptr<one_send>> sends_;
};

}  // namespace mqb::payload
