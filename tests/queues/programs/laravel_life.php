<?php
// Takes Laravel's queue through the life cycles of its jobs and workers. It writes to the current
// folder, and takes as long as a killed worker's job stays reserved: 90 s.
//
//     php laravel_life.php PRODUCER_URL WORKER_URL

require_once __DIR__ . '/laravel_app.php';

use Illuminate\Support\Facades\Queue;

$app = application($argv[1]);
$artisan = artisan($app);
$start_worker = fn(string ...$options) => start_php(__DIR__ . '/laravel_app.php', $argv[2], 'queue:work', ...$options);

Task::dispatch('orphan', 'began', 0, true);
$victim = $start_worker();
until('a worker reserves a job', ['began'], fn() => notes('orphan'));
proc_terminate($victim, SIGKILL);
proc_close($victim);
touch('orphan.release');
check('the job of a killed worker is still counted', 1, Queue::size());

Queue::bulk(array_map(fn($number) => new Task('bulk', "$number"), range(1, 2000)), '', 'bulk');
$artisan->call('queue:monitor', ['queues' => 'bulk']);
check('queue:monitor counts a long queue', true, str_contains($artisan->output(), '2000'));
$artisan->call('queue:clear', ['--queue' => 'bulk']);
check('queue:clear empties it', [true, 0], [str_contains($artisan->output(), 'Cleared 2000'), Queue::size('bulk')]);

foreach (['default', 'high', 'default', 'high'] as $queue) Task::dispatch('ranked', $queue)->onQueue($queue);
foreach (['first', 'second'] as $word) UniqueTask::dispatch('unique', $word);
$worker = $start_worker('--queue=high,default');
until('the first queue goes first', ['high', 'high', 'default', 'default'], fn() => notes('ranked'));

Task::dispatch('delayed')->delay(2);
Task::dispatch('retried', 'try', 2);
Task::dispatch('failed', 'try', 9, false, 2);
Task::dispatch('chain', 'first')->chain([new Task('chain', 'second')]);
until('a delayed job runs', ['ran'], fn() => notes('delayed'));
until('a job is retried', ['try', 'try', 'try'], fn() => notes('retried'));
until('a job fails after its tries', ['try', 'try', 'not yet'], fn() => notes('failed'));
until('a chain runs in order', ['first', 'second'], fn() => notes('chain'));
check('a unique job has run once', ['first'], notes('unique'));

Task::dispatch('held', 'began', 0, true);
until('a job is running', ['began'], fn() => notes('held'));
$artisan->call('queue:restart');
touch('held.release');
check('queue:restart lets it end', [0, ['began', 'ended']], [proc_close($worker), notes('held')]);

// Workers block only with this setting.
$app['config']['queue.connections.blocking'] = ['block_for' => 1, 'queue' => 'blocking'] + $app['config']['queue.connections.redis'];
check('a blocking pop times out', null, Queue::connection('blocking')->pop());

$worker = $start_worker();
until('the job of the killed worker runs again', ['began', 'began', 'ended'], fn() => notes('orphan'), 180);
proc_terminate($worker);
check('a worker stops on SIGTERM, and no job is left', [0, 0], [proc_close($worker), Queue::size()]);
