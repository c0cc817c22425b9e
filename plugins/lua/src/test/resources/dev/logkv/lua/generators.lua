-- Applies one library to random inputs, and returns a line for each result or error.
-- ARGV: the library, the seed and the number of inputs. LogKV and Redis share math.random's sequence.
math.randomseed(ARGV[2])
local random = math.random

local function pick(...)
  return (select(random(select('#', ...)), ...))
end

local function join(countMax, piece)
  local pieces = {}
  for i = 1, random(0, countMax) do pieces[i] = piece() end
  return table.concat(pieces)
end

local function byte() return string.char(random(0, 255)) end

local function number()
  local sign = pick(1, -1)
  return pick(random(0, 300), 2 ^ random(0, 64) + random(-1, 1), random() * 10 ^ random(-20, 20),
    random(0, 99) / 8, 10 ^ random(0, 22), pick(0, 1 / 0, 5e-324, 1e308)) * sign
end

local function text()
  return random(40) == 1 and string.rep('x', pick(31, 32, 255, 256))
    or join(6, function() return pick(byte(), 'a', '"', '\\', '/', '\n', '\195\169') end)
end

local function value(depth)
  local kind = random(depth > 0 and 7 or 4)
  if kind <= 4 then return pick(number(), number(), text(), text(), true, false, cjson.null) end
  local result = {}
  for i = 1, pick(0, 1, 2, 3, 3, depth == 1 and 16 or 2) do
    result[kind == 5 and i or kind == 6 and text() or pick(i, random(14), i + 0.5, -i, 'k')] = value(depth - 1)
  end
  return result
end

local function mutate(input)
  local at = random(0, #input)
  local piece = pick(byte(), '', ' ', ',', '"', '\\u', '\\ud83d', '\\ud83d\\ude00', '\\u00e9', '0x1f', '-', '+1', '01',
    'e5', '.', 'Inf', 'nul', '[', '}', ':')
  return pick(input, input:sub(1, at), input:sub(1, at) .. piece .. input:sub(at + random(2)))
end

local function show(item)
  if type(item) == 'table' then
    local entries = {}
    for key, element in pairs(item) do entries[#entries + 1] = show(key) .. '=' .. show(element) end
    table.sort(entries)
    return '{' .. table.concat(entries, ',') .. '}#' .. #item
  elseif type(item) == 'number' then
    return item ~= item and 'nan' or string.format('%.17g', item)
  end
  return type(item) == 'string' and '"' .. item .. '"' or type(item) == 'userdata' and 'null' or tostring(item)
end

local lines = {}

local function record(input, ...)
  local results = {}
  for i = 1, select('#', ...) do results[i] = show((select(i, ...))) end
  lines[#lines + 1] = input .. ' -> ' .. table.concat(results, ' ')
  return ...
end

local function try(operation, ...)
  return record(show({...}), pcall(operation, ...))
end

local generators = {}

function generators.cjson()
  local json = cjson.new()
  if random(3) == 1 then
    try(json.encode_sparse_array, pick(true, 'off', 'bad'), random(-1, 3), random(0, 12))
    try(json.encode_number_precision, random(0, 15))
    try(json.encode_invalid_numbers, pick(true, false, 'null'))
    try(json.decode_invalid_numbers, pick('on', 'off'))
    try(pick(json.encode_max_depth, json.decode_max_depth), random(0, 3))
  end
  local ok, encoded = try(json.encode, value(2))
  try(json.decode, mutate(ok and encoded or '[1e3,-0.5,{"a":null}]'))
end

function generators.cmsgpack()
  local _, packed = try(cmsgpack.pack, value(2), value(0))
  try(cmsgpack.unpack, mutate(packed))
  try(cmsgpack.unpack_one, packed, random(-1, 4))
  try(cmsgpack.unpack_limit, mutate(packed), random(-1, 3), random(0, 1))
end

function generators.struct()
  local format = join(4, function()
    return pick('b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I', 'i3', 'I5', 'f', 'd', 'x', 's', 'c2', 'c0', '<', '>', '!', '!2',
      ' ', pick('!3', 'i33', '?', 'I9'))
  end)
  local function field() return pick(random(-300, 300), random(-2 ^ 29, 2 ^ 29) * 2 ^ random(0, 35), random(0, 3), 0.25, 'text') end
  local ok, packed = try(struct.pack, format, field(), field(), field(), field())
  local data = ok and packed or join(20, byte)
  try(struct.unpack, format, data, pick(1, 1, 1, random(0, #data + 1)))
  try(struct.size, format)
end

function generators.bit()
  local name = pick('tobit', 'bnot', 'bswap', 'band', 'bor', 'bxor', 'lshift', 'rshift', 'arshift', 'rol', 'ror', 'tohex')
  try(bit[name], number(), pick(random(-40, 40), number(), '7', 'x'))
end

function generators.patterns()
  local subject = join(12, function() return pick('a', 'a', 'b', 'B', '1', ' ', '(', ')', '-', ']', byte()) end)
  local pattern = pick('', '', '^') .. join(4, function()
    local class = pick('a', 'b', '.', '%' .. pick('a', 'c', 'd', 'l', 'p', 's', 'u', 'w', 'x', 'z', 'A', 'S', 'W', '('),
      pick('[ab]', '[^a]', '[]a]', '[a-]', '[0-a]', '[%d%]]'))
    local item = class .. pick('', '', '*', '+', '-', '?')
    return pick(item, item, item, item, '(' .. item .. ')', pick('()', '%1', '%b()', '%f[%w]', '$', '(', ')', '[', '%', '%f', '%b'))
  end)
  try(string.find, subject, pattern, random(-3, 6), random(5) == 1)
  try(string.match, subject, pattern)
  try(string.gsub, subject, pattern, pick('', '<%0>', '%1%%', '%2', 7, {a = 'X', b = false, B = {}}), pick(99, 99, random(0, 2)))
  record(pattern, pcall(string.gsub, subject, pattern, function(...) return show({...}) end))
  record(pattern, pcall(function()
    local all = {}
    for first, second in subject:gmatch(pattern) do all[#all + 1] = {first, second} end
    return all
  end))
  try(string.rep, subject, random(-1, 5))
end

for _ = 1, tonumber(ARGV[3]) do generators[ARGV[1]]() end
return lines
