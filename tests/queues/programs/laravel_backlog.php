<?php
// Lets 32,000 delayed jobs of Laravel fall due together. One script moves them all, and returns them.
//
//     php laravel_backlog.php URL

require_once __DIR__ . '/laravel_app.php';

use Illuminate\Support\Facades\Queue;
use Illuminate\Support\Str;

ini_set('memory_limit', '1G');
$redis = application($argv[1])['redis']->connection();
Queue::later(0, new Task('backlog', str_repeat('w', 100)), '', 'backlog');
$job = $redis->zrange('queues:backlog:delayed', 0, 0)[0];
$redis->pipeline(function ($pipeline) use ($job) {
    // Laravel gives each job these two random names.
    ['uuid' => $uuid, 'id' => $id] = json_decode($job, true);
    for ($number = 1; $number < 32000; ++$number) {
        $names = [$uuid => (string) Str::uuid(), $id => Str::random(32)];
        $pipeline->zadd('queues:backlog:delayed', 0, strtr($job, $names));
    }
});
check('they have over 20 MiB', true, 32000 * strlen($job) > 20 << 20);
check('a worker gets the first', true, Queue::pop('backlog') !== null);
check('the others are ready', [0, 31999], [$redis->zcard('queues:backlog:delayed'), $redis->llen('queues:backlog')]);
