"""Makes the calls of the conformance suite with the client for Python: README.md."""

import json
import sys
import threading

import meridian

MERGES = {"joined": lambda values: "+".join(sorted(values))}
OPTIONS = {"from": "first", "to": "end"}
CALLS = {"has": "__contains__"}


def client_of(told):
    timeout, return_after = told.pop("timeout_ms", 5000), told.pop("return_after_ms", 10000)
    return meridian.Client(**told, timeout=timeout / 1000, return_after=return_after / 1000)


def namespace_of(client, name="default", codec="text", merge=None, **others):
    return client.namespace(name, codec=getattr(meridian, codec.upper()), merge=MERGES.get(merge), **others)


def plain(returned):
    """What a call returns, as JSON has it."""
    if isinstance(returned, meridian.Found):
        return {name: getattr(returned, name) for name in ("values", "count", "context", "expires_in")}
    if isinstance(returned, meridian.Outcome):
        return {"returned": plain(returned.result)} if returned.ok else {"error": returned.error.code}
    if isinstance(returned, meridian.ChangePage):
        return {**vars(returned), "changes": plain(returned.changes)}
    if isinstance(returned, meridian.Change):
        change = {name: value for name, value in vars(returned).items() if not name.startswith("_")}
        change["score"] = None if returned.score is None else json.dumps(returned.score)
        try:
            return {**change, "values": returned.values}
        except meridian.UnreadableError as error:
            return {**change, "values": error.code}
    if hasattr(returned, "__next__") or isinstance(returned, (tuple, list)):
        return [plain(entry) for entry in returned]
    return returned


def follow(pages, until):
    latest = {}
    for page in pages:
        latest |= {c.key if isinstance(c.key, str) else c.key.hex(): plain(c) for c in page.changes if not c.whole}
        if latest.keys() >= set(until):
            return {"latest": latest, "cursor": page.cursor}


def make(client, request, sessions):
    user = client.session(sessions.get("token")) if request.get("session") else client
    try:
        return make_as(user, client, request)
    finally:
        if user is not client:
            sessions["token"] = user.token


def make_as(user, client, request):
    target = namespace_of(user, **request.get("namespace", {}))
    if request["call"] == "region":
        target.get("any")
        return client.region
    for kind, key in request.get("on", []):
        target = getattr(target, kind)(key)
    given = request.get("arguments", [])
    if request["call"] == "value_of":
        return target.get(*given).value
    if "append" in request:
        given = [*given, lambda value: (value or "") + request["append"]]
    options = {OPTIONS.get(name, name): value for name, value in request.get("options", {}).items()}
    if "max_age_ms" in options:
        options["max_age"] = options.pop("max_age_ms") / 1000
    if "cancel_after_ms" in request:
        options["cancel"] = threading.Event()
        threading.Timer(request["cancel_after_ms"] / 1000, options["cancel"].set).start()
    if request["call"] == "follow":
        return follow(target.follow(**options), request["until"])
    returned = getattr(target, CALLS.get(request["call"], request["call"]))(*given, **options)
    return {"context": returned} if request["call"] == "put" else plain(returned)


def answer(client, request, sessions):
    returned = None
    try:
        for _ in range(request.get("repeat", 1)):
            returned = make(client, request, sessions)
        return {"returned": returned}
    except meridian.MeridianError as error:
        return {"error": error.code, "message": str(error)}


def main():
    client, sessions = None, {}
    for line in sys.stdin:
        request = json.loads(line, object_hook=lambda part: bytes.fromhex(part["hex"]) if "hex" in part else part)
        if "client" in request:
            client = client_of(request["client"])
            print("{}", flush=True)
        else:
            print(json.dumps(answer(client, request, sessions), default=lambda raw: {"hex": raw.hex()}), flush=True)


if __name__ == "__main__":
    main()
