"""Asks psutil about this process, its relatives and the machine. It must pass on Linux as well."""
import os
import socket
import subprocess
import time

import psutil

began = time.time()
server = socket.create_server(("127.0.0.1", 0))
client = socket.create_connection(server.getsockname())
local = socket.socket(socket.AF_UNIX)
local.bind("local")
ledger = open("ledger", "a")
ledger.write("12345")
ledger.flush()
child = subprocess.Popen(["sleep", "40"], pass_fds=[server.fileno()])

own = psutil.Process()
facts = own.as_dict()
assert None not in {**facts, "terminal": ""}.values(), facts
assert facts["cwd"] == os.getcwd() and facts["cmdline"][-1] == __file__ and facts["memory_maps"], facts
assert began - 5 < facts["create_time"] < began + 1 and psutil.boot_time() < began
assert (os.path.abspath("ledger"), 5, "a") in [(file.path, file.position, file.mode) for file in own.open_files()]
assert {(link.fd, link.laddr, link.raddr, link.status) for link in own.net_connections("tcp")} == {
    (server.fileno(), server.getsockname(), (), "LISTEN"),
    (client.fileno(), client.getsockname(), server.getsockname(), "ESTABLISHED")}
assert (local.fileno(), "local") in [(link.fd, link.laddr) for link in own.net_connections("unix")]
own.ionice(psutil.IOPRIO_CLASS_BE, 6)
assert own.ionice() == (psutil.IOPRIO_CLASS_BE, 6)

assert own.parent().pid == os.getppid() and psutil.pid_exists(os.getppid())
assert {os.getppid(), own.pid, child.pid} <= {process.pid for process in psutil.process_iter(["name", "cmdline"])}
[sleeper] = own.children()
assert [link.laddr for link in sleeper.net_connections("tcp")] == [server.getsockname()]
sleeper.terminate()
assert sleeper.wait(5) == -15

for question in ("cpu_times cpu_percent cpu_count cpu_stats cpu_freq getloadavg virtual_memory swap_memory users "
                 "disk_partitions disk_io_counters net_io_counters net_connections net_if_addrs net_if_stats "
                 "sensors_temperatures sensors_fans").split():
    print(question, getattr(psutil, question)())
assert psutil.disk_usage(".").free > 0
