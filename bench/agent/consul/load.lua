-- The requests of the bench `consul`, and the check of each response, for wrk; see wrk-load.mjs.
local method, path, body, first, choices, asks, mark, markCount, hasNew
local tokenCount
local names, secrets = {}, {}
local sent = 0
-- Globals, because `done` runs in another Lua state and reads them through the thread.
right, wrong, example, readsBodies = 0, 0, "", true

-- A repeated question comes this many questions later, when its first answer has arrived.
local REPEAT_DISTANCE = 200

function init(args)
  method, path, body, mark = args[1], args[2], args[3], args[4]
  markCount, first, choices, asks = tonumber(args[5]), tonumber(args[6]), tonumber(args[7]), tonumber(args[8])
  tokenCount = tonumber(args[10])
  for number = 1, tokenCount do secrets[number] = string.format("%s%012d", args[9], number - 1) end
  for name in args[11]:gmatch("[^,]+") do names[#names + 1] = name end
  hasNew = (path .. body):find("{new}", 1, true) ~= nil
  -- Without this function wrk copies no response into Lua, and counts bad statuses by itself.
  if mark == "" then response = nil end
  readsBodies = response ~= nil
end

local function filled(template, number)
  local choice = number % choices
  return (template:gsub("{(%a+)}", { new = first + number, choice = names[choice + 1] or choice }))
end

local function formatted(number)
  return wrk.format(method, filled(path, number), {}, body ~= "" and filled(body, number) or nil)
end

-- Requests without `{new}` repeat. They are built once, so that wrk keeps up with cached answers.
local built = {}

local function nextRequest()
  local number = math.floor(sent / asks) + (asks - 1 - sent % asks) * REPEAT_DISTANCE
  sent = sent + 1
  if hasNew then return formatted(number) end
  local choice = number % choices
  built[choice] = built[choice] or formatted(choice)
  return built[choice]
end

function request()
  local text = nextRequest()
  if tokenCount == 0 then return text end
  local lineEnd = text:find("\r\n", 1, true)
  local secret = secrets[math.random(tokenCount)]
  return text:sub(1, lineEnd + 1) .. "X-Consul-Token: " .. secret .. text:sub(lineEnd)
end

local function countOfMarks(text)
  local count, at = 0, text:find(mark, 1, true)
  while at do
    count, at = count + 1, text:find(mark, at + 1, true)
  end
  return count
end

function response(status, _, text)
  if status == 200 and countOfMarks(text) == markCount then
    right = right + 1
  else
    wrong, example = wrong + 1, status .. " " .. text:sub(1, 300)
  end
end

local loader

function setup(thread)
  loader = thread
end

function done(summary)
  local errors = summary.errors
  local wasRead = loader:get("readsBodies")
  local rightCount = wasRead and loader:get("right") or summary.requests - errors.status
  local wrongCount = wasRead and loader:get("wrong") or errors.status
  local failed = wrongCount + errors.connect + errors.read + errors.write + errors.timeout
  local busy = os.clock() * 1e6 / summary.duration
  print(string.format("result %d %d %f %s", rightCount, failed, busy, loader:get("example")))
end
