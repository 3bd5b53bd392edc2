import { isAlive, type Member } from '../../core/member.js';
import { ClusterError } from '../../errors.js';
import type { GroupLinks } from '../../node/links.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import { sizeText } from './fullness.js';

/** The answer is the bytes of the member's data, as digits. */
const SIZE_METHOD = `${OWN_PREFIX}size`;
const ATTEMPT = { timeoutMs: 1_000 };
const ASKED_COUNT = 3;
/** A copy that has fallen far behind holds the data twice while it loads the leader's snapshot. */
const HEAP_SHARE = 1 / 2;

/** The most bytes that a copy with this heap holds. A copy bounds no other member, so it must stop. */
export function copyBytesMax(heapBytes: number): number {
  return Math.floor(heapBytes * HEAP_SHARE);
}

/** @throws ClusterError STORE_FULL */
export function checkCopyRoom(bytes: number, heapBytes: number): void {
  if (bytes <= copyBytesMax(heapBytes)) return;
  const sizes = `the store has ${sizeText(bytes)}, and a copy needs a heap of twice that, but this process has ${sizeText(heapBytes)}`;
  const ways =
    "Raise it with Node's flag --max-old-space-size, or use connectStore, which holds no data";
  throw new ClusterError('STORE_FULL', `${sizes}. ${ways}`);
}

export function answerSize(links: GroupLinks, bytes: () => number): void {
  links.handle(SIZE_METHOD, async () => Buffer.from(String(bytes())));
}

/** The size of the store at the first member that answers; 0 if none does. */
export function askSize(links: GroupLinks, members: readonly Member[]): Promise<number> {
  const answers = members
    .filter((member) => isAlive(member) && member.server?.stage === 'working')
    .slice(0, ASKED_COUNT)
    .map((member) => links.call(member, SIZE_METHOD, new Uint8Array(0), ATTEMPT));
  return Promise.any(answers).then(
    (answer) => Number(textOfBytes(answer)),
    () => 0,
  );
}
