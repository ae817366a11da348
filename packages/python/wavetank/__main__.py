"""The program itself: `wavetank serve`, or `python -m wavetank serve`."""
import os
import signal
import subprocess
import sys

from .tank import WavetankError, program_command


def main():
    try:
        command = [*program_command(), *sys.argv[1:]]
    except WavetankError as error:
        sys.exit(f"wavetank: {error}")
    if os.name != "nt":
        os.execv(command[0], ["wavetank", *command[1:]])
    # Windows cannot replace a process. Ctrl-C reaches the child too, which completes its recording.
    signal.signal(signal.SIGINT, lambda *_: None)
    sys.exit(subprocess.call(command))


if __name__ == "__main__":
    main()
