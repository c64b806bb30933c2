"""A running node and its OpenAPI document."""

import secrets
from typing import Any

import httpx

ROOT_KEY = secrets.token_hex(32)

Json = dict[str, Any]


class Served:
    def __init__(self, url: str) -> None:
        self.url = url
        self.document = self.request("GET", "/openapi.json")

    def request(self, method: str, path: str, body: object = None) -> Json:
        headers = {"X-API-Key": ROOT_KEY}
        response = httpx.request(method, self.url + path, json=body, headers=headers, timeout=60)
        assert response.is_success, response.text
        return dict(response.json())

    def local_paths(self) -> Json:
        """All paths but those that change the cluster, which make a node contact others."""
        return {
            path: item
            for path, item in self.document["paths"].items()
            if not path.startswith("/v1/cluster") or set(item) == {"get"}
        }

    def store_examples(self) -> None:
        for path in ("/v1/assert", "/v1/epoch", "/v1/vote", "/v1/predicates", "/v1/imports"):
            self.request("POST", path, body_example(self.document["paths"][path]["post"]))


def body_example(operation: Json) -> Any:
    return operation["requestBody"]["content"]["application/json"]["example"]
