"""`operations.py TREE FIRST END` makes random file operations for each seed, and prints their results."""
import errno
import os
import random
import stat
import sys

NAMES = ["a", "b", "c"]


def places_of(tree, seed):
    return [f"{tree}/work/{seed}", f"{tree}/beside/{seed}"]


def plant(tree, seed):
    draw, places, files = random.Random(seed), places_of(tree, seed), []

    def fill(folder, depth):
        os.makedirs(folder)
        for name in NAMES:
            path, kind = f"{folder}/{name}", draw.randrange(3 if depth == 3 else 0, 9 if depth > 1 else 5)
            if kind < 3:
                fill(path, depth + 1)
            elif kind == 4:
                os.symlink(draw.choice([*places, ".", ".."]) + "/" + draw.choice(NAMES), path)
            elif kind == 5 and files:
                os.link(draw.choice(files), path)
            elif kind < 8:
                write(path, os.O_CREAT, path[-5:])
                files.append(path)

    for place in places:
        fill(place, 1)


def opened(path, flags, use):
    descriptor = os.open(path, flags, 0o644)
    try:
        return use(descriptor)
    finally:
        os.close(descriptor)


def write(path, flags, text):
    return opened(path, os.O_WRONLY | flags, lambda file: os.write(file, text.encode()))


def describe(status):
    return oct(status.st_mode), status.st_size if stat.S_ISREG(status.st_mode) else 0


def show(path):
    """Prints the whole tree, and leaves its folders removable."""
    status = os.lstat(path)
    content = opened(path, 0, lambda file: os.read(file, 999)) if stat.S_ISREG(status.st_mode) else ""
    print(os.path.basename(path), describe(status), content)
    if stat.S_ISDIR(status.st_mode):
        os.chmod(path, 0o700)
        for name in sorted(os.listdir(path)):
            show(f"{path}/{name}")


def operations(one, other, text, mode, held):
    folder, name = os.path.split(one)
    return {
        "create": lambda: write(one, os.O_CREAT | os.O_TRUNC, text),
        "create anew": lambda: write(one, os.O_CREAT | os.O_EXCL, text),
        "append": lambda: write(one, os.O_APPEND, text),
        "write no link": lambda: write(one, os.O_NOFOLLOW, text),
        "reopen": lambda: opened(one, 0, lambda file: write(f"/proc/self/fd/{file}", 0, text)),
        "truncate": lambda: os.truncate(one, 2),
        "read": lambda: opened(one, 0, lambda file: os.read(file, 99)),
        "hold": lambda: held.append(os.open(one, 0)),
        "read held": lambda: [os.pread(file, 99, 0) for file in held if stat.S_ISREG(os.fstat(file).st_mode)],
        "list": lambda: sorted(os.listdir(one)),
        "stat": lambda: describe(os.stat(one)),
        "lstat": lambda: describe(os.lstat(one)),
        "access": lambda: os.access(one, os.W_OK),
        "chdir": lambda: os.chdir(one),
        "mkdir": lambda: os.mkdir(one),
        "rmdir": lambda: os.rmdir(one),
        "unlink": lambda: os.unlink(one),
        "unlinkat": lambda: opened(folder, 0, lambda file: os.unlink(name, dir_fd=file)),
        "chmod": lambda: os.chmod(one, mode),
        "fchmod": lambda: opened(one, 0, lambda file: os.fchmod(file, mode)),
        "utime": lambda: (os.utime(one, (mode, mode)), os.stat(one).st_mtime),
        "futimens": lambda: opened(one, 0, lambda file: (os.utime(file, (mode, mode)), os.fstat(file).st_mtime)),
        "symlink": lambda: os.symlink(other, one),
        "rename": lambda: os.rename(one, other),
        "link": lambda: os.link(one, other, follow_symlinks=False),
    }


def play(tree, seed):
    draw, held = random.Random(seed), []
    places = [*places_of(tree, seed), f"{os.environ['TMPDIR']}/{seed}"]
    os.mkdir(places[-1])
    os.symlink(places[1], places[-1] + "/a")
    os.chdir(places[0])

    def is_within(path):
        return (os.path.realpath(path) + "/").startswith(tuple(place + "/" for place in places))

    def draw_path():
        """No step of the path leaves the places, because the operations are also made for real."""
        while True:
            steps = [draw.choice([*places, ".", "/proc/self/cwd"]),
                     *draw.choices([*NAMES * 5, ".", ".."], k=draw.choice([1, 1, 2, 2, 3]))]
            if all(is_within("/".join(steps[:count + 1])) for count in range(len(steps))):
                return "/".join(steps) + draw.choice(["/", *[""] * 15])

    for number in range(80):
        if os.stat(".").st_nlink == 0:
            os.chdir(places[0])
        one, other = draw_path(), draw_path()
        choices = operations(one, other, f"<{number}>", draw.choice([0o755, 0o700, 0o500]), held)
        name = draw.choice([*choices, "rename", "rename", "mkdir"])
        try:
            result = choices[name]()
        except OSError as error:
            # With two faulty paths, or a slash after a file, POSIX allows either error.
            result = "fails" if name in ("rename", "link") or one.endswith("/") else errno.errorcode[error.errno]
        print(f"seed {seed}: {name} {one} {other}: {result}".replace(places[-1], "TMPDIR"))
    for file in held:
        os.close(file)
    for place in places:
        show(place)


if __name__ == "__main__":
    os.umask(0o022)
    for each in range(int(sys.argv[2]), int(sys.argv[3])):
        play(sys.argv[1], each)
