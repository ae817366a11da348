"""The Maven artifacts, in a repository of their own in dist/maven."""
import pathlib
import shutil

from . import wasm
from .place import CannotBeHad, CheckFailed, missing, run


def missing_to_make():
    return missing("mvn", "java")


def missing_to_check():
    return missing("mvn", "java")


def maven(*arguments, **options):
    """Maven fetches and works in one go, so its words must tell what failed."""
    try:
        return run("mvn", "--batch-mode", "--quiet", "-Dstyle.color=never", *arguments, **options)
    except CheckFailed as failure:
        if "Could not transfer" in str(failure):
            raise CannotBeHad(str(failure)) from failure
        raise


def make(place):
    folder = place.empty("java-package")
    shutil.copytree(place.sources / "java/src", folder / "src")
    shutil.copytree(place.sources / "java/adapters", folder / "adapters", ignore=shutil.ignore_patterns("tests", "target"))
    shutil.copy2(place.sources / "java/pom.xml", folder)
    for pom in folder.rglob("pom.xml"):
        pom.write_text(pom.read_text().replace("<version>0</version>", f"<version>{place.version}</version>", 1))
    resources = folder / "src/main/resources"
    (resources / "wavetank/program").mkdir(parents=True)
    shutil.copy2(place.unpacked / "wavetank", resources / f"wavetank/program/linux-{place.architecture.java}")
    wasm.write_archive(place, resources / "wavetank/program/wasm.zip")
    for licence in ("LICENSE", "THIRD-PARTY-NOTICES.txt"):
        shutil.copy2(place.unpacked / licence, resources / "META-INF" / licence)
    repository = place.dist / "maven"
    shutil.rmtree(repository, ignore_errors=True)
    maven(f"-DaltDeploymentRepository=dist::default::file://{repository}", "deploy", folder=folder / "adapters")
    return [repository]


def check_adapters(place, words):
    def run_tests(*more):
        folder = place.empty("java-adapters")
        shutil.copytree(place.sources / "java/adapters/tests", folder, dirs_exist_ok=True)
        maven(*words, *more, folder=folder)

    run_tests()
    run_tests("-Pboot-4")
    run_tests("-Pboot-3.1")
    try:
        run_tests("-Pwrong-order")
    except CheckFailed as failure:
        if "would start a real Kafka" not in str(failure):
            raise
    else:
        raise CheckFailed("the tests pass although spring-kafka-test comes first on the class path")


def check(place):
    folder = place.empty("java")
    shutil.copytree(place.sources / "java/tests", folder, dirs_exist_ok=True)
    # Maven never asks again for a version that it has.
    shutil.rmtree(pathlib.Path.home() / ".m2/repository/wavetank", ignore_errors=True)
    output = place.follow("docs/start/java.md", place.empty("java-page"))
    if "Failures: 0" not in output:
        raise CheckFailed(f"the test of docs/start/java.md did not run:\n{output[-4000:]}")
    words = [f"-Dwavetank.repository={place.dist / 'maven'}", f"-Dwavetank.version={place.version}", "test"]
    maven(*words, folder=folder)
    check_adapters(place, words)
    if place.module:
        maven(*words, folder=folder, WAVETANK_ENGINE="wasm")
        # The tests' resources come before the artifact on the class path.
        program = folder / f"src/test/resources/wavetank/program/linux-{place.architecture.java}"
        program.parent.mkdir(parents=True)
        program.write_bytes(wasm.unstartable_program(place))
        maven(*words, "-Dtest=DataTest", folder=folder)
