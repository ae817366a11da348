#!/usr/bin/env python3
"""Makes docs/clients.md from results/ and reasons.tsv: render.py [--check]."""
import fnmatch
import os
import sys

import results

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE = os.path.join(ROOT, "docs", "clients.md")
SUITES = (("librdkafka", "librdkafka 2.15, its own suite", ("real-kafka-4.4", "kfake", "wavetank")),
          ("kafka", "Apache Kafka 4.3.1, its own cluster tests", ("real-kafka-4.3", "wavetank")),
          ("franz-go", "franz-go, package kgo", ("real-kafka-4.4", "kfake", "wavetank")),
          ("kafka-python", "kafka-python, integration tests", ("real-kafka-4.4", "kfake", "wavetank")),
          ("pulsar-client-go", "pulsar-client-go, package pulsar", ("real-pulsar-4.2", "wavetank")),
          ("pulsar-client-cpp", "pulsar-client-cpp, the tests that ask a broker", ("real-pulsar-4.2", "wavetank")),
          ("pulsaradmin", "pulsar-client-go, package pulsaradmin", ("real-pulsar-4.2", "wavetank")),
          ("pulsar-rs", "The Rust crate pulsar", ("real-pulsar-4.2", "wavetank")))
HEAD = """# Clients and official suites

Which tests of others pass on Wavetank, beside a real broker and kfake. Made by `tests/suites/render.py` from the
results in `tests/suites/results`; `tests/suites/README.md` says how to run the suites. Clients that are run by
`./dev interop` are listed in [tests/interop](../tests/interop/README.md).

The first table of a suite counts only the tests that the real broker passes. Those that do not pass on Wavetank or on kfake
are listed, with the reason why Wavetank does not pass them; – says that a server was not asked. Wavetank's other results are
summed up below that table, and a failure among them is listed only if its reason is known.

Most results of librdkafka's suite are from its quick mode, which leaves out slow subtests and reports a test as passed even
if none is left. Such tests count as skipped here, and others may have run only in part. Wavetank's results for the share
consumer, ACLs (0081, 0109, 0115 and 0119) and OAuth (0126) are from full runs. The real broker had no authorizer and no
token server for these, and skipped the share consumer's tests. Tests of the other suites that never talk to the broker are
left out; `tests/suites/without_broker.tsv` lists them.

Kafka's `UncleanLeaderElectionTest` and `EligibleLeaderReplicasIntegrationTest` were run on the replicated log, and everything
else on the shared log. The suites are not run again for every change, so most results are from earlier builds.
"""


def reason_for(reasons, suite, name):
    return next((text for of, pattern, text in reasons if of == suite and fnmatch.fnmatchcase(name, pattern)), None)


def variant_of(suite, name):
    """What librdkafka's tests are run with, such as the protocol of groups; "" elsewhere."""
    return name.partition(" ")[2] if suite == "librdkafka" else ""


def state_of(suite, found, name):
    """How a test ended on a server; None: it was not asked."""
    # A runner that died has left one line for all tests of that number.
    number = f"{name[:4]} {variant_of(suite, name)}" if suite == "librdkafka" else name
    return found.get(name, found.get(number, (None,)))[0]


def truth_of(suite, real, name):
    """The same on the real broker; a variant that it was not asked is judged by the one that it was."""
    variants = [variant_of(suite, name), "classic"] if suite == "librdkafka" else [""]
    states = [state_of(suite, real, f"{name.partition(' ')[0]} {v}" if v else name) for v in variants]
    return next((state for state in states if state), None)


def is_listed(truth, others, mine, reason):
    if truth == "ok":
        return mine != "ok" or any(state not in ("ok", None) for state in others)
    return mine not in ("ok", "skipped", None) and (truth is None or reason is not None)


def names_of(suite, tables):
    """All tests, without the lines for a number where the tests of that number are known."""
    names = {name for found in tables.values() for name in found}
    if suite != "librdkafka":
        return sorted(names)
    known = {name[:4] for name in names if name[4] != " "}
    return sorted(name for name in names if name[4] != " " or name[:4] not in known)


def summary(suite, tables, real):
    """Counts how the tests that the real broker passes end on each server and variant."""
    names = [name for name in names_of(suite, tables) if truth_of(suite, real, name) == "ok"]
    variants = sorted({variant_of(suite, name) for name in names})
    several = any(variants)
    lines = ["| |" + " |" * several + " passed | failed | skipped | not run |",
             "|---|" + "---|" * several + "--:|--:|--:|--:|"]
    for variant in variants:
        for server, found in tables.items():
            states = [state_of(suite, found, name) for name in names if variant_of(suite, name) == variant]
            if any(states):
                counts = " | ".join(str(states.count(state)) for state in (*results.STATES, None))
                lines.append(f"| {server} |" + f" {variant} |" * several + f" {counts} |")
    return lines


def other_results(suite, tables, real):
    """Returns sentences about Wavetank's results for the tests that the real broker does not pass."""
    sentences = []
    for truths, verb in ((("failed",), "failed"), (("skipped", None), "has no result for")):
        states = [state_of(suite, tables["wavetank"], name) for name in names_of(suite, tables)
                  if truth_of(suite, real, name) in truths]
        passed, failed = states.count("ok"), states.count("failed")
        if passed or failed or (states and "failed" in truths):
            more = "more, counting each variant" if suite == "librdkafka" else "more"
            sentences.append(f"The real broker {verb} {len(states)} {more}: Wavetank passed {passed}, failed {failed} "
                             f"and has no result for {len(states) - passed - failed}.")
    return sentences


def section(suite, title, servers, reasons):
    """Lines of the page, and what has no reason."""
    left_out = results.without_broker(suite)
    tables = {server: {name: result for name, result in found.items() if name not in left_out}
              for server in servers if (found := results.load(suite, server))}
    if "wavetank" not in tables:
        return [], []
    real = tables[servers[0]]
    lines = [f"## {title}", "", *summary(suite, tables, real), ""]
    notes = other_results(suite, tables, real)
    if left_out:
        notes.append(f"Another {len(left_out)} tests never talk to the broker and are not counted.")
    if notes:
        lines += [*notes, ""]
    listed, silent = [], []
    for name in names_of(suite, tables):
        truth = truth_of(suite, real, name)
        others = [state_of(suite, tables[server], name) for server in servers[1:-1]]
        mine = state_of(suite, tables["wavetank"], name)
        reason = reason_for(reasons, suite, name) if mine != "ok" else ""
        if is_listed(truth, others, mine, reason):
            cells = [f"`{name}`", *(state or "–" for state in [truth, *others, mine]), reason or ""]
            listed.append(f"| {' | '.join(cells)} |")
            if reason is None:
                silent.append(f"{suite}: {name} ({mine or 'not run'})")
    if listed:
        lines += [f"| | {' | '.join(servers)} | Why |", "|---|" + "---|" * (len(servers) + 1), *listed, ""]
    return lines, silent


def main():
    reasons = results.reasons()
    page, silent = HEAD.splitlines() + [""], []
    for suite in SUITES:
        lines, without = section(*suite, reasons)
        page += lines
        silent += without
    text = "\n".join(page).rstrip() + "\n"
    if sys.argv[1:] == ["--check"]:
        with open(PAGE, encoding="utf-8") as file:
            if file.read() != text:
                print("docs/clients.md is not what tests/suites/render.py makes of the results", file=sys.stderr)
                return 1
        return 0
    with open(PAGE, "w", encoding="utf-8") as file:
        file.write(text)
    for line in silent:
        print("no reason: " + line)
    return 0


if __name__ == "__main__":
    sys.exit(main())
