"""Finds the public paths of the items in rustdoc JSON, following re-exports across crates."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from prebuilt.tools import CheckError

FORMAT_VERSION = 61
TYPES = ("struct", "enum", "union", "trait", "type_alias")


def tagged(value: Any) -> tuple[str, Any]:
    """Returns the variant and the content of a serialized Rust enum."""
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


@dataclass(frozen=True)
class Item:
    """An ID in the JSON of a crate."""

    crate: str
    number: str
    document: Any = field(compare=False, repr=False)

    def at(self, number: int) -> "Item":
        return Item(self.crate, str(number), self.document)

    @property
    def json(self) -> Any:
        return self.document["index"][self.number]

    @property
    def kind(self) -> str:
        is_local = self.number in self.document["index"] and self.json["crate_id"] == 0
        return tagged(self.json["inner"])[0] if is_local else "external"

    @property
    def inner(self) -> Any:
        return tagged(self.json["inner"])[1]

    @property
    def definition(self) -> tuple[str, ...]:
        """The kind of the item, followed by its path through private modules. Empty for a private item."""
        entry = self.document["paths"].get(self.number)
        return (entry["kind"], *entry["path"]) if entry else ()


def renamed_type(alias: Item) -> Item | None:
    """Returns the target of a type alias that changes nothing but the name."""
    kind, target = tagged(alias.inner["type"])
    if kind != "resolved_path":
        return None
    given = target["args"]["angle_bracketed"]["args"] if target["args"] else []
    arguments = [each.get("lifetime") or each.get("type", {}).get("generic") for each in given]
    parameters = [parameter["name"] for parameter in alias.inner["generics"]["params"]]
    return alias.at(target["id"]) if arguments == parameters else None


class Crates:
    """The crates in a directory of rustdoc JSON. Public paths start at `libraries`."""

    def __init__(self, directory: Path, libraries: Iterable[str], workspace: Iterable[str]) -> None:
        self.workspace = set(workspace)
        self.definitions: dict[tuple[str, ...], Item] = {}
        for file in sorted(directory.glob("*.json")):
            document = json.loads(file.read_text())
            if document["format_version"] != FORMAT_VERSION:
                raise CheckError(
                    f"failed to read {file}: only format {FORMAT_VERSION} (Rust 1.100) is supported"
                )
            items = (Item(file.stem, number, document) for number in document["paths"])
            self.definitions.update((item.definition, item) for item in items if item.kind != "external")
        self.paths: dict[Item, list[str]] = {}
        for library in libraries:
            self.visit(library, self.definitions["module", library], ())

    def resolve(self, item: Item) -> Item:
        if item.kind == "external":
            item = self.definitions.get(item.definition, item)
        if item.kind == "type_alias" and (target := renamed_type(item)):
            return self.resolve(target)
        return item

    def children(self, parent: Item, importers: tuple[Item, ...] = ()) -> Iterator[tuple[str, Item]]:
        """Yields the names in a module or an enum."""
        named = []
        imported: list[tuple[str, Item]] = []
        for item in map(parent.at, parent.inner["variants" if parent.kind == "enum" else "items"]):
            if item.kind != "use":
                named.append((item.json["name"], self.resolve(item)))
                continue
            target = self.resolve(item.at(item.inner["id"]))
            if target.kind == "external" and self.workspace.intersection(target.definition[1:2]):
                source = item.inner["source"]
                raise CheckError(
                    f"{item.crate} re-exports {source}; add its crate to REEXPORTED in libraries.py"
                )
            if not item.inner["is_glob"]:
                named.append((item.inner["name"], target))
            elif target.kind == "external":
                named.append(("*", target))
            elif target not in importers:
                imported.extend(self.children(target, (*importers, parent)))
        yield from named
        shadowed = {(name, item.kind in (*TYPES, "module")) for name, item in named}
        yield from (
            (name, item) for name, item in imported if (name, item.kind in (*TYPES, "module")) not in shadowed
        )

    def visit(self, path: str, item: Item, parents: tuple[Item, ...]) -> None:
        self.paths.setdefault(item, []).append(path)
        if item.kind == "module" and item not in parents:
            for name, child in self.children(item):
                self.visit(f"{path}::{name}", child, (*parents, item))

    def name(self, item: Item) -> str:
        """Returns the path that stands for an item in signatures. It has no private module of ours."""
        item = self.resolve(item)
        if not item.definition:
            return "_"
        _, crate, *rest = item.definition
        if item.kind != "external" and item in self.paths:
            return min(
                self.paths[item],
                key=lambda path: (
                    not path.startswith(f"{crate}::"),
                    path.split("::")[-1:] != rest[-1:],
                    len(path),
                    path,
                ),
            )
        if crate in self.workspace:
            return f"{crate}::_::{rest[-1]}"
        if crate in ("std", "core", "alloc"):
            return standard_name(rest)
        return "::".join([crate, *rest])


def standard_name(path: list[str]) -> str:
    """Omits the modules of the standard library, which change between compilers, unless a name needs them."""
    if path[-1] in (
        "Iter",
        "IterMut",
        "IntoIter",
        "Entry",
        "Keys",
        "Values",
        "Drain",
        "SocketAddr",
        "Ordering",
    ):
        return "::".join(path)
    if path[-1] in ("Error", "Result", "Write", "Weak") and path[0] != "result":
        return f"{path[0]}::{path[-1]}"
    return path[-1]
