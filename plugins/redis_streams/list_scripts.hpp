// The Lua scripts of a list's reader.
#pragma once

#include <string_view>

// A script that fails is not rolled back, so each copies an element before it removes it.
namespace mqb::redis_streams::list_scripts {

// Precedes each script. A full server lets a script allocate once it has written, hence the ZREM without effect.
inline constexpr std::string_view prelude = R"lua(
local list, readers, pending = KEYS[1], KEYS[2], KEYS[3]
local head, lease = ARGV[1], tonumber(ARGV[2])
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('ZREM', readers, '')
local function decimal(number) return string.format('%.0f', number) end
local function renew() redis.call('ZADD', readers, decimal(now + lease), pending) end
local function release(reader)
  local numbers = redis.call('HKEYS', reader)
  table.sort(numbers, function(a, b) return tonumber(a) > tonumber(b) end)
  for _, number in ipairs(numbers) do
    redis.call(head .. 'PUSH', list, redis.call('HGET', reader, number))
    redis.call('HDEL', reader, number)
  end
  redis.call('ZREM', readers, reader)
end
)lua";

// ARGV[3] is the prefix of this input's earlier readers.
inline constexpr std::string_view enter = R"lua(
for _, reader in ipairs(redis.call('ZRANGE', readers, 0, -1)) do
  if string.sub(reader, 1, #ARGV[3]) == ARGV[3] then release(reader) end
end
renew()
return 0
)lua";

// Returns how many elements other readers hold, and how many the list has. Nil: this reader was released.
inline constexpr std::string_view maintain = R"lua(
if not redis.call('ZSCORE', readers, pending) then return false end
renew()
for _, reader in ipairs(redis.call('ZRANGEBYSCORE', readers, 0, decimal(now))) do release(reader) end
local held = 0
for _, reader in ipairs(redis.call('ZRANGE', readers, 0, -1)) do
  if reader ~= pending then held = held + redis.call('HLEN', reader) end
end
return {held, redis.call('LLEN', list)}
)lua";

// ARGV[3] to [5] are the limits in elements and bytes, and the first new number. Any further ones are numbers to read again instead.
// Returns the elements. Nil: this reader was released.
inline constexpr std::string_view take = R"lua(
if not redis.call('ZSCORE', readers, pending) then return false end
local room, first, repeats = tonumber(ARGV[4]), tonumber(ARGV[5]), #ARGV > 5
local index, pop, taken = head == 'L' and '0' or '-1', head .. 'POP', {}
for i = 1, tonumber(ARGV[3]) do
  local element
  if repeats then element = redis.call('HGET', pending, ARGV[5 + i]) else element = redis.call('LINDEX', list, index) end
  if repeats and not element then return false end
  if not element or (i > 1 and #element > room) then break end
  if not repeats then
    redis.call('HSET', pending, decimal(first + i - 1), element)
    redis.call(pop, list)
  end
  room = room - #element
  taken[i] = element
end
return taken
)lua";

inline constexpr std::string_view leave = "release(pending) return 0";
inline constexpr std::string_view probe = "return redis.call('HDEL', pending, '')";

}  // namespace mqb::redis_streams::list_scripts
