"""The npm package: module, types and program."""
import json
import os
import shutil

from . import wasm
from .place import copy_files, examples, fetch, missing, run


def missing_to_make():
    return missing("npm")


def missing_to_check():
    return missing("node", "npm")


def make(place):
    folder = place.empty("node-package")
    source = place.sources / "node"
    copy_files(source, folder, "index.js", "index.d.ts", "api.js", "api.d.ts", "data.js", "program.js", "runners.js",
               "cli.js", "README.md")
    if wasm.folder_of(place):
        shutil.copytree(wasm.folder_of(place), folder / "wasm")
    copy_files(place.unpacked, folder, "LICENSE", "THIRD-PARTY-NOTICES.txt")
    (folder / "bin").mkdir()
    copy_files(place.unpacked, folder / "bin", "wavetank")
    manifest = {**json.loads((source / "package.json").read_text()), "version": place.version}
    (folder / "package.json").write_text(json.dumps(manifest, indent=2) + "\n")
    run("npm", "pack", "--pack-destination", place.dist, folder=folder)
    return [place.dist / f"wavetank-{place.version}.tgz"]


def check(place):
    folder = place.empty("node")
    place.follow("docs/start/node.md", folder, npm_config_audit="false", npm_config_fund="false")
    run("npm", "pkg", "set", "type=module", folder=folder)
    fetch("npm", "install", "--no-audit", "--no-fund", "typescript@5", "@types/node@20", folder=folder)
    shutil.copytree(place.sources / "node/test", folder / "test")
    if not place.module:
        (folder / "test/wasm.test.js").unlink()
    (folder / "test/readme.test.js").write_text(examples(place.sources / "node/README.md", "js")[0])
    run("node_modules/.bin/tsc", "--noEmit", "--strict", "--target", "es2022", "--module", "nodenext", "--lib",
        "es2022,esnext.disposable", "test/types.ts", folder=folder)
    run("node", "--test", "test/", folder=folder, PATH=f"{folder / 'node_modules/.bin'}:{os.environ['PATH']}")
    if place.module:
        tests = sorted((folder / "test").glob("*.test.js"))
        run("node", "--test", *tests, folder=folder, WAVETANK_ENGINE="wasm",
            PATH=f"{folder / 'node_modules/.bin'}:{os.environ['PATH']}")
        (folder / "node_modules/wavetank/bin/wavetank").write_bytes(wasm.unstartable_program(place))
        run("node", "--test", "test/data.test.js", folder=folder)
