#include "exposition.hpp"

#include <mqb/sdk/text.hpp>

#include <array>
#include <charconv>
#include <map>
#include <utility>
#include <vector>

namespace mqb::admin {

namespace {

using boost::json::value;

std::string label(std::string_view name, std::string_view text) {
    std::string out = sdk::join(name, "=\"");
    for (const char c : text) {
        if (c == '\\' || c == '"' || c == '\n') out += '\\';
        out += c == '\n' ? 'n' : c;
    }
    return out + '"';
}

std::string number_text(const value& number) {
    if (number.is_bool()) return number.get_bool() ? "1" : "0";
    if (!number.is_double()) return std::to_string(number.to_number<std::uint64_t>());
    std::array<char, 400> text;  // enough for any double
    return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number.get_double(), std::chars_format::fixed).ptr};
}

// An older host lacks some lists.
const boost::json::array& items_of(const value& owner, std::string_view key) {
    static const boost::json::array none;
    const value* const list = owner.as_object().if_contains(key);
    return list != nullptr ? list->as_array() : none;
}

std::vector<std::string> bucket_labels(const value& bounds) {
    std::vector<std::string> labels;
    for (const value& bound : bounds.as_array()) labels.push_back(label("le", number_text(bound)));
    labels.push_back(label("le", "+Inf"));
    return labels;
}

class exposition {
public:
    explicit exposition(const value& details) : host_(details.at("host")), step_metrics_(items_of(details, "step_metrics")) {
        for (const auto& route : details.at("routes").as_object())
            if (route.value().as_object().contains("details")) routes_.push_back({label("route", route.key()), &route.value()});
    }

    std::string write() {
        write_host();
        write_states();
        write_health();
        write_stalls();
        write_ledger();
        each_route("lag_messages", "gauge", "Messages that wait at the source, if it reports them.", "/lag/messages");
        each_route("lag_bytes", "gauge", "Bytes that wait at the source, if it reports them.", "/lag/bytes");
        each_route("retries_total", "counter", "Messages that were sent again after a retryable failure.", "/details/retries");
        each_route("reconnects_total", "counter", "Times that the route recovered from a lost connection.", "/details/reconnects");
        each_route("dead_letters", "gauge", "Records in the dead-letter store.", "/details/dead_letters/count");
        each_route("dead_letter_bytes", "gauge", "Size of the records in the dead-letter store.", "/details/dead_letters/bytes");
        each_route("dead_letter_limit_bytes", "gauge", "Size of stored dead letters at which the route pauses.",
                   "/details/dead_letters/max_bytes");
        each_route("dead_letters_expired_total", "counter", "Dead letters that this host deleted because of their age.",
                   "/details/expired_dead_letters");
        family("orphaned_dead_letters", "gauge", "Records in the dead-letter store whose route this host does not have.");
        for (const value& orphan : items_of(host_.at("details"), "orphaned_dead_letters"))
            sample({label("route", orphan.at("route").as_string())}, orphan.at("count"));
        write_waiting();
        write_points();
        write_events();
        write_tables();
        write_histogram("message_latency_seconds", "Time from the receipt of a message to its outcome at the output.", "latency");
        write_histogram("send_duration_seconds", "Time that the output took for one batch.", "send_duration");
        write_step_metrics();
        return std::move(text_);
    }

private:
    struct route_entry {
        std::string label;
        const value* status;
    };

    void family(std::string_view name, std::string_view type, std::string_view help) {
        begin_family(sdk::join("mqbridge_", name), type, help);
    }

    void begin_family(std::string_view full_name, std::string_view type, std::string_view help) {
        name_ = full_name;
        text_ += sdk::join("# HELP ", name_, ' ');
        for (const char character : help) text_.append(character == '\\' ? 2 : 1, character);
        text_ += sdk::join("\n# TYPE ", name_, ' ', type, '\n');
    }

    void sample(std::initializer_list<std::string_view> labels, const value& number, std::string_view suffix = {}) {
        text_.append(name_).append(suffix);
        char separator = '{';
        for (const std::string_view one : labels) text_.append(1, std::exchange(separator, ',')).append(one);
        text_.append(labels.size() == 0 ? " " : "} ").append(number_text(number)).push_back('\n');
    }

    void each_route(std::string_view name, std::string_view type, std::string_view help, std::string_view pointer) {
        family(name, type, help);
        for (const route_entry& route : routes_) {
            boost::system::error_code missing;
            if (const value* const found = route.status->find_pointer(pointer, missing)) sample({route.label}, *found);
        }
    }

    void write_host() {
        const value& details = host_.at("details");
        family("build_info", "gauge", "Always 1; the label is the version of the host.");
        sample({label("version", host_.at("version").as_string())}, 1);
        family("plugin_info", "gauge", "Always 1; the labels are the name and the version of a loaded plugin.");
        if (const value* const versions = details.as_object().if_contains("plugin_versions"))
            for (const auto& plugin : versions->as_object())
                sample({label("plugin", plugin.key()), label("version", plugin.value().as_string())}, 1);
        family("start_time_seconds", "gauge", "Unix time at which the host started.");
        sample({}, details.at("start_seconds"));
        family("reloads_total", "counter", "Reloads by their result.");
        for (const auto& result : details.at("reloads").as_object()) sample({label("result", result.key())}, result.value());
        family("last_reload_successful", "gauge", "0 if the last reload was refused or rolled back.");
        sample({}, details.at("last_reload_applied"));
        family("resident_memory_bytes", "gauge", "Resident memory of the host and its isolated routes.");
        if (const value* const bytes = details.as_object().if_contains("resident_bytes")) sample({}, *bytes);
        family("memory_limit_bytes", "gauge", "The target for resident memory, if there is one.");
        if (const value* const bytes = details.as_object().if_contains("memory_limit")) sample({}, *bytes);
    }

    void write_states() {
        family("route_info", "gauge", "Always 1; the labels describe the route.");
        for (const route_entry& route : routes_) {
            const value& details = route.status->at("details");
            sample({route.label, label("input", details.at("input").as_string()), label("output", details.at("output").as_string()),
                    label("exclusive", details.at("exclusive").as_bool() ? "true" : "false")},
                   1);
        }
        family("route_state", "gauge", "1 for the current state of the route, 0 for the others.");
        for (const char* state : {"starting", "running", "draining", "reconnecting", "paused", "standby", "completed", "stopped", "failed"})
            for (const route_entry& route : routes_) sample({route.label, label("state", state)}, route.status->at("state") == state);
    }

    void write_health() {
        family("route_health", "gauge", "1 for the current health of the route, 0 for the others.");
        for (const value& name : items_of(host_.at("details"), "health_values"))
            for (const route_entry& route : routes_)
                sample({route.label, label("health", name.as_string())}, route.status->at("health").at("value") == name);
        each_route("route_needs_attention", "gauge", "1 if the health of the route needs attention.", "/health/needs_attention");
    }

    void write_stalls() {
        family("route_stalled_seconds", "gauge", "How long the route has been stalled; absent unless it is.");
        for (const route_entry& route : routes_) {
            const value* const stall = route.status->as_object().if_contains("stall");
            if (stall != nullptr && stall->is_object())
                sample({route.label, label("waits_for", stall->at("waits_for").as_string())}, stall->at("seconds"));
        }
    }

    void write_ledger() {
        each_route("messages_received_total", "counter", "Messages read from the source.", "/received");
        family("messages_settled_total", "counter", "Messages by their outcome.");
        for (const char* outcome :
             {"delivered", "replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "returned"})
            for (const route_entry& route : routes_) sample({route.label, label("outcome", outcome)}, route.status->at(outcome));
        for (const route_entry& route : routes_) {
            const boost::json::object& status = route.status->as_object();
            if (status.contains("postponed") || status.contains("waiting"))
                sample({route.label, label("outcome", "postponed")}, status.contains("postponed") ? status.at("postponed") : value(0));
        }
        each_route("in_flight_messages", "gauge", "Messages that have been received but not settled.", "/in_flight");
        each_route("in_flight_bytes", "gauge", "Size of the messages that the route holds in memory.", "/in_flight_bytes");
        each_route("in_flight_limit_bytes", "gauge", "Size of the messages in flight at which the route stops reading.",
                   "/details/in_flight_limit_bytes");
    }

    void write_waiting() {
        family("waiting_messages", "gauge",
               "Messages that wait in the store or in memory: for the end of their backoff, or behind their key.");
        for (const route_entry& route : routes_) {
            const value* const waiting = route.status->as_object().if_contains("waiting");
            if (waiting == nullptr) continue;
            const auto count = waiting->at("count").to_number<std::uint64_t>();
            const auto behind = waiting->at("behind").to_number<std::uint64_t>();
            sample({route.label, label("waits_for", "backoff")}, count - behind);
            sample({route.label, label("waits_for", "key")}, behind);
        }
        each_route("waiting_in_memory_messages", "gauge", "Waiting messages that are in memory, and not acknowledged at their source.",
                   "/waiting/in_memory");
        each_route("waiting_bytes", "gauge", "Size of the messages that wait in the store.", "/waiting/bytes");
        each_route("next_attempt_time_seconds", "gauge", "Unix time at which the first waiting message is due; absent if none waits.",
                   "/details/next_attempt_seconds");
        family("orphaned_waiting_messages", "gauge", "Waiting messages whose route this host does not have.");
        for (const value& orphan : items_of(host_.at("details"), "orphaned_waiting"))
            sample({label("route", orphan.at("route").as_string())}, orphan.at("count"));
    }

    void write_points() {
        std::map<std::string, std::vector<const value*>> by_labels;  // paths can be equal once their secrets are masked
        for (const route_entry& route : routes_) {
            for (const value& point : items_of(*route.status, "points")) {
                std::string labels = sdk::join(route.label, ',', label("step", point.at("path").as_string()));
                for (const char* key : {"name", "type"}) labels += sdk::join(',', label(key, point.at(key).as_string()));
                by_labels[std::move(labels)].push_back(&point);
            }
        }
        const auto write_count = [&](std::string_view key, std::string_view help) {
            family(sdk::join("step_", key, "_total"), "counter", help);
            for (const auto& [labels, points] : by_labels) {
                std::uint64_t count = 0;
                for (const value* point : points) count += point->at(key).to_number<std::uint64_t>();
                sample({labels}, count);
            }
        };
        write_count("received", "Messages that reached an input, a step, a branch or an output.");
        write_count("passed", "Messages that it passed on or delivered, including skipped ones.");
        write_count("skipped", "Messages that did not meet its condition.");
        write_count("dropped", "Messages that it filtered or discarded.");
        write_count("failed", "Attempts that failed there.");
    }

    void write_step_metric_count(std::string_view key, std::string_view help) {
        family(sdk::join("metric_", key, "_total"), "counter", help);
        for (const value& metric : step_metrics_)
            sample({label("route", metric.at("route").as_string()), label("metric", metric.at("name").as_string())}, metric.at(key));
    }

    void write_series_of(const value& metric) {
        const std::vector<std::string> bounds = bucket_labels(metric.at("bounds"));
        for (const value& series : metric.at("series").as_array()) {
            std::string labels = label("route", metric.at("route").as_string());
            for (const auto& own : series.at("labels").as_object()) labels += sdk::join(',', label(own.key(), own.value().as_string()));
            if (metric.at("type") == "histogram")
                histogram_samples(labels, bounds, series.at("buckets"), series.at("value"));
            else
                sample({labels}, series.at("value"));
        }
    }

    // Routes can share a metric, whose samples must stand together.
    void write_step_metrics() {
        write_step_metric_count("overflows", "Updates of a metric step whose label values exceeded max_series.");
        write_step_metric_count("errors", "Messages for which a metric step had no usable value.");
        std::map<std::string_view, std::vector<const value*>> by_name;
        for (const value& metric : step_metrics_) by_name[metric.at("name").as_string()].push_back(&metric);
        for (const auto& [name, metrics] : by_name) {
            std::string_view help = "Recorded by a metric step.";
            for (const value* metric : metrics)
                if (!metric->at("help").as_string().empty()) help = metric->at("help").as_string();
            begin_family(name, metrics.front()->at("type").as_string(), help);
            for (const value* metric : metrics) write_series_of(*metric);
        }
    }

    void write_events() {
        family("events_total", "counter", "Named counters of endpoints and middlewares.");
        for (const route_entry& route : routes_)
            if (const value* const counts = route.status->as_object().if_contains("counts"))
                for (const auto& count : counts->as_object()) sample({route.label, label("event", count.key())}, count.value());
    }

    void each_table(const auto& write_samples) {
        for (const route_entry& route : routes_) {
            const value* const tables = route.status->as_object().if_contains("tables");
            if (tables == nullptr) continue;
            for (const value& table : tables->as_array()) {
                const std::string schema = label("schema", table.at("schema").as_string());
                write_samples(sdk::join(route.label, ',', schema, ',', label("table", table.at("table").as_string())), table.as_object());
            }
        }
    }

    void write_table_rows(std::string_view key, std::string_view help) {
        family(sdk::join("table_", key), "gauge", help);
        each_table([&](const std::string& labels, const boost::json::object& table) {
            if (const value* const rows = table.if_contains(key)) sample({labels}, *rows);
        });
    }

    void write_tables() {
        family("table_state", "gauge", "1 for the current state of a mirrored table, 0 for the others.");
        each_table([&](const std::string& labels, const boost::json::object& table) {
            for (const char* state : {"copying", "in_step", "in_doubt", "set_aside"})
                sample({labels, label("state", state)}, table.at("state") == state);
        });
        write_table_rows("rows_read", "Rows that the current copy, comparison or repair of a table has read.");
        write_table_rows("rows_expected", "The source's estimate of the rows in a table that is being read.");
    }

    void write_histogram(std::string_view name, std::string_view help, std::string_view key) {
        family(name, "histogram", help);
        const std::vector<std::string> bounds = bucket_labels(host_.at("details").at("bucket_bounds"));
        for (const route_entry& route : routes_) {
            const value& histogram = route.status->at("details").at(key);
            histogram_samples(route.label, bounds, histogram.at("buckets"), histogram.at("sum"));
        }
    }

    void histogram_samples(std::string_view labels, const std::vector<std::string>& bounds, const value& buckets, const value& sum) {
        std::uint64_t count = 0;
        for (std::size_t i = 0; i < bounds.size(); ++i) {
            count += buckets.at(i).to_number<std::uint64_t>();
            sample({labels, bounds[i]}, count, "_bucket");
        }
        sample({labels}, sum, "_sum");
        sample({labels}, count, "_count");
    }

    const value& host_;
    const boost::json::array& step_metrics_;
    std::vector<route_entry> routes_;  // without replays, whose counters are short-lived
    std::string name_, text_;
};

}  // namespace

std::string exposition_of(const value& details) { return exposition(details).write(); }

}  // namespace mqb::admin
