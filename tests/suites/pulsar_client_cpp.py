"""pulsar-client-cpp's own tests against doubles, a process for each test, two at a time.

Their addresses are fixed: a broker at 6650 and 8080, with TLS at 6651 and 8443, and at 6653 and 8444 one whose certificate
is another host's. Only tests that a real broker passes are run, and none that need no broker."""
import base64
import concurrent.futures
import itertools
import os
import re
import ssl
import subprocess
import time
import urllib.request

import results

SUITE = "pulsar-client-cpp"
# Some tests count on a reader that takes a millisecond to come, as those of a real broker do.
COMMON = ["--brokers", "1", "--advertise", "localhost", "--real-delays"]
# Who does not log in may use all namespaces but private/auth, as on the broker that the suite brings along.
SECRET, ADMINISTRATOR, STRANGER = "secret", "admin:123456", "anonymous"
FLAGS = [*COMMON, "--pulsar-port", "6650", "--admin-port", "8080", "--security-protocol", "SASL_PLAINTEXT",
         "--sasl-user", ADMINISTRATOR, "--token-key", SECRET, "--anonymous-role", STRANGER]
# Of the role token-principal, signed with the secret: what the tests log in with.
TOKEN = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJ0b2tlbi1wcmluY2lwYWwifQ.LMgp101A83Kkg9KjDNr74aI4o8iCsRRqXDHcTi3g8v8"
# The suite's own broker has these, and so had the real one.
SETTINGS = ["maxMessageSize=1024000", "isSchemaValidationEnforced=true", "subscriptionKeySharedUseConsistentHashing=false"]
REAL = "real-pulsar-4.2"
AT_ONCE = 2
ADMINS = ["http://localhost:8080", "https://localhost:8443", "https://localhost:8444"]
# What the suite's own scripts make before they start.
NAMESPACES = ["public/default-2", "public/default-3", "public/default-4", "public/test-backlog-quotas", "private/auth"]


def beside(checkout):
    """Flags of the doubles that speak TLS."""
    own = os.path.join(checkout, "test-conf")
    strange = os.path.join(own, "hn-verification")
    with_tls = [*COMMON, "--security-protocol", "SSL"]
    return [[*with_tls, "--pulsar-port", str(pulsar), "--admin-port", str(admin),
             "--tls-cert", os.path.join(folder, "broker-cert.pem"), "--tls-key", os.path.join(folder, "broker-key.pem"),
             "--tls-ca", os.path.join(own, "cacert.pem"), "--tls-client-auth", "requested"]
            for pulsar, admin, folder in ((6651, 8443, own), (6653, 8444, strange))]


def ask(method, url, body):
    login = "Basic " + base64.b64encode(ADMINISTRATOR.encode()).decode()
    request = urllib.request.Request(url, data=body, method=method,
                                     headers={"Content-Type": "application/json", "Authorization": login})
    with urllib.request.urlopen(request, timeout=30, context=ssl._create_unverified_context()):
        pass


def run_one(program, name, timeout_s, log):
    """(state, seconds)"""
    begin = time.monotonic()
    try:
        ran = subprocess.run([program, f"--gtest_filter={name}"], cwd=os.path.dirname(program), stdout=subprocess.PIPE,
                             stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, timeout=timeout_s, check=False)
        output, passed = ran.stdout, ran.returncode == 0 and b"[  PASSED  ] 1 test." in ran.stdout
    except subprocess.TimeoutExpired as late:
        output, passed = late.stdout or b"", False
    with open(log, "ab") as out:
        out.write(output)
    return "ok" if passed else "failed", time.monotonic() - begin


def run_variant(program, name, timeout_s, log):
    if re.search(r"/[1-9]\d*$", name):
        time.sleep(1)
    return run_one(program, name, timeout_s, log)


def run(checkout, pattern, timeout_s, log):
    program = os.path.join(os.path.abspath(checkout), "build", "tests", "pulsar-tests")
    with open(os.path.join(checkout, ".test-token.txt"), "w", encoding="ascii") as out:
        out.write(TOKEN)
    for admin in ADMINS:
        ask("POST", f"{admin}/admin/v2/tenants/public", b'{"allowedClusters":["standalone"],"adminRoles":["anonymous"]}')
        ask("PUT", f"{admin}/admin/v2/tenants/private", b'{"allowedClusters":["standalone"]}')
        for namespace in NAMESPACES:
            ask("PUT", f"{admin}/admin/v2/namespaces/{namespace}", b"{}")
        ask("POST", f"{admin}/admin/v2/namespaces/private/auth/permissions/token-principal", b'["produce","consume"]')
    names = [name for name, (state, _) in results.load(SUITE, REAL).items()
             if state == "ok" and re.search(pattern, name)]
    # The variants of a test name their topic after the second in which they start, so they run a second apart.
    groups = [list(group) for _, group in itertools.groupby(names, lambda name: re.sub(r"/\d+$", "", name))]
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        found = pool.map(lambda group: [(name, run_variant(program, name, timeout_s, log)) for name in group], groups)
        return dict(itertools.chain.from_iterable(found))
