"""Observes what programs may rely on: flags, routes, JSON fields, metrics, exit codes and defaults.

    facts       what an observation is, and when one breaks an earlier one
    declared    reads the --help pages and the OpenAPI description
    manual      tells which facts a release's manual shows
    probes      the requests and commands that are tried
    observer    runs a small system, and tries them

record_interface.py stores a release's facts, and interface_test.py holds today's programs to them.
"""

from tests.harness import ROOT

RECORDS = ROOT / "tests/fixtures/interface"
