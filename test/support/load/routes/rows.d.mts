/** The fields of a row that are no functions; rows.mjs describes all of them. */
export interface Row {
  readonly state?: readonly string[];
  readonly like?: string;
  readonly isBulk?: boolean;
}

export const ROWS: Readonly<Record<string, Row>>;
export const UNMEASURED: Readonly<Record<string, readonly string[]>>;
export function operationOf(name: string): string;
