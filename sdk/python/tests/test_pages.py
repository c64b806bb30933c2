"""Reading all pages of a table or of a find."""

from stemedb import Client, Key


def test_a_loop_may_change_the_rows_that_it_has_read(db: Client, key: Key, name: str) -> None:
    berths = [f"{name}/{letter}" for letter in "abcde"]
    writer = db.writer("harbour", source_class="Observational", key=key)
    writer.set_many((berth, "state", "free") for berth in berths)

    rows = []
    for row in db.rows("state=free", subject=name, limit=2):
        rows.append(row["subject"])
        writer.set(row["subject"], "state", "taken")
    assert rows == berths

    matches = []
    for page in db.find_pages("state=taken", subject=name, limit=2):
        matches += [match["subject"] for match in page["matches"]]
        writer.set_many((match["subject"], "state", "closed") for match in page["matches"])
    assert matches == berths

    first = db.table(subject=name, limit=2)
    assert db.table(subject=name, after=first.next_after).rows[0]["subject"] == berths[2]
    assert [row["subject"] for row in db.rows(subject=name, sort="state", limit=2)] == berths


def test_a_sorted_loop_sees_each_row_once(db: Client, key: Key, name: str) -> None:
    jobs = [f"{name}/{letter}" for letter in "edcba"]
    writer = db.writer("queue", source_class="Observational", key=key)
    writer.set_many((job, "state", "open") for job in jobs)
    writer.set_many((job, "rank", rank) for rank, job in enumerate(jobs))

    rows = []
    for row in db.rows("state=open", subject=name, sort="rank", limit=2):
        rows.append(row["subject"])
        writer.set(row["subject"], "state", "taken")
    assert rows == jobs

    matches = []
    for page in db.find_pages("state=taken", subject=name, sort="rank", limit=2):
        matches += [match["subject"] for match in page["matches"]]
        writer.set_many((match["subject"], "rank", 9) for match in page["matches"])
    assert matches == jobs
