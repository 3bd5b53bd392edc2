/** The limits of a wait. */
export interface WaitOptions {
  /** Default 15 s. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}
