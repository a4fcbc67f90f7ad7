#include "host/runtime/required_plugins.hpp"

#include "sdk/dropin/versions.hpp"

#include <mqb/base/hex.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

// One entry of the setting.
class plugin_requirement {
public:
    plugin_requirement(const config::entry& written, const std::string& setting_path, config::findings& found)
        : written_(written), path_(config::joined(setting_path, written.key)), found_(found) {}

    void check(loading::plugin_catalogue& catalogue) {
        const std::size_t earlier_errors = found_.error_count();
        read();
        if (found_.error_count() != earlier_errors) return;
        const core::result<loading::identified_plugin> plugin = catalogue.identify(written_.key, checksum_ != nullptr);
        if (!plugin) return found_.error(written_.at, path_, plugin.error().text);
        const std::string start = (plugin->is_loaded ? "the loaded " : "") + plugin->file.string();
        const std::string remedy = plugin->is_loaded ? "; install the required one, and run `mqbridge reload --plugins` or restart"
                                                     : "; install the required one, or change this value";
        if (version_ != nullptr && !dropin::is_in_range(plugin->version, version_->text).value_or(false))
            found_.error(version_->at, config::joined(path_, "version"),
                         start + " has the version " + plugin->version + ", not " + version_->text + remedy);
        else if (checksum_ != nullptr && !std::ranges::contains(allowed_sums_, plugin->checksum))
            found_.error(checksum_->at, config::joined(path_, "checksum"), start + " has the checksum " + plugin->checksum + remedy);
    }

private:
    void read() {
        const config::node& value = *written_.value;
        if (value.what != config::shape::map || value.entries.empty())
            return found_.error(written_.at, path_, R"(must be a map with version, checksum or both, such as {version: ">=1.2"})");
        for (const config::entry& member : value.entries) {
            const std::string path = config::joined(path_, member.key);
            if (member.key == "version")
                read_version(member, path);
            else if (member.key == "checksum")
                read_checksums(member, path);
            else
                found_.error(member.at, path, "unknown key; expected version or checksum");
        }
    }

    void read_version(const config::entry& member, const std::string& path) {
        version_ = member.value.get();
        if (version_->what != config::shape::scalar || !dropin::is_in_range("0", version_->text).has_value())
            found_.error(member.at, path, R"(must be a version such as "1.2.0", or comparisons such as ">=1.2, <2")");
    }

    void read_checksums(const config::entry& member, const std::string& path) {
        checksum_ = member.value.get();
        const bool is_list = checksum_->what == config::shape::list && !checksum_->items.empty();
        for (const config::node_ptr& item : is_list ? checksum_->items : std::vector{member.value}) {
            const std::string sum = base::from_hex(item->text).value_or("");
            if (sum.size() != 32)
                found_.error(is_list ? item->at : member.at, path,
                             "must be the 64 hexadecimal digits that `mqbridge plugins --all` shows, or a list of such sums");
            allowed_sums_.push_back(base::to_hex(sum));
        }
    }

    const config::entry& written_;
    std::string path_;
    config::findings& found_;
    const config::node* version_ = nullptr;
    const config::node* checksum_ = nullptr;
    std::vector<std::string> allowed_sums_;
};

}  // namespace

bool check_required_plugins(const config::route_set& set, loading::plugin_catalogue& catalogue, config::findings& found) {
    const std::size_t earlier_errors = found.error_count();
    for (const config::route_file& file : set.files) {
        const config::service_setting& setting = file.set.required_plugins;
        if (!setting.value) continue;
        found.in_file(file.name);
        if (setting.value->what != config::shape::map)
            found.error(setting.where.at, setting.where.path, R"(must be a map of plugins, such as {jobs: {version: ">=1.2"}})");
        for (const config::entry& written : setting.value->entries) plugin_requirement{written, setting.where.path, found}.check(catalogue);
    }
    return found.error_count() == earlier_errors;
}

}  // namespace mqb::host
