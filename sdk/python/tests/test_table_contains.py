"""Rows of the table by a part of their name."""

from pathlib import Path

from stemedb import Claim, Client, Key


def test_a_part_of_a_name(db: Client, key: Key, name: str, tmp_path: Path) -> None:
    db.assert_batch([Claim(name + wood, "price", 7, "shop").sign(key) for wood in ("-Oak", "-Ash")])
    path = tmp_path / "oak.csv"
    db.save_table(path, subject=name, contains="-oak")
    assert path.read_text() == f"subject,price\n{name}-Oak,7\n"
    assert db.table(subject=name, contains="-oak").to_arrow().num_rows == 1
