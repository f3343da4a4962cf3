"""An isolator module that holds a file for each container. It extends the output of `mesos module init`."""

import importlib
from pathlib import Path
from typing import Any

ALLOCATIONS = Path("/var/lib/allocations")


def prepare(_module: Any, request: Any, _context: Any) -> dict[str, Any]:
    allocation = ALLOCATIONS / request.container.id
    allocation.write_text("allocated\n")
    return {"environment": {"variables": [{"name": "ALLOCATION", "value": str(allocation)}]}}


def cleanup(_module: Any, request: Any, _context: Any) -> dict[str, Any]:
    (ALLOCATIONS / request.container.id).unlink(missing_ok=True)
    return {}


if __name__ == "__main__":
    ALLOCATIONS.mkdir(exist_ok=True)
    generated = importlib.import_module("module")
    generated.Module.Prepare = prepare
    generated.Module.Cleanup = cleanup
    generated.main()
