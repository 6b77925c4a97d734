"""Takes both Redis layers of Django Channels through their life cycles.

    /usr/bin/python3 channels_life.py PRODUCER_URL WORKER_URL
"""

import asyncio
import os
import sys

import django
from channels.consumer import AsyncConsumer
from channels.exceptions import ChannelFull
from channels.routing import ChannelNameRouter
from channels_redis.core import RedisChannelLayer
from channels_redis.pubsub import RedisPubSubChannelLayer
from django.conf import settings
from django.core.management import call_command

from checks import PATIENCE_SECONDS, check, start_python

PRODUCER_URL, WORKER_URL, *ROLE = sys.argv[1:]


class Doubler(AsyncConsumer):
    async def double(self, message):
        await self.channel_layer.send(message["reply_to"], {"value": 2 * message["value"]})


application = ChannelNameRouter({"doubler": Doubler.as_asgi()})


def run_worker():
    layer = {"BACKEND": "channels_redis.core.RedisChannelLayer", "CONFIG": {"hosts": [WORKER_URL]}}
    settings.configure(INSTALLED_APPS=["channels"], CHANNEL_LAYERS={"default": layer},
                       ASGI_APPLICATION="__main__.application")
    django.setup()
    call_command("runworker", "doubler")


async def value_at(layer, channel):
    return (await asyncio.wait_for(layer.receive(channel), PATIENCE_SECONDS))["value"]


async def workers(near):
    reply_to = await near.new_channel()
    for value, what in enumerate(("a worker answers", "so does the one after a killed worker"), 1):
        await near.send("doubler", {"type": "double", "value": value, "reply_to": reply_to})
        worker = start_python(os.path.abspath(__file__), PRODUCER_URL, WORKER_URL, "worker")
        # The layer delivers again what a killed worker has not yet struck off its backup.
        while (answer := await value_at(near, reply_to)) < 2 * value:
            pass
        check(what, 2 * value, answer)
        worker.kill()
        worker.wait()


async def capacity(near, far):
    sent = 0
    try:
        while sent <= near.capacity:
            await near.send("narrow", {"value": sent})
            sent += 1
    except ChannelFull:
        pass
    check("a channel takes as much as its capacity", near.capacity, sent)
    check("messages keep their order", list(range(20)),
          [await value_at(far, "narrow") for _ in range(20)])


async def groups(near, far):
    members = [(layer, await layer.new_channel()) for layer in (near, far, far)]
    for layer, channel in members:
        await layer.group_add("room", channel)
    # The Pub/Sub layer does not wait for the confirmation of a subscription.
    for layer, channel in members:
        arrival = asyncio.ensure_future(value_at(layer, channel))
        while not arrival.done():
            await near.group_send("room", {"value": "ready?"})
            await asyncio.wait([arrival], timeout=1)

    async def news_at(layer, channel):
        while (value := await value_at(layer, channel)) == "ready?":
            pass
        return value

    await near.group_send("room", {"value": "all"})
    check("a group reaches its members", ["all"] * 3, [await news_at(*one) for one in members])
    _, leaver = members.pop()
    await far.group_discard("room", leaver)
    await near.group_send("room", {"value": "rest"})
    await near.send(leaver, {"value": "alone"})
    check("one that has left gets only its own messages", ["rest", "rest", "alone"],
          [await news_at(*one) for one in (*members, (far, leaver))])


async def main():
    near, far = (RedisChannelLayer([url]) for url in (PRODUCER_URL, WORKER_URL))
    await workers(near)
    await capacity(near, far)
    await groups(near, far)
    await near.flush()
    check("a flush leaves no key", [], await far.connection(0).keys("asgi*"))
    await far.close_pools()
    layers = [RedisPubSubChannelLayer([url]) for url in (PRODUCER_URL, WORKER_URL)]
    await groups(*layers)
    for layer in layers:
        await layer.flush()


if __name__ == "__main__":
    if ROLE:
        run_worker()
    else:
        asyncio.run(main())
