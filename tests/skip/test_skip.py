"""Runs `wavetank clock` and `--skip-idle` with small programs.

The waits are so long that a test would run into its limit if they were not skipped. A measured time may be longer than
it should by the real time that a busy machine adds, but never shorter.
"""
import contextlib
import json
import os
import pty
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import textwrap
import threading
import time
import unittest
from pathlib import Path

from stub import running_stub

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ["WT_BUILD_DIR"]).resolve()
PROGRAM = str(BUILD / "bin/wavetank")
IS_SANITIZED = bool(os.environ.get("WT_SANITIZE"))
LIMIT_S = 300
SMALL_CLUSTER = ["--brokers", "1", "--set", "offsets.topic.num.partitions=1"]
FETCH = """
    for call in range(10):
        assert urllib.request.urlopen(sys.argv[1] + '/late', timeout=100).read() == b'done'
"""


def python(script, *arguments):
    imports = "import os, select, signal, socket, subprocess, sys, threading, time, urllib.request\n"
    return [sys.executable, "-SBuc", imports + textwrap.dedent(script), *map(str, arguments)]


def skipped_s(errors):
    last_line = r"wavetank: skipped ([\d.]+) s of idle time in [\d.]+ s(; the main delay: .+)?"
    return float(re.fullmatch(last_line, errors.splitlines()[-1])[1])


def has_ended(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z")
    except OSError:
        return True


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.environment = {**os.environ, "WAVETANK_PROGRAM": PROGRAM,
                            "PYTHONPATH": f"{HERE.parent.parent / 'packages/python'}:{HERE.parent / 'search/explore'}"}

    def run_program(self, *arguments, code=0):
        done = subprocess.run([PROGRAM, *arguments], cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=LIMIT_S, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def start_program(self, *arguments):
        process = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, env=self.environment, text=True,
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        return process

    def on_clock(self, script, *arguments, options=(), code=0):
        return self.run_program("clock", *options, "--", *python(script, *arguments), code=code)

    def await_end(self, pid):
        deadline_s = time.monotonic() + LIMIT_S
        while not has_ended(pid):
            self.assertLess(time.monotonic(), deadline_s)
            time.sleep(0.05)


class Waits(Case):
    def test_every_kind_of_wait_is_skipped_and_keeps_its_length(self):
        done = self.run_program("clock", "--", BUILD / "bin/skip_waits")
        lines = [line.split() for line in done.stdout.splitlines()]
        self.assertEqual(len(lines), 23)
        for name, result, took_s in lines:
            with self.subTest(name):
                self.assertEqual(result, "right")
                # A periodic timer's second period began before the first was reported.
                self.assertGreaterEqual(float(took_s), 970 if name == "timerfd_again" else 1000)
                self.assertLess(float(took_s), 1030)
        self.assertGreater(skipped_s(done.stderr), 22_000)

    def test_all_processes_and_all_clocks_agree(self):
        self.on_clock("""
            date, uptime, cpu = time.time(), time.monotonic(), time.process_time()
            subprocess.run('sleep 5000 & sleep 9000; wait', shell=True, check=True)
            assert 9000 <= time.monotonic() - uptime < 9100
            assert abs((time.time() - date) - (time.monotonic() - uptime)) < 10
            assert abs(int(subprocess.check_output(['date', '+%s'])) - time.time()) < 100
            assert time.process_time() - cpu < 100
        """)

    def test_a_busy_process_keeps_the_clock_at_the_real_rate(self):
        done = self.on_clock("""
            if os.fork() == 0:
                while time.process_time() < 0.3: pass
                os.kill(os.getppid(), signal.SIGUSR1)
                os._exit(0)
            signal.signal(signal.SIGUSR1, lambda *_: os._exit(0))
            time.sleep(10_000)
            os._exit(1)
        """)
        self.assertEqual(skipped_s(done.stderr), 0)

    def test_a_wait_that_was_partly_skipped_ends_on_time_while_another_process_is_busy(self):
        self.on_clock("""
            start = time.monotonic()
            child = subprocess.Popen(['sleep', '5000.1'])
            time.sleep(5000)
            while child.poll() is None: pass
            assert time.monotonic() - start >= 5000.1
        """)

    def test_short_waits_keep_their_length(self):
        done = self.on_clock("""
            start = time.monotonic()
            for _ in range(2000): time.sleep(0.001)
            print(time.monotonic() - start)
        """)
        self.assertLess(skipped_s(done.stderr), 2)
        self.assertGreaterEqual(float(done.stdout), 2)

    def test_an_event_loop_that_spins_is_named_and_overrun(self):
        done = self.on_clock("""
            end = time.monotonic() + 100
            turns = 0
            while time.monotonic() < end:
                select.select([], [], [], 0.001)
                turns += 1
            assert turns < 10_000, turns
        """)
        self.assertRegex(done.stderr, r"thread \d+ \(python.*\) of process \d+ .* wakes up every millisecond")

    def test_threads_that_tick_are_named_and_overrun(self):
        for name in ("pulsar-timer-1", "ticker"):
            with self.subTest(name):
                done = self.on_clock("""
                    ticks = []
                    def tick():
                        with open('/proc/thread-self/comm', 'w') as name: name.write(sys.argv[1])
                        while True: ticks.append(time.sleep(0.001))
                    threading.Thread(target=tick, daemon=True).start()
                    time.sleep(100)
                    print(len(ticks))
                """, name)
                self.assertRegex(done.stderr, rf"\({name}\) of process .* wakes up every millisecond")
                self.assertLess(int(done.stdout), 5000 if "timer" in name else 20_000)

    def test_the_last_line_names_the_thread_that_delays_most(self):
        for work, blame in (("pass", "is busy"), ("time.sleep(0.0001)", "(wakes up often|is busy)")):
            with self.subTest(work):
                done = self.on_clock(f"""
                    with open('/proc/self/comm', 'w') as name: name.write('worker')
                    threading.Thread(target=time.sleep, args=(1000,), daemon=True).start()
                    def real_s():
                        with open('/proc/uptime') as uptime: return float(uptime.read().split()[0])
                    end = real_s() + 2.2
                    while real_s() < end: {work}
                """)
                self.assertRegex(done.stderr, rf"the main delay: thread (\d+) \(worker\) of process \1 .* {blame}\.$")
                self.assertNotIn("warning", done.stderr)

    def test_a_sleep_that_is_already_due_is_not_idle_time(self):
        done = self.on_clock("""
            with open('/proc/self/timerslack_ns', 'w') as slack: slack.write('20000000')
            threading.Thread(target=time.sleep, args=(1000,), daemon=True).start()
            for _ in range(2000): time.sleep(0)
        """)
        self.assertLess(skipped_s(done.stderr), 500)

    def test_an_alarm_survives_exec(self):
        done = self.on_clock("signal.alarm(3000); time.sleep(1000); os.execvp('sleep', ['sleep', '9000'])", code=142)
        self.assertAlmostEqual(skipped_s(done.stderr), 3000, delta=30)

    def test_a_stopped_process_does_not_prevent_skipping(self):
        self.on_clock("""
            child = subprocess.Popen(['sleep', '2000'])
            time.sleep(1000)
            child.send_signal(signal.SIGSTOP)
            time.sleep(5000)
            assert child.poll() is None
            child.send_signal(signal.SIGCONT)
            assert child.wait() == 0
        """)

    def test_the_library_needs_only_the_oldest_supported_libc(self):
        command = 'objdump -p "${LD_PRELOAD##*:}"; echo "$LD_PRELOAD"'
        output = self.run_program("clock", "--", "sh", "-c", command).stdout
        self.assertEqual([name for name in re.findall(r"NEEDED\s+(\S+)", output) if not name.startswith("ld-")],
                         ["libc.so.6"])
        self.assertEqual(max(map(int, re.findall(r"GLIBC_2\.(\d+)", output))), 34)
        self.assertFalse(Path(output.splitlines()[-1].rpartition(":")[2]).parent.exists())


class Obstacles(Case):
    def check_stranger(self, command, reason):
        done = self.on_clock("subprocess.run(sys.argv[1:], timeout=200, check=True); time.sleep(1000)", *command)
        self.assertRegex(done.stderr, r"warning: no time is skipped while process \d+ " + reason)
        self.assertAlmostEqual(skipped_s(done.stderr), 1000, delta=30)

    def test_a_static_program(self):
        # The shell has the library until it executes the program.
        self.check_stranger(["sh", "-c", 'sleep 1; exec "$0"', BUILD / "bin/skip_static"],
                            r"\(skip_static\) lacks the clock's preload library")

    def test_a_program_that_was_started_without_the_environment(self):
        self.check_stranger(["env", "-i", "sleep", "1.5"], r"\(sleep\) lacks the clock's preload library")

    def test_a_go_program(self):
        self.check_stranger([BUILD / "bin/skip_like_go"], r"\(skip_like_go\) is a Go program")

    def test_a_server_outside(self):
        with running_stub() as url:
            done = self.on_clock(FETCH + "    time.sleep(1000)", url)
        port = url.rpartition(":")[2]
        self.assertRegex(done.stderr, rf"has a connection to 127.0.0.1:{port}, .* --exempt-peer {port}\.")
        self.assertRegex(done.stderr, rf"has contacted 127.0.0.1:{port}, .* may time out falsely")
        self.assertEqual(done.stderr.count("warning"), 2)
        self.assertAlmostEqual(skipped_s(done.stderr), 989, delta=1.1)

    def test_a_contact_counts_without_its_socket(self):
        # The command has had the first port, as when it finds a free one for a container.
        script = """
            with socket.create_server(('127.0.0.1', 0)) as probe: port = probe.getsockname()[1]
            print(port)
            address = eval(input())
            with socket.socket(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET) as link:
                link.connect_ex(address)
            time.sleep(1)
        """
        for kind in ("reused port", "refusing port", "Unix socket"):
            with self.subTest(kind), socket.socket(socket.AF_UNIX if "Unix" in kind else socket.AF_INET) as server:
                process = self.start_program("clock", "--", *python(script))
                port = int(process.stdout.readline())
                endpoint = ("127.0.0.1", port if "reused" in kind else 0)
                server.bind(str(self.folder / "db") if "Unix" in kind else endpoint)
                if kind != "refusing port":
                    server.listen()
                errors = process.communicate(repr(server.getsockname()), timeout=LIMIT_S)[1]
                self.assertEqual((process.returncode, skipped_s(errors)), (0, 0))

    def test_contacts_with_a_server_inside_that_starts_late_and_ends_do_not_count(self):
        done = self.on_clock("""
            def call(family, address):
                with socket.socket(family) as link: link.connect_ex(address)
            call(socket.AF_UNIX, os.path.abspath('db'))
            socket.create_server('db', family=socket.AF_UNIX).close()
            with socket.create_server(('127.0.0.1', 0)) as server: address = server.getsockname()
            for _ in range(3000): call(socket.AF_INET, address)
            time.sleep(1000)
        """)
        self.assertNotIn("warning", done.stderr)
        self.assertGreater(skipped_s(done.stderr), 991)

    def test_a_full_listen_queue_is_not_called_outside(self):
        process = self.start_program("clock", "--", *python("""
            server = socket.create_server(('127.0.0.1', 0), backlog=0)
            links = [socket.socket() for _ in range(4)]
            for link in links:
                link.setblocking(False)
                link.connect_ex(server.getsockname())
            input()
        """))
        self.assertIn("whose listen queue is full", process.stderr.readline())
        process.communicate("\n", timeout=LIMIT_S)

    def test_timed_waits_that_bypass_libc(self):
        for call in ("ppoll", "pselect6", "epoll_pwait", "nanosleep", "timerfd", "SO_RCVTIMEO"):
            with self.subTest(call):
                process = self.start_program("clock", "--", "timeout", "1000", BUILD / "bin/skip_direct", call)
                self.assertRegex(process.stderr.readline(), rf"thread \d+ \(skip_direct\) .* cannot follow \({call}\)")
                process.terminate()
                self.assertEqual(skipped_s(process.communicate(timeout=LIMIT_S)[1]), 0)

    def test_direct_waits_that_nobody_waits_for_are_no_obstacles(self):
        for call, options in (("endless", []), ("sanitizer", []), ("ppoll", ["--exempt-process", "skip_direct"])):
            with self.subTest(call):
                done = self.run_program("clock", *options, "--", "timeout", "1000", BUILD / "bin/skip_direct", call,
                                        code=124)
                self.assertNotIn("warning", done.stderr)

    def test_exempt_processes(self):
        long_name = "a-helper-with-a-long-name"
        for name, options in (("esbuild", []), (long_name, ["--exempt-process", long_name])):
            with self.subTest(name):
                (self.folder / name).symlink_to("/bin/sh")
                done = self.run_program("clock", *options, "--", "sh", "-c",
                                        f"sleep 1000 | env -i ./{name} -c 'read x; true'")
                self.assertNotIn("warning", done.stderr)
        self.assertIn("without its folder",
                      self.run_program("clock", "--exempt-process", "/bin/x", "--", "true", code=2).stderr)

    def test_the_connections_of_maven_count_except_while_surefire_runs(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            done = self.on_clock("""
                link = socket.create_connection(('127.0.0.1', sys.argv[1]))
                time.sleep(0.5)
                subprocess.run(['sh', '-c', 'sleep 1000; true', 'target/surefire' + 'booter1.jar'])
                time.sleep(1.5)
            """, server.getsockname()[1], "org.codehaus.plexus.classworlds.launcher.Launcher")
        self.assertNotIn("warning", done.stderr)
        self.assertTrue(991 < skipped_s(done.stderr) <= 1000, done.stderr)

    def test_a_thread_that_reads_the_terminal(self):
        for wait in ("pass", "select.select([0], [], [])", "p = select.poll(); p.register(0, 1); p.poll(500_000)",
                     "p = select.epoll(); p.register(0, 1); p.poll()"):
            keyboard, terminal = pty.openpty()
            self.addCleanup(os.close, terminal)
            command = [PROGRAM, "clock", "--", *python(f"signal.alarm(1000); {wait}; input()")]
            with self.subTest(wait), \
                    subprocess.Popen(command, stdin=terminal, stderr=subprocess.PIPE, text=True) as process:
                with open(keyboard, "wb", buffering=0) as keys:
                    self.assertIn("is reading the terminal", process.stderr.readline())
                    keys.write(b"\n")
                    self.assertEqual(skipped_s(process.communicate(timeout=LIMIT_S)[1]), 0)

    def test_the_same_server_inside(self):
        self.environment["PYTHONPATH"] = str(HERE)
        done = self.on_clock("""
            import stub
            stub.DELAY_S = 20
            with stub.running_stub() as url:
                for path in ('/late', '/whole'):
                    assert urllib.request.urlopen(url + path, timeout=35).read() == b'done'
        """)
        self.assertNotIn("warning", done.stderr)
        self.assertGreater(skipped_s(done.stderr), 30)

    def test_an_exempt_port(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
            done = self.on_clock("link = socket.create_connection(('127.0.0.1', sys.argv[1])); time.sleep(1000)", port,
                                 options=["--exempt-peer", str(port)])
        self.assertNotIn("warning", done.stderr)

    def test_a_unix_socket(self):
        path = str(self.folder / "socket")
        with socket.create_server(path, family=socket.AF_UNIX) as server:
            def respond_late():
                with server.accept()[0] as link, contextlib.suppress(ConnectionError):
                    time.sleep(1.5)
                    link.sendall(b"x")
                    link.recv(1)
            connect = "link = socket.socket(socket.AF_UNIX); link.settimeout(200); link.connect(sys.argv[1]); "
            threading.Thread(target=respond_late, daemon=True).start()
            self.assertIn(f"--exempt-peer {path}.", self.on_clock(connect + "link.recv(1)", path).stderr)
            threading.Thread(target=respond_late, daemon=True).start()
            self.on_clock(connect + "time.sleep(1000)", path, options=["--exempt-peer", path])

    def test_a_unix_datagram_socket_that_can_get_a_response(self):
        path = str(self.folder / "socket")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as server:
            server.bind(path)
            link = "link = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); "
            done = self.on_clock(link + "link.bind('own'); link.connect(sys.argv[1]); time.sleep(1.5)", path)
            self.assertIn(f"--exempt-peer {path}.", done.stderr)
            self.assertEqual(skipped_s(done.stderr), 0)
            self.on_clock(link + "link.connect(sys.argv[1]); time.sleep(1000)", path)

    def test_a_connected_udp_socket(self):
        with socket.socket(type=socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", 0))
            port = server.getsockname()[1]
            done = self.on_clock("""
                link = socket.socket(type=socket.SOCK_DGRAM)
                link.connect(('127.0.0.1', int(sys.argv[1])))
                time.sleep(1.5)
            """, port)
        self.assertIn(f"has a UDP connection to 127.0.0.1:{port}", done.stderr)
        self.assertEqual(skipped_s(done.stderr), 0)

    def test_a_client_outside(self):
        process = self.start_program("clock", "--", *python("""
            server = socket.create_server(('127.0.0.1', 0))
            print(server.getsockname()[1])
            link = server.accept()[0]
            link.settimeout(200)
            assert link.recv(1) == b'x'
        """))
        port = int(process.stdout.readline())
        with socket.create_connection(("127.0.0.1", port)) as link:
            self.assertRegex(process.stderr.readline(), rf"has a connection from 127.0.0.1:\d+ on port {port},")
            link.sendall(b"x")
            self.assertEqual(process.wait(LIMIT_S), 0)

    def test_output_that_nobody_reads(self):
        process = self.start_program("clock", "--", *python("""
            subprocess.run(['head', '-c', '2000000', '/dev/zero'], timeout=200, check=True)
        """))
        self.assertIn("nobody is reading the command's output", process.stderr.readline())
        process.communicate(timeout=LIMIT_S)
        self.assertEqual(process.returncode, 0)


class Endings(Case):
    def test_exit_codes(self):
        for start in (["clock"], ["serve", *SMALL_CLUSTER, "--skip-idle"]):
            with self.subTest(start[0]):
                self.run_program(*start, "--", "sh", "-c", "exit 42", code=42)
                self.run_program(*start, "--", "sh", "-c", "kill -KILL $$", code=137)
                self.assertIn("Cannot run 'no-such", self.run_program(*start, "--", "no-such-program", code=127).stderr)
                self.assertIn("COMMAND" if start[0] == "serve" else "'--'", self.run_program(*start, code=2).stderr)
                self.assertIn(f"after '--'.\nRun 'wavetank {start[0]} --help'",
                              self.run_program(*start, "sleep", "1", code=2).stderr)
                refused = self.run_program(*start, "--exempt-peer", "0", "--", "true", code=2)
                self.assertIn("neither a port", refused.stderr)
        self.assertIn("requires --skip-idle", self.run_program("serve", "--exempt-peer", "80", code=2).stderr)

    def test_a_process_that_outlives_the_command_is_named(self):
        done = self.on_clock("""
            quiet = {'stdout': subprocess.DEVNULL, 'stderr': subprocess.DEVNULL}
            print(subprocess.Popen(['sleep', '100000'], **quiet).pid)
        """)
        os.kill(int(done.stdout), 9)
        self.assertIn(f"process {int(done.stdout)} (sleep) outlives the command", done.stderr)

    def test_sigterm_reaches_the_command(self):
        process = self.start_program("clock", "--", *python("""
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
            print()
            signal.sigwait([signal.SIGTERM])
            os._exit(7)
        """))
        process.stdout.readline()
        process.terminate()
        self.assertEqual(process.wait(LIMIT_S), 7)

    def test_ctrl_c_reaches_the_command_once(self):
        command = python("""
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
            print('ready')
            signal.sigwait([signal.SIGINT])
            sys.exit(8 if signal.sigtimedwait([signal.SIGINT], 1000) else 7)
        """)
        pid, terminal = pty.fork()
        if pid == 0:
            os.execv(PROGRAM, [PROGRAM, "clock", "--", *command])
        self.addCleanup(os.close, terminal)
        os.read(terminal, 100)
        os.write(terminal, b"\x03")
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), 7)

    def test_the_tree_goes_on_when_the_supervisor_is_killed(self):
        # The child's timeout in the kernel is from before the jump.
        process = self.start_program("clock", "--", *python("""
            child = subprocess.Popen(['sleep', '5001'])
            time.sleep(5000)
            os.kill(os.getppid(), signal.SIGKILL)
            print(child.wait(), os.path.dirname(os.environ['WAVETANK_CLOCK']))
        """))
        code, folder = process.communicate(timeout=LIMIT_S)[0].split()
        subprocess.run(["rm", "-r", folder], check=True)
        self.assertEqual(code, "0")

    def test_the_cluster_ends_when_its_supervisor_is_killed(self):
        process = self.start_program("serve", *SMALL_CLUSTER, "--skip-idle", "--record", "run.wtj", "--", *python("""
            print(os.getpid(), os.getppid(), os.path.dirname(os.environ['WAVETANK_CLOCK']))
            signal.pause()
        """))
        command, cluster, folder = process.stdout.readline().split()
        process.kill()
        self.await_end(command)
        self.await_end(cluster)
        subprocess.run(["rm", "-r", folder], check=True)
        self.run_program("replay", "run.wtj")

    def test_nested_commands_share_the_outer_clock(self):
        done = self.run_program("clock", "--", PROGRAM, "clock", "--", PROGRAM, "serve", *SMALL_CLUSTER, "--skip-idle",
                                "--exempt-peer", "80", "--", "sleep", "400")
        self.assertEqual(done.stderr.count("skipped"), 1)
        self.assertIn("--exempt-peer has no effect", done.stderr)
        self.assertGreater(skipped_s(done.stderr), 100)


class Clusters(Case):
    def with_fixture(self, script, **options):
        start = f"import wavetank\ntank = wavetank.start(brokers=1, **{options!r})\n"
        now = "def cluster_s(): return tank.call('POST', '/v1/advance', {'ms': 0}).now_ms / 1000\n"
        return self.on_clock(start + now + textwrap.dedent(script) + "tank.close()")

    def test_a_run_replays_and_its_timeline_shows_the_jumps(self):
        done = self.run_program("serve", *SMALL_CLUSTER, "--skip-idle", "--follow", "--record", "run.wtj", "--",
                                "sleep", "400")
        self.run_program("replay", "run.wtj")
        story = self.run_program("inspect", "--story", "run.wtj").stdout
        skips = re.findall(r"clock +skips (\d+) s of idle time", story)
        self.assertEqual(re.findall(r"clock +skips (\d+) s of idle time", done.stderr), skips)
        self.assertLess(len(skips), 5)
        self.assertAlmostEqual(sum(map(int, skips)), skipped_s(done.stderr), delta=6)

    def test_a_fixture_shares_the_clock_through_sleeps_advances_and_resets(self):
        self.with_fixture("""
            start = time.time()
            time.sleep(400)
            assert abs(cluster_s() - time.time()) < 30
            tank.advance(3600)
            assert 4000 <= time.time() - start < 4100
            assert abs(cluster_s() - time.time()) < 30
            tank.reset()
            time.sleep(100)
            assert abs(cluster_s() - time.time()) < 30
        """, record="run.wtj")
        self.run_program("replay", "run.wtj")

    def test_an_advance_moves_the_clock_beside_a_second_cluster_of_the_same_test(self):
        done = self.with_fixture("""
            other = wavetank.start(brokers=1)
            start = time.time()
            other.advance(3600)
            assert time.time() - start >= 3600 and cluster_s() - start > 3500
            other.close()
        """)
        self.assertEqual(done.stderr.count("has moved the clock of its other clusters too"), 1)
        self.assertNotIn("which it has not started", done.stderr)

    def test_an_advance_warns_of_a_process_that_its_test_has_not_started(self):
        done = self.on_clock("""
            test = 'import time, wavetank; tank = wavetank.start(brokers=1); time.sleep(1); '
            test += 'tank.advance(3600); time.sleep(1)'
            neighbour = subprocess.Popen(['sleep', '3000'])
            subprocess.run([sys.executable, '-SBuc', test], check=True)
            neighbour.wait()
        """)
        self.assertRegex(done.stderr, r"has moved the clock of process \d+ \(sleep\) too")

    def advance_while_the_supervisor_is_stopped(self, *options):
        return self.on_clock("""
            os.kill(os.getppid(), signal.SIGSTOP)
            try:
                neighbour = subprocess.Popen(['sleep', '30000'])
                code = 'import wavetank; tank = wavetank.start(brokers=1); tank.advance(3600); print(); tank.close()'
                test = subprocess.Popen([sys.executable, '-SBuc', code], stdout=subprocess.PIPE)
                test.stdout.readline()
                time.sleep(0.3)
            finally:
                os.kill(os.getppid(), signal.SIGCONT)
            assert test.wait() == 0
            neighbour.kill()
            neighbour.wait()
        """, options=options).stderr

    def test_the_warning_comes_even_if_the_supervisor_is_slower_than_the_whole_test(self):
        self.assertRegex(self.advance_while_the_supervisor_is_stopped(), r"the clock of process \d+ \(sleep\) too")

    def test_a_slow_supervisor_does_not_warn_of_an_exempt_process(self):
        self.assertNotIn("has moved", self.advance_while_the_supervisor_is_stopped("--exempt-process", "sleep"))

    def test_an_advance_moves_no_time_under_another_cluster_as_in_0_4_0(self):
        done = self.with_fixture("""
            os.environ['WAVETANK_COMPAT'] = '4'
            other = wavetank.start(brokers=1)
            start = time.time()
            other.advance(3600)
            assert other.call('POST', '/v1/advance', {'ms': 0}).now_ms / 1000 - start > 3500
            assert time.time() - start < 100 and cluster_s() - start < 100
            other._process.kill()
            time.sleep(1)
            tank.advance(3600)
            assert time.time() - start >= 3600
        """)
        self.assertEqual(done.stderr.count("has moved only its own cluster"), 1)

    def test_an_advance_moves_no_time_under_a_worker_between_two_clusters(self):
        self.with_fixture("""
            work = 'import wavetank; wavetank.start(brokers=1).close(); print(); input()'
            worker = subprocess.Popen([sys.executable, '-SBuc', work], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            worker.stdout.readline()
            start = time.time()
            tank.advance(3600)
            assert time.time() - start < 100
            worker.communicate(b'end')
        """)

    def test_the_start_of_a_second_frozen_cluster_draws_no_warning(self):
        self.assertNotIn("warning", self.with_fixture("wavetank.start(brokers=1, clock='frozen').close()\n").stderr)

    def test_an_advance_ends_the_waits_that_it_passes(self):
        self.with_fixture("""
            child = subprocess.Popen(['sleep', '3000'])
            time.sleep(1)
            tank.advance(3600)
            while child.poll() is None: pass
        """)

    def test_a_cluster_notices_the_end_of_its_parent_without_real_time(self):
        self.on_clock("""
            start = 'import os, wavetank; print(wavetank.start(brokers=1)._process.pid); os._exit(0)'
            cluster = int(subprocess.check_output([sys.executable, '-SBuc', start]))
            time.sleep(60)
            assert not os.path.exists(f'/proc/{cluster}')
        """)

    def test_a_frozen_cluster_moves_only_with_an_advance(self):
        self.with_fixture("""
            cluster, own = cluster_s(), time.time()
            time.sleep(5000)
            assert cluster_s() == cluster
            tank.advance(600)
            assert round(cluster_s() - cluster, 3) == 600
            assert 5600 <= time.time() - own < 5700
        """, clock="frozen")

    @unittest.skipIf(IS_SANITIZED, "Python cannot load a sanitized library")
    def test_an_embedded_cluster_shares_the_clock(self):
        self.on_clock("""
            import ctypes
            library = ctypes.CDLL(sys.argv[1])
            library.wt_cluster_new.restype = ctypes.c_void_p
            library.wt_now_ms.restype = ctypes.c_int64
            cluster = ctypes.c_void_p(library.wt_cluster_new(b'{"brokers": 1}'))
            virtual = ctypes.c_void_p(library.wt_cluster_new(b'{"brokers": 1, "clock": "virtual"}'))
            start = time.time()
            time.sleep(400)
            assert library.wt_advance_ms(cluster, ctypes.c_int64(600_000), 0) == 0
            assert library.wt_advance_ms(virtual, ctypes.c_int64(600_000), 0) == 0
            assert 1000 <= time.time() - start < 1100
            assert abs(library.wt_now_ms(cluster) / 1000 - time.time()) < 30
            library.wt_cluster_free(virtual)
            library.wt_cluster_free(cluster)
        """, BUILD / "harness/libwavetank.so")


class Explore(Case):
    def explore(self, *arguments, code):
        return self.run_program("explore", "--skip-idle", "--jobs", "2", "--repeats", "0", "--json", *SMALL_CLUSTER,
                                *arguments, code=code)

    def test_each_run_has_its_own_clock_and_restarts_its_service_on_it(self):
        test = ["sh", "-c", 'echo $WAVETANK_CLOCK >> clocks; sleep 20; exec "$@"', "sh", sys.executable, "-B",
                HERE.parent / "search/explore/greets_everybody.py", "buggy"]
        done = self.explore("--topic", "signups", "--topic", "greetings", "--only",
                            "kill before Produce greetings by rdkafka #2", "--", *test, code=5)
        self.assertEqual([finding["verdict"] for finding in json.loads(done.stdout)["findings"]], ["lost"])
        clocks = (self.folder / "clocks").read_text().split()
        self.assertGreaterEqual(len(clocks), 3)
        self.assertEqual(len(set(clocks)), len(clocks))
        self.assertFalse(any(Path(clock).exists() for clock in clocks))
        self.assertNotIn("no time is skipped", done.stderr)
        self.assertGreater(skipped_s(done.stderr), 20)
        self.run_program("replay", "found/lost.wtj")

    def test_a_declared_service_and_the_check_are_on_the_clock(self):
        effects = HERE.parent / "search/explore/effects"
        total = python("""
            import sqlite3
            time.sleep(20)
            print(*sqlite3.connect(os.environ['WAVETANK_RUN_DIR'] + '/meter.db').execute('SELECT kwh FROM total'))
        """)
        done = self.explore("--topic", "input", "--service",
                            shlex.join([sys.executable, "-B", str(effects / "meter.py"), "buggy"]), "--check",
                            shlex.join(total), "--only", "kill before OffsetCommit input by rdkafka #1", "--",
                            sys.executable, "-B", effects / "feed.py", code=5)
        self.assertEqual([finding["verdict"] for finding in json.loads(done.stdout)["findings"]], ["check-differs"])
        self.assertNotIn("no time is skipped", done.stderr)
        self.assertGreater(skipped_s(done.stderr), 20)

    def test_the_warnings_of_the_runs_are_printed_once(self):
        # Two sleeps make a run so long that the summary names its main delay, however fast the machine is.
        done = self.explore("--", "sh", "-c", '"$0"; "$0"', BUILD / "bin/skip_static", code=8)
        *messages, summary = done.stderr.splitlines()
        cause = "(skip_static) lacks the clock's preload library"
        self.assertEqual(sum(message.count(cause) for message in messages), 1, done.stderr)
        self.assertIn(cause, summary.partition("the main delay: ")[2])


if __name__ == "__main__":
    unittest.main()
