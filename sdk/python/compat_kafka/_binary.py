"""The program `compat`. Every command imports this module, so it imports little."""

import os
import sys

REMEDY = "Install the compat-kafka wheel for this platform, or set COMPAT_BINARY to a compat of the same version."


def find_binary() -> str:
    name = "compat.exe" if sys.platform == "win32" else "compat"
    return os.environ.get("COMPAT_BINARY") or os.path.join(os.path.dirname(__file__), name)


def cannot_run(binary: str, error: OSError) -> str:
    return f"Cannot run {binary}: {error.strerror}. {REMEDY}"
