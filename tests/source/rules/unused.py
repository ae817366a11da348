"""Functions that nobody mentions except where they are declared and defined.

It goes by names alone: a function that shares its name with one that is used passes. What tests use is used, and
so is what include/ offers to users.
"""
import re

FOLDERS = ("sim/", "harness/")

# A name behind which a bracket opens, with the qualifiers in front of it.
_CALLED = re.compile(r"(?:\w+::)*\b([A-Za-z_]\w*)\(")
_WORD = re.compile(r"[A-Za-z_]\w*")
_LAST_WORD = re.compile(r"\w*\Z")
# Words that can stand in front of a call; any other word there is the type of a declaration.
_NO_TYPES = {"return", "co_return", "co_await", "co_yield", "else", "do", "new", "delete", "throw", "case", "not", "and",
             "or", "if", "elif", "define", "pragma"}
# The language or a library calls these.
_IMPLIED = re.compile(r"await_\w+|get_return_object\w*|initial_suspend|final_suspend|unhandled_exception|return_void|"
                      r"return_value|yield_value|main|LLVMFuzzer\w+|tag_invoke|what|showValue|allocate|deallocate")

# What is called by the name that its base gives it.
_OVERRIDES = re.compile(r"[^;{}]*\)[^;{}()]*\boverride\b")
# What the host of the WebAssembly module or the linker calls by another name.
_RENAMED = re.compile(r"^WT_EXPORT\(\w+\) [^(\n]*\b(\w+)\(|\b(\w+)\([^()]*\) __asm__\(", re.MULTILINE)


def _is_declared(code, start):
    """True if a type stands in front of the name at `start`: `T f(`, `T* f(`, `vector<T> f(`."""
    before = code[max(0, start - 80):start]
    kind = before.rstrip()
    if len(kind) == len(before) or not kind:
        return False
    if kind[-1] in "*&":
        return not kind.rstrip("*&")[-1:].isspace()
    return kind[-1] == ">" and kind[-2:] != "->" or kind[-1].isalnum() and _LAST_WORD.search(kind).group(0) not in _NO_TYPES


def check(sources):
    """Findings as (source, line, rule, message); `sources` are all files of the repository."""
    declared, mentions = {}, {}
    for source in sources:
        if not source.is_cpp and not source.is_c:
            continue
        for word in _WORD.findall(source.code):
            mentions[word] = mentions.get(word, 0) + 1
        if "WT_EXPORT" in source.code or "__asm__" in source.code:
            for exported, labelled in _RENAMED.findall(source.code):
                mentions[exported or labelled] += 1
        for match in _CALLED.finditer(source.code):
            if _is_declared(source.code, match.start()) and not _OVERRIDES.match(source.code, match.end()):
                declared.setdefault(match.group(1), []).append((source, match.start(1)))
    for name, places in declared.items():
        if len(places) < mentions[name] or _IMPLIED.fullmatch(name):
            continue
        if any(source.path.startswith("include/") or source.excused(source.line_of(position), "unused")
               for source, position in places):
            continue
        # What only a C source declares is checked by the compiler, or is exported in place of a function of libc.
        source, position = min(places, key=lambda place: place[0].is_c)
        if source.path.startswith(FOLDERS) and not source.is_c:
            yield source, source.line_of(position), "unused", f"nobody calls `{name}`: delete it"
