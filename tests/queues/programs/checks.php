<?php
// What the programs in PHP share. A check that passes prints its name. Jobs report through files in
// the current folder.

function check(string $what, mixed $expected, mixed $found): void {
    if ($expected !== $found) {
        fwrite(STDERR, "$what: " . json_encode($found) . ', not ' . json_encode($expected) . "\n");
        exit(1);
    }
    echo "$what\n";
}

function until(string $what, mixed $expected, callable $look, int $seconds = 90): void {
    $deadline = time() + $seconds;
    while (($found = $look()) !== $expected && time() < $deadline) usleep(100_000);
    check($what, $expected, $found);
}

function note(string $list, string $word): void {
    file_put_contents("$list.notes", "$word\n", FILE_APPEND);
}

function notes(string $list): array {
    return file_exists("$list.notes") ? file("$list.notes", FILE_IGNORE_NEW_LINES) : [];
}

// Does a job's work: notes the word, fails the first tries, and may wait to be released.
function perform(string $list, string $word, int $failures, bool $holds): void {
    note($list, $word);
    if (count(notes($list)) <= $failures) throw new RuntimeException('not yet');
    if (!$holds) return;
    while (!file_exists("$list.release")) usleep(100_000);
    note($list, 'ended');
}

function start_php(string ...$arguments): mixed {
    return proc_open([PHP_BINARY, ...$arguments], [1 => STDERR], $pipes);
}
