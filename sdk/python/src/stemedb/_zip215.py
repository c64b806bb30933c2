"""Ed25519 verification by the rules of ZIP 215, which nodes follow.

OpenSSL checks the equation without the cofactor, so it rejects a few signatures that nodes
accept. Only what OpenSSL rejects reaches the arithmetic below, which never handles a secret.
"""

import hashlib

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

type _Point = tuple[int, int, int]  # projective: x = X/Z, y = Y/Z

_PRIME = (1 << 255) - 19
_ORDER = (1 << 252) + 27742317777372353535851937790883648493
_D = -121665 * pow(121666, -1, _PRIME) % _PRIME
_BASE = (
    15112221349535400772501151409588531511454012693041857206046113283949847762202,
    4 * pow(5, -1, _PRIME) % _PRIME,
    1,
)
_ORDER_8_Y = 0x05FC536D880238B13933C6D305ACDFD5F098EFF289F4C345B027B2C28F95E826
_SMALL_ORDER_YS = frozenset({0, 1, _PRIME - 1, _ORDER_8_Y, _PRIME - _ORDER_8_Y})


def is_ownerless(public_key: bytes) -> bool:
    """Whether a key has small order, so that anyone can sign for it, or is not canonical."""
    y = int.from_bytes(public_key, "little") % (1 << 255)
    return y >= _PRIME or y in _SMALL_ORDER_YS


def is_owned(public_key: bytes) -> bool:
    """Whether a key is a point of the curve that somebody can own."""
    return not is_ownerless(public_key) and _decompress(public_key) is not None


def verify(public_key: bytes, message: bytes, signature: bytes) -> bool:
    """Whether the signature equation holds. The caller decides about ownerless keys."""
    try:
        Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except InvalidSignature:
        return _verify_with_cofactor(public_key, message, signature)
    return True


def _verify_with_cofactor(public_key: bytes, message: bytes, signature: bytes) -> bool:
    signer, commitment = _decompress(public_key), _decompress(signature[:32])
    response = int.from_bytes(signature[32:], "little")
    if signer is None or commitment is None or response >= _ORDER:
        return False
    digest = hashlib.sha512(signature[:32] + public_key + message).digest()
    challenge = int.from_bytes(digest, "little") % _ORDER
    expected = _add(commitment, _multiply(challenge, signer))
    x, y, z = _multiply(8, _add(expected, _multiply(_ORDER - response, _BASE)))
    return x == 0 and y == z


def _decompress(encoded: bytes) -> _Point | None:
    odd, y = divmod(int.from_bytes(encoded, "little"), 1 << 255)
    square = (y * y - 1) * pow(_D * y * y + 1, -1, _PRIME) % _PRIME
    root = pow(square, (_PRIME + 3) // 8, _PRIME)
    for x in (root, root * pow(2, (_PRIME - 1) // 4, _PRIME) % _PRIME):
        if x * x % _PRIME == square:
            return (x if x % 2 == odd else -x % _PRIME, y % _PRIME, 1)
    return None


def _add(left: _Point, right: _Point) -> _Point:
    (x1, y1, z1), (x2, y2, z2) = left, right
    xx, yy, zz = x1 * x2 % _PRIME, y1 * y2 % _PRIME, z1 * z2 % _PRIME
    twist = _D * xx * yy
    x_divisor, y_divisor = (zz * zz + twist) % _PRIME, (zz * zz - twist) % _PRIME
    return (
        zz * y_divisor * (x1 * y2 + y1 * x2) % _PRIME,
        zz * x_divisor * (yy + xx) % _PRIME,
        x_divisor * y_divisor % _PRIME,
    )


def _multiply(scalar: int, point: _Point) -> _Point:
    product = (0, 1, 1)
    for bit in f"{scalar:b}":
        product = _add(product, product)
        if bit == "1":
            product = _add(product, point)
    return product
