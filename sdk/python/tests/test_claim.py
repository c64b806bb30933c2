"""Claims from Python's own types, and keys on disk."""

import math
import pickle
import random
import struct
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from nodes import STEMECTL, run
from stemedb import Claim, Client, InvalidError, Key, Keyring, Reference, StemeDBError, Value


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"value": None}, "object_invalid"),
        ({"value": math.nan}, "number_not_finite"),
        ({"value": 10**400}, "number_not_finite"),
        ({"value": 2**53 + 1}, "object_invalid"),
        ({"value": "\ud800"}, "object_invalid"),
        ({"value": "x" * 64_000}, "too_large"),
        ({"source": ""}, "missing_field"),
        ({"source_metadata": {"id": 2**53 + 1}}, "source_metadata_invalid"),
        ({"source_metadata": {1: 2}}, "source_metadata_invalid"),
        ({"source_metadata": {"on": date.min}}, "source_metadata_invalid"),
        ({"confidense": 1}, "unknown_field"),
    ],
)
def test_bad_input_is_refused(change: dict[str, Any], code: str) -> None:
    fields: dict[str, Any] = {"value": 1, "source": "a", **change}
    with pytest.raises(InvalidError) as refusal:
        Claim("s", "p", **fields)
    assert pickle.loads(pickle.dumps(refusal.value)).code == code


def test_a_claim_does_not_change(key: Key) -> None:
    metadata = {"pages": [1]}
    claim = Claim("s", "p", 1, "a", source_metadata=metadata, valid_from=date(2024, 3, 5))
    metadata["pages"].append(2)
    claim.to_json()["source_metadata"].clear()
    assert claim.to_json()["source_metadata"] == {"pages": [1], "valid_from": "2024-03-05"}
    assert len(claim.sign(key).sign(key).signatures) == 1
    assert not claim.signatures


def test_numpy_and_datetime() -> None:
    vector = np.array([0.1, 2], dtype=np.float32)
    claim = Claim("s", "p", np.float64(3), "a", vector=vector, timestamp=datetime(1970, 1, 2))
    assert claim == Claim("s", "p", 3, "a", vector=[0.1, 2], timestamp=86400)


def test_a_node_agrees_on_random_claims(db: Client, key: Key, name: str) -> None:
    rng = random.Random(1)

    def number(layout: str) -> float:
        value: float = struct.unpack(layout, rng.randbytes(struct.calcsize(layout)))[0]
        return value if math.isfinite(value) else -0.0

    def text() -> str:
        return "".join(rng.choices('ae<"\\%\u0301\u0323\u212b\u1100\u1161\u2028\ufb01😀', k=9))

    claims = []
    for _ in range(200):
        values: list[Value] = [text(), Reference(text()), False, *map(number, "efd")]
        metadata = {text(): [number("d"), number("f"), text()] for _ in range(3)}
        vector = [number("f"), rng.random()]
        value = rng.choice(values)
        claims.append(Claim(name, text(), value, text(), source_metadata=metadata, vector=vector))
    results = db.assert_batch(claim.sign(key) for claim in claims)["results"]
    assert [result for result in results if result["status"] == "refused"] == []
    assert set(map(Claim.from_answer, db.claims(name, include="quarantined"))) == set(claims)


def test_racing_threads_get_one_private_key(tmp_path: Path) -> None:
    with ThreadPoolExecutor(8) as pool:
        (agent,) = {key.agent_id for key in pool.map(Keyring(tmp_path).key, ['../Zoë "1"\n'] * 8)}
    (file,) = tmp_path.iterdir()
    assert file.stat().st_mode & 0o777 == 0o600
    with pytest.raises(FileExistsError):
        Key.generate().save(file)
    assert agent in run(STEMECTL, "keys", "show", file)


def test_keys_of_stemectl(tmp_path: Path) -> None:
    printed = run(STEMECTL, "keys", "generate", tmp_path / "key.pem")
    assert Key.load(tmp_path / "key.pem").agent_id in printed


def test_a_damaged_key_is_not_replaced(tmp_path: Path) -> None:
    Keyring(tmp_path).path("ada").write_text("damaged")
    with pytest.raises(StemeDBError, match="holds no unencrypted Ed25519 key"):
        Keyring(tmp_path).key("ada")


def test_changing_the_json_of_a_claim_leaves_the_claim_alone() -> None:
    options: dict[str, Any] = {"source_metadata": {"pages": [1]}, "vector": [0.5]}
    claim = Claim("a", "b", 1, "c", derived_from=["ab" * 32], **options).sign(Key.generate())
    before = repr(claim.to_json())

    changed = claim.to_json()
    changed["source_metadata"]["pages"].clear()
    changed["signatures"][0].clear()
    for name in ("object", "vector", "derived_from"):
        changed[name].clear()

    assert repr(claim.to_json()) == before
