#include "api.hpp"

#include "embedded_page.hpp"
#include "exposition.hpp"
#include "public_status.hpp"
#include "readiness.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/url/parse.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>

namespace mqb::admin {

namespace {

namespace json = boost::json;

response as_json(json::object& body) { return {200, json::serialize(body) + '\n', "application/json"}; }

response wrong_method(std::string_view allowed) {
    response refusal{405, sdk::join("Use ", allowed, ".\n")};
    refusal.extra_header = sdk::join("Allow: ", allowed);
    return refusal;
}

std::string parameter(const boost::urls::url_view& url, std::string_view name) {
    const auto found = url.params().find(name);
    return found == url.params().end() ? std::string() : std::string((*found).value);
}

std::optional<std::int64_t> id_in(const std::string& text) {
    std::int64_t id = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
    return error == std::errc() && end == text.data() + text.size() && id >= 0 ? std::optional(id) : std::nullopt;
}

constexpr std::array<std::string_view, 7> action_paths{"/api/pause", "/api/resume",  "/api/skip",  "/api/replay",
                                                       "/api/edit",  "/api/restore", "/api/delete"};
constexpr std::array<std::string_view, 7> message_paths{"/api/front", "/api/letters", "/api/letter",  "/api/groups",
                                                        "/api/tap",   "/api/trace",   "/api/progress"};

bool is_valid_utf8(const json::value& content) {
    boost::system::error_code invalid;
    (void)json::parse(json::serialize(content), invalid);
    return !invalid;
}

// Whether a caller would expect this parameter to narrow a replay: a variant of `id`, or a filter of the list or the command line.
bool resembles_selection(std::string name) {
    constexpr std::array<std::string_view, 14> selectors{"id", "ids",      "letter", "letters", "search", "group", "after",
                                                         "at", "endpoint", "class",  "since",   "until",  "error", "limit"};
    name = base::lower_case(name);
    return std::ranges::count(selectors, name.substr(0, name.find('['))) != 0;
}

bool is_known_parameter(std::string_view path, std::string_view name) {
    if (name == "route") return true;
    if (path == "/api/letters") return name == "after" || name == "search" || name == "group" || name == "at" || name == "previews";
    if (path == "/api/groups") return name == "error" || name == "at";
    if (path == "/api/progress") return name == "replay";
    if (path == "/api/edit" || path == "/api/restore") return name == "id" || name == "version";
    if (path == "/api/replay") return name == "id" || name == "wait";
    if (path == "/api/tap") return name == "at" || name == "show" || name == "session";
    if (path == "/api/trace") return name == "value";
    if (path == "/api/skip") return name == "id";
    if (path == "/api/front" || path == "/api/pause" || path == "/api/resume") return false;
    return name == "id" || (name == "all" && path == "/api/delete");
}

// Returns the problem if ignoring a parameter could change dead letters that the caller did not mean. Other unknown parameters, such as
// cache busters, stay valid for compatibility and are added to `ignored`.
std::optional<std::string> check_parameters(const boost::urls::url_view& url, json::array& ignored) {
    const std::string path = url.path();
    const bool is_strict = path == "/api/edit" || path == "/api/restore" || path == "/api/delete";
    const bool replays_all = path == "/api/replay" && !url.params().contains("id");
    for (const auto& argument : url.params()) {
        const std::string name(argument.key);
        if (name.empty()) continue;
        if (is_known_parameter(path, name)) {
            if (!is_valid_utf8(json::value(std::string(argument.value)))) return sdk::join("The parameter ", name, " is not UTF-8.");
        } else if (is_strict || (replays_all && resembles_selection(name))) {
            return sdk::join(path, " has no parameter ", name, ". Select dead letters with id=ID.");
        } else if (is_valid_utf8(json::value(name))) {
            ignored.emplace_back(name);
        }
    }
    return std::nullopt;
}

// A condition is not offered, because it could test the credentials that samples mask.
std::optional<std::string> add_tap_arguments(const boost::urls::url_view& url, json::object& command) {
    command["count"] = 5;
    command["max_bytes"] = 8 << 10;
    for (const char* name : {"at", "show"})
        if (url.params().contains(name)) command[name] = parameter(url, name);
    if (!url.params().contains("session")) return std::nullopt;
    const std::optional<std::int64_t> session = id_in(parameter(url, "session"));
    if (!session) return "The parameter session must be the number from the previous response.";
    command["session"] = *session;
    return std::nullopt;
}

std::optional<std::string> add_trace_arguments(const boost::urls::url_view& url, json::object& command) {
    const std::string value = parameter(url, "value");
    if (value.empty()) return "Name the id or the key of a message with value=TEXT.";
    command["value"] = value;
    return std::nullopt;
}

std::optional<std::string> add_progress_arguments(const boost::urls::url_view& url, json::object& command) {
    const std::optional<std::int64_t> number = id_in(parameter(url, "replay"));
    if (!number) return "The parameter replay must be the number that /api/replay?wait=false has returned.";
    command["replay"] = *number;
    return std::nullopt;
}

// Both paths are the host's request `skip`, which only shows the message unless it has an id.
std::optional<std::string> add_skip_arguments(const boost::urls::url_view& url, json::object& command) {
    command["do"] = "skip";
    if (url.path() == "/api/front") return std::nullopt;
    command["message_id"] = parameter(url, "id");
    if (parameter(url, "id").empty()) return "Name the message with id=ID. GET /api/front shows the one that blocks the route.";
    return std::nullopt;
}

// Copies the parameters and the body into the request for the host. Returns the problem if they are not valid.
std::optional<std::string> add_arguments(const boost::urls::url_view& url, const std::string& body, json::object& command) {
    const std::string path = url.path();
    if (path == "/api/tap") return add_tap_arguments(url, command);
    if (path == "/api/trace") return add_trace_arguments(url, command);
    if (path == "/api/progress") return add_progress_arguments(url, command);
    if (path == "/api/skip" || path == "/api/front") return add_skip_arguments(url, command);
    json::array ids;
    for (const auto& argument : url.params()) {
        const std::string name(argument.key);
        const std::string value(argument.value);
        const bool is_text = name == "search" || name == "group" || name == "error" || name == "at" || name == "version";
        if (is_text && is_known_parameter(path, name)) command.emplace(name, value);
        if (name != "id" && name != "after") continue;
        const std::optional<std::int64_t> id = id_in(value);
        if (!id) return sdk::join("The parameter ", name, " must be the id of a dead letter.");
        command.emplace(name, *id);
        if (name == "id") ids.emplace_back(*id);
    }
    if ((path == "/api/edit" || path == "/api/restore") && ids.size() != 1) return "Select one dead letter with id=ID.";
    if (path == "/api/delete" && ids.empty() && parameter(url, "all") != "true")
        return "Select dead letters with id=ID, or all of the route's with all=true.";
    if (path == "/api/edit") {
        if (body.empty())
            return "The new payload, which is the body of the request, is empty. Use mqbridge dlq edit to store an empty one.";
        command["payload"] = body;
        if (!is_valid_utf8(command.at("payload"))) return "The payload is not UTF-8. Use mqbridge dlq edit for binary data.";
    }
    if (parameter(url, "previews") == "true") command["with_previews"] = true;
    if (parameter(url, "wait") == "false") command["wait"] = false;
    if (!ids.empty()) command["filter"].emplace_object()["ids"] = std::move(ids);
    return std::nullopt;
}

}  // namespace

void api::handle(const request& one, const responder& respond) const {
    if (auto refusal = access_.check_origin(one)) return respond(std::move(*refusal));
    const auto url = boost::urls::parse_origin_form(one.target);
    if (!url) return respond({400, "The request target is not valid.\n"});
    const std::string path = url->path(), route = parameter(*url, "route");
    const bool is_action = std::ranges::count(action_paths, path) != 0;
    if (is_action ? one.method != "POST" : one.method != "GET" && one.method != "HEAD")
        return respond(wrong_method(is_action ? "POST" : "GET"));
    const std::string strict = parameter(*url, "strict");
    const bool is_strict = url->params().contains("strict") && strict != "false" && strict != "0";
    if (path == "/healthz")
        return ask({{"do", "health"}}, respond, [is_strict](json::object& health) { return liveness_of(health, is_strict); });
    if (path == "/readyz") {
        return ask({{"do", "health"}}, respond,
                   [route, is_strict](json::object& health) { return readiness_of(health, route, is_strict); });
    }
    if (path == "/api/history") return ask({{"do", "history"}, {"route", route}}, respond, as_json);
    if (!is_action && std::ranges::count(message_paths, path) == 0) return handle_public(one, path, respond);

    if (auto refusal = access_.check_token(one)) return respond(std::move(*refusal));
    json::object question{{"do", path.substr(std::string_view("/api/").size())}, {"route", route}};
    json::array ignored;
    if (const auto problem = check_parameters(*url, ignored)) return respond({400, *problem + '\n'});
    if (const auto problem = add_arguments(*url, one.body, question)) return respond({400, *problem + '\n'});
    ask(question, respond, [ignored](json::object& result) {
        if (!ignored.empty()) result["ignored_parameters"] = ignored;
        return as_json(result);
    });
}

void api::handle_public(const request& one, std::string_view path, const responder& respond) const {
    for (const page_file& file : page_files())
        if (path == file.path) return respond({200, std::string(file.content), file.content_type});
    if (path == "/metrics")
        return ask({{"do", "details"}, {"with_step_metrics", true}}, respond, [](json::object& details) {
            return response{200, exposition_of(std::move(details)), "text/plain; version=0.0.4; charset=utf-8"};
        });
    if (path != "/routes" && path != "/api/details" && path != "/api/topology")
        return respond({404, "Not found. The paths are /, /metrics, /healthz, /readyz and /routes.\n"});

    const bool is_trusted = access_.has_token() && !one.authorization.empty();
    if (auto refusal = is_trusted ? access_.check_token(one) : std::nullopt) return respond(std::move(*refusal));
    if (path == "/api/topology") {
        json::object question{{"do", "topology"}};
        if (is_trusted) question["with_details"] = true;
        return ask(question, respond, [has_token = access_.has_token()](json::object& topology) {
            topology["has_token"] = has_token;
            return as_json(topology);
        });
    }
    ask({{"do", path == "/routes" ? "status" : "details"}}, respond, [is_trusted, has_token = access_.has_token()](json::object& status) {
        if (!is_trusted)
            for (auto& each : status.at("routes").as_object()) hide_message_errors(each.value(), has_token);
        return as_json(status);
    });
}

void api::ask(const json::object& question, const responder& respond, renderer render) const {
    host_(json::serialize(question), [respond, render = std::move(render)](const std::string& text) {
        json::parse_options options;
        options.allow_invalid_utf8 = true;
        options.max_depth = 128;
        response result;
        try {
            json::value parsed = json::parse(text, {}, options);
            const json::value* const error = parsed.as_object().if_contains("error");
            result = error == nullptr ? render(parsed.get_object()) : response{409, std::string(error->as_string()) + '\n'};
        } catch (const std::exception& error) {
            result = {500, sdk::join("The host's response is not valid: ", std::string_view(error.what()), '\n')};
        }
        respond(std::move(result));
    });
}

}  // namespace mqb::admin
