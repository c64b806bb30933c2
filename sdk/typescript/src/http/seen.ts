export const CLUSTER_HEADER = "X-Stemedb-Cluster";

/** A log index with the cluster whose log it is in. */
export interface Place {
  cluster: string;
  index: number;
}

export function placeOf(answer: Headers): Place {
  return { cluster: answer.get(CLUSTER_HEADER) ?? "", index: Number(answer.get("X-Stemedb-Index")) || 0 };
}

/**
 * The highest log index seen in each cluster. A restore starts a new cluster, and answers of the old one may
 * still arrive.
 */
export class Seen {
  /** The cluster that reads are meant for. */
  current = "";
  readonly #indexes = new Map<string, number>();

  /** The highest index seen in a cluster, by default in the current one. */
  highest(meant?: string): Place {
    const cluster = meant || this.current;
    return { cluster, index: this.#indexes.get(cluster) ?? 0 };
  }

  /**
   * Records the answer to a request that was sent while a cluster was current. Another cluster takes over only by an
   * answer that needs a quorum: a node that is left over from before a restore must not win the client back, and
   * neither must a late answer.
   */
  note(wasCurrent: string, method: string, answer: Headers): void {
    const { cluster, index } = placeOf(answer);
    if (!index) return;
    const level = answer.get("X-Stemedb-Consistency");
    const neededQuorum = level ? level === "linearizable" : method !== "GET";
    if (!this.current || (neededQuorum && this.current === wasCurrent)) this.current = cluster;
    this.#indexes.set(cluster, Math.max(this.#indexes.get(cluster) ?? 0, index));
  }

  /**
   * Replaces an index that turned out to lie beyond the end of the log. That happens when a data directory is replaced
   * by an older copy, which has the same cluster id.
   */
  lower(doubted: number, end: Place): void {
    if (this.#indexes.get(end.cluster) === doubted) this.#indexes.set(end.cluster, end.index);
  }
}
