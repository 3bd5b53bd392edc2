import { type PathReading, type Respell, readingsOf } from './path-readings.js';
import { matchesPattern } from './rule-pattern.js';

export interface HeaderRule {
  readonly Name?: string;
  readonly Present?: boolean;
  readonly Exact?: string;
  readonly Prefix?: string;
  readonly Suffix?: string;
  readonly Contains?: string;
  readonly Regex?: string;
  readonly IgnoreCase?: boolean;
  readonly Invert?: boolean;
}

export interface HttpRule {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly Methods?: readonly string[] | null;
  readonly Header?: readonly HeaderRule[] | null;
}

/** One of the `Permissions` of an intention. Source: Consul's `service-intentions`. */
export interface Permission {
  readonly Action?: string;
  readonly HTTP?: HttpRule | null;
  readonly JWT?: unknown;
}

/** The rules for each HTTP request of one caller. */
export interface RequestRules {
  /** The first permission that matches decides. */
  readonly permissions: readonly Permission[];
  /** Whether a request that matches no permission is allowed. */
  readonly isAllowedByDefault: boolean;
}

/**
 * The decision of the intentions about a caller: true allows all its traffic, false allows none,
 * and rules allow some HTTP requests.
 */
export type AccessDecision = boolean | RequestRules;

/** The parts of an HTTP request that permissions look at. */
export interface RequestHead {
  readonly method: string;
  /** Path and query, as they were sent. */
  readonly target: string;
  /** The values of each header, by its name in lower case. */
  readonly headers: Readonly<Record<string, readonly string[] | undefined>>;
}

/**
 * Decides whether a request is allowed. Services differ in how they decode and normalise a path, so
 * the path must be allowed under every interpretation. For example, `/%61dmin` and `//admin` do not
 * get past a rule that denies `/admin`. If there are rules, a path with a segment `.` or `..` is
 * always denied.
 *
 * @throws SyntaxError if the decision depends on a pattern that cannot be compiled; the request
 * must then be denied.
 */
export function mayRequest(decision: AccessDecision, request: RequestHead): boolean {
  if (typeof decision === 'boolean') return decision;
  const readings = readingsOf(request.target);
  if (readings === undefined) return false;
  return readings.every((reading) => {
    const first = decision.permissions.find((one) => matches(one, reading, request));
    // Nothing here verifies a JWT, so a permission that demands one allows nobody.
    return first ? first.Action === 'allow' && !first.JWT : decision.isAllowedByDefault;
  });
}

function matches(
  { Action, HTTP }: Permission,
  reading: PathReading,
  request: RequestHead,
): boolean {
  const { method, headers: sent } = request;
  const { path, target, spellStart, spellPart } = reading;
  // Add the pseudo-headers that Envoy provides, because rules that were written for Envoy use them.
  const headers: RequestHead['headers'] = {
    ...sent,
    ':authority': sent['host'],
    ':method': [method],
    ':path': [target],
  };
  const { PathExact, PathPrefix, PathRegex, Methods, Header } = HTTP ?? {};
  return (
    (!Methods?.length || Methods.some((one) => one.toUpperCase() === method)) &&
    (!PathExact || path === spellStart(PathExact)) &&
    (!PathPrefix || path.startsWith(spellStart(PathPrefix))) &&
    (!PathRegex || matchesPattern(PathRegex, path, spellPart)) &&
    (Header ?? []).every((rule) => {
      const name = (rule.Name ?? '').toLowerCase();
      const values = (Object.hasOwn(headers, name) && headers[name]) || [];
      const respell = name === ':path' ? reading : {};
      // Of a repeated header, a service may read the first line, the last or all. So a single
      // line is enough for a denial.
      const lines = Action === 'allow' || values.length < 2 ? [] : values;
      const whole = values.length === 0 ? undefined : values.join(',');
      return [whole, ...lines].some((value) => matchesHeader(rule, value, respell));
    })
  );
}

function matchesHeader(
  rule: HeaderRule,
  sent: string | undefined,
  { spellStart, spellPart }: Partial<PathReading>,
): boolean {
  const { Exact, Prefix, Suffix, Contains, Regex, IgnoreCase, Invert = false } = rule;
  const fold = (text: string, respell?: Respell): string => {
    const spelled = respell?.(text) ?? text;
    return IgnoreCase ? spelled.toLowerCase() : spelled;
  };
  const isMatch =
    sent !== undefined &&
    (!Exact || fold(sent) === fold(Exact, spellStart)) &&
    (!Prefix || fold(sent).startsWith(fold(Prefix, spellStart))) &&
    (!Suffix || fold(sent).endsWith(fold(Suffix, spellPart))) &&
    (!Contains || fold(sent).includes(fold(Contains, spellPart))) &&
    (!Regex || matchesPattern(Regex, sent, spellPart));
  // As in Envoy, a condition on a header's value fails if the header is missing, even if the
  // condition is inverted.
  if (sent === undefined && (Exact || Prefix || Suffix || Contains || Regex)) return false;
  return isMatch !== Invert;
}
