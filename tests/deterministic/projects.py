"""A project for each runner. Its one test passes in real time and under seed 1, and fails under seed 2.

Seed 2 is the first that makes a thread wake up late. A real machine may do that too, so it counts only inside.
"""
from pathlib import Path

FAILURE = "woke up late"

PYTHON = {"test_nap.py": """
import os, time
def test_nap():
    for _ in range(600):
        began = time.monotonic()
        time.sleep(0.002)
        assert time.monotonic() - began < 0.0035 or not os.access("/proc/wavetank", 0), "woke up late"
"""}

NODE = {"nap.test.js": """
require('node:test')('nap', () => {
  for (let i = 0; i < 600; ++i) {
    const began = performance.now();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    if (performance.now() - began > 3.5 && require('node:fs').existsSync('/proc/wavetank')) throw Error('woke up late');
  }
});"""}

GO = {"go.mod": "module nap\n", "nap_test.go": """package nap
import ("syscall"; "testing"; "time")
func TestNap(t *testing.T) {
  for i := 0; i < 600; i++ {
    began := time.Now()
    time.Sleep(2 * time.Millisecond)
    if time.Since(began) > 3700*time.Microsecond && syscall.Access("/proc/wavetank", 0) == nil {
      t.Fatal("woke up late")
    }
  }
}"""}

CARGO = {"Cargo.toml": '[package]\nname = "nap"\nversion = "0.1.0"\nedition = "2021"\n', "src/lib.rs": """
#[test] fn nap() {
  for _ in 0..600 {
    let began = std::time::Instant::now();
    std::thread::sleep(std::time::Duration::from_millis(2));
    assert!(began.elapsed().as_micros() < 3500 || !std::path::Path::new("/proc/wavetank").exists(), "woke up late");
  }
}"""}

_NAP_IN_CPP = """{
  for (int i = 0; i < 600; ++i) {
    const auto began = std::chrono::steady_clock::now();
    usleep(2000);
    if ((std::chrono::steady_clock::now() - began).count() > 3500000 && access("/proc/wavetank", 0) == 0)
      throw std::runtime_error("woke up late");
  }
}"""
_HEADERS = "#include <unistd.h>\n#include <chrono>\n"
GOOGLE_TEST = {"nap.cc": _HEADERS + "#include <gtest/gtest.h>\nTEST(Nap, IsShort)" + _NAP_IN_CPP,
               "CTestTestfile.cmake": "add_test(nap ./nap)\n"}
CATCH2 = {"nap.cc": _HEADERS + '#define CATCH_CONFIG_MAIN\n#include <catch2/catch.hpp>\nTEST_CASE("nap")' + _NAP_IN_CPP}

JAVA = {"src/test/java/NapTest.java": """
public class NapTest {
  @org.junit.jupiter.api.Test public void nap() throws Exception {
    for (int i = 0; i < 600; ++i) {
      long began = System.nanoTime();
      Thread.sleep(2);
      if (System.nanoTime() - began > 3500000 && new java.io.File("/proc/wavetank").exists())
        throw new AssertionError("woke up late");
    }
  }
}""", "pom.xml": """
<project>
  <modelVersion>4.0.0</modelVersion><groupId>nap</groupId><artifactId>nap</artifactId><version>1</version>
  <properties><maven.compiler.release>25</maven.compiler.release><surefire>3.2.5</surefire></properties>
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>5.10.2</version>
    </dependency>
    <dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency>
  </dependencies>
  <build><plugins>
    <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
    <plugin><artifactId>maven-surefire-plugin</artifactId><version>${surefire}</version></plugin>
  </plugins></build>
</project>""", "settings.gradle": "rootProject.name = 'nap'", "gradle.properties": """
org.gradle.caching=true
org.gradle.jvmargs=-XX:TieredStopAtLevel=1
""", "build.gradle": f"""
plugins {{ id 'java' }}
repositories {{ maven {{ url = uri('{Path.home()}/.m2/repository') }} }}
dependencies {{
  testImplementation 'org.junit.jupiter:junit-jupiter:5.10.2', 'junit:junit:4.13.2'
  testRuntimeOnly 'org.junit.platform:junit-platform-launcher:1.10.2'
}}
test {{
  if (!project.hasProperty('junit4')) useJUnitPlatform()
  testLogging {{ exceptionFormat = 'full'; showStandardStreams = true }}
  environment 'shop.name', 'corner'
}}"""}
