interface HeaderRule {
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

interface HttpRule {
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
  /** Decides about a request that no permission matches. */
  readonly isAllowedByDefault: boolean;
}

/** The decision of intentions about a caller: all of its bytes may pass, none, or some HTTP requests. */
export type Verdict = boolean | RequestRules;

/** The parts of an HTTP request that permissions look at. */
export interface RequestHead {
  readonly method: string;
  /** Path and query, as they were sent. */
  readonly target: string;
  /** The values of each header, by its name in small letters. */
  readonly headers: Readonly<Record<string, readonly string[] | undefined>>;
}

/**
 * Decides whether a request may pass. Services differ in how they read a path, so the path must be allowed both as
 * it was sent and in its plainest form: `/%61dmin` and `//admin` do not get past a rule that denies `/admin`.
 *
 * @throws SyntaxError if the decision depends on a pattern that cannot be read; the request must then be denied.
 */
export function mayRequest(verdict: Verdict, request: RequestHead): boolean {
  if (typeof verdict === 'boolean') return verdict;
  const [path = ''] = request.target.split('?');
  const plain = plainPath(path);
  if (plain === undefined) return false;
  return [path, plain].every((reading) => {
    const first = verdict.permissions.find(({ HTTP }) => matches(HTTP ?? {}, reading, request));
    // Nothing here verifies a JWT, so a permission that demands one allows nobody.
    return first ? first.Action === 'allow' && !first.JWT : verdict.isAllowedByDefault;
  });
}

/** A path without escapes, parameters and repeated slashes. Undefined: it is no path, or has `.` or `..` in it. */
function plainPath(path: string): string | undefined {
  if (!path.startsWith('/') || path.includes('#')) return undefined;
  const plain = path
    .replace(/%([0-7][\da-f])/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .replace(/;[^/\\]*/g, '')
    .replace(/[/\\]+/g, '/');
  return /\/\.\.?(\/|$)/.test(plain) ? undefined : plain;
}

function matches(rule: HttpRule, path: string, request: RequestHead): boolean {
  const { method, target, headers: sent } = request;
  // Envoy offers these parts of a request as headers, and rules that were written for it use them.
  const headers = { ...sent, ':authority': sent['host'], ':method': [method], ':path': [target] };
  const { PathExact, PathPrefix, PathRegex, Methods, Header } = rule;
  return (
    (!Methods?.length || Methods.some((one) => one.toUpperCase() === method)) &&
    (!PathExact || path === PathExact) &&
    (!PathPrefix || path.startsWith(PathPrefix)) &&
    (!PathRegex || wholePattern(PathRegex).test(path)) &&
    (Header ?? []).every((one) => matchesHeader(one, headers))
  );
}

function matchesHeader(rule: HeaderRule, headers: RequestHead['headers']): boolean {
  const { Name = '', Exact, Prefix, Suffix, Contains, Regex, IgnoreCase, Invert = false } = rule;
  const name = Name.toLowerCase();
  const sent = Object.hasOwn(headers, name) ? headers[name]?.join(',') : undefined;
  const fold = (text: string): string => (IgnoreCase ? text.toLowerCase() : text);
  const isMatch =
    sent !== undefined &&
    (!Exact || fold(sent) === fold(Exact)) &&
    (!Prefix || fold(sent).startsWith(fold(Prefix))) &&
    (!Suffix || fold(sent).endsWith(fold(Suffix))) &&
    (!Contains || fold(sent).includes(fold(Contains))) &&
    (!Regex || wholePattern(Regex).test(sent));
  // As in Envoy, a missing header meets no condition on its value, not even an inverted one.
  if (sent === undefined && (Exact || Prefix || Suffix || Contains || Regex)) return false;
  return isMatch !== Invert;
}

/**
 * Compiles a pattern that must match a whole text. Consul's patterns are RE2. The flag `u` makes JavaScript refuse
 * the constructs that it would read differently, such as `[[:alpha:]]`.
 */
function wholePattern(source: string): RegExp {
  const isCaseless = source.startsWith('(?i)');
  const body = source
    .slice(isCaseless ? '(?i)'.length : 0)
    .replace(/\\([ -/:-@[-`{-~])/g, (_, sign: string) => `\\x${sign.charCodeAt(0).toString(16)}`);
  return new RegExp(`^(?:${body})$`, isCaseless ? 'isu' : 'su');
}
