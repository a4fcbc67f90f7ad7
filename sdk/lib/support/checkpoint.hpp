// The saved position of an input, wherever the option `checkpoint_store` puts it.
#pragma once

#include "checkpoint_file.hpp"
#include "checkpoint_host_store.hpp"
#include "checkpoint_record.hpp"

#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::support {

// The value of `checkpoint_store`: a string that the plugin interprets, or an empty object where the host provides a store.
// Its schema has the keyword x-mqb-checkpoint-store (docs/extend/plugin-abi.md).
using checkpoint_option = std::optional<sdk::json_value>;

inline bool is_host_store(const checkpoint_option& option) noexcept { return option && option->is(sdk::json_kind::object); }

// For an input that takes NAME and /NAME as a table or collection: the path, if the string is that of a file instead.
inline std::optional<std::string> checkpoint_path_unless_name(const std::string& text) {
    const bool is_file = text.starts_with("file:") || text.find('/', 1) != std::string::npos || text.ends_with(".json");
    return is_file ? checkpoint_path(text) : std::nullopt;
}

// The parts of an input's context that its checkpoints need after its constructor has returned.
struct checkpoint_context {
    explicit checkpoint_context(const sdk::context& context)
        : route(context.route()), directory(context.directory()), store(context.store_child("/checkpoint_store")) {}

    // The host's store, or the file that `option` names, or without the option `default_file` in the state directory.
    // Null if the option is another URL, or if it is not set and there is no state directory.
    std::unique_ptr<checkpoint_storage> storage(const checkpoint_option& option, const std::string& key,
                                                std::string_view default_file = "positions.json") const {
        if (store != nullptr) return std::make_unique<checkpoint_host_store>(*store, key);
        if (is_host_store(option)) throw sdk::bad_config("checkpoint_store: the host has provided no store");
        if (!option && directory.empty()) return nullptr;
        const std::optional<std::string> path = option ? checkpoint_path(option->text) : sdk::join(directory, '/', default_file);
        if (!path) return nullptr;
        return std::make_unique<checkpoint_file>(*path, key);
    }

    std::string route, directory;
    mqb_store* store;
};

// Threads: one, which may block. Errors: those of the storage, and sdk::unusable_checkpoint.
class checkpoint {
public:
    // Throws std::runtime_error, with the reason, for a text that is not a position. Performs no I/O.
    using validator = std::function<void(const std::string& position)>;

    checkpoint(const checkpoint_context& context, std::string name, std::unique_ptr<checkpoint_storage> storage, checkpoint_source source,
               validator validate = {})
        : route_(context.route), name_(std::move(name)), storage_(std::move(storage)), source_(std::move(source)),
          validate_(std::move(validate)) {}

    std::optional<std::string> load() const {
        sdk::checkpoint_report report = inspect();
        if (!report.problem.empty()) throw sdk::unusable_checkpoint(route_, report.problem);
        return std::move(report.position);
    }

    // No position removes the checkpoint.
    void save(const std::optional<std::string>& position) const {
        std::optional<std::string> text;
        if (position) text = checkpoint_record{source_, *position}.text();
        try {
            storage_->save(text);
        } catch (const damaged_checkpoint& damage) { throw sdk::unusable_checkpoint(route_, describe_damage(damage)); }
    }

    // Performs a request of `mqbridge checkpoint`, unless it names another checkpoint.
    sdk::checkpoint_report handle(const sdk::checkpoint_request& request) const {
        const bool is_selected = request.name.empty() || request.name == name_;
        if (request.action == sdk::checkpoint_action::show || !is_selected) return inspect();
        std::optional<std::string> position;
        if (request.action == sdk::checkpoint_action::set) position = request.position;
        try {
            if (position) validate(*position);
        } catch (const damaged_checkpoint& error) { throw sdk::rejected("the position is not valid: ", error.what()); }
        storage_->discard_damage();
        save(position);
        return inspect();
    }

private:
    sdk::checkpoint_report inspect() const {
        sdk::checkpoint_report report{name_, storage_->location()};
        try {
            const std::optional<std::string> text = storage_->load();
            if (!text) return report;
            const checkpoint_record record = checkpoint_record::parse(*text);
            if (record.position.empty()) return report;
            report.position = record.position;
            report.source = record.source.text();
            if (record.source.matches(source_))
                validate(record.position);
            else
                report.problem = sdk::join(subject(), " belongs to another source: it was saved for ", report.source,
                                           ", but the input reads ", source_.text());
        } catch (const damaged_checkpoint& damage) { report.problem = describe_damage(damage); }
        return report;
    }

    void validate(const std::string& position) const {
        try {
            if (validate_) validate_(position);
        } catch (const std::runtime_error& error) { throw damaged_checkpoint(error.what()); }
    }

    std::string subject() const { return sdk::join("the checkpoint \"", name_, "\" in ", storage_->location()); }
    std::string describe_damage(const damaged_checkpoint& damage) const { return sdk::join(subject(), " is damaged: ", damage.what()); }

    std::string route_, name_;
    std::unique_ptr<checkpoint_storage> storage_;
    checkpoint_source source_;
    validator validate_;
};

}  // namespace mqb::support
