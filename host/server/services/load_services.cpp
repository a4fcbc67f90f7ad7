#include "host/server/services/load_services.hpp"

#include "host/config/surface/option_forms.hpp"
#include "host/loading/table_users.hpp"
#include "host/server/services/plugin_state_server.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <charconv>

namespace mqb::host {

namespace {

using config::service_setting;

// The sizes of the tables when they were introduced. A later field must be checked with MQB_HAS.
bool is_usable(const mqb_admin& table) { return MQB_HAS(mqb_admin, &table, listen) && table.create && table.free && table.listen; }
bool is_usable(const mqb_coordinator& table) {
    return MQB_HAS(mqb_coordinator, &table, release) && table.create && table.free && table.hold && table.release;
}

// A service follows the files of these secrets by itself, so a new value is no change for a reload.
std::string without_reread_secrets(const std::string& options_json, const config::schema& schema) {
    boost::system::error_code malformed;
    boost::json::value options = boost::json::parse(options_json, malformed);
    if (malformed) return options_json;
    const boost::json::object files = options.at("x-mqb-secret-files").as_object();
    for (const config::property& option : schema.properties)
        if (option.what.is_secret && files.contains('/' + option.name)) options.at(option.name) = nullptr;
    return boost::json::serialize(options);
}

class service_loader {
public:
    service_loader(loading::plugin_catalogue& plugins, config::findings& found, std::vector<std::string>& secrets)
        : plugins_(plugins), found_(found), checks_(found, secrets) {}

    std::shared_ptr<admin_service> load_admin(const service_setting& admin, const service_setting& address) {
        config::node options = admin.value ? *admin.value : config::node{};
        options.what = config::shape::map;
        if (address.value) {
            std::erase_if(options.entries, [](const config::entry& one) { return one.key == "metrics_addr"; });
            options.entries.push_back({"metrics_addr", address.where.at, address.value});
        }
        const config::place& where = admin.value ? admin.where : address.where;
        const config::entry* const given = options.find("metrics_addr");
        const bool listens = given != nullptr && !given->value->text.empty();
        if (!listens && !admin.value) return nullptr;
        auto made = std::make_shared<admin_service>();
        if (!create(*made, "admin", {MQB_ADMIN_ID, "service"}, options, where)) return nullptr;
        if (listens) return made;
        found_.warning(where.at, where.path, "has no effect without metrics_addr or the option --metrics-addr");
        return nullptr;
    }

    std::shared_ptr<coordinator> load_coordinator(const service_setting& given, bool has_shared_state) {
        static const auto flag_schema = config::read_schema(R"({"type":"boolean"})").value();
        static const auto seconds_schema = config::read_schema(R"({"type":"integer","minimum":2,"maximum":3600})").value();
        auto made = std::make_shared<coordinator>();
        bool balances = has_shared_state;
        std::vector<const config::entry*> types;
        for (const config::entry& one : given.value->entries) {
            if (one.key == "lease_seconds") {
                const std::string text = checks_.check(*one.value, *seconds_schema, {one.at, config::joined(given.where.path, one.key)});
                (void)checks_.take_secret_files();
                std::from_chars(text.data(), text.data() + text.size(), made->lease_seconds);
            } else if (one.key == "balance" && one.value->what == config::shape::scalar) {
                balances = checks_.check(*one.value, *flag_schema, {one.at, config::joined(given.where.path, one.key)}) == "true";
                (void)checks_.take_secret_files();
            } else {
                types.push_back(&one);
            }
        }
        if (types.size() != 1) {
            found_.error(types.empty() ? given.where.at : types[1]->at, given.where.path,
                         "expected the name of one coordinator with its options, and optionally lease_seconds and balance",
                         config::finding_code::wrong_shape);
            return nullptr;
        }
        const config::entry& type = *types.front();
        if (!create(*made, type.key, {MQB_COORDINATOR_ID, "coordinator"}, *type.value,
                    {type.at, config::joined(given.where.path, type.key)}))
            return nullptr;
        made->type = type.key;
        made->settings += std::to_string(made->lease_seconds);
        if (balances) add_roster(*made, given.where);
        return made;
    }

    void load_state(const service_setting& given, services& into) {
        const config::entry* const url = given.value->find("url");
        auto service = find_state_service(url != nullptr ? url->value->text : "", plugins_);
        if (!service) return found_.error(url != nullptr ? url->at : given.where.at, given.where.path, service.error().text);
        std::unique_ptr<state_service> made = std::move(*service);
        if (!configure(*made, "", *given.value, given.where)) return;
        into.server_settings = made->settings;
        into.server = state_client_of(std::move(made));
    }

private:
    struct table_kind {
        std::string_view id, noun;
    };

    void add_roster(coordinator& into, const config::place& where) {
        const auto* const roster = static_cast<const mqb_roster*>(loading::table_of_open_library(into.type, MQB_ROSTER_ID));
        if (roster != nullptr && MQB_HAS(mqb_roster, roster, leave) && roster->exchange && roster->leave) {
            into.roster = roster;
            into.settings += " balanced";
        } else {
            found_.warning(where.at, where.path,
                           fmt::format("the plugin \"{}\" cannot balance routes; update it, or set balance: false", into.type));
        }
    }

    template <class Table>
    bool create(service<Table>& into, const std::string& plugin, table_kind kind, const config::node& options, const config::place& where) {
        const auto fail = [&](std::string text) {
            found_.error(where.at, where.path, std::move(text));
            return false;
        };
        if (std::string why = plugins_.open_by_name(plugin); !why.empty()) return fail(std::move(why));
        into.table = static_cast<const Table*>(loading::table_of_open_library(plugin, kind.id));
        if (into.table == nullptr || !is_usable(*into.table))
            return fail(fmt::format("no plugin offers the {} \"{}\"; `mqbridge plugins` lists the installed plugins", kind.noun, plugin));
        into.table_use = loading::note_table_use(loading::host_as_table_user, plugin);
        return configure(into, plugin, options, where);
    }

    template <class Table>
    bool configure(service<Table>& into, const std::string& plugin, const config::node& options, const config::place& where) {
        const auto fail = [&](std::string text) {
            found_.error(where.at, where.path, std::move(text));
            return false;
        };
        const auto schema = config::read_schema({into.table->schema.data, into.table->schema.size});
        if (!schema) return fail(schema.error().text);
        const std::size_t errors = found_.error_count();
        const config::node_ptr own = config::normalised_options(std::make_shared<config::node>(options), **schema, where, found_, {plugin});
        std::string json = options.what == config::shape::null ? checks_.defaults(**schema, where) : checks_.check(*own, **schema, where);
        const std::string secret_files = checks_.take_secret_files();
        if (found_.error_count() != errors) return false;
        const bool rereads_secrets = (*schema)->rereads_secrets && !secret_files.empty();
        if (rereads_secrets) json.insert(1, R"("x-mqb-secret-files":{)" + secret_files + "},");
        into.settings = plugin + (rereads_secrets ? without_reread_secrets(json, **schema) : json);
        into.options_json = json;
        std::string why;
        if (into.table->create(borrowed_text(json), sink_into(why), &into.instance) == MQB_OK) return true;
        return fail(why.substr(why.starts_with(where.path + ": ") ? where.path.size() + 2 : 0));
    }

    loading::plugin_catalogue& plugins_;
    config::findings& found_;
    config::validation checks_;
};

service_setting address_from_option(const std::string& text, config::findings& found) {
    config::node value;
    value.what = config::shape::scalar;
    value.at.source = found.source("--metrics-addr");
    value.text = text;
    value.is_quoted = true;
    return {std::make_shared<const config::node>(value), {value.at, ""}};
}

}  // namespace

std::shared_ptr<state::state_server> load_state_server(const config::service_setting& given, loading::plugin_catalogue& plugins,
                                                       config::findings& found, std::vector<std::string>& secrets) {
    services loaded;
    service_loader{plugins, found, secrets}.load_state(given, loaded);
    return loaded.server;
}

services load_services(const config::route_set& set, const std::string& metrics_addr, loading::plugin_catalogue& plugins,
                       config::findings& found, std::vector<std::string>& secrets) {
    const config::settings all = set.all_settings();
    service_loader loader{plugins, found, secrets};
    services out;
    out.admin = loader.load_admin(all.admin, metrics_addr.empty() ? all.metrics_addr : address_from_option(metrics_addr, found));
    if (all.coordinator.value) out.leases = loader.load_coordinator(all.coordinator, all.state.value != nullptr);
    if (all.state.value) loader.load_state(all.state, out);
    bool has_exclusive_route = false;
    for (const config::route_file& file : set.files) {
        for (const config::route_shape& route : file.routes) {
            const auto& exclusive = route.options.exclusive;
            has_exclusive_route |= exclusive.has_value();
            if (exclusive && route.options.enabled && !all.coordinator.value)
                found.error(exclusive->at, exclusive->path,
                            "needs the top-level key coordinator, which names the service that grants leases");
        }
    }
    if (out.leases && !has_exclusive_route)
        found.warning(all.coordinator.where.at, all.coordinator.where.path, "has no effect, because no route has exclusive: true");
    return out;
}

}  // namespace mqb::host
