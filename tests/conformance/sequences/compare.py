"""Plays seeded sequences of stateful producers and group members on a real Kafka and on Wavetank, and compares them."""

import argparse
import itertools
import json
import os
import signal
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

from brokers import SOURCE, RealKafka, Wavetank, wavetank
from differences import judge
from sequence import FAMILIES, Play, Sequence
from wire import Codec, Trouble

EXAMPLES = """examples:
  %(prog)s                                60 sequences; the real Kafka needs Java and Maven
  %(prog)s --seed 7000 --count 500        other sequences
  %(prog)s --family idempotence --restarts-only
  %(prog)s --seed 42 --count 1 --into x   one sequence, with its transcripts in the folder x
  %(prog)s --against replicated --log-kind shared    Wavetank's two logs, without a real Kafka

Exit code: 0 no unlisted difference; 1 some; 2 trouble."""

OUTCOMES = ("equal", "listed", "not repeatable", "unlisted")
LOG_KINDS = ("replicated", "shared")
SEQUENCES_PER_RESTART = 100
PLAYS_AT_ONCE = 8
# Random member ids decide who succeeds a group's leader, so the same choice can take many more attempts.
DRAWN_LEADER_FACTOR = 5


class Result:
    """All attempts at one sequence. Each is a pair of the reference's steps and Wavetank's."""

    def __init__(self, sequence):
        self.sequence, self.attempts = sequence, []
        self.verdict = None  # It is that of the first attempt.

    def add(self, reference, subject):
        self.attempts.append((reference, subject))
        self.verdict = self.verdict or judge(reference, subject)

    @property
    def outcome(self):
        if not self.verdict.unlisted:
            return "listed" if self.verdict.listed else "equal"
        # The reference itself must give the response that differed, and some two plays must agree to their end.
        references, subjects = zip(*self.attempts, strict=False)
        varies = any(judge(reference, subjects[0]).steps > self.verdict.steps for reference in references[1:])
        agrees = varies and any(not judge(*pair).unlisted for pair in itertools.product(references, subjects))
        return "not repeatable" if agrees else "unlisted"

    def needs_attempt(self, attempts):
        if self.outcome != "unlisted":
            return False
        is_drawn = self.verdict.unlisted.path == "JoinGroup.leader"
        return len(self.attempts) < attempts * (DRAWN_LEADER_FACTOR if is_drawn else 1)


def play_together(results, brokers, shutdown):
    plays = [Play(result.sequence, broker) for result in results for broker in brokers]
    with ThreadPoolExecutor(PLAYS_AT_ONCE) as pool:
        list(pool.map(Play.first_half, plays))
        if shutdown:
            for broker in brokers:
                broker.restart(shutdown)
                broker.await_coordinators()
        transcripts = pool.map(Play.second_half, plays)
        for result in results:
            result.add(next(transcripts), next(transcripts))


def compare(sequences, brokers, attempts):
    results = unsettled = [Result(sequence) for sequence in sequences]
    while unsettled:
        attempt = len(unsettled[0].attempts) + 1
        for shutdown in (None, "crash", "stop"):
            alike = (result for result in unsettled if result.sequence.shutdown == shutdown)
            while some := list(itertools.islice(alike, SEQUENCES_PER_RESTART)):
                print(f"Attempt {attempt}: {len(some)} sequences, {shutdown or 'no restart'}", file=sys.stderr)
                play_together(some, brokers, shutdown)
        unsettled = [result for result in unsettled if result.needs_attempt(attempts)]
    return results


def report(results):
    for result in results:
        if difference := result.verdict.unlisted:
            print(f"{result.outcome}: {result.sequence}, step {len(difference.earlier) + 1}: {difference.path}\n"
                  f"    expected {difference.expected!s:.600}\n    got      {difference.got!s:.600}")
    for name, count in sorted(Counter(name for result in results for name in result.verdict.listed).items()):
        print(f"listed: {name} in {count} sequences")
    restarts = sum(result.sequence.shutdown is not None for result in results)
    steps = sum(result.verdict.steps for result in results)
    counts = Counter(result.outcome for result in results)
    print(f"{len(results)} sequences, {restarts} with a restart, {steps} steps: "
          + ", ".join(f"{counts[outcome]} {outcome}" for outcome in OUTCOMES))


def write_transcripts(results, folder):
    for result in results:
        for side, steps in zip(("expected", "got"), result.attempts[0], strict=False):
            lines = "".join(json.dumps(vars(step)) + "\n" for step in steps)
            (folder / f"{result.sequence.seed}.{side}.jsonl").write_text(lines)


def positive(text):
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def parse_arguments():
    parser = argparse.ArgumentParser(prog="./dev conformance sequences", description=__doc__, epilog=EXAMPLES,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--seed", type=int, default=1, help="the seed of the first sequence (%(default)s)")
    add("--count", type=positive, default=60, help="the number of sequences (%(default)s)")
    add("--family", choices=FAMILIES, action="append", metavar="NAME",
        help="skip the seeds of other families; repeatable: %(choices)s")
    add("--restarts-only", action="store_true", help="skip the seeds without a restart, which are two of three")
    add("--against", choices=("real-kafka", *LOG_KINDS), default="real-kafka", help="the reference (%(default)s)")
    add("--log-kind", choices=LOG_KINDS, default="replicated", help="Wavetank's log (%(default)s)")
    add("--attempts", type=positive, default=3, help="how often a sequence that differs is played (%(default)s)")
    add("--into", type=Path, metavar="FOLDER", help="write the transcripts of each first attempt, one step per line")
    add("--port", type=positive, default=19092, help="the first of the real Kafka's two ports (%(default)s)")
    add("--programs", type=Path, default=SOURCE / "build/dev/bin", metavar="FOLDER",
        help="where wavetank and conformance_codec are (build/dev/bin)")
    return parser.parse_args()


def main(options):
    os.environ["WAVETANK_PROGRAM"] = str(options.programs.resolve() / "wavetank")
    os.environ.pop("WAVETANK_ATTACH", None)
    if options.into:
        options.into.mkdir(parents=True, exist_ok=True)
    chosen = (sequence for sequence in map(Sequence, itertools.count(options.seed))
              if sequence.family in (options.family or FAMILIES) and (sequence.shutdown or not options.restarts_only))
    with ExitStack() as stack:
        codec = stack.enter_context(closing(Codec(options.programs.resolve() / "conformance_codec")))
        brokers = []
        for kind in (options.against, options.log_kind):
            broker = Wavetank(codec, kind) if kind in LOG_KINDS else RealKafka(codec, options.port)
            brokers.append(stack.enter_context(closing(broker)))
            broker.await_coordinators()
        results = compare(itertools.islice(chosen, options.count), brokers, options.attempts)
    if options.into:
        write_transcripts(results, options.into)
    report(results)
    return int(any(result.outcome == "unlisted" for result in results))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The real broker must not outlive this process.
    try:
        sys.exit(main(parse_arguments()))
    except (Trouble, OSError, wavetank.WavetankError, KeyboardInterrupt) as trouble:
        print(f"sequences: {str(trouble) or 'interrupted'}", file=sys.stderr)
        sys.exit(2)
