"""The commands `compat` and `compat-kafka`."""

import os
import sys

from ._binary import cannot_run, find_binary


def main() -> None:
    binary = find_binary()
    command = [binary, *sys.argv[1:]]
    try:
        if sys.platform == "win32":
            import signal
            import subprocess

            # Windows has no exec. Its console sends Ctrl+C to the child too.
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            # The binary ends when this process does, also if it is killed.
            os.environ["COMPAT_LAUNCHER_PID"] = str(os.getpid())
            sys.exit(subprocess.call(command))
        os.execvp(binary, command)
    except OSError as error:
        sys.exit(cannot_run(binary, error))


if __name__ == "__main__":
    main()
