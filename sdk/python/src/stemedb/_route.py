"""How requests reach the nodes: which proxy they take, and which authorities they trust."""

import ipaddress
import os
import ssl
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Self, cast
from urllib.parse import urlsplit

import httpx2

from ._tls import CA_VARIABLE

MAX_REQUESTS = 100  # at once, apart from streams; further ones wait

# For plain HTTP. Each HTTP client would otherwise load all certificate authorities, which is slow.
_TRUST_NOBODY = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class Route:
    """Makes HTTP clients. They ask nodes on this machine directly, whatever HTTP_PROXY says."""

    def __init__(
        self, nodes: Sequence[str], ca: str | os.PathLike[str] | ssl.SSLContext | None
    ) -> None:
        self._nodes = nodes
        self.ca = ca if ca is None or isinstance(ca, ssl.SSLContext) else os.path.abspath(ca)
        self.ca_problem = ""  # matters only if a node's certificate is not trusted
        self.authorities = ""  # the text of the CA file when it was last loaded
        self._ca_file = ""
        if isinstance(self.ca, ssl.SSLContext):
            self._verify = self.ca
        elif self.ca is not None:
            self._verify, self._ca_file = ssl.create_default_context(cafile=self.ca), self.ca
        elif not any(urlsplit(node).scheme == "https" for node in nodes):
            self._verify = _TRUST_NOBODY
        else:
            self._verify, self._ca_file = _trust_system(), os.environ.get(CA_VARIABLE, "")
        self.read_ca_again()

    def read_ca_again(self) -> None:
        """Also trust the authorities that the CA file has now, for all further connections."""
        if not self._ca_file:
            return

        try:
            authorities = Path(self._ca_file).read_text("ascii", errors="ignore")
            self._verify.load_verify_locations(cadata=authorities)
        except (OSError, ValueError) as error:
            self.ca_problem = f"{'ca=' if self.ca else CA_VARIABLE}: {self._ca_file}: {error}"
        else:
            self.authorities, self.ca_problem = authorities, ""

    def __reduce__(self) -> tuple[Any, ...]:
        if isinstance(self.ca, ssl.SSLContext):
            raise TypeError(
                "a StemeDB Client or Memory with an SSLContext cannot be pickled; "
                "give ca as the path of a file, or make the client in the other process"
            )
        return Route, (self._nodes, self.ca)

    def __deepcopy__(self, _: object) -> Self:
        return self  # a copy would trust the same file

    def client(self, streams: bool = False) -> httpx2.Client:
        return httpx2.Client(**self._options(httpx2.HTTPTransport, streams))

    def async_client(self, streams: bool) -> httpx2.AsyncClient:
        return httpx2.AsyncClient(**self._options(httpx2.AsyncHTTPTransport, streams))

    def _options(self, transport: type[Any], streams: bool) -> dict[str, Any]:
        # A stream could wait for ever for another one to end, so only the nodes limit their number.
        most = None if streams else MAX_REQUESTS
        limits = httpx2.Limits(max_connections=most, max_keepalive_connections=most)
        options = {"verify": self._verify, "limits": limits}

        near = [node for node in self._nodes if _is_this_machine(urlsplit(node).hostname or "")]
        if len(near) == len(self._nodes):  # with a transport, httpx ignores the proxy variables
            return {"transport": transport(**options)}
        direct = {f"all://{httpx2.URL(node).netloc.decode()}": None for node in near}
        return {**options, "mounts": direct}


class _ContextPerConnection:
    """Stands for the SSLContext of truststore, which httpx uses on macOS and Windows.

    That holds one lock through each handshake, so a hung node would keep all threads from reaching
    the others. A new one is cheap, since it asks the system and does not load its authorities.
    """

    def __init__(self) -> None:
        self._authorities = ""
        self._protocols: list[str] = []

    def load_verify_locations(self, cadata: str) -> None:
        httpx2.create_ssl_context().load_verify_locations(cadata=cadata)  # raises if it is no PEM
        self._authorities = cadata

    def set_alpn_protocols(self, protocols: list[str]) -> None:
        self._protocols = protocols

    def wrap_socket(self, *args: Any, **kwargs: Any) -> ssl.SSLSocket:
        return self._new().wrap_socket(*args, **kwargs)

    def wrap_bio(self, *args: Any, **kwargs: Any) -> ssl.SSLObject:
        return self._new().wrap_bio(*args, **kwargs)

    def _new(self) -> ssl.SSLContext:
        context = httpx2.create_ssl_context()
        context.set_alpn_protocols(self._protocols)
        if self._authorities:
            context.load_verify_locations(cadata=self._authorities)
        return context


def _trust_system() -> ssl.SSLContext:
    """Trust the authorities of the operating system."""
    context = httpx2.create_ssl_context()
    if type(context).__module__.startswith("truststore"):
        return cast(ssl.SSLContext, _ContextPerConnection())
    return context


def _is_this_machine(host: str) -> bool:
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return f".{host.rstrip('.')}".endswith(".localhost")
    address = getattr(address, "ipv4_mapped", None) or address
    return address.is_loopback or address.is_unspecified
