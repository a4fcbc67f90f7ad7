// Saves the table of progress in a journal, which is rewritten when most of its lines are out of date.
//
// The journal of a single streamed file is `SIDECAR.fingerprint`. The sidecar itself has the position in the newest file as twenty
// digits, as mq-bridge writes it. Without the sidecar there is no position, and a smaller number in it sets the position back.
#pragma once

#include <functional>

#include <mqb/sdk/unique_fd.hpp>

#include "entry_text.hpp"
#include "held_file.hpp"
#include "input/input_plan.hpp"
#include "progress/reconciliation.hpp"

namespace mqb::file {

struct stored_positions {
    bool exists = false;
    std::vector<saved_file> files;
    std::optional<missing_baseline> baseline = missing_baseline{};
    std::string damage;  // what was done about it
};

// Failures are thrown as sdk::failure. Threads: one at a time.
class position_store {
public:
    // Null if the input saves nothing. The plan must outlive it.
    static std::unique_ptr<position_store> of(const input_plan& plan);
    position_store(const input_plan& plan, std::string journal, std::string sidecar);

    // Keeps other readers away while it lives, and throws bad_config if there is one. Not empty: why that cannot be done here.
    std::string lock(std::string_view remedy);
    // `list` is called only for a form of 0.5.0 that has no names.
    [[nodiscard]] stored_positions load(file_probe& probe, const std::function<file_listing()>& list) const;
    // The first call rewrites the files, which also shows that they can be written.
    // What it writes outlasts a kill at once, and a power failure after sync().
    void save(progress_table& table);
    void sync();
    [[nodiscard]] bool is_synced() const noexcept { return is_synced_ && !unsynced_sidecar_; }
    // The next run starts this file at its beginning, unless it is saved again.
    void forget(progress_table& table, std::uint64_t number);
    void remove();

    [[nodiscard]] const std::string& location() const noexcept { return has_sidecar() ? sidecar_ : journal_; }
    [[nodiscard]] bool has_sidecar() const noexcept { return !sidecar_.empty(); }

private:
    void adopt_sidecar(std::string_view sidecar, const std::optional<std::string>& journal, stored_positions& stored) const;
    void apply_sidecar(std::string_view sidecar, const sidecar_mirror& mirror, stored_positions& stored) const;
    [[nodiscard]] sidecar_mirror mirror_of(const progress_table& table) const;
    void rewrite(progress_table& table, const sidecar_mirror& mirror);
    void write_sidecar(std::uint64_t position);
    void append(const std::string& lines, std::size_t count);

    const input_plan& plan_;
    const std::string journal_, sidecar_;
    held_file lock_;
    sdk::unique_fd descriptor_;  // of the journal, once it has been rewritten
    sdk::unique_fd unsynced_sidecar_;
    std::uint64_t size_ = 0, lines_ = 0;
    bool is_synced_ = true;
    std::optional<sidecar_mirror> mirror_;  // as in the sidecar
};

}  // namespace mqb::file
