"""The public names of the Python package, as the lines of surface/python.txt."""

import ast
import re

# These modules are a command and plug-ins of pytest, whose functions no user calls.
NOT_IMPORTED = {"__main__", "on_ray", "pytest_explore", "pytest_plugin"}


def is_public(name):
    return not name.startswith("_") or name in ("__init__", "__enter__", "__exit__")


def call_of(function, is_method=False):
    decorators = [ast.unparse(one) for one in function.decorator_list]
    if any(re.search("property|setter", one) for one in decorators):
        return function.name
    for node in ast.walk(function.args):
        if isinstance(node, ast.arg):
            node.annotation = None
    if is_method and "staticmethod" not in decorators:
        (function.args.posonlyargs or function.args.args).pop(0)
    return f"{function.name}({ast.unparse(function.args)})"


def members_of(definition):
    for node in definition.body:
        if isinstance(node, ast.FunctionDef) and is_public(node.name):
            yield call_of(node, is_method=True)
        elif isinstance(node, ast.AnnAssign) and is_public(node.target.id):
            yield node.target.id
    for node in ast.walk(definition):
        is_assigned = isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store)
        if is_assigned and ast.unparse(node.value) == "self" and is_public(node.attr):
            yield node.attr


def python_names(package):
    exported = re.findall(r'"(\w+)"', (package / "__init__.py").read_text(encoding="utf-8").partition("__all__")[2])
    names = {f"wavetank.{name}" for name in exported}
    for file in package.glob("*.py"):
        module = f"wavetank.{file.stem}"
        for node in ast.parse(file.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.ClassDef) and is_public(node.name) and file.stem not in NOT_IMPORTED:
                names |= {f"{module}.{node.name}", *(f"{module}.{node.name}.{member}" for member in members_of(node))}
            elif isinstance(node, ast.FunctionDef) and (
                node.name in exported or any("fixture" in ast.unparse(one) for one in node.decorator_list)
            ):
                names.add(f"{module}.{call_of(node)}")
    return names
