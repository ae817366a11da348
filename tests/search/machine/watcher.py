"""Runs the shell text of its argument, and prints the events of the working folder until `end` is created."""
import ctypes
import os
import struct
import sys

CHANGES = 0x3ce
libc = ctypes.CDLL(None)
events = os.fdopen(libc.inotify_init1(0), "rb")
print(libc.inotify_add_watch(events.fileno(), b"absent", CHANGES),
      libc.inotify_add_watch(events.fileno(), b".", CHANGES))
os.system(sys.argv[1])
name = b""
while name != b"end":
    watch, mask, cookie, size = struct.unpack("iIII", events.read(16))
    name = events.read(size).rstrip(b"\0")
    print(watch, hex(mask), cookie != 0, name)
