-- Requests random keys. The script's argument is the number of keys.

local requests = {}

function init(arguments)
    for key = 1, tonumber(arguments[1]) do
        requests[key] = wrk.format("POST", "/visits/" .. key)
    end
end

function request()
    return requests[math.random(#requests)]
end

-- Prints the requests, the errors, and then the duration, p50 and p99 in microseconds.
function done(summary, latency)
    local errors = 0
    for _, count in pairs(summary.errors) do
        errors = errors + count
    end
    print(summary.requests, errors, summary.duration, latency:percentile(50), latency:percentile(99))
end
