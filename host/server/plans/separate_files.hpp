// Chooses a version of each route file, so that a mistake in one file leaves the others working (run --separate-files).
#pragma once

#include "host/server/plans/file_record.hpp"
#include "host/server/plans/loaded_routes.hpp"

#include <functional>
#include <set>

namespace mqb::host {

struct refused_file {
    std::string name;
    std::string effect;  // on its routes
    std::vector<std::string> errors;
    bool is_requested = true;  // false if the reload was requested for other files

    // The errors, then the effect.
    [[nodiscard]] std::vector<std::string> lines() const;
};

// The files in the directories of the command line are separate. Those that it names directly are the host's, and are never refused alone.
//
// A start or a reload calls read(), then select() once and after each refuse(), and commit() if the result is in effect.
//
// Invariants:
//   - The chosen versions are loaded together, so every check across files holds for them.
//   - A separate file has no settings of the host, so leaving it out never changes where state is kept or who holds a lease.
//   - select() never gives a file a newer version than it had when the call began.
//
// Threads: one at a time. read(), select() and commit() may block.
class separate_files {
public:
    using loader = std::function<loaded_routes()>;  // of texts()

    // Reads the record of the previous run, and the files. `state_option` is the value of --state-dir.
    separate_files(std::vector<std::string> arguments, const std::string& state_option);
    [[nodiscard]] bool has_directories() const noexcept { return !directories_.empty(); }
    // The arguments without the directories, if the last host has applied those separately. Otherwise all.
    [[nodiscard]] std::vector<std::string> host_arguments() const;

    // Takes the `defects` that begin with the name of a separate file. `requested` are the paths that the user has named.
    void read(std::vector<std::string>& defects, const std::vector<std::string>& requested);
    // The result has errors if no choice of versions avoids them. A valid result is that of the last call of `load`.
    [[nodiscard]] loaded_routes select(const loader& load);
    // By file name.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> texts() const;

    // Whether the route comes or goes with a change of a separate file.
    [[nodiscard]] bool is_refusable(const std::string& route) const;
    // Takes back the files of these routes, each given with its error. Does nothing and returns false unless all are refusable.
    [[nodiscard]] bool refuse(const std::multimap<std::string, std::string>& faults);
    // Whether a running route has to stay as it is, because no version of its file can be loaded.
    [[nodiscard]] bool is_frozen(const std::string& route) const;
    [[nodiscard]] std::vector<refused_file> refused() const;
    void commit(core::logger& log);

private:
    enum class version : std::uint8_t { newest, previous, none };
    struct candidate {
        std::string name;
        std::optional<std::string> newest = {}, previous = {};  // empty: the file does not exist in that version
        version chosen = version::newest;
        bool is_separate = true;
        bool is_requested = true;
        bool has_failed = false;               // see recorded_file::failed
        std::vector<std::string> errors = {};  // without secrets

        [[nodiscard]] const std::string* text() const;
        [[nodiscard]] bool is_change() const { return is_separate && chosen == version::newest && newest != previous; }
        void fall_back(version older, const std::vector<std::string>& reasons);
    };

    void read_record(const std::string& state_option);
    void read_directory(const std::string& directory);
    void read_newest(candidate& file);
    [[nodiscard]] loaded_routes load_chosen(const loader& load) const;
    void refuse_unusable_routes(loaded_routes& loaded) const;
    [[nodiscard]] bool drop_faulty_changes(const loaded_routes& invalid);
    [[nodiscard]] bool drop_cause(const loaded_routes& invalid, const loader& load);
    [[nodiscard]] bool readmit(candidate& file, const candidate& initial, const loader& load);
    [[nodiscard]] std::string file_of(const std::string& route) const;

    std::vector<std::string> arguments_;
    std::set<std::string> directories_;
    std::filesystem::path state_directory_;
    // Of the last commit:
    file_record record_;
    bool is_record_stored_ = true;
    std::map<std::string, std::string> running_files_;  // by route
    std::set<std::string> left_out_;
    // Of the start or reload in progress:
    std::vector<candidate> candidates_;
    std::map<std::string, std::string> selected_files_;  // by route
    std::vector<std::string> warnings_;
};

}  // namespace mqb::host
