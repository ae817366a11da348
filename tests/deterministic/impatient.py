"""One suite in each framework. `hasty` gives a response 300 ms, `patient` 700 ms, and `calm` waits for ever."""
import endings
import projects

ASK_IN_PYTHON = endings.ASK_IN_PYTHON + """
def took_ms():
    with socket.create_connection(("127.0.0.1", 9092)) as link:
        began = time.monotonic()
        link.send(bytes([METADATA]))
        link.recv(9999)
        return (time.monotonic() - began) * 1000
""".replace("METADATA", endings.METADATA)

PYTHON = {"test_shop.py": ASK_IN_PYTHON + """
def test_patient(): assert took_ms() < 700, "too late"
def test_hasty(): assert took_ms() < 300, "too late"
def test_calm(): assert took_ms() > 0
"""}

_CPP = endings.ASK_IN_CPP + """
#include <chrono>
static long took_ms() {
  const auto began = std::chrono::steady_clock::now();
  ask();
  return (std::chrono::steady_clock::now() - began).count() / 1000000;
}
CASE(patient) { if (took_ms() >= 700) FAILS("too late"); }
CASE(hasty) { if (took_ms() >= 300) FAILS("too late"); }
CASE(calm) { CHECK(ask()); }
"""
GOOGLE_TEST = {"shop.cc": endings.GOOGLE_TEST_MACROS + _CPP}
CATCH2 = {"shop.cc": endings.CATCH2_MACROS + _CPP}

GO = {"go.mod": "module shop\n", "shop_test.go": endings.ASK_IN_GO + """
func took_ms() int64 { began := time.Now(); ask(); return time.Since(began).Milliseconds() }
func Test_patient(t *testing.T) { if took_ms() >= 700 { t.Error("too late") } }
func Test_hasty(t *testing.T) { if took_ms() >= 300 { t.Error("too late") } }
func Test_calm(t *testing.T) { if !ask() { t.Fail() } }
"""}

NODE = {"shop.test.js": endings.ASK_IN_NODE + """
const tookMs = async () => { const began = Date.now(); await ask(); return Date.now() - began; };
test('patient', async () => assert(await tookMs() < 700, 'too late'));
test('hasty', async () => assert(await tookMs() < 300, 'too late'));
test('calm', async () => assert(await ask()));
"""}

JAVA = {name: text for name, text in projects.JAVA.items() if "/" not in name} | {
    "src/test/java/ShopTest.java": endings.ASK_IN_JAVA + """
  static long tookMs() { long began = System.nanoTime(); ask(); return (System.nanoTime() - began) / 1000000; }
  @Test void patient() { assertTrue(tookMs() < 700, "too late"); }
  @Test void hasty() { assertTrue(tookMs() < 300, "too late"); }
  @Test void calm() { assertTrue(ask()); }
}"""}
