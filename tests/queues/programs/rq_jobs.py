"""The jobs of rq_life.py. They report through Redis, as an application's jobs might."""

import os
import time

from rq import get_current_job


def add(a, b):
    return a + b


def note(word):
    get_current_job().connection.rpush("rq-notes", word)


def succeed_at(attempt):
    job = get_current_job()
    if job.connection.incr(f"rq-attempts:{job.id}") < attempt:
        raise ValueError("not yet")
    return attempt


def hold():
    job = get_current_job()
    job.meta["pid"] = os.getpid()
    job.save_meta()
    for _ in range(1000):
        if job.connection.exists(f"rq-release:{job.id}"):
            return "released"
        time.sleep(0.1)
    raise TimeoutError("the job was never released")
