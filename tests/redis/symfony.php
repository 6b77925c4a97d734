<?php
// Runs Symfony's Lock and its tag-aware cache. The same script passes against Redis.
//
//     php symfony.php 7131

require_once 'Symfony/Component/Cache/autoload.php';
require_once 'Symfony/Component/Lock/autoload.php';

use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;
use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\RedisStore;

function check(string $what, mixed $expected, mixed $found): void {
    if ($expected === $found) return;
    fwrite(STDERR, "$what: " . var_export($found, true) . ', not ' . var_export($expected, true) . "\n");
    exit(1);
}

$redis = new Redis();
$redis->connect('127.0.0.1', (int)$argv[1]);

$locks = new LockFactory(new RedisStore($redis));
[$first, $second] = [$locks->createLock('invoice', 60), $locks->createLock('invoice', 60)];
check('the first lock', true, $first->acquire());
check('the second lock', false, $second->acquire());
check('a read lock beside a write lock', false, $second->acquireRead());
$first->refresh(120);
check('the refreshed lock', true, $first->isAcquired());
$first->release();
check('two read locks', [true, true], [$first->acquireRead(), $second->acquireRead()]);
check('a write lock beside a read lock', false, $second->acquire());
$first->release();
check('a promoted lock', true, $second->acquire());
$second->release();

// Symfony invalidates a tag in pages of 5,000 items.
$cache = new RedisTagAwareAdapter($redis, 'shop');
$many = array_map(fn($i) => "product$i", range(1, 5500));
foreach ($cache->getItems($many) as $item) $cache->saveDeferred($item->set(1)->tag('catalog'));
foreach (['ada' => 'users', 'bob' => 'admins'] as $name => $tag) {
    $cache->saveDeferred($cache->getItem($name)->set($name)->expiresAfter(600)->tag($tag));
}
check('commit', true, $cache->commit());
check('a hit', 'ada', $cache->getItem('ada')->get());
check('invalidate', true, $cache->invalidateTags(['users', 'catalog']));
check('what is left', [false, true], [$cache->hasItem('ada'), $cache->hasItem('bob')]);
$hits = array_filter(iterator_to_array($cache->getItems($many)), fn($item) => $item->isHit());
check('hits of an invalidated tag', 0, count($hits));
check('delete', [true, false], [$cache->deleteItem('bob'), $cache->hasItem('bob')]);
$cache->save($cache->getItem('eve')->set(1));
check('clear', [true, []], [$cache->clear(), $redis->keys('shop:*')]);
