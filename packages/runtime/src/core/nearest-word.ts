/** The most letters by which a misspelled word may differ from the known one. */
const DISTANCE_MAX = 4;

/**
 * The minimum length of a prefix that is completed to a known word. Shorter ones match too many
 * words.
 */
const PREFIX_LENGTH_MIN = 2;

/**
 * Returns the known word that is most similar to a misspelled one, or undefined if none is similar.
 * If exactly one word begins with the misspelled one, it is the result. Otherwise one letter in
 * three may be wrong, but at most 4 in all. Letter case and punctuation do not matter: `DataDir`,
 * `data-dir` and `data_dir` are the same word.
 */
export function nearestWord(misspelled: string, known: Iterable<string>): string | undefined {
  const wanted = lettersOf(misspelled);
  const words = [...known];
  return completion(wanted, words) ?? nearest(wanted, words);
}

/**
 * The suggestion to add to the error about an unknown word: `; did you mean -bind?`, or an empty
 * text if no known word is similar.
 *
 * @param spell - writes the known word as users type it, for example with its dash.
 */
export function suggestion(
  misspelled: string,
  known: Iterable<string>,
  spell: (word: string) => string = (word) => word,
): string {
  const nearest = nearestWord(misspelled, known);
  return nearest === undefined ? '' : `; did you mean ${spell(nearest)}?`;
}

/**
 * Returns the only word that begins with `wanted`, if there is just one. Longer words that extend
 * it do not count: `serv` completes to `server` even if `server-port` exists.
 */
function completion(wanted: string, words: readonly string[]): string | undefined {
  if (wanted.length < PREFIX_LENGTH_MIN) return undefined;
  const longer = words.filter((word) => lettersOf(word).startsWith(wanted));
  const [first, ...others] = longer.sort((left, right) => left.length - right.length);
  if (first === undefined) return undefined;
  const beginning = lettersOf(first);
  return others.every((word) => lettersOf(word).startsWith(beginning)) ? first : undefined;
}

function nearest(wanted: string, words: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.min(DISTANCE_MAX, Math.ceil(wanted.length / 3)) + 1;
  for (const word of words) {
    const distance = editDistance(wanted, lettersOf(word));
    if (distance >= bestDistance) continue;
    best = word;
    bestDistance = distance;
  }
  return best;
}

function lettersOf(word: string): string {
  return word.toLowerCase().replace(/[^a-z0-9]/g, '');
}

/**
 * The least number of inserted, deleted and replaced letters, and of swaps of two adjacent ones.
 * Source: Damerau 1964, Levenshtein 1966.
 */
function editDistance(from: string, to: string): number {
  let earlier: readonly number[] = [];
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (const [fromIndex, letter] of [...from].entries()) {
    const next = [fromIndex + 1];
    for (let index = 0; index < to.length; index += 1) {
      const replaced = (row[index] ?? 0) + (letter === to[index] ? 0 : 1);
      const isSwap = letter === to[index - 1] && from[fromIndex - 1] === to[index];
      const swapped = isSwap ? (earlier[index - 1] ?? 0) + 1 : replaced;
      next.push(Math.min(replaced, swapped, (row[index + 1] ?? 0) + 1, (next[index] ?? 0) + 1));
    }
    earlier = row;
    row = next;
  }
  return row[to.length] ?? 0;
}
