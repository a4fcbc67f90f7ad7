// Supplies standard input, which is one file that is read once.
#pragma once

#include "file_supply.hpp"
#include "input_plan.hpp"
#include "stream_copy.hpp"

namespace mqb::file {

class stream_supply final : public file_supply {
public:
    // The plan must outlive it.
    stream_supply(sdk::host_ref host, const input_plan& plan) : host_(host), plan_(plan) {}

    void connect() override {
        if (file_) return;
        auto file = std::make_shared<open_file>(std::string(standard_input));
        file->origin = standard_input;
        file->stored = plan_.settings.packed();
        file->is_first_of_path = true;
        if (plan_.settings.reads_complete_files())
            copy_.emplace();
        else
            file->bytes.open(true);
        file_ = std::move(file);
    }

    std::shared_ptr<open_file> next(bool /*drains*/) override {
        if (has_ended_ || std::exchange(is_empty_now_, false)) return nullptr;
        if (!copy_ || file_->bytes.descriptor() >= 0) return file_;
        if (!copy_->advance(std::chrono::milliseconds(50))) return nullptr;
        file_->bytes.take_over(copy_->descriptor(), 0, read_mark());
        file_->look = look_at_open(copy_->descriptor()).value_or(file_look{});
        return file_;
    }
    [[nodiscard]] bool is_exhausted(bool /*drains*/) const override { return has_ended_; }
    [[nodiscard]] std::int64_t idle_time() const override { return 0; }

    ending judge_end(open_file& file) override {
        if (copy_ || file.bytes.is_over()) return ending::finished;
        const auto now = static_cast<std::int64_t>(host_.now());
        if (std::exchange(size_, file.bytes.position()) != size_) unchanged_since_ = now;
        return plan_.rules.record_timeout && now - unchanged_since_ >= *plan_.rules.record_timeout ? ending::idle : ending::open;
    }
    void note_given(open_file& /*file*/, std::uint32_t /*messages*/, const read_progress& /*progress*/) override {}
    void note_end(open_file& file, const read_progress& /*progress*/, bool /*has_rest*/) override {
        has_ended_ = copy_ || file.bytes.is_over();
        is_empty_now_ = true;
    }
    std::optional<std::uint64_t> lag(const open_file* /*reading*/, std::uint64_t position) override {
        if (!file_ || copy_ || !file_->bytes.has_end()) return std::nullopt;
        return std::max(file_->bytes.size(), position) - position;
    }

private:
    sdk::host_ref host_;
    const input_plan& plan_;
    std::optional<stream_copy> copy_;
    std::shared_ptr<open_file> file_;
    std::uint64_t size_ = 0;
    std::int64_t unchanged_since_ = 0;
    bool is_empty_now_ = false, has_ended_ = false;
};

}  // namespace mqb::file
