import type { Calls, Proof, Run } from "../api";

/** Where more about one question comes from: the server, or what a report has in it. */
export interface Source {
  /** What the names of downloads begin with. */
  name: string;
  sizes: number[];
  proof(size: number, signal: AbortSignal): Promise<Proof>;
  certify?(certificate: string, signal: AbortSignal): Promise<Calls["certify"]["answer"]>;
  simulate?(run: Run): void;
}
