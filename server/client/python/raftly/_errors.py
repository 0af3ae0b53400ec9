"""The exceptions of the client."""


class Error(Exception):
    """A request failed. `status` is the HTTP status, or 0 if there was no response."""

    def __init__(self, message: str, status: int = 0):
        super().__init__(message)
        self.status = status


class Unavailable(Error):
    """No node executed the request before the deadline; it certainly had no effect."""


class OutcomeUnknown(Error):
    """The write may or may not have been executed. Retrying with this error's `idempotency_key` is safe. If `status` is
    410, the cluster can no longer tell the outcome and refuses all retries, so read the data to find out."""

    idempotency_key = ""


class Conflict(Error):
    """if_version or if_absent did not match. `version` is the key's actual version; 0: the key does not exist."""

    version = 0


class NotAllowed(Error):
    """The token is missing or unknown, or its role does not permit the request."""


class Gone(Error):
    """The changes that a watch requested are no longer stored. The message names the oldest available index."""


class Busy(Error):
    """Another client still held the lock after the time `wait`."""


class Stopped(Error):
    """The event `stop` was set before the client got the lock."""
