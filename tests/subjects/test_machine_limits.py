"""What the machine withholds from a cluster is named."""

import resource
import socket
import subprocess
import unittest

from program import PATIENCE_S, PROGRAM, ProgramTest, free_ports


class Sockets(ProgramTest):
    def test_another_server_in_the_other_address_family(self):
        for host in ("::1", "::"):
            (port,) = free_ports(1)
            command = ("serve", "--strict", "--brokers", "1", "--port", str(port), "--", "true")
            self.assertNotIn("Another server", self.wavetank(*command))
            try:
                other = socket.create_server((host, port), family=socket.AF_INET6)
            except OSError:
                self.skipTest("This machine has no IPv6.")
            with other:
                self.assertIn(f"Another server listens on [::1]:{port}", self.wavetank(*command))
                other.setblocking(False)
                self.assertRaises(BlockingIOError, other.accept)


class Memory(ProgramTest):
    def test_a_load_beyond_the_memory(self):
        with open(self.folder / "orders.txt", "w") as file:
            file.writelines("x" * 100_000 + "\n" for _ in range(1500))
        done = subprocess.run(
            [PROGRAM, "serve", "--load", f"orders={file.name}", "--", "true"],
            cwd=self.folder,
            text=True,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (100 << 20, 100 << 20)),
            capture_output=True,
            timeout=PATIENCE_S,
            check=False,
        )
        self.assertGreater(done.returncode, 0, done.stderr)
        self.assertRegex(done.stderr, "Cannot load .*out of memory")


if __name__ == "__main__":
    unittest.main()
