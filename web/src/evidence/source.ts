import type { Calls, Explanation, Run } from "../api";

/** The source of further evidence about one property: the server, or the data in a report. */
export interface Source {
  /** The prefix of downloaded file names. */
  name: string;
  sizes: number[];
  explain(size: number, signal: AbortSignal): Promise<Explanation>;
  certify?(certificate: string, signal: AbortSignal): Promise<Calls["certify"]["response"]>;
  simulate?(run: Run): void;
}
