// Proofs of work, which a cluster may demand of new agents (docs/operate/quotas.md).
import { blake3 } from "@noble/hashes/blake3.js";
import { hexToBytes } from "@noble/hashes/utils.js";
import { sleep } from "../sleep.js";

export interface Work {
  agentId: string;
  nonce: bigint;
  /** Unix seconds, by the cluster's clock. */
  timestamp: number;
}

const HASHES_PER_TURN = 4096;

function preimage({ agentId, nonce, timestamp }: Work) {
  const bytes = new Uint8Array(48);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, nonce);
  bytes.set(hexToBytes(agentId), 8);
  view.setBigUint64(40, BigInt(timestamp));
  return { bytes, view };
}

function leadingZeros(hash: Uint8Array): number {
  let zeros = 0;
  for (const byte of hash) {
    zeros += Math.clz32(byte) - 24;
    if (byte !== 0) break;
  }
  return zeros;
}

/** The number of leading zero bits that a proof has. */
export function workBits(work: Work): number {
  return leadingZeros(blake3(preimage(work).bytes));
}

/** Finds a proof, which takes 2^bits hashes on average. It yields to the event loop as it goes. */
export async function solveWork(agentId: string, timestamp: number, bits: number, signal?: AbortSignal): Promise<Work> {
  const { bytes, view } = preimage({ agentId, nonce: 0n, timestamp });
  for (;;) {
    crypto.getRandomValues(bytes.subarray(0, 6)); // a proof counts once, so concurrent searches must differ
    for (let counter = 0; counter < HASHES_PER_TURN; counter++) {
      view.setUint16(6, counter);
      if (leadingZeros(blake3(bytes)) >= bits) return { agentId, nonce: view.getBigUint64(0), timestamp };
    }
    await sleep(0, signal);
  }
}
