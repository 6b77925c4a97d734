"""A shop with Django and Celery, which keeps everything at the one Redis of REDIS_URL.

    python3 django_app.py runserver --noreload PORT
    python3 -m celery --app django_app worker
"""

import os
import time

from celery import Celery
from django.conf import settings
from django.core.cache import cache
from django.core.management import execute_from_command_line
from django.http import JsonResponse
from django.template import Context, Template
from django.urls import path

LOCK_SECONDS = 10
WORK_SECONDS = 0.1
RESULT_SECONDS = 60
URL = os.environ["REDIS_URL"]
ARTICLE = "{% load cache %}{% cache 10 article number %}Article {{ number }}{% endcache %}"

settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": URL}},
    LOGGING={"version": 1, "handlers": {"all": {"class": "logging.StreamHandler"}},
             "root": {"handlers": ["all"]}, "disable_existing_loggers": False},
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    ROOT_URLCONF=__name__,
    SECRET_KEY="only for this test",
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates"}],
    TIME_ZONE="UTC",
)
app = Celery("shop", broker=URL, backend=URL)


def note(name, line):
    with open(name, "a") as file:
        file.write(f"{line}\n")


@app.task(name="receipt")
def receipt(number):
    note("Django.jobs", number)
    return number


def page(request):
    request.session["views"] = request.session.get("views", 0) + 1
    text = Template(ARTICLE).render(Context({"number": request.GET["article"]}))
    return JsonResponse({"views": request.session["views"], "text": text})


def views(request):
    return JsonResponse(request.session.get("views", 0), safe=False)


def order(request):
    number = cache.incr("ids:order", ignore_key_check=True)
    return JsonResponse(receipt.delay(number).get(RESULT_SECONDS), safe=False)


def lock(request):
    """A file says from when to when the lock was certainly held, also if its release fails."""
    expiry = time.time() + LOCK_SECONDS
    account = cache.lock("locks:account:1", timeout=LOCK_SECONDS)
    if not account.acquire(blocking=False):
        return JsonResponse(False, safe=False)
    since = time.time()
    time.sleep(WORK_SECONDS)
    note("Django.holds", f"{since},{min(time.time(), expiry)}")
    account.release()
    return JsonResponse(True, safe=False)


urlpatterns = [path(view.__name__, view) for view in (page, views, order, lock)]

if __name__ == "__main__":
    execute_from_command_line()
