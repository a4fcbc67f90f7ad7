#include "writing/task_thread.hpp"

#include <mqb/sdk/thread.hpp>

namespace mqb::parquet_format {

task_thread::~task_thread() {
    if (!thread_.joinable()) return;
    {
        const std::scoped_lock lock(mutex_);
        is_stopping_ = true;
    }
    changed_.notify_one();
    thread_.join();
}

void task_thread::start(std::packaged_task<void()> task) {
    wait();
    result_ = task.get_future();
    try {
        if (!thread_.joinable()) thread_ = sdk::start_thread([this] { run_tasks(); });
    } catch (const std::system_error&) { return task(); }
    {
        const std::scoped_lock lock(mutex_);
        pending_ = std::move(task);
    }
    changed_.notify_one();
}

void task_thread::wait() {
    if (result_.valid()) result_.get();
}

std::packaged_task<void()> task_thread::next_task() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return pending_.valid() || is_stopping_; });
    return std::exchange(pending_, {});
}

void task_thread::run_tasks() {
    for (auto task = next_task(); task.valid(); task = next_task()) task();
}

}  // namespace mqb::parquet_format
