"""The processes of a test system, their ports, and its topology file."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from . import ROOT

HOST = "127.0.0.1"
# These are the regions of the sample topologies, and the ports at which each begins.
REGIONS = {"us-east": 7100, "eu-west": 7200, "ap-south": 7300}


@dataclass(frozen=True)
class Process:
    region: str
    number: int
    is_gateway: bool
    http_port: int
    port_step: int = 10  # Its other ports follow at this distance.
    has_sentinel: bool = False

    @property
    def name(self) -> str:
        return f"{self.region}{'-gw' if self.is_gateway else ''}-{self.number}"

    @property
    def redis_port(self) -> int:
        return self.http_port + 3 * self.port_step

    @property
    def sentinel_port(self) -> int:
        return self.http_port + 4 * self.port_step

    def topology_entry(self) -> str:
        ring, outer = self.http_port + self.port_step, self.http_port + 2 * self.port_step
        rest = (f"wan: {outer}" if self.is_gateway else
                f"client: {outer}, redis: {self.redis_port}, rack: r{self.number}")
        if self.has_sentinel:
            rest += f", sentinel: {self.sentinel_port}"
        return (f"      {self.name}: "
                f"{{id: {self.number}, host: {HOST}, http: {self.http_port}, ring: {ring}, "
                f"{rest}}}")


def region_of(name: str, first_port: int, nodes: int, gateways: int = 1,
              has_sentinels: bool = False) -> list[Process]:
    """A region uses forty ports, or fifty with sentinels, for six nodes and three gateways."""
    return ([Process(name, n, False, first_port + n, has_sentinel=has_sentinels)
             for n in range(1, nodes + 1)]
            + [Process(name, n, True, first_port + 6 + n) for n in range(1, gateways + 1)])


def region_names(processes: Sequence[Process]) -> list[str]:
    return list(dict.fromkeys(process.region for process in processes))


def nodes_of(processes: Sequence[Process], region: str) -> list[Process]:
    return [one for one in processes if one.region == region and not one.is_gateway]


def sample_topology(name: str) -> str:
    return (ROOT / f"config/topologies/{name}.yaml").read_text()


def topology_text(system: str, epoch: int | None, processes: Sequence[Process],
                  namespaces: Mapping[str, str], placements: Sequence[str] = (),
                  other_namespaces: Sequence[str] = (),
                  settings: Sequence[str] = ("partitions: 16",),
                  merge: str | None = "loose") -> str:
    """Every region stores the `namespaces`, which map names to their settings.

    The three arguments after them are whole lines, without their indentation. Releases before 0.6
    read only a file without `merge`.
    """
    lines = [f"system: {system}", *([f"epoch: {epoch}"] if epoch else []), *settings,
             *([f"merge: {merge}"] if merge else []), "regions:"]
    copies = []
    for number, region in enumerate(region_names(processes), 1):
        nodes = nodes_of(processes, region)
        gateways = [one for one in processes if one.region == region and one.is_gateway]
        lines += [f"  {region}:", f"    id: {number}",
                  "    nodes:", *(node.topology_entry() for node in nodes)]
        if gateways:
            lines += ["    gateways:", *(gateway.topology_entry() for gateway in gateways)]
        copies.append(f"{region}: {min(3, len(nodes))}")
    lines += ["placements:", f"  everywhere: {{id: 1, replicas: {{{', '.join(copies)}}}}}",
              *(f"  {line}" for line in placements), "namespaces:"]
    lines += [f"  {name}: {{id: {number}, placement: everywhere, {settings}}}"
              for number, (name, settings) in enumerate(namespaces.items(), 1)]
    lines += [f"  {line}" for line in other_namespaces]
    return "\n".join(lines) + "\n"
