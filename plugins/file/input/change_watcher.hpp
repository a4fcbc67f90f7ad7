// Holds the receives of idle inputs until their files change. All inputs of a process share one thread and one inotify instance.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <thread>

#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include "input_file.hpp"

namespace mqb::file {

// A held receive ends without messages, so the host polls again. That happens at a change of its file, and every two seconds for what
// inotify does not report, such as a renamed parent directory. A watch exists while a receive is held for it. Any thread.
class change_watcher {
public:
    static std::shared_ptr<change_watcher> of_process();
    ~change_watcher();

    // False if the file cannot be watched, or has changed already: the caller then answers the call.
    bool hold(const void* owner, sdk::receive_call& call, const input_file& file, const std::string& path);
    void cancel(const void* owner, std::uint64_t operation);
    // Call before an owner is destroyed, because the thread may still be returning from the completion of its receive.
    void await_completions();

private:
    struct held_receive {
        const void* owner;
        sdk::operation<sdk::receive_call> call;
    };
    using receives_by_watch = std::multimap<int, held_receive>;

    bool start();
    void run();
    void read_events();
    void release(int watch);
    void remove_if_unused(int watch);

    std::mutex mutex_;
    std::mutex completion_mutex_;
    receives_by_watch held_;
    sdk::unique_fd events_, stop_signal_;
    std::thread thread_;
};

}  // namespace mqb::file
