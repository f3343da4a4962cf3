"""Turns the public items and Cargo features of libraries into facts.

| kind | text |
|---|---|
| `is` | `module`, a type's or trait's declaration, `exhaustive`, `dyn-compatible`, a constructor's form |
| `use` | a re-export or alias, and the path under which its target is listed |
| `fn`, `const`, `static`, `macro`, `field`, `variant` | a member with its type |
| `const-fn` | the name of a function that is `const` |
| `impl` | a trait implementation with its associated types |
| `item`, `provided` | an item of a trait; the name of one that has a default |
| `feature`, `default` | a Cargo feature, or a feature that it enables; all default features |
"""

import re
from collections.abc import Iterator
from typing import Any

from prebuilt.build import crate_name

from .crates import TYPES, Crates, Item, tagged
from .listing import Fact
from .syntax import Syntax

UNSTABLE_TRAITS = {"Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}
VALUE_KINDS = {"function": "fn", "constant": "const", "assoc_const": "const", "proc_macro": "macro"}


def declaration(syntax: Syntax, item: Item, block: Any = None) -> str:
    """Prints what follows the name of a function, constant or associated type. `block` is its `impl`."""
    inner = item.inner
    if item.kind in ("macro", "proc_macro"):
        return ""
    if item.kind == "function":
        text = syntax.parameters(inner["generics"]) + syntax.signature(inner)
    elif item.kind == "assoc_type":
        text = f"{syntax.parameters(inner['generics'])}: type {syntax.bounds(inner['bounds'])}".rstrip()
    else:
        text = f": {'mut ' if inner.get('is_mutable') else ''}{syntax.type(inner['type'])}"
    scopes = [inner["generics"]] if "generics" in inner else []
    if block:
        owner = syntax.type(block["for"])
        text = with_self(text, owner)
        if "<" in owner:
            text += f" in {owner[owner.index('<') :]}"
        scopes.append(block["generics"])
    return text + syntax.where(*scopes)


def with_self(text: str, owner: str) -> str:
    return re.sub(rf"(?<![\w:]){re.escape(owner)}(?![\w<]|::)", "Self", text) if owner in text else text


def value_facts(syntax: Syntax, path: str, item: Item, block: Any = None) -> Iterator[Fact]:
    parent, _, name = path.rpartition("::")
    yield Fact(parent, VALUE_KINDS.get(item.kind, item.kind), name + declaration(syntax, item, block))
    if item.kind == "function" and item.inner["header"]["is_const"]:
        yield Fact(parent, "const-fn", name)


def impl_facts(syntax: Syntax, path: str, item: Item) -> Iterator[Fact]:
    block = item.inner
    if block["blanket_impl"] or block["is_negative"]:
        return
    members = [item.at(number) for number in block["items"]]
    if not block["trait"]:
        for member in members:
            yield from value_facts(syntax, f"{path}::{member.json['name']}", member, block)
        return
    text = syntax.path(block["trait"])
    if text in UNSTABLE_TRAITS:
        return
    if (implementor := syntax.type(block["for"])) != path:
        text += f" for {implementor}"
    for member in sorted(members, key=lambda member: member.json["name"]):
        if member.kind == "assoc_type":
            text += f" {{{member.json['name']} = {syntax.type(member.inner['type'])}}}"
    yield Fact(path, "impl", with_self(text, path) + syntax.where(block["generics"]))


def field_facts(syntax: Syntax, path: str, item: Item) -> Iterator[Fact]:
    """Yields the fields of a struct, a union or a variant."""
    form, content = tagged(item.inner.get("kind", {"union": item.inner}))
    is_named = isinstance(content, dict)
    numbers = content["fields"] if is_named else content or []
    for field in (item.at(number) for number in numbers if number is not None):
        yield Fact(path, "field", f"{field.json['name']}: {syntax.type(field.inner)}")
    has_private_fields = content["has_stripped_fields"] if is_named else None in numbers
    if not has_private_fields and "non_exhaustive" not in item.json["attrs"]:
        yield Fact(path, "is", "exhaustive")
        if not is_named:
            yield Fact(path, "is", form)


def variant_facts(syntax: Syntax, path: str, item: Item) -> Iterator[Fact]:
    if "non_exhaustive" not in item.json["attrs"]:
        yield Fact(path, "is", "exhaustive")
    variants = [item.at(number) for number in item.inner["variants"]]
    can_be_cast = all(variant.inner["kind"] == "plain" for variant in variants)
    discriminant = -1
    for variant in variants:
        text = variant.json["name"]
        form, content = tagged(variant.inner["kind"])
        explicit = variant.inner["discriminant"]
        discriminant = int(explicit["value"]) if explicit else discriminant + 1
        if form == "struct" or "non_exhaustive" in variant.json["attrs"]:
            yield from field_facts(syntax, f"{path}.{text}", variant)
            text += " {..}"
        elif form == "tuple":
            text += f"({syntax.types(item.at(number).inner for number in content)})"
        elif can_be_cast:
            text += f"={discriminant}"
        yield Fact(path, "variant", text)


def trait_facts(syntax: Syntax, path: str, item: Item) -> Iterator[Fact]:
    if item.inner["is_dyn_compatible"]:
        yield Fact(path, "is", "dyn-compatible")
    for member in map(item.at, item.inner["items"]):
        yield Fact(path, "item", member.json["name"] + declaration(syntax, member))
        if member.inner.get("has_body") or member.inner.get("value"):
            yield Fact(path, "provided", member.json["name"])
    for block in map(item.at, item.inner["implementations"]):
        kind, implementor = tagged(block.inner["for"])
        # The implementations for this crate's types are listed with those types.
        if kind != "resolved_path" or item.at(implementor["id"]).kind == "external":
            yield from impl_facts(syntax, path, block)


def type_facts(syntax: Syntax, path: str, item: Item) -> Iterator[Fact]:
    inner = item.inner
    text = item.kind + syntax.parameters(inner["generics"])
    if item.kind == "type_alias":
        text += f" = {syntax.type(inner['type'])}"
    elif item.kind == "trait":
        text += " unsafe" if inner["is_unsafe"] else ""
        text += f": {syntax.bounds(inner['bounds'])}" if inner["bounds"] else ""
        yield from trait_facts(syntax, path, item)
    elif item.kind == "enum":
        yield from variant_facts(syntax, path, item)
    else:
        yield from field_facts(syntax, path, item)
    yield Fact(path, "is", text + syntax.where(inner["generics"]))
    for block in map(item.at, inner.get("impls", [])):
        yield from impl_facts(syntax, path, block)


def item_facts(crates: Crates) -> Iterator[Fact]:
    for item, paths in crates.paths.items():
        syntax = Syntax(crates, item)
        for path in paths:
            parent, _, name = path.rpartition("::")
            if item.kind == "module":
                yield Fact(path, "is", "module")
            elif item.kind not in (*TYPES, "external", "variant"):
                yield from value_facts(syntax, path, item)
            elif item.kind in TYPES and path == crates.name(item):
                yield from type_facts(syntax, path, item)
            else:
                yield Fact(parent, "use", f"{name} = {crates.name(item)}")


def enabled_by(feature: str, features: dict[str, list[str]]) -> set[str]:
    enabled = [feature]
    for name in enabled:
        enabled.extend(
            other for other in features.get(name, []) if other in features and other not in enabled
        )
    return set(enabled[1:])


def feature_facts(package: Any) -> Iterator[Fact]:
    path = crate_name(package)
    features = package["features"]
    yield Fact(path, "default", f"features [{', '.join(sorted(enabled_by('default', features)))}]")
    for name in features.keys() - {"default"}:
        yield Fact(path, "feature", name)
        yield from (Fact(path, "feature", f"{name} enables {other}") for other in enabled_by(name, features))
