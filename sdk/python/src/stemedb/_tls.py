"""TLS handshakes that would fail again, and what to do about them."""

import ssl

from .errors import APIError, UnreachableError

CA_VARIABLE = "STEMECTL_CA"

# OpenSSL's codes for a certificate that is not valid yet, has expired, or is for another host.
_UNFIT_CERTIFICATE = (9, 10, 62, 64)
_NOT_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")


def remedy(error: BaseException | None, ca_problem: str = "") -> str:
    """What to do about a failed connection, or "" if another attempt may succeed."""
    while error is not None and not isinstance(error, ssl.SSLError):
        # The HTTP library hands the original on as the cause, or as the only argument.
        error = next((e for e in (error.__cause__, *error.args) if isinstance(e, Exception)), None)

    if getattr(error, "reason", None) in _NOT_TLS:
        return "this server does not use TLS, so begin its URL with http://"
    if not isinstance(error, ssl.SSLCertVerificationError):
        return ""
    if getattr(error, "verify_code", None) in _UNFIT_CERTIFICATE:
        return "check that the certificate is for this host, and is valid by this machine's clock"
    if ca_problem:
        return f"correct {ca_problem}"
    return f"give the PEM file of the cluster's CA in {CA_VARIABLE}, or as ca="


class FirstRound:
    """Follows a request's first attempt at each node."""

    def __init__(self, nodes: int) -> None:
        self.answered = False
        self._left = nodes
        self._failure: Exception | None = None

    def raise_if_hopeless(self, error: APIError | UnreachableError) -> None:
        """At the end of the round, raise a failure of TLS unless some node has answered."""
        self._left -= 1
        self.answered |= isinstance(error, APIError)
        if remedy(error):
            self._failure = error

        if self._left == 0 and self._failure and not self.answered:
            raise self._failure from self._failure.__cause__
