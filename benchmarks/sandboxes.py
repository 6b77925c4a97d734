"""Starts the sandboxes of benchmarks, which unlike those of tests take the caller's settings."""

import os
from collections.abc import Mapping
from contextlib import AbstractContextManager
from pathlib import Path

from tests.harness import ROOT
from tests.harness.sandbox import Sandbox, temporary_sandbox

# These lead to a real system, or hold its secrets.
WITHHELD = {"MERIDIAN_HOME", "MERIDIAN_CREDENTIALS", "MERIDIAN_BACKUP_KEY_FILE",
            "MERIDIAN_REDIS_PASSWORD_FROM"}


def default_binaries() -> Path:
    return Path(os.environ.get("MERIDIAN_BIN") or ROOT / "build/optimized/bin")


def callers_settings() -> dict[str, str]:
    return {name: value for name, value in os.environ.items()
            if name.startswith("MERIDIAN_") and name not in WITHHELD}


def measured_sandbox(binaries: Path, topology: str, *options: str,
                     settings: Mapping[str, str] | None = None) -> AbstractContextManager[Sandbox]:
    """The benchmark's own `settings` win over the caller's, because its report relies on them."""
    return temporary_sandbox(binaries, topology, *options,
                             settings={**callers_settings(), **(settings or {})})
