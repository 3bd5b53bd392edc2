import { type CertificateLife, issuedAtMs } from '../../../../certificates/certificate-life.js';

/** A datacenter that has just made a root stores its key a moment after the others got the root. */
const LOST_AFTER_MS = 15_000;
/**
 * A shorter absence is a restart or an election, which must not lead to a root or a warning.
 * Intermediates that live for minutes lower this to an eighth of their life.
 */
const AWAY_AFTER_MS = 300_000;
/**
 * The part of an intermediate's life that is left when it needs a new root. Renewals begin at a
 * half, and the health check of certificates warns at a fifth.
 */
const LIFE_LEFT_RATIO_MIN = 1 / 4;

/** The facts that the primary has while it finds the key of the active root in no datacenter. */
export interface MissingKey {
  readonly isSupplied: boolean;
  readonly rootEndMs: number;
  /** The datacenter in which this leader has last found the key. */
  readonly lastHolder: string | undefined;
  /** The number of other members, and those of them that have not answered. */
  readonly otherCount: number;
  readonly silent: readonly string[];
  /** For how long no search has found the key. */
  readonly missingMs: number;
  /** The intermediates below the active root, by datacenter, as far as they are known. */
  readonly intermediates: ReadonlyMap<string, CertificateLife>;
  /** The datacenters that have lately asked for an intermediate in vain. */
  readonly waiting: readonly string[];
}

export type MissingKeyStep =
  { readonly type: 'wait' } | { readonly type: 'replace' | 'warn'; readonly reason: string };

/**
 * Decides what the primary does about a missing key. It replaces a generated root if the key is
 * lost, or if a datacenter cannot wait for it any longer. It never replaces a supplied root.
 */
export function missingKeyStep(facts: MissingKey, nowMs: number): MissingKeyStep {
  const { isSupplied, missingMs } = facts;
  const isGone = isLost(facts);
  const lostAfterMs = facts.otherCount === 0 ? 0 : LOST_AFTER_MS;
  const awayAfterMs = Math.min(
    AWAY_AFTER_MS,
    ...[...facts.intermediates.values()].map((life) => lengthMs(life) / 8),
  );
  if (missingMs < (isGone ? lostAfterMs : awayAfterMs)) return { type: 'wait' };
  const absence = absenceText(facts);
  if (isSupplied) return { type: 'warn', reason: [absence, ...urgencyTexts(facts)].join('; ') };
  if (isGone) return { type: 'replace', reason: absence };
  const needy = facts.waiting.find((name) => cannotWait(name, facts, nowMs));
  if (needy === undefined) return { type: 'wait' };
  return { type: 'replace', reason: `${absence}, and "${needy}" needs an intermediate` };
}

type Absence = Pick<MissingKey, 'lastHolder' | 'silent'>;

function isLost({ lastHolder, silent }: Absence): boolean {
  return lastHolder === undefined ? silent.length === 0 : !silent.includes(lastHolder);
}

/** Says why the key is missing. */
export function absenceText(facts: Absence): string {
  const { lastHolder, silent } = facts;
  if (lastHolder !== undefined) {
    return isLost(facts)
      ? `"${lastHolder}" had the key of the root, and was removed or has lost it`
      : `"${lastHolder}" has the key of the root, and does not answer`;
  }
  if (silent.length === 0) return 'no datacenter has the key of the root';
  return `no datacenter that answers has the key of the root, and no answer comes from ${silent.join(', ')}`;
}

function cannotWait(
  name: string,
  { intermediates, rootEndMs }: MissingKey,
  nowMs: number,
): boolean {
  const life = intermediates.get(name);
  if (life === undefined) return true;
  // The key could not prolong an intermediate that ends with its root.
  if (life.notAfterMs >= rootEndMs) return false;
  return life.notAfterMs - nowMs < lengthMs(life) * LIFE_LEFT_RATIO_MIN;
}

function lengthMs(life: CertificateLife): number {
  return life.notAfterMs - issuedAtMs(life);
}

/** Says who is affected first. */
function urgencyTexts({ intermediates, waiting }: MissingKey): readonly string[] {
  const without = waiting.filter((name) => !intermediates.has(name));
  const ends = [...intermediates]
    .sort(([, one], [, other]) => one.notAfterMs - other.notAfterMs)
    .slice(0, 1)
    .map(
      ([name, { notAfterMs }]) =>
        `the intermediate of "${name}" ends on ${new Date(notAfterMs).toISOString()}`,
    );
  return without.length === 0 ? ends : [`no intermediate in ${without.join(', ')}`, ...ends];
}
