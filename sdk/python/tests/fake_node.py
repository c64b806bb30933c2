"""HTTP servers that play a script, for faults that a real node does not make on demand."""

import json
import ssl
import threading
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@dataclass
class Answer:
    body: object  # text, or anything else as JSON
    status: int = 200
    headers: dict[str, str] = field(default_factory=dict)
    meanwhile: Callable[[], object] = lambda: None  # runs while the request waits
    afterwards: Callable[[], object] = lambda: None  # runs before the connection is closed


@dataclass
class Request:
    node: str
    path: str
    headers: dict[str, str]
    body: bytes


OK, DROP, HANG = Answer({"status": "ok"}), Answer("drop"), Answer("hang")


def problem(status: int, code: str, retry_after: int = 0, **members: object) -> Answer:
    return Answer({"code": code, **members}, status, {"Retry-After": str(retry_after)})


class FakeNodes(ExitStack):
    """Whichever node is asked gives the next answer of the script."""

    def __init__(self) -> None:
        super().__init__()
        self.requests: list[Request] = []

    def play(self, *script: Answer, nodes: int = 1, tls: ssl.SSLContext | None = None) -> list[str]:
        answers, requests = iter(script), self.requests

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                requests.append(Request(self.headers["Host"], self.path, dict(self.headers), body))
                with suppress(ConnectionError):  # the client may have given up
                    _respond(self, next(answers, problem(400, "end_of_script")))

            def do_HEAD(self) -> None:
                self.do_GET()

            def do_POST(self) -> None:
                self.do_GET()

        urls = []
        for _ in range(nodes):
            server = self.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
            if tls:
                server.socket = tls.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever, args=(0.01,)).start()
            self.callback(server.shutdown)
            urls.append(f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}")
        return urls


def _respond(handler: BaseHTTPRequestHandler, answer: Answer) -> None:
    answer.meanwhile()
    if answer is HANG:
        handler.rfile.read()  # until the client gives up
    elif answer is not DROP:
        body = (answer.body if isinstance(answer.body, str) else json.dumps(answer.body)).encode()
        handler.send_response_only(answer.status)
        for name, value in {"Content-Length": str(len(body)), **answer.headers}.items():
            handler.send_header(name, value)
        handler.end_headers()
        handler.wfile.write(body)
        answer.afterwards()
