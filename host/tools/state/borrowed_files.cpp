#include "host/tools/state/borrowed_files.hpp"

#include "host/tools/state/checkpoint_request.hpp"

#include <mqb/base/files.hpp>

#include <cstdlib>

namespace mqb::host {

namespace {

template <class Value>
Value value_or_checkpoint_error(core::result<Value> outcome) {
    if (!outcome) throw checkpoint_error(outcome.error().text);
    return std::move(*outcome);
}

}  // namespace

borrowed_files::scratch_folder::scratch_folder() : path(base::temporary_directory() + "/mqbridge-XXXXXX") {
    if (::mkdtemp(path.data()) != nullptr) return;
    const std::string reason = std::generic_category().message(errno);
    throw checkpoint_error("cannot create " + path + ": " + reason + "; set TMPDIR to a writable directory");
}

borrowed_files::scratch_folder::~scratch_folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
}

borrowed_files::borrowed_files(state::state_server& server, std::string route, const std::filesystem::path& local)
    : route_(std::move(route)), directory_(value_or_checkpoint_error(state::state_directory::open(scratch_.path))),
      folder_(directory_.instance_path(route_, "input").parent_path().string()),
      copy_(std::make_unique<state::route_file_copy>(server, folder_, route_, server.fence_of(route_))),
      is_from_server_(value_or_checkpoint_error(copy_->download())) {
    if (!is_from_server_) copy_ = std::make_unique<state::route_file_copy>(server, local, route_, server.fence_of(route_));
}

std::string borrowed_files::instance_directory(std::string_view endpoint) const {
    return value_or_checkpoint_error(directory_.instance_directory(route_, endpoint)).string();
}

std::string borrowed_files::with_server_place(std::string text) const {
    const std::size_t start = text.find(folder_);
    if (start != std::string::npos) text.replace(start, folder_.size(), "state:" + state::route_files_table(route_));
    return text;
}

void borrowed_files::save() {
    const core::result<void> saved = copy_->upload();
    if (!saved) throw checkpoint_error("the change may not have been saved: " + saved.error().text);
}

}  // namespace mqb::host
