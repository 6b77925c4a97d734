<?php
// A Laravel application with one job, and the queue settings of a new project. Run by itself, it is
// that application's `artisan`:
//
//     php laravel_app.php URL queue:work

require_once 'Illuminate/autoload.php';
require_once __DIR__ . '/checks.php';

use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Contracts\Queue\ShouldQueue;
use Illuminate\Foundation\Application;
use Illuminate\Queue\Console;

class Task implements ShouldQueue {
    use Illuminate\Bus\Queueable, Illuminate\Foundation\Bus\Dispatchable, Illuminate\Queue\InteractsWithQueue;

    public int $backoff = 1;

    public function __construct(public string $list, public string $word = 'ran', public int $failures = 0,
                                public bool $holds = false, public int $tries = 3) {}

    public function handle(): void {
        perform($this->list, $this->word, $this->failures, $this->holds);
    }

    public function failed(Throwable $error): void {
        note($this->list, $error->getMessage());
    }
}

class UniqueTask extends Task implements Illuminate\Contracts\Queue\ShouldBeUnique {}

function application(string $url): Application {
    $app = new Application(getcwd());
    $app->instance('env', 'local');
    $app->instance('config', new Illuminate\Config\Repository([
        'database' => ['redis' => ['client' => 'phpredis', 'default' => ['url' => $url]]],
        'cache' => ['default' => 'redis', 'prefix' => 'laravel', 'stores' => ['redis' => ['driver' => 'redis']]],
        'logging' => ['default' => 'errorlog', 'channels' => ['errorlog' => ['driver' => 'errorlog']]],
        'queue' => [
            'default' => 'redis',
            'connections' => ['redis' => ['driver' => 'redis', 'connection' => 'default', 'queue' => 'default',
                                          'retry_after' => 90, 'block_for' => null]],
            // A project keeps its failed jobs in an SQL database.
            'failed' => ['driver' => 'null'],
        ],
    ]));
    $app->singleton(ExceptionHandler::class, Illuminate\Foundation\Exceptions\Handler::class);
    Illuminate\Support\Facades\Facade::setFacadeApplication($app);
    foreach (['Redis', 'Cache', 'Bus', 'Queue'] as $part) $app->register("Illuminate\\$part\\{$part}ServiceProvider");
    $app->boot();
    return $app;
}

function artisan(Application $app): Illuminate\Console\Application {
    $artisan = new Illuminate\Console\Application($app, $app['events'], $app->version());
    $artisan->add(new Console\WorkCommand($app['queue.worker'], $app['cache.store']));
    $artisan->resolveCommands([Console\ClearCommand::class, Console\MonitorCommand::class, Console\RestartCommand::class]);
    return $artisan;
}

if (get_included_files()[0] === __FILE__) {
    exit(artisan(application($argv[1]))->run(new Symfony\Component\Console\Input\ArgvInput(array_slice($argv, 1))));
}
