"""The program itself: `wavetank serve`, or `python -m wavetank serve`."""
import os
import signal
import subprocess
import sys

from .tank import WavetankError, program_command


def main():
    try:
        launch = program_command()
    except WavetankError as error:
        sys.exit(f"wavetank: {error}")
    command = [*launch, *sys.argv[1:]]
    is_wasm = len(launch) > 1
    if os.name != "nt":
        # A version manager's `node` finds out by its own name what it is to run.
        os.execv(command[0], command if is_wasm else ["wavetank", *command[1:]])
    # Windows cannot replace a process. Ctrl-C reaches the child too, which completes its recording.
    signal.signal(signal.SIGINT, lambda *_: None)
    sys.exit(subprocess.call(command))


if __name__ == "__main__":
    main()
