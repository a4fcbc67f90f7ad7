#include "destination.hpp"

#include <cerrno>

#include <mqb/base/files.hpp>

#include "output/sync_choice.hpp"

namespace mqb::file::whole {

output_context::output_context(const sdk::context& context, config options)
    : settings(normalized(std::move(options), MQB_SIDE_PUBLISHER)), host(context.host()),
      file_format(make_format(context, settings, MQB_SIDE_PUBLISHER)), has_end(context.drains() || context.input_promises(MQB_FINITE)),
      is_one_shot(has_end && !context.input_promises(MQB_KEEPS_POSITION)), syncs(settings.fsync != fsync_mode::off),
      syncs_batches(syncs && choose_sync(settings.fsync, context) != fsync_mode::at_end) {}

bool output_context::refuse_oversized(const sdk::send_call& call, std::uint32_t index) const {
    const std::size_t size = call[index].payload().size();
    if (!settings.max_message_bytes || size <= *settings.max_message_bytes) return false;
    refuse_record(call, index, settings.path,
                  sdk::join("a payload of ", size, " bytes is longer than max_message_bytes, ", *settings.max_message_bytes));
    return true;
}

// A run that can be repeated may write to a directory that it cannot read, and so cannot synchronise.
void output_context::sync_name(const std::string& path) const {
    const int error = syncs ? base::sync_directory_of(path) : 0;
    if (error != EACCES || syncs_batches) check_write(error, path);
}

}  // namespace mqb::file::whole
