"""Signing keys, in the files and folders that stemectl and the other SDKs use."""

import contextlib
import os
import re
import sys
import tempfile
from pathlib import Path
from typing import Any, Self

from blake3 import blake3
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from . import _normalize, _zip215
from .errors import InvalidError, StemeDBError

KEY_VARIABLE = "STEMEDB_SIGNING_KEY"
SEED_VARIABLE = "STEMEDB_KEYRING_SEED"

_DERIVED_KEY_CONTEXT = "stemedb 2027 keyring key v1"


class Key:
    """An agent's Ed25519 key pair, from a 32-byte seed. `agent_id` is its public key."""

    def __init__(self, seed: bytes) -> None:
        self._private = Ed25519PrivateKey.from_private_bytes(seed)
        self.agent_id = self._private.public_key().public_bytes_raw().hex()

    def __repr__(self) -> str:
        return f"<Key of agent {self.agent_id}>"

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self._private.private_bytes_raw(),)

    @classmethod
    def generate(cls) -> Self:
        """Make a random key."""
        return cls(os.urandom(32))

    @classmethod
    def load(cls, path: str | os.PathLike[str]) -> Self:
        """Read a PKCS #8 PEM file."""
        problem = f"{path} holds no unencrypted Ed25519 key; make one with Key.generate().save()"
        return cls._from_pem(Path(path).read_bytes(), problem)

    @classmethod
    def from_env(cls, variable: str = KEY_VARIABLE) -> Self:
        """Read a variable that holds the text of a key file, or a seed of 64 hexadecimal digits."""
        text = os.environ.get(variable, "").strip()
        if re.fullmatch("[0-9A-Fa-f]{64}", text):
            return cls(bytes.fromhex(text))
        problem = (
            f"{variable} holds no signing key: "
            "give the text of a key file, or the output of `openssl rand -hex 32`"
        )
        # Files of variables often cannot hold line breaks.
        return cls._from_pem(os.fsencode(text.replace("\\n", "\n")), problem)

    @classmethod
    def _from_pem(cls, pem: bytes, problem: str) -> Self:
        from cryptography.hazmat.primitives import serialization  # slow to import

        try:
            private = serialization.load_pem_private_key(pem, password=None)
        except (ValueError, TypeError) as error:
            raise StemeDBError(problem) from error
        if not isinstance(private, Ed25519PrivateKey):
            raise StemeDBError(problem)
        return cls(private.private_bytes_raw())

    def save(self, path: str | os.PathLike[str], *, name: str | None = None) -> None:
        """Write a PEM file that only its owner can read; FileExistsError if there is one."""
        from cryptography.hazmat.primitives import serialization  # slow to import

        pem = self._private.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )
        remark = "" if name is None else f"Name: {_go_quote(name)}\n"
        _create_atomically(Path(path), remark.encode() + pem)

    def sign(self, message: bytes) -> str:
        """Return the signature of a message in hexadecimal."""
        return self._private.sign(message).hex()


class Keyring:
    """A folder with one key per name, which threads and processes can share.

    The default is $STEMEDB_KEYRING, or stemedb/keys in the user's configuration folder.
    """

    def __init__(self, folder: str | os.PathLike[str] | None = None) -> None:
        chosen = folder or os.environ.get("STEMEDB_KEYRING")
        self.folder = Path(chosen).expanduser() if chosen else _config_folder() / "stemedb/keys"

    def path(self, name: str) -> Path:
        """Return the file of a name's key. Any text can be a name."""
        slug = re.sub("[^A-Za-z0-9]", "-", name).lower()[:40]
        return self.folder / f"{slug}-{blake3(name.encode()).hexdigest(8)}.pem"

    def key(self, name: str) -> Key:
        """Return the key of a name, which the first call creates.

        If $STEMEDB_KEYRING_SEED is set, a key that has no file is derived from that instead.
        """
        path = self.path(name)
        if not path.exists():
            if derived := _derived_key(name):
                return derived
            self.folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            with contextlib.suppress(FileExistsError):  # another process was faster
                Key.generate().save(path, name=name)
        return Key.load(path)


def _derived_key(name: str) -> Key | None:
    secret = os.environ.get(SEED_VARIABLE, "").strip()
    if not secret:
        return None
    if not re.fullmatch("[0-9A-Fa-f]{64}", secret):
        advice = "give the output of `openssl rand -hex 32`"
        raise StemeDBError(f"{SEED_VARIABLE} must have 64 hexadecimal digits: {advice}")

    material = bytes.fromhex(secret) + blake3(name.encode()).digest()
    return Key(blake3(material, derive_key_context=_DERIVED_KEY_CONTEXT).digest())


def default_key(agent: str) -> Key:
    """Return the key in the environment, or else the agent's key in the default Keyring."""
    return Key.from_env() if os.environ.get(KEY_VARIABLE) else Keyring().key(agent)


def _key_of_environment(agent: str) -> Key | None:
    """Return the default key only if the environment names a key or a keyring."""
    named = os.environ.get(KEY_VARIABLE) or os.environ.get("STEMEDB_KEYRING")
    return default_key(agent) if named else None


def verify_signature(
    agent_id: str, message: bytes, signature: str, *, allow_ownerless: bool = False
) -> None:
    """Raise InvalidError unless a node would accept the signature."""
    public_key = _normalize.binary(agent_id, "agent_id")
    if _zip215.is_ownerless(public_key) and not allow_ownerless:
        raise InvalidError("agent_ownerless", "agent_id", "nobody owns this key; use your own")
    if not _zip215.verify(public_key, message, _normalize.binary(signature, "signature", 64)):
        detail = f"not a signature of {agent_id} over this content"
        raise InvalidError("signature_invalid", "signature", detail)


def _create_atomically(path: Path, content: bytes) -> None:
    # A link appears whole or not at all and, unlike a rename, never replaces a key.
    with tempfile.NamedTemporaryFile(dir=path.parent, prefix=".key-") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
        os.link(file.name, path)
    if os.name == "posix":
        folder = os.open(path.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)


def _go_quote(text: str) -> str:
    return '"' + re.sub(r'[^ -~]|["\\]', lambda match: f"\\U{ord(match[0]):08x}", text) + '"'


def _config_folder() -> Path:
    if sys.platform == "win32":
        return Path(os.environ["APPDATA"])
    if sys.platform == "darwin":
        return Path.home() / "Library/Application Support"
    return Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config")
