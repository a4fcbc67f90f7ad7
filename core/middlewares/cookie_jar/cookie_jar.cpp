#include "core/middlewares/cookie_jar/cookie_jar.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/cookie_jar/cookie_stage.hpp"

#include <utility>

namespace mqb::core {

namespace {

constexpr std::size_t longest_key = 1024;

failure too_long(const std::string& where) { return {status::bad_config, where + ": must be 1 to 1024 bytes long"}; }

bool is_key(std::string_view text) { return !text.empty() && text.size() <= longest_key; }

result<cookie_jar_config> read(std::string_view config) {
    const auto fields = config_fields::read(config);
    if (!fields) return fields.error();
    cookie_jar_config out;
    out.shared_scope = fields->text("shared_scope", {});
    out.cookie_key = fields->text("cookie_metadata_key", "cookie");
    out.set_cookie_key = fields->text("set_cookie_metadata_key", "set-cookie");
    out.captured = fields->texts("capture_metadata_keys");
    if (fields->has("export_metadata_prefix")) out.prefix = fields->text("export_metadata_prefix", {});
    out.inject = fields->text_map("inject_metadata");
    out.most_cookies = static_cast<std::size_t>(fields->number("max_cookies").value_or(256));
    if (!is_key(out.cookie_key)) return too_long("cookie_metadata_key");
    if (!is_key(out.set_cookie_key)) return too_long("set_cookie_metadata_key");
    if (out.cookie_key == out.set_cookie_key)
        return failure{status::bad_config, "cookie_metadata_key: must differ from set_cookie_metadata_key"};
    for (const std::string& key : out.captured)
        if (!is_key(key)) return too_long("capture_metadata_keys");
    if (out.prefix && out.prefix->size() > longest_key)
        return failure{status::bad_config, "export_metadata_prefix: must be at most 1024 bytes long"};
    for (const auto& [key, name] : out.inject)
        if (!is_key(key) || !is_key(name)) return too_long("inject_metadata");
    return out;
}

}  // namespace

std::string_view cookie_jar_factory::schema() const noexcept {
    return R"({
  "type": ["object", "null"],
  "x-mqb-traits": {"refuses_when": "reads the response to every message; put it in a branch of a switch", "sides_differ": "keeps the session of one endpoint", "process_scope_option": "shared_scope"},
  "x-mqb-surface": {
    "summary": "Keeps the cookies of a session.",
    "common": ["shared_scope", "capture_metadata_keys", "inject_metadata"],
    "examples": [{"options": {"capture_metadata_keys": ["x-csrf-token"], "inject_metadata": {"x-csrf-token": "x-csrf-token"}}}]
  },
  "description": "Stores the cookies and other values of a session, and adds them to later messages.",
  "properties": {
    "shared_scope": {"type": "string", "description": "A name under which cookie jars in this process share their contents. By default each configured jar is separate."},
    "cookie_metadata_key": {"type": "string", "default": "cookie", "description": "The metadata key that holds a message's cookies, in the form `a=1; b=2`. A message without this key gets the stored cookies."},
    "set_cookie_metadata_key": {"type": "string", "default": "set-cookie", "description": "The metadata key whose value sets or deletes cookies, one per line."},
    "capture_metadata_keys": {"type": "array", "items": {"type": "string"}, "default": [], "description": "Further metadata keys whose values are stored in the jar."},
    "export_metadata_prefix": {"type": "string", "description": "If set, the jar's contents are added to messages and responses as metadata, under this prefix followed by `cookie.NAME` or `value.KEY`."},
    "inject_metadata": {"type": "object", "additionalProperties": {"type": "string"}, "default": {}, "description": "Maps metadata keys to the stored values that fill them when a message lacks them. A value is named by a captured key, a cookie name, `cookie.NAME` or `value.KEY`."},
    "max_cookies": {"type": "integer", "minimum": 0, "maximum": 1000000, "default": 256, "description": "The maximum number of stored cookies. Beyond it, the least recently set cookie is removed. 0 is treated as 1."}
  },
  "additionalProperties": false
})";
}

result<std::unique_ptr<message_stage>> cookie_jar_factory::make(std::string_view config, side) const {
    auto made = read(config);
    if (!made) return made.error();
    return std::unique_ptr<message_stage>{std::make_unique<cookie_stage>(std::move(*made), std::make_shared<cookie_store>())};
}

result<std::unique_ptr<message_stage>> cookie_jar_factory::make_at(const instance_context& context, std::string_view config, side) {
    auto made = read(config);
    if (!made) return made.error();
    auto jar = std::make_shared<cookie_store>();
    if (made->shared_scope.empty()) {
        jar = others_.get(context, std::move(jar));
    } else {
        std::lock_guard lock{mutex_};
        jar = scopes_.emplace(made->shared_scope, std::move(jar)).first->second;
    }
    return std::unique_ptr<message_stage>{std::make_unique<cookie_stage>(std::move(*made), std::move(jar))};
}

}  // namespace mqb::core
