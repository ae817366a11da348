import os
import subprocess
import sys
import time


def test_a_cluster_that_lives_until_the_exit_leaves_no_file(tmp_path):
    suite = "import wavetank; print(wavetank.Wavetank(arguments=['--security-protocol', 'SSL']).addresses.tls_ca)"
    environment = {**os.environ, "TMPDIR": str(tmp_path)}
    certificate = subprocess.check_output([sys.executable, "-c", suite], env=environment, cwd=tmp_path, text=True)
    assert tmp_path.name in certificate
    deadline = time.monotonic() + 30
    while any(tmp_path.iterdir()) and time.monotonic() < deadline:
        time.sleep(0.02)
    assert list(tmp_path.iterdir()) == []
