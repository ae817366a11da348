"""One suite in each framework. Its tests ask for metadata, and each ends in another way if the response is lost.

`retries` survives that, `quiet` sends nothing, and `broken` fails without faults.
"""
import projects

METADATA = "0,0,0,14, 0,3, 0,0, 0,0,0,1, 0,0, 0,0,0,0"

ASK_IN_PYTHON = """
import json, os, socket, time
def ask():
    with socket.create_connection(("127.0.0.1", 9092)) as link:
        link.send(bytes([METADATA]))
        try: return link.recv(9999) != b""
        except OSError: return False
def control(name, /, **fields):
    address, body = os.environ["WAVETANK_CONTROL"][7:], json.dumps(fields)
    with socket.create_connection(address.split(":")) as link:
        link.send(f"POST /v1/commands/{name} HTTP/1.1\\r\\nHost: {address}\\r\\n"
                  f"Content-Length: {len(body)}\\r\\n\\r\\n{body}".encode())
        assert link.recv(9999).startswith(b"HTTP/1.1 20")
""".replace("METADATA", METADATA)

PYTHON = {"test_shop.py": ASK_IN_PYTHON + """
def test_asserts(): assert ask(), "no metadata"
def test_throws():
    if not ask(): raise OSError("AssertionError")
def test_crashes(): ask() or os.abort()
def test_hangs():
    if not ask():
        while True: time.sleep(1)
def test_retries(): assert ask() or ask() or ask()
def test_quiet(): pass
def test_broken(): assert not ask()
"""}

ASK_IN_CPP = """
#include <arpa/inet.h>
#include <unistd.h>
static bool ask() {
  const int link = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address{AF_INET, htons(9092), {htonl(INADDR_LOOPBACK)}};
  char bytes[] = {METADATA};
  return connect(link, (sockaddr*)&address, sizeof address) == 0 && write(link, bytes, 18) && read(link, bytes, 1) == 1;
}""".replace("METADATA", METADATA)
_CPP = ASK_IN_CPP + """
CASE(asserts) { if (!ask()) FAILS("no metadata"); }
CASE(throws) { if (!ask()) throw std::runtime_error("FAILED"); }
CASE(crashes) { if (!ask()) abort(); }
CASE(hangs) { if (!ask()) for (;;) sleep(1); }
CASE(retries) { CHECK((ask() || ask() || ask())); }
CASE(quiet) {}
CASE(broken) { CHECK(!ask()); }
"""
GOOGLE_TEST_MACROS = """#include <gtest/gtest.h>
#define CASE(name) TEST(Shop, name)
#define CHECK EXPECT_TRUE
#define FAILS(text) FAIL() << text"""
GOOGLE_TEST = {"shop.cc": GOOGLE_TEST_MACROS + _CPP, "CTestTestfile.cmake": """add_test(one ./shop --gtest_filter=*s)
add_test(other ./shop --gtest_filter=-*s)"""}
CATCH2_MACROS = """#if __has_include(<catch2/catch_test_macros.hpp>)
#include <catch2/catch_test_macros.hpp>
#include <stdexcept>
#else
#include <catch2/catch.hpp>
#endif
#define CASE(name) TEST_CASE("A <shop>, [or \\"till\\"] + " #name, "[shop]")
static const int greeting = puts("The shop opens.");
#define FAILS FAIL"""
CATCH2 = {"shop.cc": CATCH2_MACROS + _CPP}

ASK_IN_GO = """package shop
import ("net"; "testing"; "time")
func ask() bool {
  link, _ := net.Dial("tcp", "127.0.0.1:9092")
  link.Write([]byte{METADATA})
  _, err := link.Read(make([]byte, 1))
  return err == nil
}""".replace("METADATA", METADATA)
GO = {"go.mod": "module shop\n", "Makefile": "check:\n\tgo test -vet=off ./...\n", "shop_test.go": ASK_IN_GO + """
func Test_asserts(t *testing.T) { t.Run("inner", func(t *testing.T) {
  t.Log("asking")
  if !ask() { time.Sleep(5 * time.Second); t.Error("no metadata") }
  t.Log("asked")
}) }
func Test_throws(t *testing.T) { if !ask() { t.Skip("--- FAIL: Test_throws") } }
func Test_crashes(t *testing.T) { if !ask() { panic("oh") } }
func Test_hangs(t *testing.T) { if !ask() { for { time.Sleep(time.Second) } } }
func Test_retries(t *testing.T) { if !ask() && !ask() && !ask() { t.Fail() } }
func Test_quiet(t *testing.T) {}
func Test_broken(t *testing.T) { if ask() { t.Fail() } }
"""}

ASK_IN_NODE = """
const assert = require('node:assert'), {describe, test} = require('node:test');
const ask = () => new Promise(done => {
  const link = require('node:net').connect(9092, '127.0.0.1');
  link.on('data', () => { done(true); link.destroy(); }).on('close', () => done(false)).on('error', () => {});
  link.write(Buffer.from([METADATA]));
});""".replace("METADATA", METADATA)
NODE = {"shop.test.js": ASK_IN_NODE + """
describe('a shop', () => {
  test('asserts', t => t.test('inner', async () => assert(await ask(), 'no metadata')));
  test('(really) throws', async () => { if (!await ask()) throw Error('AssertionError'); });
});
test('crashes', async () => await ask() || process.kill(process.pid, 'SIGKILL'));
test('hangs', async () => await ask() || new Promise(() => setInterval(() => {}, 1000)));
test('retries', async () => assert(await ask() || await ask() || await ask()));
test('quiet', () => {});
test('broken', async () => assert(!await ask()));
"""}

ASK_IN_JAVA = """
import static org.junit.jupiter.api.Assertions.*;
import org.junit.jupiter.api.Test;
class ShopTest {
  static boolean ask() {
    try (var link = new java.net.Socket("127.0.0.1", 9092)) {
      link.getOutputStream().write(new byte[] {METADATA});
      return link.getInputStream().read() >= 0;
    } catch (java.io.IOException error) { return false; }
  }""".replace("METADATA", METADATA)
JAVA = {name: text for name, text in projects.JAVA.items() if "/" not in name} | {
    "src/test/java/ShopTest.java": ASK_IN_JAVA + """
  @Test void asserts() { assertTrue(ask(), "no metadata"); }
  @Test void it_throws() { if (!ask()) throw new IllegalStateException("AssertionError"); }
  @Test void crashes() { if (!ask()) System.exit(0); }
  @Test void hangs() throws Exception { if (!ask()) for (;;) Thread.sleep(1000); }
  @Test void retries() { assertTrue(ask() || ask() || ask()); }
  @Test void quiet() throws Exception {
    assertEquals(0, new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-version").start().waitFor());
  }
  @Test void broken() { assertFalse(ask()); }
}"""}

SUBTESTS = {"go.mod": "module shop\n", "shop_test.go": ASK_IN_GO + """
func TestShop(t *testing.T) {
  ask()
  t.Run("tea", func(*testing.T) { time.Sleep(time.Second) })
  t.Run("stored", func(t *testing.T) {
    for _, name := range []string{"jam", "milk"} { t.Run(name, (*testing.T).SkipNow) }
  })
}
""", "shop.test.js": ASK_IN_NODE + """
test('shop', async t => {
  await ask();
  await t.test('tea', () => {});
  await t.test('stored', async t => { for (const name of ['jam', 'milk']) await t.test(name, t => t.skip()); });
});
"""}
