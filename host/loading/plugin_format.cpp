#include "host/loading/plugin_format.hpp"

#include "host/loading/abi_text.hpp"
#include "host/loading/disposable_thread.hpp"
#include "host/loading/enter.hpp"
#include "host/loading/null_fill.hpp"
#include "host/loading/rehearsal.hpp"
#include "host/loading/schema_fault.hpp"

namespace mqb::loading {

namespace {

std::string fault_in_format(const mqb_format& table, const std::string& plugin) {
    for (const mqb_text text : {table.name, table.extensions, table.media_type, table.schema})
        if (text.data == nullptr && text.size != 0) return "has a null string";
    if (view(table.name) != plugin) return "must have the name of its plugin, \"" + plugin + '"';
    if (!table.create || !table.free) return "lacks create or free";
    if (!table.open && !table.begin) return "can neither read nor write";
    if (table.open && !(table.read && table.free_reader)) return "lacks read or free_reader";
    if (table.begin && !(table.append && table.buffered && table.finish && table.free_writer))
        return "lacks append, buffered, finish or free_writer";
    const std::string fault = fault_in_schema(view(table.schema));
    return fault.empty() ? fault : "has a schema " + fault;
}

// Shared with a thread that may never return.
struct format_trial {
    mqb_format table{};
    std::string options;
    std::string compression;
    std::uint32_t side = 0;
    mqb_status status = MQB_REJECTED;
    std::string reason = {};

    mqb_status create_and_free() {
        const mqb_format_settings settings{sizeof settings, side, text_of(options), text_of(compression), {}};
        const auto explain = [](void* self, mqb_text text) { *static_cast<std::string*>(self) = readable(view(text)); };
        void* instance = nullptr;
        const mqb_status result = table.create(&settings, {&reason, explain}, &instance);
        if (result == MQB_OK) table.free(instance);
        return result;
    }

    void run(const call_site& site) {
        const auto on_exception = [&](const call_site&, std::string_view text) { reason = site.text() + " threw: " + readable(text); };
        status = enter(
            site, MQB_REJECTED, [this] { return create_and_free(); }, on_exception);
    }
};

}  // namespace

core::result<void> plugin_format::check(const std::string& options, const std::string& compression, std::uint32_t side) const {
    constexpr std::chrono::seconds limit{30};
    const call_site& site = from->place()[entry_point::create];
    const auto trial = std::make_shared<format_trial>(format_trial{table, options, compression, side});
    const auto question = [trial, &site] { trial->run(site); };
    if (const core::result<void> rehearsed = rehearse(site, question, limit); !rehearsed) return rehearsed.error();
    const work_end end = run_with_limit(question, limit);
    if (end != work_end::in_time) return core::failure{core::status::rejected, site.text() + " " + to_text(end, limit)};
    if (trial->status == MQB_OK) return {};
    if (trial->reason.empty()) trial->reason = site.text() + " failed without a reason";
    return core::failure{trial->status == MQB_BAD_CONFIG ? core::status::bad_config : core::status::rejected, trial->reason};
}

core::result<std::shared_ptr<plugin_format>> format_in(const std::shared_ptr<const library>& plugin) {
    const auto* raw = static_cast<const mqb_format*>(plugin->table(MQB_FORMAT_ID));
    if (!raw) return std::shared_ptr<plugin_format>{};
    const mqb_format table = null_filled(raw);
    if (const std::string fault = fault_in_format(table, plugin->name()); !fault.empty())
        return core::failure{core::status::bad_config, plugin->file().string() + ": its format " + fault};
    offer what{offer_kind::format, plugin->name(), 0, readable(view(table.extensions))};
    if (table.open) what.sides |= MQB_SIDE_CONSUMER;
    if (table.begin) what.sides |= MQB_SIDE_PUBLISHER;
    return std::make_shared<plugin_format>(plugin_format{plugin, table, std::move(what)});
}

}  // namespace mqb::loading
