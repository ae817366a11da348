"""Recordings of drawn clients convert with equal incidents, or say what their scenarios lack."""
import collections
import contextlib
import json
import os
import subprocess
import unittest
import urllib.request

import drawn_clients
from test_convert import PROGRAMS, Conversions

# WT_SEEDS=7:8 repeats one seed.
SEEDS = range(*map(int, os.environ.get("WT_SEEDS", "0:100").split(":")))
# On a frozen clock the last two delays would end by the wall clock, so the machine's speed would change a run.
SMALL = ["offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
         "group.initial.rebalance.delay.ms=0", "activeConsumerFailoverDelayTimeMillis=0"]
FIELDS = ("kind", "topic", "partition", "group", "transaction", "epoch", "error")


def incidents_at(ready):
    with urllib.request.urlopen(ready["control"] + "/v1/incidents") as response:
        incidents = json.load(response)["incidents"]
    # Before the first failover, clients meet errors such as COORDINATOR_NOT_AVAILABLE only as their start.
    first = min((one["time_ns"] for one in incidents if one["kind"] == "leader_change"), default=float("inf"))
    return collections.Counter(tuple(one[field] for field in FIELDS) for one in incidents
                               if one["kind"] != "refusal" or one["last_time_ns"] >= first)


def counted(incidents):
    """A scenario leaves out the repeats of a request, so only some kinds have equal counts."""
    return {key: count if key[0].startswith(("leader_change", "transaction_")) else 1
            for key, count in incidents.items()}


class Drawn(Conversions):
    maxDiff = None

    @contextlib.contextmanager
    def serving(self, *flags):
        with subprocess.Popen([PROGRAMS / "wavetank", "serve", "--exit-with-parent", "--clock", "frozen", *flags],
                              cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
            try:
                yield json.loads(server.stdout.readline())
            finally:
                server.terminate()

    def record(self, seed):
        is_shared = seed % 4 > 0
        settings = [word for setting in SMALL for word in ("--set", setting)]
        with self.serving("--record", "run.wtj", "--seed", str(seed), "--date", drawn_clients.DATE, *settings,
                          "--log-kind", "shared" if is_shared else "replicated") as ready:
            with contextlib.closing(drawn_clients.Run(seed, ready, has_pulsar=is_shared)) as run:
                run.play()
                return incidents_at(ready)

    def shortcoming(self, recorded):
        """Returns what `convert` says, unless the scenario has the recorded incidents."""
        done = subprocess.run([PROGRAMS / "wavetank", "convert", "run.wtj", "--json", "-o", "out.textproto"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        if not json.loads(done.stdout)["reproduces"]:
            self.assertRegex(done.stderr, "lacks this|missing: |does not reproduce the recording. At the step|"
                                          "no step fails without its faults")
            return done.stderr
        self.wavetank("run", "--record", "again.wtj", "out.textproto")
        with self.serving("--resume", "again.wtj", "--no-record") as ready:
            own = counted(incidents_at(ready))
        # A simulated client may be refused where the recorded one was not.
        own = {key: count for key, count in own.items() if key[0] != "refusal" or key in recorded}
        self.assertEqual(own, counted(recorded), done.stderr)
        return None

    def test_converts_with_equal_incidents(self):
        shortcomings, kinds = {}, set()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                recorded = self.record(seed)
                kinds |= {key[0] for key in recorded}
                if text := self.shortcoming(recorded):
                    shortcomings[seed] = text
        print(f"{len(SEEDS) - len(shortcomings)} of {len(SEEDS)} convert. The others are {list(shortcomings)}.")
        self.assertLessEqual(len(shortcomings), len(SEEDS) // 20, "\n".join(shortcomings.values()))
        if len(SEEDS) >= 100:
            self.assertLessEqual({"storage_fence", "producer_fence", "generation_fence", "leader_change", "refusal",
                                  "transaction_commit", "transaction_abort"}, kinds)


if __name__ == "__main__":
    unittest.main()
