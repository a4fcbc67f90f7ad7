#include "client/saved_schema.hpp"

namespace mqb::http {

saved_schema::saved_schema(const sdk::context& context, formats::format& format) : host_(context.host()), format_(format) {
    if (!context.directory().empty()) file_.emplace(sdk::join(context.directory(), "/schema.json"), std::string(format.info().name));
    if (file_) restore(*file_);
    state_ = format_.save_state();
}

void saved_schema::restore(const support::checkpoint_file& file) try {
    format_.load_state(file.load().value_or(""));
} catch (const std::exception& error) {
    throw sdk::bad_config("the saved schema in ", file.location(), " cannot be used: ", error.what(), "; restore or delete it");
}

void saved_schema::save() {
    std::string state = format_.save_state();
    if (state == state_) return;
    state_ = std::move(state);
    if (!std::exchange(has_warned_, true))
        host_.warn(sdk::join("column types were inferred, and ", file_ ? "a replica" : "a replica or the next run",
                             " may infer others; declare the schema in format_options"));
    try {
        if (file_) file_->save(state_);
    } catch (const std::exception& error) { host_.warn(sdk::join("the next run may infer other column types: ", error.what())); }
}

}  // namespace mqb::http
