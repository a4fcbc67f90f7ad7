#include "store.hpp"

#include "plain_keys.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/secrets.hpp>

#include <set>

namespace mqb::redis_streams {

namespace {

constexpr std::size_t version_size = 16;

// Four arguments for each key: the verb, the expected version (* for any, + for any that exists), the time to live, and the value.
// The result for each key is what it held before, which is only the version unless the verb is "get".
constexpr std::string_view apply_script = R"(
local results = {}
for i, key in ipairs(KEYS) do
  local verb, expected, ttl, value = ARGV[4 * i - 3], ARGV[4 * i - 2], ARGV[4 * i - 1], ARGV[4 * i]
  if verb == 'get' then
    results[i] = {redis.call('GET', key) or '', redis.call('PTTL', key)}
  else
    local version = redis.call('GETRANGE', key, 0, 15)
    results[i] = {version}
    if expected == version or expected == '*' or (expected == '+' and version ~= '') then
      if verb == 'delete' then redis.call('DEL', key)
      elseif verb == 'put' and ttl == '0' then redis.call('SET', key, value)
      elseif verb == 'put' then redis.call('SET', key, value, 'PX', ttl)
      elseif ttl == '0' then redis.call('PERSIST', key)
      else redis.call('PEXPIRE', key, ttl) end
    end
  end
end
return results)";

std::string version_text(std::uint64_t version) {
    std::string text;
    base::append_hex_number(text, version, version_size);
    return text;
}

std::string expected_version(const sdk::store_entry& entry) {
    if (entry.condition() == MQB_IF_VERSION) return version_text(entry.version());
    if (entry.verb() == MQB_PUT) return entry.condition() == MQB_ALWAYS ? "*" : "";
    return entry.condition() == MQB_ALWAYS ? "+" : "never";
}

// 0: the key is absent.
std::uint64_t version_in(std::string_view stored) {
    const auto version = broker::number_in<std::uint64_t>(stored.substr(0, version_size), 16);
    if (!stored.empty() && (!version || stored.size() < version_size))
        throw sdk::bad_config("a key of this store holds a value of another program; set another `table`");
    return version.value_or(0);
}

void report_found(const sdk::store_entry& entry, std::string_view key, reply_view result) {
    const std::string_view stored = result[0].text();
    const std::int64_t remaining_ms = result[1].integer() < 0 ? 0 : std::max<std::int64_t>(result[1].integer(), 1);
    if (const std::uint64_t version = version_in(stored))
        entry.found(key, sdk::borrowed(stored.substr(version_size)), version, static_cast<std::uint64_t>(remaining_ms) * 1'000'000);
}

std::string escaped(std::string_view text, std::string_view special) {
    std::string out;
    for (const char c : text) out.append(special.find(c) != std::string_view::npos ? "\\" : "").push_back(c);
    return out;
}

}  // namespace

// Escaping keeps the keys of the tables "a" and "a:b" apart.
store::store(const sdk::context& made, const store_config& with)
    : blocking_store(made), config_(with), prefix_(escaped(with.table, ":\\") + ':') {
    with.warn_of_server_risks(host());
}

// A server that has accepted the login may refuse it while the password is being replaced.
void store::connect() try {
    server_.reset();
    broker::reread_secrets(config_);
    server_ = connection::to_primary(config_, cancellation_);
    has_connected_ = true;
} catch (const sdk::failure& failed) {
    if (has_connected_) throw sdk::retry_later(failed.what());
    throw;
}

void store::apply(sdk::apply_call& call) {
    constexpr std::size_t max_together = 512;  // a script blocks the server
    if (!server_) throw sdk::disconnected("the store is not connected");
    if (config_.plain) return apply_to_plain_keys(*server_, call);
    std::vector<sdk::store_entry> keyed;
    for (const sdk::store_entry entry : call) entry.verb() == MQB_SCAN ? scan(entry) : keyed.push_back(entry);
    for (std::size_t at = 0; at < keyed.size(); at += max_together)
        apply_together(std::span(keyed).subspan(at, std::min(max_together, keyed.size() - at)));
}

void store::apply_together(std::span<const sdk::store_entry> all) {
    const std::uint64_t version = random_() | 1;
    std::vector<std::string> arguments;
    for (const sdk::store_entry& entry : all) arguments.push_back(prefix_ + std::string(entry.key()));
    for (const sdk::store_entry& entry : all) {
        const std::int32_t verb = entry.verb();
        arguments.emplace_back(verb == MQB_GET ? "get" : verb == MQB_PUT ? "put" : verb == MQB_RENEW ? "renew" : "delete");
        arguments.push_back(expected_version(entry));
        arguments.push_back(std::to_string(entry.expiry_ns() == 0 ? 0 : (entry.expiry_ns() - 1) / 1'000'000 + 1));
        arguments.push_back(verb == MQB_PUT ? version_text(version).append(sdk::view(entry.value())) : "");
    }
    const reply results = server_->command({"EVAL", apply_script, std::to_string(all.size())}, arguments);
    for (std::size_t i = 0; i < all.size(); ++i) {
        const sdk::store_entry& entry = all[i];
        const reply_view result = reply_view(results.get())[i];
        const std::uint64_t before = version_in(result[0].text());
        if (entry.verb() == MQB_GET) {
            report_found(entry, entry.key(), result);
            before != 0 ? entry.ok(before) : entry.absent();
        } else if (entry.is_admitted(before)) {
            entry.ok(entry.verb() == MQB_PUT ? version : entry.verb() == MQB_RENEW ? before : 0);
        }
    }
}

// Redis has no order of keys, so each page walks the whole database and keeps the smallest matches.
void store::scan(const sdk::store_entry& entry) {
    const std::string pattern = escaped(prefix_ + std::string(entry.key()), "*?[]\\") + '*';
    std::string after = prefix_ + std::string(sdk::view(entry.value()));
    for (std::size_t wanted = entry.limit(); wanted > 0;) {
        std::set<std::string> keys;
        std::string cursor = "0";
        do {
            const reply page = server_->command({"SCAN", cursor, "MATCH", pattern, "COUNT", "10000"});
            const reply_view parts(page.get());
            for (std::size_t i = 0; i < parts[1].size(); ++i) {
                if (parts[1][i].text() > after) keys.emplace(parts[1][i].text());
                if (keys.size() > wanted) keys.erase(std::prev(keys.end()));
            }
            cursor = parts[0].text();
        } while (cursor != "0" && !cursor.empty());
        const bool is_last = keys.size() < wanted;
        for (const std::string& key : keys) {  // one may have expired since, which a further round makes up for
            const reply results = server_->command({"EVAL", apply_script, "1", key, "get", "", "", ""});
            const reply_view result = reply_view(results.get())[0];
            report_found(entry, std::string_view(key).substr(prefix_.size()), result);
            wanted -= result[0].text().empty() ? 0U : 1U;
            after = key;
        }
        if (is_last) break;
    }
    entry.ok();
}

}  // namespace mqb::redis_streams
