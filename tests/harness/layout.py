"""The processes of a test system, their ports, and its topology file."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

HOST = "127.0.0.1"


@dataclass(frozen=True)
class Process:
    region: str
    number: int
    is_gateway: bool
    http_port: int

    @property
    def name(self) -> str:
        return f"{self.region}{'-gw' if self.is_gateway else ''}-{self.number}"

    @property
    def redis_port(self) -> int:
        return self.http_port + 30

    def topology_entry(self) -> str:
        port = self.http_port
        rest = (f"wan: {port + 20}" if self.is_gateway else
                f"client: {port + 20}, redis: {self.redis_port}, rack: r{self.number}")
        return (f"      {self.name}: "
                f"{{id: {self.number}, host: {HOST}, http: {port}, ring: {port + 10}, {rest}}}")


def region_of(name: str, first_port: int, nodes: int, gateways: int = 1) -> list[Process]:
    """A region uses forty ports, which is enough for six nodes and three gateways."""
    return ([Process(name, n, False, first_port + n) for n in range(1, nodes + 1)]
            + [Process(name, n, True, first_port + 6 + n) for n in range(1, gateways + 1)])


def region_names(processes: Sequence[Process]) -> list[str]:
    return list(dict.fromkeys(process.region for process in processes))


def nodes_of(processes: Sequence[Process], region: str) -> list[Process]:
    return [one for one in processes if one.region == region and not one.is_gateway]


def topology_text(system: str, epoch: int, processes: Sequence[Process],
                  namespaces: Mapping[str, str]) -> str:
    """Every region stores every namespace. `namespaces` maps names to their settings."""
    lines = [f"system: {system}", f"epoch: {epoch}", "partitions: 16", "regions:"]
    copies = []
    for number, region in enumerate(region_names(processes), 1):
        nodes = nodes_of(processes, region)
        gateways = [one for one in processes if one.region == region and one.is_gateway]
        lines += [f"  {region}:", f"    id: {number}",
                  "    nodes:", *(node.topology_entry() for node in nodes),
                  "    gateways:", *(gateway.topology_entry() for gateway in gateways)]
        copies.append(f"{region}: {min(3, len(nodes))}")
    lines += ["placements:", f"  everywhere: {{id: 1, replicas: {{{', '.join(copies)}}}}}",
              "namespaces:"]
    lines += [f"  {name}: {{id: {number}, placement: everywhere, {settings}}}"
              for number, (name, settings) in enumerate(namespaces.items(), 1)]
    return "\n".join(lines) + "\n"
