"""What builds for macOS and Windows includes nothing that needs Linux, and leaves the system to harness/host/system."""
import re
from collections.abc import Iterator

from rules.cpp_text import Source

# harness/CMakeLists.txt builds these only for Linux.
LINUX_ONLY = re.compile(r"harness/((process/(supervisor|shim)|campaign/process_api|embed/agent|test_command|"
                        r"cli/(launch|linux)|host/system/linux)/|"
                        r"cli/program/(portable/|small_objects\.cc))")
ONE_SYSTEM = re.compile(r"harness/host/system/\w+/")
# Any other header in angle brackets that ends in .h is one of the system.
LIBRARY_HEADER = re.compile(r"(absl|google|openssl|re2|wavetank)/.*|(lz4\w*|snappy|xxhash|zlib|zstd)\.h")
CONDITION = re.compile(r"\s*#\s*(el)?if")
# These tell compilers, processors and versions of libraries apart, and not systems.
OTHER_CONDITION = re.compile(r"\s*#\s*if(n?def)?(\W|\d|defined|__clang__|__x86_64__|__ARM_FEATURE_CRC32|"
                             r"GOOGLE_PROTOBUF_VERSION|WT_SANITIZED|WT_API_WITHOUT_HANDLER)+")


def check(source: Source) -> Iterator[tuple[int, str, str]]:
    path = source.path
    if not path.startswith(("harness/", "sim/")) or path.startswith("harness/wasm/") or LINUX_ONLY.match(path):
        return
    knows_system = path.startswith("harness/host/system/")
    for line, quote, name in source.includes:
        is_of_system = quote == "<" and name.endswith(".h") and not LIBRARY_HEADER.fullmatch(name)
        if LINUX_ONLY.match(name):
            yield line, "systems", (f"includes {name}, which needs Linux: go through harness/campaign/run_processes.h "
                                    "or harness/host/session/agent.h")
        elif not knows_system and (is_of_system or ONE_SYSTEM.match(name)):
            yield line, "systems", f"includes {name}: call the system through a header of harness/host/system"
    for line, text in enumerate([] if knows_system else source.code.split("\n"), 1):
        if CONDITION.match(text) and not OTHER_CONDITION.fullmatch(text):
            yield line, "systems", "only harness/host/system tells systems apart with the preprocessor"
