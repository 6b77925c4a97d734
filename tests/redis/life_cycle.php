<?php
// What an application in PHP does with php-redis, its sessions among it:
//
//     php life_cycle.php 7131        a port of the region

function check(string $what, mixed $expected, mixed $found): void {
    if ($expected === $found) return;
    fwrite(STDERR, "$what: " . var_export($found, true) . ', not ' . var_export($expected, true) . "\n");
    exit(1);
}

$redis = new Redis();
$redis->connect('127.0.0.1', (int)$argv[1]);
check('set', true, $redis->setex('php:name', 100, 'Ada'));
check('get', 'Ada', $redis->get('php:name'));
check('expire', true, $redis->expire('php:name', 50));
check('ttl', true, in_array($redis->ttl('php:name'), range(40, 50), true));
check('incr', 5, $redis->incrBy('php:n', 5));
check('hSet', 1, $redis->hSet('php:h', 'a', '1'));
check('hGetAll', ['a' => '1'], $redis->hGetAll('php:h'));
$redis->setOption(Redis::OPT_SCAN, Redis::SCAN_RETRY);
$cursor = null;
$keys = [];
while ($page = $redis->scan($cursor, 'php:*')) $keys = array_merge($keys, $page);
sort($keys);
check('scan', ['php:h', 'php:n', 'php:name'], $keys);
check('del', 3, $redis->del($keys));

ini_set('session.save_handler', 'redis');
ini_set('session.save_path', "tcp://127.0.0.1:{$argv[1]}?prefix=php:session:");
ini_set('session.use_cookies', '0');
ini_set('session.cache_limiter', '');
session_id('ada');
session_start();
$_SESSION['user'] = 'Ada';
session_write_close();
$_SESSION = [];
session_start();
check('session', 'Ada', $_SESSION['user']);
check('session_destroy', true, session_destroy());
echo "php-redis: well\n";
