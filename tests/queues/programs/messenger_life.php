<?php
// Takes Symfony Messenger through the life cycles of its messages and workers. It writes to the
// current folder.
//
//     php messenger_life.php PRODUCER_URL WORKER_URL

require_once 'Symfony/Component/EventDispatcher/autoload.php';
require_once 'Symfony/Component/Messenger/autoload.php';
require_once 'Symfony/Component/Messenger/Bridge/Redis/autoload.php';
require_once 'Symfony/Contracts/Service/autoload.php';
require_once __DIR__ . '/checks.php';

use Symfony\Component\Messenger;
use Symfony\Component\Messenger\EventListener;
use Symfony\Component\Messenger\Transport\TransportInterface;

class Task {
    public function __construct(public string $list, public string $word = 'ran', public int $failures = 0,
                                public bool $holds = false) {}
}

class Services implements Psr\Container\ContainerInterface {
    use Symfony\Contracts\Service\ServiceLocatorTrait;
}

function transport(string $url, string $stream): TransportInterface {
    return (new Messenger\Bridge\Redis\Transport\RedisTransportFactory())
        ->createTransport("$url/$stream", [], new Messenger\Transport\Serialization\PhpSerializer());
}

function send(TransportInterface $transport, Task $task, Messenger\Stamp\StampInterface ...$stamps): void {
    $transport->send(new Messenger\Envelope($task, $stamps));
}

// Puts together what `messenger:consume high messages` runs in an application with a failure transport.
function consume(string $url): void {
    $transports = ['high' => transport($url, 'high'), 'messages' => transport($url, 'messages')];
    $for_each = fn(callable $make) => new Services(array_map(fn($one) => fn() => $make($one), $transports));
    $events = new Symfony\Component\EventDispatcher\EventDispatcher();
    array_map($events->addSubscriber(...), [
        new EventListener\AddErrorDetailsStampListener(),
        new EventListener\SendFailedMessageForRetryListener(
            $for_each(fn($one) => $one), $for_each(fn() => new Messenger\Retry\MultiplierRetryStrategy())),
        new EventListener\SendFailedMessageToFailureTransportListener($for_each(fn() => transport($url, 'failed'))),
        new EventListener\DispatchPcntlSignalListener(),
        new EventListener\StopWorkerOnSigtermSignalListener(),
    ]);
    $handler = fn(Task $task) => perform($task->list, $task->word, $task->failures, $task->holds);
    $handlers = new Messenger\Handler\HandlersLocator([Task::class => [$handler]]);
    $bus = new Messenger\MessageBus([new Messenger\Middleware\HandleMessageMiddleware($handlers)]);
    (new Messenger\Worker($transports, $bus, $events))->run();
}

if (isset($argv[3])) exit(consume($argv[2]));

$start_worker = fn() => start_php(__FILE__, $argv[1], $argv[2], 'worker');
[$high, $messages, $failed] = array_map(fn($stream) => transport($argv[1], $stream), ['high', 'messages', 'failed']);
$redis = new Redis();
$redis->connect(parse_url($argv[1], PHP_URL_HOST), parse_url($argv[1], PHP_URL_PORT));
$pending = fn() => $redis->xPending('messages', 'symfony')[0];

foreach ([$messages, $high, $messages, $high] as $one) send($one, new Task('ranked', $one === $high ? 'high' : 'low'));
$worker = $start_worker();
until('the first transport goes first', ['high', 'high', 'low', 'low'], fn() => notes('ranked'));

send($messages, new Task('orphan', 'began', 0, true));
until('a worker takes a message', ['began'], fn() => notes('orphan'));
proc_terminate($worker, SIGKILL);
proc_close($worker);
check('the message of a killed worker is pending', 1, $pending());
touch('orphan.release');
$worker = $start_worker();
until('the next worker handles it', ['began', 'began', 'ended'], fn() => notes('orphan'));

send($messages, new Task('delayed'), new Messenger\Stamp\DelayStamp(1000));
send($messages, new Task('retried', 'try', 2));
send($messages, new Task('failed', 'try', 9));
until('a delayed message is handled', ['ran'], fn() => notes('delayed'));
until('a message is retried', ['try', 'try', 'try'], fn() => notes('retried'));
until('another fails for good', 1, fn() => $redis->xLen('failed'));
[$envelope] = $failed->get();
check('the failure transport has its error', ['not yet', 4],
      [$envelope->last(Messenger\Stamp\ErrorDetailsStamp::class)->getExceptionMessage(), count(notes('failed'))]);
$failed->reject($envelope);
check('it is removed from there', 0, $redis->xLen('failed'));

$words = array_map(strval(...), range(1, 50));
foreach ($words as $word) send($messages, new Task('many', $word));
until('messages keep their order', $words, fn() => notes('many'));

send($messages, new Task('held', 'began', 0, true));
until('a message is being handled', ['began'], fn() => notes('held'));
proc_terminate($worker);
touch('held.release');
check('a stopping worker ends it', [0, ['began', 'ended'], 0], [proc_close($worker), notes('held'), $pending()]);
[$group] = $redis->xInfo('GROUPS', 'messages');
check('the group has read everything', ['symfony', 1, $redis->xInfo('STREAM', 'messages')['last-generated-id']],
      [$group['name'], $group['consumers'], $group['last-delivered-id']]);
