"""The lint levels in a package's manifest."""

import tomllib
from pathlib import Path
from typing import Any


def lint_options(root: Path, package: Any, tool: str) -> list[str]:
    """Returns the options that Cargo would pass for the lints of rustc and of `tool`."""
    tables = tomllib.loads(Path(package["manifest_path"]).read_text()).get("lints", {})
    if tables.get("workspace"):
        tables = tomllib.loads((root / "Cargo.toml").read_text())["workspace"]["lints"]
    options = []
    for table, prefix in (("rust", ""), (tool, f"{tool}::")):
        for name, value in tables.get(table, {}).items():
            lint = {"level": value} if isinstance(value, str) else value
            options.append((lint.get("priority", 0), f"--{lint['level']}={prefix}{name}"))
    return [option for _, option in sorted(options)]
