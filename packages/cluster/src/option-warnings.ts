import type { ClusterOptions } from './cluster.js';
import { MAKE_SECRET, secretsOf } from './options.js';
import { placeFrom } from './place-options.js';

/** A variable as shells, Kubernetes, Windows, templates and manuals write it. */
const VARIABLE = /\$\{.*\}|\$\(.*\)|\{\{.*\}\}|\$[A-Z_]\w*|%[A-Z_]\w*%|<[\w -]+>|`.*`/i;
/** A random secret may hold any of those signs, so only a whole variable counts there. */
const WHOLE_VARIABLE = new RegExp(`^(${VARIABLE.source})$`, 'i');
const UNSET = /(^|[\s,;/\\-])(undefined|null)($|[\s,;:/\\])/;
const QUOTED = /^(["']).*\1$/s;
/** Base64 can begin with a slash, too, but hardly with the name of a usual folder. */
const PATH =
  /^(\/(run|etc|var|home|root|opt|srv|mnt|tmp|usr|app|vault|secrets?|Users)\/|\/[a-z\d/._-]+$|(~|\.\.?)\/|[A-Za-z]:\\)/;
const REFERENCE = /^([a-z][a-z\d+-]+:\/\/|arn:aws|projects\/.*\/secrets\/)/;
const SAMPLE = /change.?(me|this)|replace.?(me|this|with)|secret|password|example/i;
const TWO_SECRETS = /^[\w+/=-]{32,}[\s,;]+[\w+/=-]{32,}$/;
const DISTINCT_COUNT_MIN = 6;

const UNREPLACED = 'holds a variable that was not replaced by its value';
/** A process manager can keep a variable that the operator has removed. */
const OLD_SECRET =
  'the old secret still admits its holders; remove it once all members and clients have the new one';
const KEPT_QUOTES = 'is enclosed in quotes, as "docker run --env-file" leaves them';

/**
 * Warnings about options that are valid, but hardly meant. A name and a secret are used as given,
 * because running members may have the same ones. No warning shows a secret.
 */
export function optionWarnings(options: ClusterOptions): readonly string[] {
  const hasSecret = options.tls === undefined && options.network === undefined;
  const secrets = hasSecret ? secretsOf(options) : [];
  return [
    textWarning('name', options.name),
    peersWarning([options.peers ?? []].flat().join(',')),
    ...placeWarnings(options),
    ...secrets.map((secret, at) => secretWarning(at === 0 ? 'secret' : 'the old secret', secret)),
    secrets.length > 1 ? OLD_SECRET : undefined,
  ].filter((warning) => warning !== undefined);
}

export function directoryWarning(directory: string): string | undefined {
  if (!/^~[/\\]/.test(directory)) return textWarning('directory', directory);
  return 'directory begins with ~, which only a shell replaces; a folder of that name is used';
}

function textWarning(key: string, text: string): string | undefined {
  if (VARIABLE.test(text) || UNSET.test(text))
    return `${key} ${UNREPLACED}, and is used as it is: ${JSON.stringify(text)}`;
  return QUOTED.test(text) ? `${key} ${KEPT_QUOTES}; they count as part of it` : undefined;
}

function placeWarnings(options: ClusterOptions): readonly string[] {
  const { region, home } = placeFrom(options) ?? {};
  const unreplaced = (['zone', 'region', 'home'] as const).flatMap((key) => {
    const text = String(options[key] ?? '');
    return VARIABLE.test(text) || UNSET.test(text) ? (textWarning(key, text) ?? []) : [];
  });
  if (home === undefined || region !== undefined) return unreplaced;
  return [...unreplaced, 'home is given without region, so this member counts as outside of it'];
}

function peersWarning(peers: string): string | undefined {
  if (VARIABLE.test(peers) || UNSET.test(peers))
    return `peers ${UNREPLACED}, so no member will be found there`;
  return QUOTED.test(peers) ? `peers ${KEPT_QUOTES}; they are ignored` : undefined;
}

function secretWarning(title: string, secret: string): string | undefined {
  const isQuoted = QUOTED.test(secret);
  const weakness = weaknessOf(isQuoted ? secret.slice(1, -1) : secret);
  if (weakness !== undefined)
    return `${title} ${weakness}. Anybody who guesses this string can join; ${MAKE_SECRET}, as [new, old] first`;
  if (isQuoted)
    return `${title} ${KEPT_QUOTES}; they count as part of it, so a member without them is refused`;
  if (TWO_SECRETS.test(secret))
    return `${title} looks like two secrets, but counts as one; give two as a list, [new, old]`;
  return undefined;
}

function weaknessOf(secret: string): string | undefined {
  if (WHOLE_VARIABLE.test(secret)) return UNREPLACED;
  if (PATH.test(secret)) return "looks like a file's path, and the file is not read";
  if (REFERENCE.test(secret)) return 'looks like the address of a secret, which is not fetched';
  const isRepeated = (secret + secret).indexOf(secret, 1) < secret.length;
  const isCounted = /12345678|abcdefgh/i.test(secret);
  const isPoor = new Set(secret).size < DISTINCT_COUNT_MIN;
  return isRepeated || isCounted || isPoor || SAMPLE.test(secret)
    ? 'does not look random'
    : undefined;
}
