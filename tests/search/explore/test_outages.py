"""The outage stage of a search in virtual time, the proof of recovery, and searches with several jobs or services."""
import json
import platform
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from test_effects import HERE, PROGRAM

sys.path.insert(0, str(HERE.parents[1] / "interop"))

import clients  # noqa: E402 (It needs the path above.)

CLIENT = clients.Python(str(HERE / "outages"), "confluent-kafka==2.16.2", "pulsar-client==3.13.0")
WRITE, COMMIT = "Produce invoices by billing", "OffsetCommit orders by billing"
IDLE_EVICTION = "evict before Heartbeat billing by billing #3"
SURVIVED = {"passed", "redelivered"}


def command(habit):
    return shlex.join([*CLIENT.prepare("explore_outages"), habit])


class Search(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.load(partitions=1)

    def command(self, habit):
        return command(habit)

    def load(self, partitions):
        (self.folder / "orders.jsonl").write_text("".join(
            json.dumps({"topic": "orders", "partition": number % partitions, "key": f"k{number % partitions}",
                        "value": f"order {number}"}) + "\n" for number in range(4)))

    def explore(self, habit, *words, code=0, loads=True):
        done = subprocess.run([PROGRAM, "explore", "--topic", "invoices", "--repeats", "1",
                               "--service", self.command(habit),
                               *(["--load", "orders.jsonl"] if loads else []), *words],
                              cwd=self.folder, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code == 2 else done.stdout

    def listed(self, habit, *words, **how):
        lines = self.explore(habit, "--list", *words, **how).splitlines()
        return [line.split(None, 1)[1] for line in lines if line.startswith("fault ")]

    def stage(self, habit, *words, **how):
        earlier = self.listed(habit, *words, "--without", "outages", **how)
        whole = self.listed(habit, *words, **how)
        self.assertEqual(whole[:len(earlier)], earlier)
        return whole[len(earlier):]

    def runs(self, habit, faults, *words, **how):
        report = self.explore(habit, "--json", *words, *(f"--only={fault}" for fault in faults), **how)
        runs = {run["fault"]: run for run in json.loads(report)["runs"]}
        return [runs[fault] for fault in faults]

    def verdicts(self, *arguments, **how):
        return [run["verdict"] for run in self.runs(*arguments, **how)]

    def assert_survives(self, habit, faults, *words, **how):
        self.assertTrue(faults)
        for run in self.runs(habit, faults, *words, **how):
            self.assertIn(run["verdict"], SURVIVED, run)


class Outages(Search):
    def test_only_a_failure_that_lasts_uses_up_the_retries(self):
        lasting = [f"outage: retriable error to {WRITE} #2", f"flowing input: outage: disconnect before {WRITE} #1"]
        self.assertLessEqual(set(lasting), set(self.stage("gives-up")))
        self.assertEqual(self.verdicts("gives-up", [f"retriable error to {WRITE} #2", *lasting], code=5),
                         ["passed", "lost", "lost"])
        subprocess.run([PROGRAM, "replay", "found/lost.wtj"], cwd=self.folder, check=True, capture_output=True)
        pair = f"{lasting[0]} + {IDLE_EVICTION}"
        self.assertEqual(self.verdicts("gives-up", [lasting[0], pair], code=5)[0], "lost")
        self.assertIn("leaves no fault", self.explore("gives-up", "--only", lasting[0], "--without", "outages", code=2))

    def test_a_service_may_crash_throughout_an_outage_or_back_off_after_it(self):
        for habit in ("crashes", "backs-off"):
            self.assert_survives(habit, [one for one in self.stage(habit) if "outage:" in one and " + " not in one])

    def test_the_replicated_log_gets_its_broker_back(self):
        words = ["--log-kind", "replicated", "--set", "min.insync.replicas=3"]
        self.assert_survives("crashes", [f"outage: crash broker at {WRITE} #1"], *words)

    def test_a_broker_other_than_the_first_stays_down(self):
        self.assert_survives("crashes", [f"outage: crash broker at {WRITE} #1"])
        [log] = (self.folder / "found").glob("outage-*.log")
        self.assertRegex(log.read_text(), "broker [23] stays down")

    def test_a_successor_waits_for_the_session_of_a_lost_host(self):
        def restart_seconds(fault):
            self.assert_survives("crashes", [fault], "--out", fault)
            [log] = (self.folder / fault).glob("*kill*.log")
            lines = [line for line in log.read_text().splitlines() if not line.startswith("#")]
            return float(next(line for line in lines if "again" in line).split()[0])

        self.assertGreater(restart_seconds(f"outage: kill before {COMMIT} #2"),
                           restart_seconds(f"kill before {COMMIT} #2") + 30)

    def test_pulsar_has_outages_too(self):
        faults = [fault for fault in self.stage("pulsar") if "outage:" in fault]
        self.assertLessEqual({"retriable", "disconnect", "crash", "unreachable", "rolling", "kill"},
                             {fault.rpartition("outage: ")[2].split()[0] for fault in faults})
        self.assert_survives("pulsar", faults)
        [lost_producer] = [fault for fault in faults if fault.startswith("disconnect before SEND")]
        self.assertEqual(self.verdicts("pulsar-gives-up", [lost_producer], code=5), ["lost"])

    def test_the_registry_fails_as_a_peer_does(self):
        faults = [fault for fault in self.stage("registry") if fault.endswith(("versions #1", "registry #1"))]
        self.assertEqual(len(faults), 6)
        self.assert_survives("registry", faults)
        self.assertEqual(self.verdicts("careless", faults, code=5), ["lost"] * 6)

    def test_a_request_of_the_restart_fails(self):
        [fault] = [one for one in self.stage("forgetful")
                   if one.startswith("kill") and "+ retriable error to OffsetFetch" in one]
        first = fault.partition(" + ")[0]
        self.assertEqual(self.verdicts("forgetful", [first, fault], code=5)[0], "passed")


class Recovery(Search):
    def test_a_living_service_must_handle_one_more_record(self):
        self.assertEqual(self.verdicts("crashes", [IDLE_EVICTION]), ["passed"])
        for habit, verdict, code in ("deaf", "stuck", 6), ("mute", "lost", 5):
            [run] = self.runs(habit, [IDLE_EVICTION], code=code)
            self.assertIn("invoices lacks 'order 3'", run["message"])
            self.assertIn("were held back arrive", (self.folder / f"found/{verdict}.log").read_text())
        self.assertEqual(self.verdicts("deaf", [IDLE_EVICTION], "--allow", "stuck"), ["allowed"])

    def test_a_single_record_is_copied(self):
        (self.folder / "orders.jsonl").write_text('{"topic": "orders", "value": "tea"}')
        report = self.explore("mute", "--only", IDLE_EVICTION, code=6)
        self.assertIn("Runs end with copies", report)
        self.assertIn("when more input arrives, nothing is written to invoices", report)

    def test_a_thread_that_dies_of_a_failed_commit_is_no_defect_of_the_client(self):
        self.assertEqual(self.verdicts("worker", [f"outage: retriable error to {COMMIT} #2"], code=6), ["stuck"])

    def test_a_finding_can_be_resumed(self):
        report = self.explore("deaf", "--only", IDLE_EVICTION, code=6)
        words = shlex.split(report.partition("Resume:   wavetank")[2].splitlines()[0])
        subprocess.run([PROGRAM, *words, "--", "true"], cwd=self.folder, check=True, capture_output=True)

    def test_a_front_must_answer_one_more_call(self):
        words = ["--peer", command("stock"), "--test", command("buyer")]
        faults = [fault for fault in self.listed("front", *words, loads=False)
                  if ": peer crash " in fault or ": outage " in fault]
        self.assert_survives("front", faults, *words, loads=False)
        [run] = self.runs("front-without-retry", faults[:1], *words, loads=False, code=6)
        self.assertIn("POST /orders gets a server error", run["message"])

    def test_a_login_is_no_proof_that_a_front_has_recovered(self):
        words = ["--peer", command("stock"), "--test", command("member")]
        faults = [fault for fault in self.listed("front", *words, loads=False) if ": peer crash " in fault][:1]
        self.assert_survives("front", faults, *words, loads=False)
        [run] = self.runs("front-without-retry", faults, *words, loads=False, code=6)
        self.assertIn("POST /orders gets a server error", run["message"])


class Input(Search):
    def test_a_batch_job_gets_no_flowing_input_and_no_proof(self):
        report = self.explore("job", "--list")
        self.assertNotIn("flowing input:", report)
        for words in ("No fault is injected while the input flows", "No run proves", "more than 4 records"):
            self.assertIn(words, report)
        self.assert_survives("job", [f"outage: retriable error to {WRITE} #2"])

    def test_a_table_is_there_in_every_run(self):
        (self.folder / "rates").write_text("1.08\n")
        self.assert_survives("join", [f"flowing input: kill after {WRITE} #2"], "--load", "rates=rates")

    def test_aborted_transactions_lie_between_the_records(self):
        fault = ["aborted transactions in orders #1"]
        self.assertIn(fault[0], self.stage("crashes"))
        self.assertEqual(self.verdicts("crashes", fault) + self.verdicts("hasty", fault, code=5) +
                         self.verdicts("offsets", fault, code=11), ["passed", "lost", "not-judged"])

    def test_a_pulsar_consumer_gets_the_faults_of_the_input(self):
        self.load(partitions=2)
        faults = [f"{kind} in orders #1" for kind in ("repeated record", "unreadable record", "added partition")]
        self.assertEqual(self.verdicts("pulsar", faults), ["redelivered", "passed", "passed"])
        self.assertEqual(self.verdicts("pulsar-gives-up", faults[1:2], code=6), ["stuck"])


class Jobs(Search):
    def test_the_result_does_not_depend_on_their_number(self):
        def result(jobs):
            report = json.loads(self.explore("gives-up", "--json", "--jobs", jobs, "--without", "client.py:",
                                             "--without", "* Heartbeat", "--without", "outage: kill", code=5))
            runs = [(run["fault"], run["verdict"], run["course"]) for run in report["runs"]]
            return runs, [(one["fault"], one["faults"]) for one in report["findings"]], report["unseen"]

        self.assertEqual(result("1"), result("3"))

    def test_the_faults_can_be_aimed_at_one_service(self):
        words = ["--service", command("pulsar"), "--topic", "orders"]
        whole, aimed = (self.listed("crashes", *words, *more) for more in ([], ["--aim", "client.py-2"]))
        self.assertEqual(aimed, [one for one in whole if "billing" not in one and not one.startswith("client.py:")])
        self.assertIn("Those that do are client.py, client.py-2",
                      self.explore("crashes", *words, "--list", "--aim", "x", code=2))

    def test_services_with_one_client_id_get_their_own_requests(self):
        self.load(partitions=2)
        words = ["--service", command("crashes"), "--without", "outages"]
        kills = [{one for one in self.listed("crashes", *words, "--aim", name) if one.startswith("kill after Produce")}
                 for name in ("client.py", "client.py-2")]
        self.assertTrue(kills[0] and kills[1] and not kills[0] & kills[1], kills)
        report = self.explore("crashes", *words[:2], "--aim", "client.py-2", "--only", min(kills[1]), "--out", "logs")
        self.assertIn("Give each service its own client id", report)
        [log] = (self.folder / "logs").glob("kill*.log")
        self.assertRegex(log.read_text(), r"client.py-2#1 +ends with a crash")

    def test_shards_with_different_aims_cannot_be_merged(self):
        for shard, name in enumerate(("client.py", "client.py-2")):
            (self.folder / f"{shard}.json").write_text(self.explore(
                "crashes", "--service", command("pulsar"), "--topic", "orders", "--aim", name, "--json", "--shard",
                f"{shard}/2", "--without", "outages", "--without", "[!e]*"))
        done = subprocess.run([PROGRAM, "explore", "--merge", "0.json", "1.json"], cwd=self.folder, capture_output=True,
                              text=True)
        self.assertEqual((done.returncode, done.stderr.count("differ in --aim")), (4, 1))


def main():
    try:
        CLIENT.prepare("explore_outages")
    except clients.CannotBeHad as reason:
        print("skipped:", reason)
        sys.exit(77)
    if platform.machine() not in ("x86_64", "aarch64"):
        sys.exit(77)
    unittest.main()


if __name__ == "__main__":
    main()
