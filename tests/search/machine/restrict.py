"""`restrict.py KIND COMMAND…` runs a command under a seccomp filter that imitates another host."""
import ctypes
import errno
import os
import struct
import sys

LOAD, EQUAL, RETURN, ALLOW, ERROR = 0x20, 0x15, 6, 0x7FFF0000, 0x50000
PWRITE, PERSONALITY = {"x86_64": (18, 135), "aarch64": (68, 92)}[os.uname().machine]
DOCKER = [0, 8, 0x20000, 0x20008, 0xFFFFFFFF]
# Each kind has a call, the offset of a word in seccomp_data, and the values that this may have.
KINDS = {"docker": (PERSONALITY, 16, DOCKER),
         "manual": (PERSONALITY, 16, [*DOCKER, 262144]),
         "proc-mem": (PWRITE, 44, [0])}  # Only /proc/self/mem is written at offsets above 4 GiB.

call, offset, values = KINDS[sys.argv[1]]
rows = [(LOAD, 0, 0, 0), (EQUAL, 0, len(values) + 2, call), (LOAD, 0, 0, offset),
        *((EQUAL, len(values) - index, 0, value) for index, value in enumerate(values)),
        (RETURN, 0, 0, ERROR | errno.EPERM), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *row) for row in rows))
libc = ctypes.CDLL(None)
NO_NEW_PRIVILEGES, SET_SECCOMP, FILTER = 38, 22, 2
assert libc.prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0) == 0
assert libc.prctl(SET_SECCOMP, FILTER, struct.pack("HP", len(rows), ctypes.addressof(code)), 0, 0) == 0
os.execvp(sys.argv[2], sys.argv[2:])
