// names: the channels of this process.
#pragma once

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/status.hpp>

#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace mqb::memory {

class broadcast;
class channel;
class stream;

// Threads: [any], under its lock, which is taken before every other. A name is one of a queue or of a broadcast.
struct names {
    std::mutex mutex;
    std::map<std::string, std::shared_ptr<channel>> queues;
    std::map<std::string, std::shared_ptr<broadcast>> broadcasts;
    std::map<std::string, std::shared_ptr<stream>> streams;  // names of their own

    static names& of_this_process() {
        static auto* const one = new names;  // never destroyed: the library is never unloaded, threads may be late
        return *one;
    }
    // What the last endpoint that had a topic open has left in it: the process keeps it for the next one, and no longer than it lives.
    static void tell_of_rest(const sdk::host_ref& host, const std::string& topic, std::uint64_t messages) {
        if (messages == 0) return;
        host.warning(
            "topic \"", topic, "\": ", messages, messages == 1 ? " message is" : " messages are",
            " left unread, and no route has the topic open; unread messages are lost unless a route of this process opens it later");
    }
    static sdk::failure conflict(const std::string& name) {
        return sdk::bad_config("topic: \"", name,
                               "\" is used with and without subscribe_mode; the setting must be the same on all endpoints of a topic");
    }
};

}  // namespace mqb::memory
