#include "input_plan.hpp"

#include <sys/stat.h>

#include <mqb/sdk/source_metadata.hpp>

#include "path_pattern.hpp"
#include "record_stamps.hpp"
#include "support/connect_check.hpp"
#include "volume.hpp"

namespace mqb::file {
namespace {

config with_checkpoints(config chosen, const sdk::context& context) {
    if (!chosen.checkpoints_in_state || !chosen.is_group()) return chosen;
    chosen.checkpoint_directory = context.directory();
    chosen.lacks_state_directory = context.directory().empty();
    if (chosen.lacks_state_directory) chosen.resume = false;
    return chosen;
}

tracking_rules rules_of(const input_plan& plan) {
    constexpr std::int64_t millisecond = one_second / 1000;
    const config& settings = plan.settings;
    tracking_rules rules;
    rules.way = settings.reads_complete_files() ? reading_way::complete : settings.remove ? reading_way::queue : reading_way::follow;
    rules.is_pattern = plan.is_pattern;
    rules.has_next_run = settings.is_group() || settings.remove || plan.gives_stamps;
    rules.counts_bytes = !settings.reads_complete_files();
    rules.continues_grown_files = !settings.format.is_plugin() && !settings.is_whole();
    rules.keeps_partial_record = is_binary(settings.format) && (settings.is_group() || settings.remove);
    rules.trusts_file_times = !is_remote_volume(volume_type_at(pattern_folder(settings.path)));
    if (settings.is_array()) rules.trailer = " \t\r\n]";
    if (settings.done_marker) rules.stated_quiet_time = 0;
    if (settings.stable_for_ms) rules.stated_quiet_time = *settings.stable_for_ms * millisecond;
    if (settings.record_start) rules.record_timeout = std::chrono::nanoseconds(settings.record_timeout()).count();
    // The rest of a deleted record would be lost to its reader, so it does not wait long for its delimiter.
    if (rules.way == reading_way::queue && !is_table(settings.format)) rules.last_record_time = 100 * millisecond;
    return rules;
}

}  // namespace

bool reads_pattern(const config& settings) {
    struct stat status {};
    return is_pattern(settings.path) && (::stat(settings.path.c_str(), &status) != 0 || S_ISDIR(status.st_mode));
}

input_plan::input_plan(const sdk::context& context, config chosen)
    : settings(with_checkpoints(normalized(std::move(chosen), MQB_SIDE_CONSUMER), context)), state_directory(context.directory()),
      is_pattern(reads_pattern(settings)), is_check(support::is_connect_check(context)),
      gives_stamps(sdk::must_give_stamps(context) && record_stamps::are_possible(settings)) {
    if (!is_pattern && !settings.reads_complete_files()) settings.check_single_file();
    settings.source_metadata = settings.source_metadata || sdk::environment_asks_for_source();
    rules = rules_of(*this);
    rules.drains = context.drains();
    // A stamp would not show that a compressed rotation repeats its original.
    settings.detects_compression = !gives_stamps && rules.way != reading_way::queue;
}

void input_plan::require_state_directory() const {
    if (!settings.lacks_state_directory) return;
    throw sdk::bad_config(
        "position_in_state_dir: this host runs without a state directory; give it one, or set this option or `resume` to false");
}

bool input_plan::awaits_acknowledgements() const noexcept {
    return settings.is_group() || settings.remove || (settings.reads_complete_files() && settings.path != standard_input);
}

packing input_plan::packing_of(const std::string& path, bool is_matched, std::string_view first_bytes) const {
    const codec::compression named = codec::compression_of_name(path);
    if (!is_matched && !settings.encryption && named != codec::compression::none) return packing{named};
    if (!settings.detects_compression || path == standard_input) return settings.packed();
    const codec::compression detected = settings.detect_compression(path, first_bytes.substr(0, codec::longest_magic));
    return detected == codec::compression::none ? settings.packed() : packing{detected};
}

}  // namespace mqb::file
