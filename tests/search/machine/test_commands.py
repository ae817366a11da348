"""The user's commands and settings mean inside what they mean outside, and stay inside."""
import shlex
import socket
import subprocess

from machine import HERE, KILL, PROGRAM, Machine, counter, main, python

FEED = python(HERE.parent / "explore/effects/feed.py")


def listener(port):
    return python("-c", f"import socket, time; one = socket.create_server(('127.0.0.1', {port})); time.sleep(1e6)")


def caller(port):
    return python("-c", f"import socket; socket.create_connection(('127.0.0.1', {port}))")


class Shell(Machine):
    def test_assignments_and_exec_work_and_no_secret_reaches_junit(self):
        junit = self.root / "junit.xml"
        self.explore("--service", f"A='a b'; B=$A TOKEN=hush exec {counter('total')}", KILL, "--junit", junit, code=5)
        self.assertIn('name="counter.py"', junit.read_text())
        self.assertNotIn("hush", junit.read_text())

    def test_sigterm_reaches_the_commands_and_ends_the_script(self):
        (self.work / "peer.py").write_text("""import signal, socket, sys, time
signal.signal(signal.SIGTERM, lambda *_: (time.sleep(2), open("saved", "a").write("once"), sys.exit()))
one = socket.create_server(("127.0.0.1", 7000))
time.sleep(1e6)""")
        for form in "%s", "(%s; touch after); touch after", "while :; do %s; done", "%s & wait", "exec %s":
            with self.subTest(form):
                self.assertEqual(self.inside("ls; cat saved", "--prepare=true", "--peer", form % python("peer.py")),
                                 "peer.py\nsaved\nonce")


class Compose(Machine):
    def test_names_and_chosen_ports_lead_to_the_cluster(self):
        self.explore("--port=29092", "--service", "KAFKA_BOOTSTRAP_SERVERS=kafka_1:29092 " + counter("total"), KILL,
                     code=5)
        fetch = python("-c", "import http.client as h; c = h.HTTPConnection('schema-registry', 8081);"
                       "c.request('GET', '/subjects'); print(c.getresponse().read())")
        self.assertEqual(self.inside(f"echo $PULSAR_SERVICE_URL; {caller(7650)}; {fetch}", "--registry-port=8081",
                                     "--pulsar-port=7650"), "pulsar://127.0.0.1:7650\nb'[]'\n")
        self.assertIn("two protocols at port 9092", self.explore("--registry-port=9092", "--service=true", code=2))
        self.assertRegex(self.explore("--service", caller(39092) + "; true", code=10), "port 39092.*see --port")

    def test_a_port_that_is_taken_names_both(self):
        report = self.explore("--service", listener(9464) + "; first", "--service",
                              f"sleep 1; {listener(9464)}; second", code=4)
        self.assertIn("second cannot listen on port 9464, because first has it", report)

    def test_inotify_reports_what_linux_reports(self):
        (self.work / "old").write_text("mine")
        script = "echo >> old; echo > new; chmod 600 new; mv new old; mkdir sub; rmdir sub; rm old; mkdir end"
        own = self.inside(python(HERE / "watcher.py", script))
        other = self.inside(python(HERE / "watcher.py", ""), "--service", "sleep 2; " + script)
        real = subprocess.check_output(shlex.split(python(HERE / "watcher.py", script)), cwd=self.work, text=True)
        self.assertEqual((own, other), (real, real))


class Isolation(Machine):
    def setUp(self):
        super().setUp()
        self.server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.server.close)
        self.server.setblocking(False)
        self.port = self.server.getsockname()[1]

    def test_with_a_peer_neither_the_service_nor_the_command_runs_outside(self):
        self.input = []
        self.explore("--peer", listener(self.port), "--service", f"{caller(self.port)} && {counter('total')}", KILL,
                     "--", "sh", "-c", f"{caller(self.port)} && {FEED}", code=5)
        self.assertRaises(BlockingIOError, self.server.accept)

    def test_a_command_never_lets_the_service_out(self):
        self.input = []
        reader = python("-c", "import os, rdkafka; rdkafka.Consumer('test', 'output').receive(); os._exit(0)")
        for command, code in (FEED, 5), (f"{FEED}; {reader}", 5), (f"{FEED}; {reader}; {PROGRAM} dump", 4):
            self.explore("--service", counter("total"), KILL, "--", "sh", "-c", command, code=code)
            self.assertFalse((self.work / "total").exists())

    def test_a_check_runs_outside_only_when_the_user_says_so(self):
        service = python(HERE / "counter.py") + ' "$WAVETANK_RUN_DIR/total"'
        rest = ' && touch checked && cat "$WAVETANK_RUN_DIR/total"'
        for first in python("-c", "import os; os.openpty()"), caller(self.port):
            self.assertIn("--outside-check", self.explore("--service", service, KILL, "--check", first + rest, code=4))
            self.assertFalse((self.work / "checked").exists())
        self.assertRaises(BlockingIOError, self.server.accept)
        for flag in f"--outside-port={self.port}", "--outside-check":
            self.explore("--service", service, KILL, flag, "--check", caller(self.port) + rest, code=5)
            self.assertEqual((self.work / "checked").exists(), flag == "--outside-check")

    def test_an_isolated_check_reaches_no_server(self):
        self.explore("--isolated", "--service", counter("total"), KILL, "--check", caller(self.port), code=4)
        self.assertRaises(BlockingIOError, self.server.accept)
        self.assertIn("excludes", self.explore("--isolated", "--service=true", f"--outside-port={self.port}", code=2))

    def test_a_check_works_on_the_private_files_of_its_run(self):
        total = self.root / "total"
        total.write_text("mine")
        for check in f"cat {total} absent; rm {total}", f"cat {total}; {caller(self.port)}; rm {total}":
            self.explore("--service", counter(total), KILL, "--check", check, code=5)
            self.assertEqual(total.read_text(), "mine")

    def test_neither_a_misspelt_command_nor_a_prepared_search_lets_the_service_out(self):
        self.input = []
        service = ["--service", "touch started; " + counter("total"), KILL]
        self.assertIn("feeed.py", self.explore(*service, "--", *shlex.split(python("feeed.py")), code=4))
        self.explore("--service", caller(self.port) + "; " + service[1], "--", "sh", "-c", f"{FEED}; tpyo; false",
                     code=4)
        self.explore(*service, "--prepare=touch schema", "--", "sh", "-c", f"{FEED}; test -e schema", code=5)
        self.assertEqual(list(self.work.iterdir()), [])


if __name__ == "__main__":
    main()
