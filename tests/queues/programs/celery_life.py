"""Takes Celery through the life cycles of its tasks and workers. It writes to the current folder.

    /usr/bin/python3 celery_life.py PRODUCER_URL WORKER_URL
"""

import os
import signal
import sys
from pathlib import Path

from celery import chord, group

from celery_tasks import add, app, hold, note, succeed_at, total
from checks import PATIENCE_SECONDS, check, start_python, until

PRODUCER_URL, WORKER_URL = sys.argv[1:]


def settings_for(url):
    return {"CELERY_BROKER_URL": url, "CELERY_RESULT_BACKEND": url}


def start_worker(name, *options):
    return start_python("-m", "celery", "-A", "celery_tasks", "worker", "-n", f"{name}@test",
                        *options, environment=settings_for(WORKER_URL))


def value_of(result):
    return result.get(PATIENCE_SECONDS, propagate=False)


def ask(name, question):
    inspector = app.control.inspect([f"{name}@test"], timeout=10)
    return (getattr(inspector, question)() or {}).get(f"{name}@test")


def scheduled_at(name):
    return [entry["request"]["id"] for entry in ask(name, "scheduled") or []]


def purge():
    for number in range(100):
        note.delay(number)
    check("waiting tasks are purged", 100, app.control.purge())


def rank_and_kill():
    """Returns a task that the killed worker had reserved."""
    for priority in (9, 0, 6, 3):
        note.apply_async([priority], priority=priority)
    Path("notes").touch()
    worker = start_worker("victim", "--pool", "solo")
    until("tasks run by priority", list("0369"), lambda: Path("notes").read_text().split())
    reserved = add.apply_async((1, 1), countdown=3600)
    until("a worker reserves a scheduled task", [reserved.id], lambda: scheduled_at("victim"))
    worker.kill()
    worker.wait()
    return reserved


def restore_reserved():
    """Does now what the workers would do after the visibility timeout of an hour."""
    with app.connection(transport_options={"visibility_timeout": 0}) as connection:
        channel = connection.default_channel
        channel.client.delete(channel.unacked_mutex_key)
        channel.qos.restore_visible(interval=1)


def run_tasks():
    check("a chain passes results on", 10, value_of((add.s(1, 2) | add.s(3) | add.s(4))()))
    doubles = [add.s(number, number) for number in range(30)]
    check("a group has all results", list(range(0, 60, 2)), value_of(group(doubles)()))
    check("a chord joins them", 90, value_of(chord(add.s(n, n) for n in range(10))(total.s())))
    check("a delayed task runs", 7, value_of(add.apply_async((3, 4), countdown=0.5)))
    check("a task is retried", 2, value_of(succeed_at.delay(2)))
    failed = succeed_at.delay(9)
    check("a failure comes back", ("ValueError('not yet')", "FAILURE"),
          (repr(value_of(failed)), failed.state))
    failed.forget()
    check("a result is forgotten", "PENDING", app.AsyncResult(failed.id).state)
    app.control.revoke("unwanted", reply=True, destination=["main@test"], timeout=PATIENCE_SECONDS)
    revoked = add.apply_async((0, 0), task_id="unwanted")
    until("a revoked task does not run", "REVOKED", lambda: revoked.state)
    check("the statistics count the tasks", 1, ask("main", "stats")["total"]["celery_tasks.total"])


def shut_down(worker):
    held = hold.delay()
    until("a task reports its state", "HOLDING", lambda: held.state)
    check("it is listed as active", [held.id], [task["id"] for task in ask("main", "active")])
    worker.send_signal(signal.SIGTERM)
    Path("release").touch()
    check("a stopping worker ends its task", (0, "released"),
          (worker.wait(PATIENCE_SECONDS), value_of(held)))
    check("it puts the scheduled task back", 1, app.control.purge())


def main():
    os.environ.update(settings_for(PRODUCER_URL))
    purge()
    reserved = rank_and_kill()
    waiting = add.delay(2, 3)
    worker = start_worker("main")
    check("a killed worker takes no task", 5, value_of(waiting))
    restore_reserved()
    until("its reserved task moves on", [reserved.id], lambda: scheduled_at("main"))
    run_tasks()
    shut_down(worker)


if __name__ == "__main__":
    main()
