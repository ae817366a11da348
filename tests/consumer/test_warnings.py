"""The public headers and the samples compile without warnings, with g++ and clang. Arguments: include folders."""
import pathlib
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
COMPILERS = [shutil.which("g++"), shutil.which("clang++-22") or shutil.which("clang++")]
PARTIAL_INITIALIZERS = """#include <wavetank/campaign.h>
const wavetank::Options kOptions{.brokers = 1, .tls = {.key_file = "key.pem"}, .topics = {{"orders", {3}}}};
const wavetank::sim::Campaign kCampaign{.cluster = kOptions};
"""


def sources():
    """Yields the standard and the text of each unit. The macros of the two frameworks exclude each other."""
    for other in ("catch2.h", "gtest.h"):
        headers = [path for path in sorted(ROOT.glob("include/wavetank/*.h")) if path.name != other]
        yield "c++17", "".join(f"#include <wavetank/{path.name}>\n" for path in headers)
    yield "c++20", PARTIAL_INITIALIZERS
    samples = [path for path in sorted(ROOT.glob("tests/**/*.cc")) if "// sample: " in path.read_text(encoding="utf-8")]
    assert samples
    for path in samples:
        yield "c++20", f'#include "{path}"\n'


if None in COMPILERS:
    print("skipped: it needs g++ and clang++")
    sys.exit(77)
# Naming /usr/include would move it before the standard library's own folder.
flags = [f"-I{ROOT}", f"-I{ROOT}/include",
         *(f"-isystem{folder}" for folder in sys.argv[1:] if folder not in ("", "/usr/include")),
         "-Wall", "-Wextra", "-Werror", "-fsyntax-only", "-xc++", "-"]
codes = [subprocess.run([compiler, f"-std={standard}", *flags], input=text, text=True, check=False).returncode
         for compiler in COMPILERS for standard, text in sources()]
sys.exit(1 if any(codes) else 0)
