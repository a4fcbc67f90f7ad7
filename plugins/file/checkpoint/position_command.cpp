#include "position_command.hpp"

#include "input/disk_probe.hpp"
#include "position_store.hpp"
#include "progress/file_tracker.hpp"
#include "small_file.hpp"

namespace mqb::file {
namespace {

// The elements of an array have no delimiter by which this could be checked.
bool follows_record(const config& settings, const input_file& file, std::uint64_t offset) {
    if (const auto frame = settings.frame()) return frame->last_boundary(file.descriptor(), 0, offset).offset == offset;
    if (offset == 0 || offset == file.size() || settings.is_array()) return true;
    if (const std::string sequence = settings.delimiter_text(); sequence.size() > 1)
        return offset >= sequence.size() && bytes_at(file.descriptor(), offset - sequence.size(), sequence.size()) == sequence;
    const std::string delimiters = settings.stored_bytes_of(settings.delimiter_byte());
    const auto is_delimiter_at = [&](std::uint64_t place) {
        const std::string byte = bytes_at(file.descriptor(), place, 1);
        return byte.find_first_of(delimiters) == 0 || (byte == "\r" && settings.detects_line_ends());
    };
    const bool may_be_utf16 = offset % 2 == 0 && bytes_at(file.descriptor(), offset - 1, 1).ends_with('\0');
    return is_delimiter_at(offset - 1) || (may_be_utf16 && is_delimiter_at(offset - 2));
}

std::uint64_t byte_offset(const config& settings, const input_file& file, const std::string& position) {
    if (position == "end") return file.end_of_records(file.size(), settings.boundaries());
    const std::optional<std::uint64_t> offset = position_from(position);
    if (!offset || *offset > file.size())
        throw sdk::rejected("the position in '", file.path(), "' must be a byte offset from 0 to ", file.size(), ", or \"end\"");
    if (!follows_record(settings, file, *offset))
        throw sdk::rejected("byte ", *offset, " of '", file.path(), "' is not the start of a record");
    return *offset;
}

// The table of an input that is not running. It reports no gap, so the next run does.
class position_editor {
public:
    position_editor(sdk::host_ref host, const input_plan& plan, position_store& store)
        : plan_(plan), store_(store), skipped_(host), lister_(host, plan, skipped_), probe_(host, plan, lister_, descriptors_),
          tracker_(plan.rules, probe_) {}

    // Returns what is damaged.
    std::string load(bool keeps_saved) {
        constexpr int max_listings = 1000;
        const auto list = [this] { return lister_.list(tracker_.table(), descriptors_, tracker_.wants_search(), true); };
        const stored_positions stored = keeps_saved ? store_.load(probe_, list) : stored_positions{};
        tracker_.restore(stored.files, stored.baseline);
        for (int count = 0; count < max_listings && tracker_.wants_listing(); ++count) {
            tracker_.update(list(), {});
            while (probe_.is_comparing()) probe_.continue_comparison();
        }
        return stored.damage;
    }

    void set(const std::string& path, const std::string& position) {
        const std::optional<file_look> look = look_at_path(path);
        if (!plan_.rules.counts_bytes && !(look && look->is_regular))
            throw sdk::rejected("'", path, "' is not a file; each file has its own position, so select one with --name");
        input_file file(path);
        file.open(true);
        const tracked_file& entry = entry_of(path, look.value_or(file_look{}));
        descriptor_bytes bytes(file.descriptor());
        if (plan_.rules.counts_bytes && !entry.is_packed) {
            const std::uint64_t offset = byte_offset(plan_.settings, file, position);
            tracker_.place(entry.number, {offset}, entry.print.at(offset, bytes), std::nullopt);
        } else if (position == "end") {
            tracker_.place(entry.number, {}, entry.print.at(entry.size, bytes), entry.size);
        } else {
            const std::optional<std::uint64_t> records = position_from(position);
            if (entry.is_packed && records != 0U)
                throw sdk::rejected("'", path, "' is compressed or encrypted, so its position must be 0 or \"end\"");
            if (!records) throw sdk::rejected("the position in '", path, "' must be a number of records, or \"end\"");
            tracker_.place(entry.number, {0, *records}, entry.print, std::nullopt);
        }
        if (!tracker_.has_baseline()) throw sdk::retry_later("the files keep changing; try again");
        store_.save(tracker_.table());
    }

    // In the order of the names.
    [[nodiscard]] sdk::checkpoint_reports reports(const std::string& location) const {
        sdk::checkpoint_reports all;
        for (const auto& [number, entry] : tracker_.table().entries()) {
            if (entry.state != file_state::present || entry.kind != selection::matched) continue;
            sdk::checkpoint_report& report = all.emplace_back(sdk::checkpoint_report{entry.path, location});
            if (entry.is_denied) report.problem = "the file cannot be opened";
            if ((entry.is_packed || !plan_.rules.counts_bytes) && entry.settled_size == entry.size)
                report.position = "end";
            else if (plan_.rules.counts_bytes ? entry.settled.position > 0 : entry.is_saved)
                report.position = std::to_string(plan_.rules.counts_bytes ? entry.settled.position : entry.settled.records);
        }
        std::ranges::sort(all, {}, &sdk::checkpoint_report::name);
        return all;
    }

private:
    // A file that is one message has an entry for each of its names.
    const tracked_file& entry_of(const std::string& path, const file_look& look) const {
        const tracked_file* found = nullptr;
        for (const auto& [number, entry] : tracker_.table().entries())
            if (entry.state == file_state::present && is_same_inode(entry.id, id_of(look)) && (found == nullptr || entry.path == path))
                found = &entry;
        if (found == nullptr) throw sdk::rejected("no checkpoint matches '", path, "', because the input does not read that file");
        return *found;
    }

    const input_plan& plan_;
    position_store& store_;
    files::skipped_files skipped_;
    open_files descriptors_;
    file_lister lister_;
    disk_probe probe_;
    file_tracker tracker_;
};

void change_positions(sdk::host_ref host, const input_plan& plan, position_store& store, const sdk::checkpoint_request& request) {
    const bool is_reset = request.action == sdk::checkpoint_action::reset;
    const std::string& pattern = plan.settings.path;
    const bool selects_all = request.name.empty() || request.name == pattern || !plan.is_pattern;
    if (selects_all && plan.is_pattern && !is_reset)
        throw sdk::rejected("each file of '", pattern, "' has its own position; select one with --name");
    store.lock("stop the route that is running there");
    if (selects_all && is_reset) return store.remove();
    position_editor editor(host, plan, store);
    editor.load(plan.is_pattern);
    editor.set(selects_all ? pattern : request.name, is_reset ? "0" : request.position);
}

// One report for each file. A pattern has one of its own if there is no file or the journal is damaged.
sdk::checkpoint_reports show_positions(sdk::host_ref host, const input_plan& plan, position_store& store) {
    sdk::checkpoint_report summary{plan.settings.path_text(), sdk::join("the file '", store.location(), '\'')};
    if (store.has_sidecar() && plan.settings.packed().is_plain()) {
        const std::optional<std::string> text = read_small_file(store.location());
        if (const std::optional<std::uint64_t> offset = position_from(text.value_or("")))
            summary.position = std::to_string(*offset);
        else if (text)
            summary.problem = "the position is damaged; the input would continue at the last known position or at the beginning";
        return {summary};
    }
    position_editor editor(host, plan, store);
    summary.problem = editor.load(true);
    sdk::checkpoint_reports reports = editor.reports(summary.location);
    if (reports.empty() || !summary.problem.empty()) reports.push_back(summary);
    return reports;
}

}  // namespace

sdk::checkpoint_reports handle_position_request(sdk::host_ref host, const input_plan& plan, const sdk::checkpoint_request& request) {
    const std::unique_ptr<position_store> store = plan.settings.removes_files() ? nullptr : position_store::of(plan);
    if (!store) return {};
    if (request.action != sdk::checkpoint_action::show) change_positions(host, plan, *store, request);
    return show_positions(host, plan, *store);
}

}  // namespace mqb::file
