"""Reads any type in a form that can be compared and stored as JSON.

A query is a Redis command, or an HTTP path that begins with /ns/NAME:

    /ns/default/kv/cart         ["eggs", "milk"]       sorted siblings; [] if there is no value
    /ns/default/counter/visits  7
    /ns/default/set/cart        ["eggs", "tea"]
    /ns/default/map/ada         {"name": ["Ada"], "visits": 3}
    HGET ada name               "Ada"
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from .checks import poll
from .failover import RegionClient, RequestFailed


def values_in(body: dict[str, Any]) -> list[str]:
    return sorted(one["value"] for one in body.get("versions", [body]) if "value" in one)


def _entries(client: RegionClient, path: str, member: str) -> Iterator[Any]:
    page = client.http("GET", path, accept=(200, 404)).body
    yield from page.get(member, [])
    while "next" in page:
        page = client.http("GET", f"{path}?after={page['next']}").body
        yield from page[member]


def read(client: RegionClient, query: str) -> Any:
    if not query.startswith("/"):
        return client.redis(query)
    kind = query.split("/")[3]
    if kind == "set":
        return list(_entries(client, query, "members"))
    if kind == "map":
        return {field["field"]: field.get("count", values_in(field))
                for field in _entries(client, query, "fields")}
    body = client.http("GET", query, accept=(200, 300, 404)).body
    return body.get("value", 0) if kind == "counter" else values_in(body)


def lasting_mismatches(client: RegionClient, queries: Iterable[str],
                       judge: Callable[[str, Any], str | None], seconds: float) -> list[str]:
    """Repeats each query until `judge` has no complaint, because replication takes a moment."""
    complaints = dict.fromkeys(queries, "")

    def all_match() -> bool:
        for query in list(complaints):
            try:
                complaint = judge(query, read(client, query))
            except RequestFailed as error:
                complaint = str(error)
            if complaint:
                complaints[query] = f"{client.region}: {query}: {complaint}"
            else:
                del complaints[query]
        return not complaints

    poll(all_match, seconds, pause=0.2)
    return list(complaints.values())
