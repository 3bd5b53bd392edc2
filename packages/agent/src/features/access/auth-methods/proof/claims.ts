import type { Identity } from './identity.js';
import type { JwtConfig } from './jwt-config.js';

/** The claims of a token, by name. */
export type Claims = Readonly<Record<string, unknown>>;

/**
 * Checks the times, issuer and audience of a token whose signature is valid. Returns the reason to
 * refuse the token, or undefined to accept it. Source: RFC 7519, section 4.1. Missing times are
 * derived as Consul does.
 */
export function claimsProblem(
  claims: Claims,
  config: JwtConfig,
  nowMs: number,
): string | undefined {
  const problem = timeProblem(claims, config, nowMs);
  if (problem !== undefined) return problem;
  const { iss, aud } = claims;
  if (config.issuer !== '' && iss !== config.issuer) {
    return `its issuer is ${shown(iss)}, not ${shown(config.issuer)}`;
  }
  const audiences = (Array.isArray(aud) ? aud : [aud]).filter((one) => typeof one === 'string');
  if (config.audiences.length === 0) {
    // No audience is configured, so refuse a token that names one. Such a token was made for
    // another party, which could otherwise use it to log in here.
    const isForOthers = audiences.length > 0;
    return isForOthers ? `it is for ${shown(aud)}, and BoundAudiences names nobody` : undefined;
  }
  return config.audiences.some((one) => audiences.includes(one))
    ? undefined
    : `it is for ${shown(aud)}, and not for any of BoundAudiences`;
}

function timeProblem(
  { iat, nbf, exp }: Claims,
  config: JwtConfig,
  nowMs: number,
): string | undefined {
  const given = [iat, nbf, exp].filter((time) => time !== undefined && time !== null && time !== 0);
  if (given.length === 0) return 'it has none of the claims iat, nbf and exp';
  if (!given.every((time) => typeof time === 'number' && Number.isFinite(time))) {
    return 'its times are not numbers';
  }
  const [madeMs, givenStartMs, givenEndMs] = [iat, nbf, exp].map(
    (time) => Number(time ?? 0) * 1000,
  );
  const latestMs = Math.max(madeMs ?? 0, givenStartMs ?? 0);
  const endMs = givenEndMs || latestMs + config.expirationLeewayMs;
  const startMs = givenStartMs || madeMs || endMs - config.notBeforeLeewayMs;
  const skewMs = config.clockSkewLeewayMs;
  if (nowMs - skewMs > endMs) return `it ended at ${timeText(endMs)}`;
  if (nowMs + skewMs < startMs) return `it begins at ${timeText(startMs)}`;
  return nowMs + skewMs < (madeMs ?? 0) ? `it was made at ${timeText(madeMs ?? 0)}` : undefined;
}

/**
 * The values of a token that selectors and bindings can use, or a text that says why a value cannot
 * be read.
 */
export function identityOfClaims(claims: Claims, config: JwtConfig): Identity | string {
  const values: [string, string][] = [];
  const variables = new Map<string, string>();
  for (const [claim, name] of Object.entries(config.claims)) {
    const found = claimAt(claims, claim) ?? undefined;
    // In bind names, the variable of a missing claim is an empty text. The claim is left out of
    // `values`, so that selectors can tell that it is missing.
    variables.set(`value.${name}`, '');
    if (found === undefined) continue;
    const value = textOf(found);
    if (value === undefined) return `its claim ${shown(claim)} is not a string, number or boolean`;
    values.push([name, value]);
    variables.set(`value.${name}`, value);
  }
  const lists: [string, readonly string[]][] = [];
  for (const [claim, name] of Object.entries(config.listClaims)) {
    const found = claimAt(claims, claim) ?? undefined;
    if (found === undefined) continue;
    const items = (Array.isArray(found) ? found : [found]).map(textOf);
    const texts = items.filter((item) => item !== undefined);
    if (texts.length < items.length) return `its claim ${shown(claim)} is not a list of strings`;
    lists.push([name, texts.filter((item) => item !== '')]);
  }
  return {
    view: { value: Object.fromEntries(values), list: Object.fromEntries(lists) },
    variables,
  };
}

/** Finds a claim by its name or by a JSON pointer. Source: RFC 6901. */
function claimAt(claims: Claims, claim: string): unknown {
  if (!claim.startsWith('/')) return fieldOf(claims, claim);
  const steps = claim.slice(1).split('/');
  return steps.reduce<unknown>(
    (held, step) => fieldOf(held, step.replaceAll('~1', '/').replaceAll('~0', '~')),
    claims,
  );
}

function fieldOf(held: unknown, name: string): unknown {
  if (typeof held !== 'object' || held === null || !Object.hasOwn(held, name)) return undefined;
  return (held as Claims)[name];
}

function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (typeof value === 'boolean') return String(value);
  return typeof value === 'number' ? String(Math.trunc(value)) : undefined;
}

function timeText(ms: number): string {
  // Show a time outside the range of `Date` as a number.
  return Math.abs(ms) <= 8.64e15 ? new Date(ms).toISOString() : `${ms} ms`;
}

const SHOWN_LENGTH_MAX = 200;

function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nobody';
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}...` : text;
}
