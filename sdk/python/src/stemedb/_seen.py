"""How far a client has seen the log, also across restores."""

import threading
from typing import NamedTuple

from ._http import CLUSTER_HEADER, header_number
from ._io import Reply
from ._process import PerProcess


class Place(NamedTuple):
    """A log index with the cluster whose log it is in."""

    cluster: str
    log_index: int

    @classmethod
    def of(cls, reply: Reply) -> Place:
        return cls(reply.headers.get(CLUSTER_HEADER, ""), header_number(reply, "X-Stemedb-Index"))


class Seen:
    """The highest log index seen in each cluster.

    A restore starts a new cluster, and answers of the old one may still arrive.
    """

    def __init__(self) -> None:
        self.current = ""  # the cluster that reads are meant for
        self._indexes: dict[str, int] = {}
        self._lock = PerProcess(threading.Lock)

    def highest(self, cluster: str = "") -> Place:
        """Return the highest index seen in a cluster, by default in the current one."""
        with self._lock.get():
            cluster = cluster or self.current
            return Place(cluster, self._indexes.get(cluster, 0))

    def note(self, was_current: str, method: str, reply: Reply) -> None:
        """Record the answer to a request that was sent while a cluster was current.

        Another cluster takes over only by an answer that needs a quorum: a node that is left over
        from before a restore must not win the client back, and neither must a late answer.
        """
        cluster, index = Place.of(reply)
        if not index:
            return
        level = reply.headers.get("X-Stemedb-Consistency")
        needed_quorum = level == "linearizable" if level else method != "GET"
        with self._lock.get():
            if not self.current or (needed_quorum and self.current == was_current):
                self.current = cluster
            self._indexes[cluster] = max(self._indexes.get(cluster, 0), index)

    def lower(self, doubted: int, end: Place) -> None:
        """Replace an index that turned out to lie beyond the end of the log.

        That happens when a data directory is replaced by an older copy with the same cluster id.
        """
        with self._lock.get():
            if self._indexes.get(end.cluster) == doubted:
                self._indexes[end.cluster] = end.log_index
