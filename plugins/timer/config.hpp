// The options of the timer input.
#pragma once

#include "support/checkpoint.hpp"
#include "timing/schedule.hpp"

namespace mqb::timer {

using timing::due_tick;
using timing::instant;
using timing::instant_text;
using timing::parse_instant;
using timing::schedule;

enum class missed_ticks { latest, all };

struct config {
    std::optional<std::int64_t> interval_ms;
    std::optional<sdk::json_value> expression;
    std::optional<std::string> zone;
    sdk::name_field body;
    std::optional<std::uint64_t> count;
    missed_ticks missed = missed_ticks::latest;
    std::optional<std::string> group;
    support::checkpoint_option checkpoint_store;
    std::optional<bool> resume;  // only the rules of the surface read it

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("interval", &config::interval_ms)
                .alias("every")
                .duration()
                .at_least(1)
                .at_most(366 * 86'400'000.0)
                .doc("The time between ticks. The first tick is at the start of the route. Set this or `cron`."),
            option("cron", &config::expression)
                .schema(R"("type":"string","x-mqb-clock-driven":true)")
                .doc("The times of the ticks as a cron expression, such as `0 6 * * MON-FRI`. Set this or `interval`."),
            option("timezone", &config::zone).not_empty().doc("The time zone of `cron`, such as `Europe/Berlin`. The default is UTC."),
            option("body", &config::body)
                .by_default("{}")
                .doc("The payload of each message, as a template that can read the tick's id and metadata."),
            option("count", &config::count)
                .at_least(1)
                .doc("Ends the input after this many messages, counted from each start of the route."),
            option("missed", &config::missed)
                .by_default("latest")
                .value("latest", missed_ticks::latest)
                .value("all", missed_ticks::all)
                .warns(R"([{"is":"latest","limit":true,"text":"ticks are skipped when the route falls behind"},)"
                       R"({"without":["group"],"limit":true,"text":"without group, a restart loses unsettled and missed ticks"}])")
                .doc("What happens when the route falls behind. `latest` waits until the previous message is settled, and then sends "
                     "only the latest tick that is due. `all` sends every tick and does not wait."),
            option("group", &config::group)
                .not_empty()
                .warns(
                    R"([{"without":["checkpoint_store"],"local_state":"state_directory","text":"the last tick is saved in the state directory"}])")
                .doc("Saves the time of the last settled tick under this name, so that the schedule continues from there after a restart."),
            option("checkpoint_store", &config::checkpoint_store)
                .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                .not_empty()
                .warns(R"([{"prefix":"file:","local_state":"file","text":"the last tick is saved in a file"}])")
                .doc("Where `group` saves the last tick: `file:///PATH` or a store. The default is the state directory."),
            option("resume", &config::resume)
                .doc("Saves the time of the last tick under the route's name, so that the schedule continues after a restart. It is off by "
                     "default."));
    }

    void check(std::uint32_t /*side*/) const {
        if (!interval_ms && !expression) throw sdk::bad_config("set interval or cron");
        if (checkpoint_store && !group) throw sdk::bad_config("checkpoint_store: requires group");
        (void)make_schedule();
    }

    schedule make_schedule() const {
        return timing::schedule_of(interval_ms, expression ? std::optional(expression->text) : std::nullopt, zone).value();
    }
};

}  // namespace mqb::timer
