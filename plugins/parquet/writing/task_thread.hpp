// A thread that runs one task at a time. Unlike a thread for each task, it keeps the allocator's caches.
#pragma once

#include <condition_variable>
#include <future>
#include <thread>

namespace mqb::parquet_format {

// The first task starts the thread. The destructor waits for a running task. Threads: one at a time.
class task_thread {
public:
    ~task_thread();

    // Waits for the previous task first. Runs the task itself if no thread can be started.
    void start(std::packaged_task<void()> task);
    // Rethrows the exception of the task.
    void wait();

private:
    // Returns an invalid task when the thread must end.
    std::packaged_task<void()> next_task();
    void run_tasks();

    std::mutex mutex_;
    std::condition_variable changed_;
    std::packaged_task<void()> pending_;
    bool is_stopping_ = false;
    std::future<void> result_;
    std::thread thread_;
};

}  // namespace mqb::parquet_format
