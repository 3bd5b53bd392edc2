import { type Destination, isForeign } from './targets.js';

/** Changes to headers, as config entries have them. */
export interface StoredHeaderChanges {
  readonly Add?: Readonly<Record<string, string>> | null;
  readonly Set?: Readonly<Record<string, string>> | null;
  readonly Remove?: readonly string[] | null;
}

interface StoredSplit extends Destination {
  readonly Weight?: number;
  readonly RequestHeaders?: StoredHeaderChanges | null;
  readonly ResponseHeaders?: StoredHeaderChanges | null;
}

/** The parts of a config entry `service-splitter` that decide where connections go. */
export interface SplitterEntry {
  readonly Splits?: readonly (Destination & { readonly Weight?: number })[];
}

/** A service or subset that gets a part of the new connections. */
export interface Split {
  readonly service: string;
  readonly subset: string;
  /** The part, above 0. The parts of all splits add up to 1. */
  readonly share: number;
  /** True if the split points out of this cluster, and so has no instances. */
  readonly isForeign: boolean;
}

/** A split with the stored splits that lead to it, the outermost first. */
export interface TracedSplit extends Split {
  readonly through: readonly StoredSplit[];
}

/** The most splitters that are followed for one service. Nested ones can multiply the splits. */
const SPLITTER_COUNT_MAX = 256;

/**
 * Divides the connections to a service as its `service-splitter` says. A split that names another
 * service and no subset is divided again by the splitter of that service. A caller that asks for a
 * subset gets that subset. Source: Consul's discovery chain.
 *
 * @param entryOf - gives the entry of a service; undefined if there is none.
 */
export function splitsOf(
  { service, subset }: Pick<Split, 'service' | 'subset'>,
  entryOf: (service: string) => SplitterEntry | undefined,
): readonly Split[] {
  return tracedSplitsOf({ service, subset }, entryOf).map(({ through: _, ...split }) => split);
}

/** Like {@link splitsOf}, and tells how each split came about. */
export function tracedSplitsOf(
  { service, subset }: Pick<Split, 'service' | 'subset'>,
  entryOf: (service: string) => SplitterEntry | undefined,
): readonly TracedSplit[] {
  let splitterCount = 0;
  const divide = (whole: TracedSplit, above: readonly string[]): readonly TracedSplit[] => {
    const name = whole.service.toLowerCase();
    const isFinal = whole.isForeign || whole.subset !== '' || above.includes(name);
    const given = isFinal || splitterCount >= SPLITTER_COUNT_MAX ? [] : entryOf(name)?.Splits;
    const parts = Array.isArray(given) ? given.filter((part) => Number(part?.Weight) > 0) : [];
    if (parts.length === 0) return [whole];
    splitterCount += 1;
    // Divide by the sum, not by 100: an older release stored weights with any sum.
    const sum = parts.reduce((total, { Weight }) => total + Number(Weight), 0);
    return parts.flatMap((part) => {
      const split = {
        service: String(part.Service || whole.service),
        subset: String(part.ServiceSubset ?? ''),
        share: (whole.share * Number(part.Weight)) / sum,
        isForeign: isForeign(part),
        through: [...whole.through, part],
      };
      return divide(split, [...above, name]);
    });
  };
  return divide({ service, subset, share: 1, isForeign: false, through: [] }, []);
}
