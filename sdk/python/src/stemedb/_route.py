"""How requests reach the nodes: which proxy they take, and which authorities they trust."""

import ipaddress
import os
import ssl
from collections.abc import Sequence
from typing import Any, Self
from urllib.parse import urlsplit

import httpx2

from ._tls import CA_VARIABLE

# For plain HTTP. Each HTTP client would otherwise load all certificate authorities, which is slow.
_TRUST_NOBODY = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class Route:
    """Makes HTTP clients. They ask nodes on this machine directly, whatever HTTP_PROXY says."""

    def __init__(
        self, nodes: Sequence[str], ca: str | os.PathLike[str] | ssl.SSLContext | None
    ) -> None:
        self._nodes = nodes
        self.ca = ca if ca is None or isinstance(ca, ssl.SSLContext) else os.path.abspath(ca)
        self._verify: ssl.SSLContext | bool = True  # the authorities of the operating system
        self.ca_problem = ""  # matters only if the system does not know a node's CA
        if isinstance(ca, ssl.SSLContext):
            self._verify = ca
        elif ca is not None:
            self._verify = ssl.create_default_context(cafile=ca)
        elif not any(urlsplit(node).scheme == "https" for node in nodes):
            self._verify = _TRUST_NOBODY
        elif file := os.environ.get(CA_VARIABLE):
            self._verify = httpx2.create_ssl_context()
            try:
                self._verify.load_verify_locations(file)
            except OSError as error:
                self.ca_problem = f"{file}: {error}"

    def __reduce__(self) -> tuple[Any, ...]:
        if isinstance(self.ca, ssl.SSLContext):
            raise TypeError(
                "a StemeDB Client or Memory with an SSLContext cannot be pickled; "
                "give ca as the path of a file, or make the client in the other process"
            )
        return Route, (self._nodes, self.ca)

    def __deepcopy__(self, _: object) -> Self:
        return self  # it never changes

    def client(self) -> httpx2.Client:
        return httpx2.Client(**self._options(httpx2.HTTPTransport))

    def async_client(self) -> httpx2.AsyncClient:
        return httpx2.AsyncClient(**self._options(httpx2.AsyncHTTPTransport))

    def _options(self, transport: type[Any]) -> dict[str, Any]:
        near = [node for node in self._nodes if _is_this_machine(urlsplit(node).hostname or "")]
        if len(near) == len(self._nodes):  # with a transport, httpx ignores the proxy variables
            return {"transport": transport(verify=self._verify)}
        direct = {f"all://{httpx2.URL(node).netloc.decode()}": None for node in near}
        return {"verify": self._verify, "mounts": direct}


def _is_this_machine(host: str) -> bool:
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return f".{host.rstrip('.')}".endswith(".localhost")
    address = getattr(address, "ipv4_mapped", None) or address
    return address.is_loopback or address.is_unspecified
