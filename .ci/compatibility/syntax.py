"""Prints the types, bounds and signatures in rustdoc JSON."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from prebuilt.tools import CheckError

from .crates import Crates, Item, tagged
from .listing import AND, WHERE


def angle_brackets(parts: Iterable[str]) -> str:
    text = ", ".join(parts)
    return f"<{text}>" if text else ""


@dataclass
class Syntax:
    """A printer for the parts of `item`, and of other items in its crate."""

    crates: Crates
    item: Item

    def type(self, value: Any) -> str:
        kind, inner = tagged(value)
        match kind:
            case "primitive" if inner == "never":
                # One is an alias of the other, and the listings have this name.
                return "Infallible"
            case "generic" | "primitive" | "lifetime":
                return str(inner)
            case "type":
                return self.type(inner)
            case "const" | "constant":
                return str(inner["value"] or inner["expr"])
            case "resolved_path":
                return self.path(inner)
            case "tuple":
                return f"({self.types(inner)})"
            case "slice":
                return f"[{self.type(inner)}]"
            case "array":
                return f"[{self.type(inner['type'])}; {inner['len']}]"
            case "borrowed_ref":
                lifetime = f"{inner['lifetime']} " if inner["lifetime"] else ""
                return f"&{lifetime}{'mut ' if inner['is_mutable'] else ''}{self.type(inner['type'])}"
            case "raw_pointer":
                return f"*{'mut' if inner['is_mutable'] else 'const'} {self.type(inner['type'])}"
            case "impl_trait":
                return f"impl {self.bounds(inner)}"
            case "dyn_trait":
                traits = sorted(self.binder(each) + self.path(each["trait"]) for each in inner["traits"])
                return "dyn " + " + ".join(filter(None, [*traits, inner["lifetime"]]))
            case "function_pointer":
                return f"{self.binder(inner)}fn{self.signature(inner)}"
            case "qualified_path":
                trait = f" as {self.path(inner['trait'])}" if inner["trait"] else ""
                name = inner["name"] + self.arguments(inner["args"])
                return f"<{self.type(inner['self_type'])}{trait}>::{name}"
        raise CheckError(f"failed to print a type in {self.item.crate}: unknown kind '{kind}'")

    def types(self, values: Any) -> str:
        return ", ".join(map(self.type, values))

    def path(self, path: Any) -> str:
        return self.crates.name(self.item.at(path["id"])) + self.arguments(path["args"])

    def arguments(self, value: Any) -> str:
        if value is None:
            return ""
        kind, inner = tagged(value)
        if kind == "parenthesized":
            return f"({self.types(inner['inputs'])}){self.output(inner)}"
        return angle_brackets(
            [*map(self.type, inner["args"]), *sorted(map(self.constraint, inner["constraints"]))]
        )

    def constraint(self, value: Any) -> str:
        kind, inner = tagged(value["binding"])
        binding = f" = {self.type(inner)}" if kind == "equality" else f": {self.bounds(inner)}"
        return f"{value['name']}{self.arguments(value['args'])}{binding}"

    def binder(self, value: Any) -> str:
        lifetimes = angle_brackets(parameter["name"] for parameter in value["generic_params"])
        return f"for{lifetimes} " if lifetimes else ""

    def bound(self, value: Any) -> str:
        kind, inner = tagged(value)
        if kind == "outlives":
            return str(inner)
        if kind == "use":
            return f"use<{', '.join(tagged(captured)[1] for captured in inner)}>"
        return self.binder(inner) + ("?" if inner["modifier"] == "maybe" else "") + self.path(inner["trait"])

    def bounds(self, values: Any) -> str:
        return " + ".join(sorted(map(self.bound, values)))

    def parameters(self, generics: Any) -> str:
        """Prints generic parameters without their bounds."""
        parts = []
        for parameter in generics["params"]:
            kind, inner = tagged(parameter["kind"])
            text = parameter["name"]
            if kind == "const":
                text = f"const {text}: {self.type(inner['type'])}"
            if default := inner.get("default"):
                text += f" = {default if kind == 'const' else self.type(default)}"
            if not inner.get("is_synthetic"):
                parts.append(text)
        return angle_brackets(parts)

    def predicates(self, generics: Any) -> Iterator[str]:
        for parameter in generics["params"]:
            inner = tagged(parameter["kind"])[1]
            if not inner.get("is_synthetic"):
                bounds = [*map(self.bound, inner.get("bounds", [])), *inner.get("outlives", [])]
                yield from (f"{parameter['name']}: {bound}" for bound in bounds)
        for kind, inner in map(tagged, generics["where_predicates"]):
            if kind == "bound_predicate":
                subject = self.binder(inner) + self.type(inner["type"])
                yield from (f"{subject}: {self.bound(bound)}" for bound in inner["bounds"])
            elif kind == "lifetime_predicate":
                yield from (f"{inner['lifetime']}: {bound}" for bound in inner["outlives"])
            else:
                yield f"{self.type(inner['lhs'])} = {self.type(inner['rhs'])}"

    def where(self, *scopes: Any) -> str:
        """Prints all bounds as one sorted clause, wherever the source has them."""
        predicates = {predicate for generics in scopes for predicate in self.predicates(generics)}
        return WHERE + AND.join(sorted(predicates)) if predicates else ""

    def output(self, signature: Any) -> str:
        return f" -> {self.type(signature['output'])}" if signature["output"] else ""

    def signature(self, function: Any) -> str:
        inputs = []
        for name, value in function["sig"]["inputs"]:
            text = self.type(value)
            if name == "self":
                text = text.lower() if text.endswith("Self") else f"self: {text}"
            inputs.append(text)
        header = function["header"]
        qualifiers = "".join(f" {word}" for word in ("async", "unsafe") if header[f"is_{word}"])
        if header["abi"] != "Rust":
            qualifiers += f" extern {tagged(header['abi'])[0]}"
        return f"({', '.join(inputs)}){qualifiers}{self.output(function['sig'])}"
