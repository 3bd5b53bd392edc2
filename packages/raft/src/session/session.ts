/** Holds a command's result once the command has been applied. */
export interface ResponseSlot<Result> {
  result: Result | undefined;
  /** True when the command took effect before a restart that did not keep its result. */
  isLost?: true;
}

export interface Session<Result> {
  readonly id: number;
  lastActiveMs: number;
  answeredThrough: number;
  readonly responses: Map<number, ResponseSlot<Result>>;
}
