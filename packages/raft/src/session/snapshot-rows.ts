import type { Session } from './session.js';

/**
 * The rows that stand for a session in a snapshot. The last row of an id counts the lost results as
 * confirmed, which also keeps their commands from running again, though never past a serial that has
 * not run. One row before it for each lost result has the exact state: the serial in place of
 * `lastActiveMs`, and the true `answeredThrough`.
 */
export function rowsOf<Result>(session: Session<Result>): Session<Result>[] {
  const slots = [...session.responses];
  const lost = slots.filter(([, slot]) => slot.isLost).map(([serial]) => serial);
  if (lost.length === 0) return [session];
  let { answeredThrough } = session;
  for (let serial = answeredThrough + 1; session.responses.has(serial); serial += 1) {
    if (session.responses.get(serial)?.isLost) answeredThrough = serial;
  }
  const responses = new Map(slots.filter(([, slot]) => !slot.isLost));
  return [
    ...lost.map((serial) => ({ ...session, lastActiveMs: serial, responses: new Map() })),
    { ...session, answeredThrough, responses },
  ];
}

/** The inverse of {@link rowsOf}, for all rows of a snapshot. It changes the rows. */
export function sessionsOf<Result>(rows: readonly Session<Result>[]): Session<Result>[] {
  const sessions: Session<Result>[] = [];
  let lost: Session<Result>[] = [];
  for (const [at, row] of rows.entries()) {
    if (rows[at + 1]?.id === row.id) {
      lost.push(row);
      continue;
    }
    for (const { lastActiveMs: serial, answeredThrough } of lost) {
      row.answeredThrough = answeredThrough;
      row.responses.set(serial, { result: undefined, isLost: true });
    }
    lost = [];
    sessions.push(row);
  }
  return sessions;
}
