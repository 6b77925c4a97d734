"""The tasks of celery_life.py. Celery takes its URLs from the environment."""

import time
from pathlib import Path

from celery import Celery

app = Celery("celery_tasks")


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)


@app.task(ignore_result=True)
def note(word):
    with open("notes", "a") as notes:
        print(word, file=notes)


@app.task(bind=True)
def succeed_at(self, retries):
    if self.request.retries < retries:
        raise self.retry(exc=ValueError("not yet"), countdown=0.1)
    return self.request.retries


@app.task(bind=True)
def hold(self):
    self.update_state(state="HOLDING")
    while not Path("release").exists():
        time.sleep(0.1)
    return "released"
