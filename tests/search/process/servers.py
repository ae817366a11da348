"""Runs well-known programs inside the simulation, each under two seeds.

With a server, `explore` must find the bug of a service that uses it, and pass the corrected twin.
"""
import argparse
import datetime
import glob
import os
import shutil
import subprocess
import sys
import tempfile

from runtimes import HERE, clients

PACKAGES = ["confluent-kafka==2.16.2", "gunicorn==27.0.1", "psutil==7.2.2", "pymysql==1.2.4", "redis==8.2.1"]
BIN = os.path.join(clients.BUILD, "bin")
SEEDS = ("1", "2")


def run_inside(*command):
    return subprocess.check_output([f"{BIN}/run_inside", SEEDS[0], str(len(SEEDS)), *command], text=True)


def explore(*words):
    done = subprocess.run([f"{BIN}/wavetank", "explore", "--repeats", "1", *words], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    print(done.stdout, flush=True)
    return done.stdout


def check_twins(faults, verdict, words):
    """In the words, {design} stands for `faulty` or `correct`. Only the first fault shows the bug."""
    def search(design, seed, names):
        return explore("--seed", seed, *(f"--only={name}" for name in names),
                       *(word.replace("{design}", design) for word in words))

    for seed in SEEDS:
        assert f"\n{verdict} " in search("faulty", seed, faults[:1])
        assert " 0 failed, 0 left untried. 0 findings." in search("correct", seed, faults)


def check_store(store, faults, *words):
    with open("orders.txt", "w") as file:
        file.write("1\n2\n")
    check_twins(faults, "CHECK-DIFFERS", ["--load", "orders=orders.txt", "--check", f"python -m tally {store} show",
                                          "--service", f"python -m tally {store} {{design}}", *words])


def check_psutil():
    command = [shutil.which("python"), f"{HERE}/python/machine.py"]
    subprocess.check_call(command, stdout=subprocess.DEVNULL)
    report = run_inside(*command)
    assert report.count("=== exit 0") == 2, report


def check_gunicorn():
    check_twins(["gunicorn: worker killed before Produce #1", "gunicorn: SIGTERM after Produce #1"], "LOST",
                ["--topic", "orders", "--test", "curl -fsS --retry 5 --retry-all-errors 127.0.0.1:8000/1",
                 "--service", "DESIGN={design} gunicorn --workers 2 --bind 127.0.0.1:8000 tally:application"])


def check_certificate():
    subprocess.check_call("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 "
                          "-subj /CN=localhost -keyout key.pem -out certificate.pem".split())
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    words = ["--list", "--topic", "orders", "--test", "curl -fsS --cacert certificate.pem https://localhost:8000/1",
             "--service", "DESIGN=correct gunicorn --certfile certificate.pem --keyfile key.pem --bind 127.0.0.1:8000 "
             "tally:application"]
    assert "certificate is not yet valid" in explore(*words)
    assert "kill before Produce orders" in explore("--date", now, *words)


def check_collectors():
    subprocess.check_call(["javac", "--release", "17", "-d", ".", f"{HERE}/java/Collector.java"])
    for java in set(map(os.path.realpath, [shutil.which("java"), *glob.glob("/usr/lib/jvm/*/bin/java")])):
        if subprocess.call([java, "--dry-run", "Collector"]) != 0:
            continue  # It is older than Java 17.
        report = run_inside(java, "-cp", os.getcwd(), "Collector")
        assert report.count("G1 Young Generation") == report.count("=== exit 0") == 2, report
        print(java, "runs with its default collector")


def check_poller():
    with open("orders.txt", "w") as file:
        file.write("1\n")
    loop = """
import confluent_kafka, tally
consumer = confluent_kafka.Consumer({**tally.BROKERS, 'group.id': 'eager', 'auto.offset.reset': 'earliest'})
consumer.subscribe(['orders'])
while True:
    if consumer.poll(0): tally.producer().produce('invoices', 'paid')"""
    report = explore("--list", "--load", "orders=orders.txt", "--topic", "invoices", "--service", f'python -c "{loop}"')
    assert "polls without waiting, so its computing counts as idle" in report and "still computed" not in report


# Redis forks to save its data.
def check_redis():
    check_store("redis", ["kill before OffsetCommit orders by rdkafka #1",
                          "tally: peer crash before write to port 6379 #1"],
                "--peer", 'redis-server --bind 127.0.0.1 --appendonly yes --save 1 1 --dir "$WAVETANK_RUN_DIR"')


def check_mariadb():
    options = '--no-defaults --datadir="$WAVETANK_RUN_DIR/db"'
    options += f" --basedir={os.path.dirname(os.path.dirname(shutil.which('mariadb-install-db')))}"
    check_store("mariadb", ["tally: lost connection after COMMIT of INSERT orders #1",
                            "tally: crash after COMMIT of INSERT orders #1"],
                "--peer", f'test -d "$WAVETANK_RUN_DIR/db" || mariadb-install-db {options} '
                "--auth-root-authentication-method=normal; "
                f'exec mariadbd {options} --user=root --bind-address=127.0.0.1 --socket="$TMPDIR/socket"',
                "--prepare", "mariadb --no-defaults -h 127.0.0.1 -u root "
                "-e 'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, seen INT)'")


# Each check has the programs that it needs.
CHECKS = {
    "psutil": (check_psutil, []),
    "gunicorn": (check_gunicorn, ["curl"]),
    "certificate": (check_certificate, ["curl", "openssl"]),
    "collectors": (check_collectors, ["javac"]),
    "poller": (check_poller, []),
    "redis": (check_redis, ["redis-server"]),
    "mariadb": (check_mariadb, ["mariadbd", "mariadb", "mariadb-install-db"]),
}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", choices=CHECKS)
    check, programs = CHECKS[parser.parse_args().name]
    try:
        clients.need(*programs)
        python = clients.Python(f"{HERE}/python", *PACKAGES).prepare("process_servers")[0]
    except clients.CannotBeHad as reason:
        print("skipped:", reason)
        return 77
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        # gunicorn keeps a socket in the home folder, and curl would follow a proxy to another host.
        os.environ.update(PATH=f"{os.path.dirname(python)}:{os.environ['PATH']}", PYTHONPATH=f"{HERE}/python",
                          HOME=folder, no_proxy="*")
        check()
    return 0


if __name__ == "__main__":
    sys.exit(main())
