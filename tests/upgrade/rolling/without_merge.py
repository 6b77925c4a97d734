"""Runs a program with a copy of MERIDIAN_TOPOLOGY that lacks `merge`, which 0.5 cannot read."""

import os
import sys
from pathlib import Path


def main() -> None:
    original = Path(os.environ["MERIDIAN_TOPOLOGY"])
    copy = original.with_name(f"without-merge-{os.getpid()}.yaml")
    lines = original.read_text(encoding="utf-8").splitlines(keepends=True)
    copy.write_text("".join(line for line in lines if not line.startswith("merge:")), "utf-8")
    os.execve(sys.argv[1], sys.argv[1:], os.environ | {"MERIDIAN_TOPOLOGY": str(copy)})


if __name__ == "__main__":
    main()
