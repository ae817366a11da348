"""Results of suites as files: one line a test, `name<TAB>ok|failed|skipped<TAB>seconds<TAB>version`, sorted by name.

Only Wavetank's results have the version of the program that gave them."""
import os

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "results")
STATES = ("ok", "failed", "skipped")


def path_of(suite, server):
    return os.path.join(FOLDER, suite, server + ".tsv")


def rows_of(suite, server):
    try:
        with open(path_of(suite, server), encoding="utf-8") as file:
            return [line.rstrip("\n").split("\t") for line in file if line.strip() and not line.startswith("#")]
    except FileNotFoundError:
        return []


def load(suite, server):
    """name → (state, seconds); empty without a file."""
    return {row[0]: (row[1], float(row[2]) if len(row) > 2 and row[2] else 0.0) for row in rows_of(suite, server)}


def versions(suite, server):
    """Returns the version of each result that has one, by the name of the test."""
    return {row[0]: row[3] for row in rows_of(suite, server) if len(row) > 3}


def save(suite, server, found, replace=False, version=None):
    """Adds to what is there: a run of some tests leaves the results of the others."""
    merged = {} if replace else load(suite, server)
    merged.update(found)
    made_by = {**versions(suite, server), **dict.fromkeys(found, version)}
    os.makedirs(os.path.dirname(path_of(suite, server)), exist_ok=True)
    with open(path_of(suite, server), "w", encoding="utf-8") as file:
        for name in sorted(merged):
            state, seconds = merged[name]
            file.write("\t".join(filter(None, [name, state, f"{seconds:.1f}", made_by.get(name)])) + "\n")


def reasons():
    """(suite, pattern, reason) of tests that do not pass on Wavetank, in the order of the file."""
    with open(os.path.join(os.path.dirname(FOLDER), "reasons.tsv"), encoding="utf-8") as file:
        return [tuple(line.rstrip("\n").split("\t", 2)) for line in file if line.strip() and not line.startswith("#")]


def without_broker(suite):
    """Returns the names of the tests that would end the same with any broker, or with none."""
    with open(os.path.join(os.path.dirname(FOLDER), "without_broker.tsv"), encoding="utf-8") as file:
        rows = [line.rstrip("\n").split("\t") for line in file if line.strip() and not line.startswith("#")]
    return {name for of, name in rows if of == suite}
