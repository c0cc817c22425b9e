<?php
// phpredis with its default settings. ScriptAdapter.java describes the arguments and the lines.

const HOST = '127.0.0.1';
const UNLOCK = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

[, $topology, $name] = $argv;
$ports = array_map('intval', array_slice($argv, 3));

function connect(): Redis|RedisCluster
{
    global $topology, $name, $ports;
    return match ($topology) {
        'STANDALONE' => connectTo(HOST, $ports[0]),
        'SENTINEL' => connectTo(...(new RedisSentinel(HOST, $ports[0]))->getMasterAddrByName($name)),
        'CLUSTER' => new RedisCluster(null, array_map(fn ($port) => HOST . ":$port", $ports)),
    };
}

function connectTo(string $host, int $port): Redis
{
    $redis = new Redis();
    $redis->connect($host, $port);
    return $redis;
}

// Runs a subscription in a child process, since it never returns. Its last two arguments are the channel and the message.
function listen(string $id, callable $connect, string $command, string $channel): void
{
    if (pcntl_fork() === 0) {
        $connect()->$command([$channel], fn (...$event) => say('message', $id, ...array_slice($event, -2)));
        exit(1);
    }
}

function say(...$words): void
{
    echo implode(' ', $words) . "\n";
}

function increment($batch, array $counters): array
{
    foreach ($counters as $counter) {
        $batch->incr($counter);
    }
    return $batch->exec();
}

$redis = connect();
$isCluster = $redis instanceof RedisCluster;

// For each master, the arguments that address a command without keys to it.
$masters = $isCluster ? array_map(fn ($master) => [$master], $redis->_masters()) : [[]];

$scan = function ($pattern) use ($redis, $masters) {
    $keys = [];
    foreach ($masters as $master) {
        $cursor = null;
        do {
            array_push($keys, ...($redis->scan($cursor, ...$master, ...[$pattern]) ?: []));
        } while ($cursor != 0);
    }
    return $keys;
};

$methods = [
    'set' => fn ($key, $value) => $redis->set($key, $value),
    'setExpiring' => fn ($key, $millis) => $redis->psetex($key, (int) $millis, '1'),
    'get' => fn ($key) => $redis->get($key) ?: null,
    'keys' => fn ($pattern) => $redis->keys($pattern),
    'scan' => $scan,
    'countKeys' => fn () => array_sum(array_map(fn ($master) => $redis->dbSize(...$master), $masters)),
    'deleteByPattern' => fn ($pattern) => $redis->del($scan($pattern)),
    'tryLock' => fn ($lock, $owner) => (int) $redis->set($lock, $owner, ['nx', 'ex' => 60]),
    'unlock' => fn ($lock, $owner) => $redis->eval(UNLOCK, [$lock, $owner], 1),
    'incrementInTransaction' => fn (...$counters) => increment($redis->multi(), $counters),
    'incrementInPipeline' => fn (...$counters) => increment($redis->pipeline(), $counters),
    'push' => fn ($list, ...$elements) => $redis->rPush($list, ...$elements),
    'range' => fn ($list) => $redis->lRange($list, 0, -1),
    'publish' => fn ($channel, $message) => $redis->publish($channel, $message),
    'subscribe' => fn ($id, $channel) => listen($id, 'connect', 'subscribe', $channel),
    'subscribeToPattern' => fn ($id, $pattern) => listen($id, 'connect', 'psubscribe', $pattern),
    'onExpiry' => function ($id) use ($masters, $isCluster) {
        foreach ($masters as $master) {
            listen($id, $isCluster ? fn () => connectTo(...$master[0]) : 'connect', 'psubscribe', '__keyevent@*__:expired');
        }
    },
];

while (($line = fgets(STDIN)) !== false) {
    $words = explode(' ', rtrim($line));
    try {
        $redis->clearLastError();
        $result = $methods[array_shift($words)](...$words);
        // For most error replies, phpredis only returns false.
        $redis->getLastError() === null ? say('ok', ...(array) $result) : say('error', $redis->getLastError());
    } catch (Throwable $error) {
        say('error', $error->getMessage());
    }
}
