import { HOP_COUNT_MAX, routeProblem } from '../../../request/route-problem.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import { decimal, listCodec, messageCodec, texts } from '../../../store/message.js';

/**
 * A route advertisement. By sending it, a neighbour says that it can reach a datacenter and will
 * relay the receiver's calls to it.
 */
export interface Advert {
  /**
   * The datacenters on the route after the neighbour. The last one is the advertised datacenter.
   */
  readonly path: readonly string[];
  /** Estimated round trip from the neighbour, in milliseconds. */
  readonly costMs: number;
}

/** The maximum number of datacenters that one message advertises. */
export const ADVERT_COUNT_MAX = 256;
/**
 * The size limit of a message: enough for the maximum number of adverts, each with the longest path
 * and the longest names.
 */
const ADVERT_BYTES_MAX: number = ADVERT_COUNT_MAX * (HOP_COUNT_MAX * 65 + 16);

const plainCodec: Codec<readonly Advert[]> = listCodec(
  messageCodec<Advert>({ path: texts(1), costMs: decimal(2) }),
);

/**
 * Codec of route advertisements. Decoding refuses a message that is too large or has an invalid
 * path or cost.
 */
export const advertsCodec: Codec<readonly Advert[]> = {
  encode: (adverts) => plainCodec.encode(adverts.slice(0, ADVERT_COUNT_MAX)),
  decode(bytes) {
    const isTooLong = bytes.length > ADVERT_BYTES_MAX;
    const adverts = isTooLong ? [] : plainCodec.decode(bytes);
    if (isMalformed(adverts)) return adverts;
    const reason = isTooLong
      ? `${bytes.length} bytes of adverts are above ${ADVERT_BYTES_MAX}`
      : problemOf(adverts);
    return reason === undefined ? adverts : { type: 'malformed', reason };
  },
};

function problemOf(adverts: readonly Advert[]): string | undefined {
  if (adverts.length > ADVERT_COUNT_MAX) {
    return `${adverts.length} adverts are above ${ADVERT_COUNT_MAX}`;
  }
  for (const { path, costMs } of adverts) {
    if (path.length === 0) return 'an advert without a datacenter';
    if (!(costMs >= 0 && Number.isFinite(costMs))) return `an advert with a cost of ${costMs} ms`;
    const problem = routeProblem(path);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
