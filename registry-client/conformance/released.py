"""Checks that each library still has the public names of the releases. See docs/internals/releasing.md."""

import ast
import re
from collections.abc import Iterator

from harness import LIBRARIES, execute

FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
# Python names that look public but are not API, such as the constructors of objects that only the library creates.
INTERNAL = re.compile(
    r"(Choice|Registration|View|\w+Error)\.__init__|Instance field|\w+Error\.retry_after"
    r"|gunicorn\.Hook|uvicorn\.Server\.(main_loop|shutdown)"
)


def check(language: str, record: bool) -> str:
    """With `record`, first adds the current names to the record."""
    path = LIBRARIES / f"src/test/resources/released/{language}-api.txt"
    current = set({"python": python_names, "node": node_names, "go": go_names}[language]())
    released = set(path.read_text().splitlines())
    if record:
        path.write_text("".join(f"{name}\n" for name in sorted(released | current)))
    missing = "\n".join(sorted(released - current))
    assert not missing, f"these names of {path} are missing:\n{missing}"
    return f"{len(released)} names"


def python_names() -> Iterator[str]:
    """Reads the source, because importing the adapters would need their servers."""
    paths = (LIBRARIES / "python/service_registry").glob("*.py")
    modules = {path.stem: ast.parse(path.read_text()).body for path in paths}
    definitions = {name: node for body in modules.values() for node in body for name in _defined_names(node)}

    def members(owner: str, node: ast.AST) -> Iterator[str]:
        if isinstance(node, FUNCTIONS):
            yield f"{owner} is {'async' if isinstance(node, ast.AsyncFunctionDef) else 'sync'}"
            yield from (f"{owner} {each}" for each in _parameters(node.args))
        elif isinstance(node, ast.ClassDef):
            for base in map(ast.unparse, node.bases):
                if base in public or "." in base or base.endswith("Exception"):
                    yield f"{owner} extends {base}"
                if base in definitions:
                    yield from members(owner, definitions[base])
            fields = [name for each in node.body if isinstance(each, ast.AnnAssign) for name in _defined_names(each)]
            for position, name in enumerate(filter(_is_public, fields), 1):
                yield f"{owner} field {position}: {name}"
            for each in node.body:
                for name in filter(_is_public, _defined_names(each)):
                    yield f"{owner}.{name}"
                    yield from members(f"{owner}.{name}", each)
            yield from (f"{owner}.{name}" for name in re.findall(r"\bself\.([a-z]\w*)(?::.*)? = ", ast.unparse(node)))
        elif isinstance(node, ast.Assign) and "Literal[" in ast.unparse(node.value):
            yield from (f"{owner} value {each.value!s}" for each in ast.walk(node) if isinstance(each, ast.Constant))

    exports = definitions["__all__"]
    assert isinstance(exports, ast.Assign)
    public = {name: definitions[name] for name in ast.literal_eval(exports.value)}
    for module, body in modules.items():
        if not module.startswith("_"):
            public |= {f"{module}.{name}": node for node in body for name in filter(_is_public, _defined_names(node))}
    for name, node in public.items():
        yield from (each for each in [name, *members(name, node)] if not INTERNAL.match(each))


def _parameters(arguments: ast.arguments) -> Iterator[str]:
    positional = [each.arg for each in arguments.args if each.arg != "self"]
    keywords = dict(zip((each.arg for each in arguments.kwonlyargs), arguments.kw_defaults, strict=True))
    optional = positional[len(positional) - len(arguments.defaults) :] + [name for name in keywords if keywords[name]]
    yield from (f"argument {position}: {name}" for position, name in enumerate(positional, 1))
    yield from (f"keyword {name}" for name in [*positional, *keywords])
    yield from (f"optional {name}" for name in optional)


def _defined_names(node: ast.AST) -> list[str]:
    if isinstance(node, (*FUNCTIONS, ast.ClassDef)):
        return [node.name]
    if isinstance(node, ast.AnnAssign):
        return [ast.unparse(node.target)]
    return list(map(ast.unparse, node.targets)) if isinstance(node, ast.Assign) else []


def _is_public(name: str) -> bool:
    return not name.startswith("_") or name in {"__init__", "__enter__", "__exit__", "__aenter__", "__aexit__"}


def node_names() -> Iterator[str]:
    """Reads index.d.ts, which has one member per line. TypeScript checks it against the classes, but not index.js."""
    exports = execute("node", "-p", "Object.keys(require('./index.js')).join(' ')", cwd=LIBRARIES / "node")
    yield from (f"{name} is exported" for name in exports.split())
    owner = ""
    for line in re.sub(r"(?s)/\*.*?\*/", "", (LIBRARIES / "node/index.d.ts").read_text()).splitlines():
        if declaration := re.match(r"export \w+ (\w+)", line):
            name = owner = declaration[1]
        elif member := re.match(r" +(?:readonly )?(\w+)", line):
            name = f"{owner}.{member[1]}"
        else:
            continue
        yield name
        yield from (f"{name} extends {base}" for base in re.findall(r"extends (\w+)", line))
        yield from (f"{name} is {kind}" for kind in re.findall(r"(?:\?:|&) (Abortable)", line))
        yield from (f"{name} value {value}" for value in re.findall(r"'(\w+)'", line))
        yield from (f"{name} property {key}" for key in re.findall(r"[{;] ?(?:readonly )?(\w+)", line))


def go_names() -> Iterator[str]:
    yield from execute("go", "run", "main.go", LIBRARIES / "go", cwd=LIBRARIES / "conformance/goapi").splitlines()
