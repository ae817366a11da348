"""Searches in containers, on current kernels, under tight limits, and with other servers and runtimes."""
import json
import os
import shutil
import subprocess
import sys

from machine import BUILD, HERE, KILL, NAMELESS, Machine, counter, main, python


class Hosts(Machine):
    def restrict(self, kind):
        self.launcher = [sys.executable, "-S", HERE / "restrict.py", kind]

    def compile(self, name, source, *flags):
        subprocess.run(["gcc", "-w", "-O1", "-pthread", *flags, "-xc", "-", "-o", self.work / name], input=source,
                       text=True, check=True)

    def mount_scratch(self, options):
        self.launch_with("unshare", "-rm", "sh", "-c", f'mount -t tmpfs -o {options} none "$0" && exec "$@"',
                         self.scratch)

    def test_addresses_repeat_under_the_default_profile_of_docker(self):
        source = """#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
int main(int n) { printf("%p %p %p %p %p %lx\\n", main, printf, &n, malloc(1), malloc(1 << 24), pthread_self()); }"""
        for name in "pie", "no-pie", "static":
            self.compile(name, source, "-" + name)
        self.compile("sanitized", source, "-fsanitize=address")
        script = "./pie; ./no-pie; ./static; " + python("-c", "print(object(), hex(id(None)))")
        self.restrict("docker")
        self.assertRegex(self.inside(script), r"^(0x.*\n){3}<object")
        self.assertEqual(self.seen.read_text(), self.inside(script))
        self.assertNotIn("random addresses", self.report)
        self.inside("./sanitized")
        self.assertIn("random addresses here, because of its sanitizer", self.report)
        self.restrict("manual")
        self.assertEqual(self.inside("./sanitized"), self.inside("./sanitized"))

    def test_the_clock_and_the_locks_are_patched_without_proc_mem(self):
        self.compile("race", (HERE.parent / "process/native/lost_update.c").read_text(), "-static-pie")
        script = "date +%Y; for i in $(seq 40); do ./race; done"
        usual = self.inside(script)
        self.assertGreater(len(set(usual.splitlines())), 2)
        self.restrict("proc-mem")
        self.assertEqual(self.inside(script), usual)

    def test_a_runtime_without_known_locks_draws_a_warning(self):
        self.compile("python3", "const unsigned long Py_Version = 0x03630000; int main() {}", "-rdynamic")
        self.inside("./python3")
        self.assertIn("Python in which no lock was found", self.report)

    def test_free_locks_take_no_virtual_minutes(self):
        self.compile("locks", """#include <pthread.h>
#include <stdio.h>
int main() {
  static pthread_mutex_t lock;
  const long began = time(0);
  for (int i = 0; i < 30000000; ++i) pthread_mutex_lock(&lock), pthread_mutex_unlock(&lock);
  printf("%ld", time(0) - began);
}""")
        self.assertLess(int(self.inside("./locks")), 5)

    def test_a_low_limit_of_open_files_is_raised_or_named(self):
        self.launcher = ["prlimit", "--nofile=256:"]
        self.assertEqual(self.inside("echo up"), "up\n")
        self.launcher = ["prlimit", "--nofile=256:256"]
        self.assertIn("hard limit is 256", self.explore("--service=true", code=4))

    def test_a_tmpdir_with_noexec_is_named(self):
        self.mount_scratch("noexec")
        shutil.copyfile("/bin/echo", self.work / "echo")
        self.assertNotEqual(self.inside("chmod +x echo; ./echo up"), "up\n")
        self.assertRegex(self.report, "mounted with noexec.*Set TMPDIR")

    def test_a_full_disk_is_named(self):
        self.mount_scratch("size=1m")
        (self.work / "large").write_bytes(bytes(2 << 20))
        for service in "echo >> large", "cat large > other":
            self.assertIn("temporary folder is full", self.explore("--service", service, code=4))


class FromConda(Machine):
    def install(self, package):
        folder = BUILD / "conda" / package.replace("=", "-")
        if not (folder / "installed").exists():
            if not shutil.which("micromamba"):
                self.skipTest("it needs micromamba")
            subprocess.run(["micromamba", "create", "-qy", "-p", folder, "-c", "conda-forge", package], check=True)
            (folder / "installed").touch()
        return folder


class Postgres(FromConda):
    def check_version(self, version):
        self.environment["PATH"] = f"{self.install(f'postgresql={version}')}/bin:{os.environ['PATH']}"
        settings = "max_connections = 200", "wal_level = logical", "log_statement = 'all'"
        report = self.explore(
            "--postgres", "--prepare", "psql -X" + "".join(f' -c "ALTER SYSTEM SET {one}"' for one in settings),
            "--prepare", "psql -Xc \"SELECT pg_create_logical_replication_slot('slot', 'pgoutput')\"", "--service",
            "echo has $(psql -XAt -h db -c 'SHOW max_connections' -c 'SHOW server_version'); " + counter("total"),
            KILL, code=5)
        self.assertNotIn("datagrams", report)
        log = "".join(path.read_text() for path in self.root.glob("found/*.log"))
        self.assertIn(f"has 200 {version}.", log)
        self.assertIn("statement: SHOW max_connections", log)

    def test_the_oldest_version(self):
        self.check_version(13)

    def test_the_newest_version_for_a_user_without_a_name(self):
        self.launch_with(*NAMELESS)
        self.check_version(18)


class Dotnet(FromConda):
    def test_the_default_host_of_asp_net_runs_and_its_bug_is_found(self):
        """The compiler is called directly, because a project would ask NuGet."""
        root = self.install("dotnet=8") / "lib/dotnet"
        self.environment.update(DOTNET_SYSTEM_GLOBALIZATION_INVARIANT="1", DOTNET_CLI_TELEMETRY_OPTOUT="1")
        subprocess.run([root / "dotnet", next(root.glob("sdk/*/Roslyn/bincore/csc.dll")), "-nologo", "-out:front.dll",
                        *(f"-r:{path}" for path in root.glob("shared/*/*/*.dll")), HERE / "Front.cs"],
                       cwd=self.work, env=self.environment, check=True)
        (self.work / "front.runtimeconfig.json").write_text(json.dumps(
            {"runtimeOptions": {"framework": {"name": "Microsoft.AspNetCore.App", "version": "8.0.0"}}}))
        self.input = []
        call = python("-c", "import http.client as h; c = h.HTTPConnection('front', 8000);"
                      "c.request('POST', '/orders/tea'); assert c.getresponse().status == 200")
        self.assertIn("LOST", self.explore("--service", f"{root}/dotnet front.dll", "--test", call, KILL, code=5))


if __name__ == "__main__":
    main()
