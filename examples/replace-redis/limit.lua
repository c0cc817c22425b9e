-- Allows ARGV[1] calls per hour: returns 1 if this call is one of them, otherwise 0.
local calls = redis.call('INCR', KEYS[1])
redis.call('EXPIRE', KEYS[1], 3600, 'NX')
return calls <= tonumber(ARGV[1]) and 1 or 0
