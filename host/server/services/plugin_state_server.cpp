#include "host/server/services/plugin_state_server.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/table_users.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <exception>

namespace mqb::host {

namespace {

static_assert(static_cast<int>(state::server_verb::scan) == MQB_SCAN && static_cast<int>(state::server_verb::add) == MQB_STATE_ADD &&
              static_cast<int>(state::server_verb::check) == MQB_STATE_CHECK &&
              static_cast<int>(state::server_verb::clear) == MQB_STATE_CLEAR);

std::string state_option_in(const std::string& options_json, const char* name) {
    const boost::json::value options = boost::json::parse(options_json);
    const boost::json::value* const option = options.as_object().if_contains(name);
    if (option == nullptr || !option->is_string()) return {};
    return {option->get_string().data(), option->get_string().size()};
}

class plugin_state_server final : public state::state_server {
public:
    explicit plugin_state_server(std::unique_ptr<state_service> created) : service_(std::move(created)) {}

    [[nodiscard]] const std::string& options_json() const noexcept { return service_->options_json; }
    [[nodiscard]] std::string deployment() const override { return state_option_in(options_json(), "deployment"); }

    // Of a list of URLs it names the first. An @ in the query may end a password that has an unescaped question mark.
    [[nodiscard]] std::string address() const override {
        const std::string url = state_option_in(options_json(), "url");
        const base::url_parts parts = base::split_url(url);
        if (parts.path.empty() && parts.query.find('@') != std::string_view::npos) return fmt::format("{}://***", parts.scheme);
        const std::string_view path = parts.path.starts_with("//") ? "" : parts.path.substr(0, parts.path.find(','));
        return fmt::format("{}://{}{}", parts.scheme, parts.host, path);
    }

    core::result<std::vector<state::server_table>> tables(std::string_view prefix) override {
        std::vector<state::server_table> found;
        const auto take = [](void* self, mqb_text name, std::uint64_t entries, std::uint64_t bytes) noexcept {
            static_cast<std::vector<state::server_table>*>(self)->push_back({std::string{loading::view(name)}, entries, bytes});
        };
        std::string why;
        if (service_->table->tables(service_->instance, borrowed_text(prefix), {&found, take}, sink_into(why)) != MQB_OK)
            return outage(why);
        return found;
    }

    core::result<void> snapshot(std::string_view prefix, const entry_visitor& visit) override {
        snapshot_reader reader{visit};
        std::string why;
        const mqb_status answer =
            service_->table->snapshot(service_->instance, borrowed_text(prefix), {&reader, &visit_entry}, sink_into(why));
        if (reader.thrown) std::rethrow_exception(reader.thrown);
        if (answer != MQB_OK) return outage(why);
        return {};
    }

protected:
    core::result<state::server_reply> execute(const std::vector<state::server_operation>& operations) override {
        std::vector<mqb_state_operation> sent;
        sent.reserve(operations.size());
        for (const state::server_operation& operation : operations) sent.push_back(borrowed_operation(operation));
        state::server_reply reply;
        reply.outcomes.resize(sent.size());
        std::int32_t is_committed = 0;
        std::string why;
        const mqb_status answer = service_->table->transact(service_->instance, sent.data(), sent.size(), {&reply, &collect_entry},
                                                            &is_committed, sink_into(why));
        if (answer != MQB_OK) return outage(why);
        reply.is_committed = is_committed != 0;
        for (std::size_t i = 0; i < sent.size(); ++i) {
            reply.outcomes[i].result = static_cast<core::store_result>(sent[i].result);
            reply.outcomes[i].version = sent[i].version_now;
            reply.outcomes[i].sum = sent[i].sum;
        }
        return reply;
    }

private:
    struct snapshot_reader {
        const entry_visitor& visit;
        std::exception_ptr thrown = {};  // must not cross the plugin
    };

    static mqb_state_operation borrowed_operation(const state::server_operation& from) {
        mqb_state_operation operation{};
        operation.verb = static_cast<std::int32_t>(from.verb);
        operation.condition = static_cast<std::int32_t>(from.condition);
        operation.table = borrowed_text(from.table);
        operation.key = borrowed_text(from.key);
        operation.value = borrowed_text(from.value);
        operation.version = from.version;
        operation.expiry_ns = from.expiry_ns;
        operation.amount = from.amount;
        operation.limit = from.limit;
        if (from.is_optional) operation.flags = MQB_STATE_OPTIONAL;
        return operation;
    }

    static state::server_entry copied_entry(const mqb_state_entry& entry) {
        return {std::string{loading::view(entry.key)}, std::string{loading::view(entry.value)}, entry.version, entry.expires_in_ns};
    }

    static std::int32_t collect_entry(void* self, std::size_t index, const mqb_state_entry* entry) noexcept {
        std::vector<state::server_outcome>& outcomes = static_cast<state::server_reply*>(self)->outcomes;
        if (index < outcomes.size()) outcomes[index].entries.push_back(copied_entry(*entry));
        return 1;
    }

    static std::int32_t visit_entry(void* self, std::size_t /*index*/, const mqb_state_entry* entry) noexcept {
        auto& reader = *static_cast<snapshot_reader*>(self);
        try {
            return reader.visit(loading::view(entry->table), copied_entry(*entry)) ? 1 : 0;
        } catch (...) {
            reader.thrown = std::current_exception();
            return 0;
        }
    }

    // A refused login or a missing privilege counts too: an operator can repair either while the routes wait.
    [[nodiscard]] core::failure outage(const std::string& why) const {
        return {core::status::disconnected, fmt::format("the state server {} is unavailable: {}", address(), why)};
    }

    const std::unique_ptr<state_service> service_;
};

}  // namespace

core::result<std::unique_ptr<state_service>> find_state_service(std::string_view url, loading::plugin_catalogue& plugins) {
    const base::url_parts parts = base::split_url(url);
    if (!parts.has_scheme)
        return core::failure{core::status::bad_config,
                             "needs the url of a server, as SCHEME://HOST/DATABASE; for a local directory, use state_dir instead"};
    const std::string refusal = fmt::format("no plugin offers a state server for {}://; see docs/operate/state.md", parts.scheme);
    const auto store = plugins.find_store(parts.scheme);
    if (!store) return core::failure{core::status::bad_config, fmt::format("{} ({})", refusal, store.error().text)};
    const std::string id = MQB_STATE_SERVER_ID_PREFIX + std::string{parts.scheme};
    const auto* const table = static_cast<const mqb_state_server*>((*store)->from().table(id));
    const bool has_slots = table != nullptr && MQB_HAS(mqb_state_server, table, snapshot);
    const bool is_usable = has_slots && table->create && table->free && table->transact && table->tables && table->snapshot;
    if (!is_usable) return core::failure{core::status::bad_config, refusal};
    auto service = std::make_unique<state_service>();
    service->table = table;
    service->table_use = loading::note_table_use(loading::host_as_table_user, (*store)->from().name());
    return service;
}

std::shared_ptr<state::state_server> state_client_of(std::unique_ptr<state_service> created) {
    return std::make_shared<plugin_state_server>(std::move(created));
}

std::string state_config_of(const state::state_server& client) { return dynamic_cast<const plugin_state_server&>(client).options_json(); }

core::result<std::shared_ptr<state::state_server>> reopen_state_server(const std::string& options_json,
                                                                       loading::plugin_catalogue& plugins) {
    auto service = find_state_service(state_option_in(options_json, "url"), plugins);
    if (!service) return service.error();
    std::unique_ptr<state_service> made = std::move(*service);
    made->options_json = options_json;
    std::string why;
    if (made->table->create(borrowed_text(options_json), sink_into(why), &made->instance) != MQB_OK)
        return core::failure{core::status::bad_config, why};
    return state_client_of(std::move(made));
}

}  // namespace mqb::host
