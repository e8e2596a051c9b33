"""Shows warnings through the test framework."""

import warnings


class CompatWarning(UserWarning):
    """A test may prove less than it seems to, for example because a fault never hit."""


def warn(text: str) -> None:
    """A general filter such as `-W error` must not act like `warnings_as_errors`. One that names the class does."""
    try:
        warnings.warn(text, CompatWarning, stacklevel=4)
    except CompatWarning as warning:
        if any(action == "error" and category is CompatWarning for action, _, category, _, _ in warnings.filters):
            raise
        warnings.showwarning(warning, CompatWarning, "compat_kafka", 0)
