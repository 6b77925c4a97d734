"""What libraries that the tests cannot install say to sentinels, and what they need to hear.

Each is a generator. It yields the Redis port that the library would use at first, and then the one
that it would use after a switch. `dial` connects to a port, and `seeds` are sentinel ports.
"""

from tests.harness.checks import require
from tests.harness.resp import plain

SWITCH = "+switch-master"


def fields(items):
    return dict(zip(items[::2], items[1::2]))


def info(link, section):
    lines = link.text(f"INFO {section}").splitlines()
    return dict(line.split(":", 1) for line in lines if ":" in line)


def master_port(link, name):
    address = link.text(f"SENTINEL get-master-addr-by-name {name}")
    return address and int(address[1])


def other_sentinels(link, name):
    others = [fields(one) for one in link.text(f"SENTINEL sentinels {name}")]
    require(all(one["flags"] == "sentinel" for one in others), f"some are down: {others}")
    return [int(one["port"]) for one in others]


def require_replicas_of(port, replicas):
    wanted = {"flags": "slave", "master-link-status": "ok", "master-port": str(port)}
    require(replicas and all(wanted.items() <= fields(one).items() for one in replicas),
            f"the master at {port} has the replicas {replicas}")


def next_switch(link, name):
    """Returns the new port from the next message about this name."""
    while True:
        *_, channel, message = plain(link.read())
        if channel == SWITCH and message.startswith(f"{name} "):
            _, _, _, _, port = message.split(" ")
            return int(port)


def agreed(ports):
    different = set(ports)
    require(len(different) == 1, f"the sentinels name {different}")
    return different.pop()


def introduce(link, library):
    link.many([("CLIENT", "SETINFO", "LIB-NAME", library), ("CLIENT", "SETINFO", "LIB-VER", "1")])
    return link


def in_resp3(link):
    hello = fields(link.text("HELLO 3"))
    require((hello["proto"], hello["mode"]) == (3, "sentinel"), f"HELLO gives {hello}")
    return link


def jedis(dial, seeds, name):
    """It has a thread for each sentinel, and obeys whichever has spoken last."""
    links = [introduce(dial(port), "jedis") for port in seeds]
    first = agreed(master_port(link, name) for link in links)
    for link in links:
        link("SUBSCRIBE", SWITCH)
    yield first
    yield agreed(next_switch(link, name) for link in links)


def lettuce(dial, seeds, name):
    """Its master/replica connection listens to a pattern, and then asks on a new connection."""
    def look_up():
        link = introduce(in_resp3(dial(seeds[0])), "Lettuce")
        master, replicas = link.many([("SENTINEL", "MASTER", name), ("SENTINEL", "REPLICAS", name)])
        require(master.mark == "%", f"the master is {master}")
        require_replicas_of(fields(plain(master))["port"], plain(replicas))
        return int(fields(plain(master))["port"])

    listener = in_resp3(dial(seeds[-1]))
    require(listener("PSUBSCRIBE", "*").mark == ">", "the confirmation is no push")
    yield look_up()
    next_switch(listener, name)
    yield look_up()


def redisson(dial, seeds, name):
    """It needs two sentinels, and polls a random one of all that it has discovered."""
    seed = dial(seeds[0])
    require(seed.text("PING") == "PONG", "PING fails")
    require_replicas_of(master_port(seed, name), seed.text(f"SENTINEL SLAVES {name}"))
    links = [seed, *map(dial, other_sentinels(seed, name))]
    require(len(links) >= 2, "there is only one sentinel")
    while True:
        yield agreed(master_port(link, name) for link in links)


def go_redis(dial, seeds, name):
    """It takes the quickest answer, and checks its subscription with PING."""
    links = [introduce(in_resp3(dial(port)), "go-redis(,go1)") for port in seeds]
    first = agreed(master_port(link, name) for link in links)
    listener = in_resp3(dial(other_sentinels(links[0], name)[0]))
    listener("subscribe", SWITCH, "+replica-reconf-done")
    listener.read()
    require(listener.text("ping") == "PONG", "PING fails")
    yield first
    yield next_switch(listener, name)


def stackexchange_redis(dial, seeds, name):
    """It tells sentinels from masters by INFO, and checks the master's ROLE."""
    def look_up():
        port = agreed(master_port(link, name) for link in links)
        master = dial(port)
        require(info(master, "server")["redis_mode"] == "standalone", "the master has another mode")
        require(master.text("ROLE")[0] == "master", "the master has another role")
        return port

    links = [dial(port) for port in seeds]
    for link in links:
        link.many([("SENTINEL", "MASTERS"), ("INFO", "replication"), ("SENTINEL", "SLAVES", name)])
        require(info(link, "server")["redis_mode"] == "sentinel", "a sentinel has another mode")
    listener = dial(seeds[0])
    listener.many([("SUBSCRIBE", SWITCH), ("SUBSCRIBE", "+sentinel")])
    yield look_up()
    next_switch(listener, name)
    yield look_up()


LIBRARIES = [jedis, lettuce, redisson, go_redis, stackexchange_redis]
