"""Takes RQ through the life cycles of its jobs and workers.

    /usr/bin/python3 rq_life.py PRODUCER_URL WORKER_URL
"""

import os
import signal
import subprocess
import sys
import time
from datetime import timedelta

from redis import Redis
from rq import Queue, Retry, Worker
from rq.command import send_shutdown_command, send_stop_job_command

from checks import PATIENCE_SECONDS, check, start_python, until
from rq_jobs import add, hold, note, succeed_at

PRODUCER_URL, WORKER_URL = sys.argv[1:]
redis = Redis.from_url(PRODUCER_URL)
high, queue = Queue("high", connection=redis), Queue(connection=redis)


def start_worker(name, *options):
    return start_python("-m", "rq.cli", "worker", "--url", WORKER_URL, "--name", name, *options,
                        "high", "default")


def until_result(what, expected, job):
    until(what, ("finished", expected), lambda: (job.get_status(), job.return_value(refresh=True)))


def held_job():
    job = queue.enqueue(hold)
    until("a job stores its progress", True, lambda: "pid" in job.get_meta())
    return job


def administer_a_long_queue():
    jobs = queue.enqueue_many([Queue.prepare_data(add, (n, n)) for n in range(2000)])
    check("a long queue is listed", [job.id for job in jobs], queue.job_ids)
    jobs[1000].cancel()
    check("a job is canceled", [jobs[1000].id], queue.canceled_job_registry.get_job_ids())
    check("the queue is emptied", (1999, 0, 0), (queue.empty(), len(queue),
                                                 redis.exists(jobs[0].key, jobs[-1].key)))


def run_jobs():
    first = queue.enqueue(add, 2, 3)
    until_result("a dependent job runs", 9, queue.enqueue(add, 4, 5, depends_on=first))
    until_result("a result comes back", 5, first)
    until_result("a scheduled job runs", 7, queue.enqueue_in(timedelta(seconds=2), add, 3, 4))
    until_result("a job is retried", 3, queue.enqueue(succeed_at, 3, retry=Retry(2, [0, 1])))
    failed = queue.enqueue(succeed_at, 2)
    until("a failure is registered", [failed.id], queue.failed_job_registry.get_job_ids)
    check("it keeps its error", True, "not yet" in failed.latest_result().exc_string)
    queue.failed_job_registry.requeue(failed.id)
    until_result("it is requeued", 2, failed)
    check("both outcomes are kept", ["SUCCESSFUL", "FAILED"],
          [result.type.name for result in failed.results()])
    stopped = held_job()
    send_stop_job_command(redis, stopped.id)
    until("a job is stopped through Pub/Sub", "stopped", stopped.get_status)


def shut_down(worker):
    job = held_job()
    check("the worker is listed", [("main", "busy")],
          [(one.name, one.get_state()) for one in Worker.all(connection=redis)])
    info = subprocess.check_output([sys.executable, "-m", "rq.cli", "info", "--raw", "--url",
                                    PRODUCER_URL], text=True)
    check("rq info shows it", True, "worker main" in info)
    send_shutdown_command(redis, "main")
    redis.set(f"rq-release:{job.id}", 1)
    check("a worker stops when told", (0, []),
          (worker.wait(PATIENCE_SECONDS), Worker.all(connection=redis)))
    until_result("it has ended its job", "released", job)


def kill():
    worker = start_worker("victim")
    job = held_job()
    worker.kill()
    os.kill(job.meta["pid"], signal.SIGKILL)
    worker.wait()
    check("a killed worker's job stays registered", [job.id],
          queue.started_job_registry.get_job_ids())
    queue.started_job_registry.cleanup(time.time() + 3600)
    check("the cleanup marks it as failed", "failed", job.get_status())


def main():
    administer_a_long_queue()
    for one in (queue, high, queue, high):
        one.enqueue(note, one.name)
    worker = start_worker("main", "--with-scheduler")
    until("the first queue goes first", [b"high", b"high", b"default", b"default"],
          lambda: redis.lrange("rq-notes", 0, -1))
    run_jobs()
    shut_down(worker)
    kill()


if __name__ == "__main__":
    main()
