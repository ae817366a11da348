"""One suite in each framework for test_table.py. The variable CELL chooses what the suite does.

`check` asks for metadata. It survives a lost response unless the variable BUG is set, and `sound` always does.
`shared` stands for the code before the first test or after the last. `wobbly` fails until it runs again.
`partial` has a subtest that passes, one that always skips, and one that skips if `check` fails.
`marked` throws after it has read its records, or before it reads them in a `finally` or a teardown.
"""
import endings

PYTHON_SHARED = endings.ASK_IN_PYTHON + """
CELL = os.environ["CELL"]
def sound(): return ask() or ask() or ask() or ask() or ask()
def check(): return ask() if "BUG" in os.environ else sound()
def shared(place):
    if CELL == place: assert check(), "no metadata"
    if CELL == place + " throws" and not check(): raise OSError("no metadata")
def read(): control("read_records", topic="orders")
"""
PYTHON = {"shop.py": PYTHON_SHARED, "empty/pytest.ini": "", "conftest.py": """
import shop
def pytest_collection_modifyitems():
    shop.shared("before")
    if shop.CELL == "warm-up": shop.ask()
def pytest_sessionfinish(session):
    shop.shared("after")
    if shop.CELL == "exit code" and not shop.check(): session.exitstatus = 7
""", "test_shop.py": """
import concurrent.futures, os, sys, unittest, pytest
from shop import *
def test_sound(): assert sound()
def test_check(): assert check()
def test_broken(): assert False
def test_quiet(): pass
def test_exits(): check() or sys.exit(1)
def test_partial(subtests):
    for holds in (True, False, check()):
        with subtests.test(): holds or pytest.skip()
def test_wobbly(): assert os.path.exists("tried") or not open("tried", "w")
@pytest.fixture
def audit():
    yield
    read()
def test_marked(audit):
    control("any_faults")
    try:
        has_metadata = check()
        if CELL == "reads": read()
        if not has_metadata: raise OSError("no metadata")
    finally:
        if CELL != "teardown": read()
def send():
    control("any_faults")
    if not check(): raise OSError("no metadata")
class Old(unittest.TestCase):
    def tearDown(self): read()
    def test_case(self): send()
def test_pooled():
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pool.submit(int).result()
        try: send()
        finally: pool.submit(read).result()
def test_swallows():
    try: return send()
    except OSError as error:
        open(os.devnull).close()
        swallowed = error
    assert not vars(swallowed)
    read()
    raise TimeoutError("no order") from swallowed
""", "one/test_same.py": "from shop import *\ndef test_same(): assert sound()\n",
    "two/test_same.py": "from shop import *\ndef test_same(): assert check()\n"}

_CONTROL = 'POST /v1/commands/%s HTTP/1.1\\r\\nHost: %s\\r\\nContent-Length: %d\\r\\n\\r\\n%s'
_CPP = endings.ASK_IN_CPP + """
#include <fstream>
static const std::string cell = getenv("CELL");
static bool sound() { return ask() || ask() || ask() || ask() || ask(); }
static bool check() { return getenv("BUG") ? ask() : sound(); }
static bool was_tried() { return std::ifstream("tried").good() || !std::ofstream("tried").good(); }
static void throw_in(const std::string& place) {
  if (cell == place + " throws" && !check()) throw std::runtime_error("no metadata");
}
static void control(const char* name, const char* body) {
  const char* host = getenv("WAVETANK_CONTROL") + 7;
  const int link = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address{AF_INET, htons(atoi(strchr(host, ':') + 1)), {htonl(INADDR_LOOPBACK)}};
  char byte;
  if (connect(link, (sockaddr*)&address, sizeof address) ||
      !dprintf(link, "CONTROL_TEXT", name, host, (int)strlen(body), body) || read(link, &byte, 1) != 1) abort();
}
static void read_records() { control("read_records", R"({"topic": "orders"})"); }
static void marked() {
  control("any_faults", "{}");
  const bool has_metadata = check();
  if (cell == "reads") read_records();
  if (!has_metadata) throw std::runtime_error("no metadata");
}
""".replace("CONTROL_TEXT", _CONTROL)
GOOGLE_TEST = {"shop.cc": "#include <gtest/gtest.h>" + _CPP + """
struct Shop : testing::Test {
  static void SetUpTestSuite() { throw_in("before"); ASSERT_TRUE(cell != "before" || check()); }
  static void TearDownTestSuite() { throw_in("after"); ASSERT_TRUE(cell != "after" || check()); }
  void TearDown() override { if (cell == "teardown") read_records(); }
};
TEST_F(Shop, sound) { EXPECT_TRUE(sound()); }
TEST_F(Shop, check) { EXPECT_TRUE(check()); }
TEST_F(Shop, same) { EXPECT_TRUE(program_invocation_short_name == std::string("shop") ? sound() : check()); }
TEST_F(Shop, broken) { FAIL(); }
TEST_F(Shop, quiet) {}
TEST_F(Shop, exits) { if (!check()) exit(0); }
TEST_F(Shop, wobbly) { EXPECT_TRUE(was_tried()); }
TEST_F(Shop, marked) { marked(); }
int main(int count, char** words) {
  testing::InitGoogleTest(&count, words);
  return RUN_ALL_TESTS() || (cell == "exit code" && !GTEST_FLAG_GET(list_tests) && !check());
}
""", "CTestTestfile.cmake": "add_test(wobbly ./shop --gtest_filter=*.wobbly)"}
CATCH2 = {"shop.cc": """#if __has_include(<catch2/catch_all.hpp>)
#include <catch2/catch_all.hpp>
#else
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#endif""" + _CPP + """
TEST_CASE("sound") { CHECK(sound()); }
TEST_CASE("check") { CHECK(check()); }
TEST_CASE("same") { CHECK(sound()); }
TEST_CASE("Same") { CHECK(check()); }
TEST_CASE("send + flush") { CHECK(check()); }
TEST_CASE("broken") { FAIL(); }
TEST_CASE("quiet") {}
TEST_CASE("exits") { if (!check()) exit(0); }
TEST_CASE("wobbly") { CHECK(was_tried()); }
TEST_CASE("marked") { marked(); }
int main(int count, char** words) {
  const bool lists = std::any_of(words, words + count, [](char* word) { return strstr(word, "--list"); });
  if (!lists && cell == "before" && !check()) return 1;
  const int code = Catch::Session().run(count, words);
  return code ? code : !lists && (cell == "after" || cell == "exit code") && !check();
}
"""}

_GO = endings.ASK_IN_GO.replace('"net";', '"flag"; "net"; "os";') + """
func sound() bool { return ask() || ask() || ask() || ask() || ask() }
// A test that fails at once is taken to have been told of the error.
func check() bool {
  if os.Getenv("BUG") == "" { return sound() }
  if ask() { return true }
  time.Sleep(5 * time.Second)
  return false
}
func fails(cell string) bool {
  return os.Getenv("CELL") == cell && flag.Lookup("test.list").Value.String() == "" && !check()
}
func require(t *testing.T, holds bool) { if !holds { t.Error("no metadata") } }
func TestMain(m *testing.M) {
  flag.Parse()
  if fails("before") { os.Exit(1) }
  if m.Run() != 0 || fails("after") || fails("exit code") { os.Exit(1) }
}
"""
GO = {"go.mod": "module shop\n", "shop_test.go": _GO + """
func Test_sound(t *testing.T) {
  t.Run("kafka", func(t *testing.T) { require(t, sound()) })
  t.Run("broken", func(t *testing.T) { t.Fail() })
}
func Test_check(t *testing.T) { require(t, check()) }
func Test_same(t *testing.T) { require(t, sound()) }
func Test_broken(t *testing.T) { t.Fail() }
func Test_fragile(t *testing.T) { require(t, ask()) }
func Test_quiet(t *testing.T) {}
func Test_partial(t *testing.T) {
  t.Run("passes", func(*testing.T) {})
  t.Run("skips", (*testing.T).SkipNow)
  t.Run("asks", func(t *testing.T) {
    t.Run("first", func(*testing.T) {})
    if !check() { t.SkipNow() }
  })
}
func Test_exits(t *testing.T) {
  if !check() { t.Error("no metadata")
    var missing *int
    *missing = 1 }
}
func Test_wobbly(t *testing.T) { if os.Mkdir("tried", 0o700) == nil { t.Fail() } }
""", "till/till_test.go": _GO + "func Test_same(t *testing.T) { require(t, check()) }\n"}

NODE = {"shop.js": endings.ASK_IN_NODE + """
const sound = async () => await ask() || await ask() || await ask() || await ask() || await ask();
const control = (name, body) => new Promise(done => require('node:http').request(
    `${process.env.WAVETANK_CONTROL}/v1/commands/${name}`, {method: 'POST', agent: false},
    reply => reply.resume().on('end', done)).end(body));
module.exports = {sound, control, check: process.env.BUG ? ask : sound, declare: (...parts) => test(...parts)};
""", "shop.test.js": """
const assert = require('node:assert'), fs = require('node:fs'), {after, before, describe, test} = require('node:test');
const {check, control, declare, sound} = require('./shop.js'), cell = process.env.CELL;
const read = () => control('read_records', '{"topic": "orders"}');
async function shared(place) {
  if (cell === place) assert(await check(), 'no metadata');
  if (cell === `${place} throws` && !await check()) throw Error('no metadata');
}
before(() => shared('before'));
after(async () => {
  await shared('after');
  if (cell === 'exit code' && !await check()) process.exitCode = 7;
});
test('sound', async () => assert(await sound()));
declare('check', async () => assert(await check()));
describe('one', () => { test('same', async () => assert(await sound())); });
describe('two', () => { test('same', async () => assert(await check())); });
test('broken', () => assert(false));
test('quiet', () => {});
test('partial', async t => {
  for (const holds of [true, false, await check()]) await t.test('partial', t => holds || t.skip());
});
test('primitive', async () => {
  await control('any_faults', '{}');
  const thrown = cell === 'undefined' ? undefined : 'no metadata';
  try {
    if (!await check()) throw thrown;
  } catch (error) {
    if (cell !== 'again') throw error;
    await read();
    throw 'no metadata';
  } finally {
    await read();
  }
});
test('exits', () => { check().then(holds => holds || Promise.reject(Error('no metadata'))); });
test('wobbly', () => assert(fs.existsSync('tried') || fs.writeFileSync('tried', '')));
test('swallows', async () => {
  await control('any_faults', '{}');
  const cause = await check().then(holds => { if (!holds) throw Error('no metadata'); }).catch(error => error);
  await read();
  if (cause) throw Error('no order', {cause});
});
test('marked', async t => {
  t.after(read);
  await control('any_faults', '{}');
  try {
    const hasMetadata = await check();
    if (cell === 'reads') await read();
    if (!hasMetadata) throw Error('no metadata');
  } finally {
    if (cell !== 'teardown') await read();
  }
});
"""}

JAVA = {name: text for name, text in endings.JAVA.items() if "/" not in name} | {
    "src/test/java/ShopTest.java": endings.ASK_IN_JAVA.replace("api.Test;", "api.*;") + """
  static final String CELL = System.getenv("CELL");
  static int tries;
  static boolean retry() { return ask() || ask() || ask() || ask() || ask(); }
  static boolean holds() { return System.getenv("BUG") != null ? ask() : retry(); }
  static void shared(String place) {
    if (CELL.equals(place)) assertTrue(holds(), "no metadata");
    if (CELL.equals(place + " throws") && !holds()) throw new IllegalStateException("no metadata");
  }
  static void control(String name, String body) throws Exception {
    var url = new java.net.URL(System.getenv("WAVETANK_CONTROL") + "/v1/commands/" + name);
    try (var link = new java.net.Socket(url.getHost(), url.getPort())) {
      link.getOutputStream().write("CONTROL_TEXT".formatted(name, url.getAuthority(), body.length(), body).getBytes());
      link.getInputStream().read();
    }
  }
  static void read() throws Exception { control("read_records", "{\\"topic\\": \\"orders\\"}"); }
  @BeforeAll static void before() { shared("before"); }
  @AfterAll static void after() {
    shared("after");
    if (CELL.equals("exit code") && !holds())
      Runtime.getRuntime().addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(7)));
  }
  @AfterEach void audit() throws Exception { if (CELL.equals("teardown")) read(); }
  @Test void sound() { assertTrue(retry()); }
  @Test void check() { assertTrue(holds()); }
  @Test void broken() { fail(); }
  @Test void quiet() {}
  @Test void exits() { if (!holds()) System.exit(0); }
  @Test void wobbly() { assertTrue(++tries > 1); }
  @Test void marked() throws Exception {
    control("any_faults", "{}");
    try {
      boolean hasMetadata = holds();
      if (CELL.equals("reads")) read();
      if (!hasMetadata) throw new IllegalStateException("no metadata");
    } finally {
      if (!CELL.equals("teardown")) read();
    }
  }
}""".replace("CONTROL_TEXT", _CONTROL), "src/test/java/Contract.java": """
import org.junit.jupiter.api.*;
abstract class Contract {
  abstract boolean holds();
  @Nested class Inner { @Test void same() { Assertions.assertTrue(holds()); } }
}
class OneTest extends Contract { boolean holds() { return ShopTest.retry(); } }
class TwoTest extends Contract { boolean holds() { return ShopTest.holds(); } }
"""}
