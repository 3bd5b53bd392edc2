import { createPublicKey } from 'node:crypto';
import {
  durationMs,
  type JsonReader,
  list,
  mapOf,
  record,
  text,
  unsupported,
} from '../../../../kit/http/json-decode.js';
import { caProblem, urlProblem } from './config-checks.js';

/** The source of the keys that sign tokens. */
export type KeySource =
  | { readonly type: 'keys'; readonly pems: readonly string[] }
  /**
   * A document with keys (RFC 7517), or an issuer that publishes the address of its keys (OpenID
   * Connect Discovery).
   */
  | { readonly type: 'jwks' | 'discovery'; readonly url: string; readonly caCert: string };

/** The settings of an auth method of the type `jwt`. */
export interface JwtConfig {
  readonly type: 'jwt';
  readonly keys: KeySource;
  /** Accepted signature algorithms; empty: all in {@link SIGNATURE_ALGORITHMS}. */
  readonly algorithms: readonly string[];
  /** A token must name one of these audiences. If the list is empty, a token must name none. */
  readonly audiences: readonly string[];
  /** The required issuer; empty: any issuer. */
  readonly issuer: string;
  /** A token without `exp` expires this long after the later of `iat` and `nbf`. */
  readonly expirationLeewayMs: number;
  /** A token with neither `nbf` nor `iat` becomes valid this long before it expires. */
  readonly notBeforeLeewayMs: number;
  /** The tolerated difference between clocks. */
  readonly clockSkewLeewayMs: number;
  /** Maps a claim, or a JSON pointer to one, to its name in selectors and bindings. */
  readonly claims: Readonly<Record<string, string>>;
  /** Like `claims`, for claims that are lists. */
  readonly listClaims: Readonly<Record<string, string>>;
}

/**
 * The accepted algorithms, all asymmetric. HMAC is excluded: the public key would serve as its
 * shared secret, so anyone who knows that key could forge tokens.
 */
export const SIGNATURE_ALGORITHMS: readonly string[] = [
  'RS256',
  'RS384',
  'RS512',
  'ES256',
  'ES384',
  'ES512',
  'PS256',
  'PS384',
  'PS512',
  'EdDSA',
];

const DEFAULT_LEEWAY_MS = 150_000;
const DEFAULT_SKEW_MS = 60_000;

/** Reads a list of texts. A single text counts as a list of one. */
const texts: JsonReader<readonly string[]> = {
  zero: [],
  read: (value, field) => list(text).read(typeof value === 'string' ? [value] : value, field),
};

const fields = record({
  JWTValidationPubKeys: texts,
  JWKSURL: text,
  JWKSCACert: text,
  OIDCDiscoveryURL: text,
  OIDCDiscoveryCACert: text,
  JWTSupportedAlgs: texts,
  BoundAudiences: texts,
  BoundIssuer: text,
  ClaimMappings: mapOf(text),
  ListClaimMappings: mapOf(text),
  ExpirationLeeway: durationMs,
  NotBeforeLeeway: durationMs,
  ClockSkewLeeway: durationMs,
  // Consul's Go client sends the fields of the type `oidc` with every method, but empty.
  OIDCClientID: unsupported,
  OIDCClientSecret: unsupported,
  OIDCClientAssertion: unsupported,
  OIDCClientUsePKCE: unsupported,
  OIDCScopes: unsupported,
  OIDCACRValues: unsupported,
  OIDCPostLogoutRedirectURIs: unsupported,
  OIDCLogoutURL: unsupported,
  AllowedRedirectURIs: unsupported,
  VerboseOIDCLogging: unsupported,
});
type JwtFields = (typeof fields)['zero'];

/**
 * Reads the configuration of the type `jwt`, or returns a text that says why it is invalid.
 * @throws HttpError if a field cannot be decoded.
 */
export function readJwtConfig(value: unknown): JwtConfig | string {
  const given = fields.read(value, 'Config');
  const keys = keySourceOf(given);
  if (typeof keys === 'string') return keys;
  const unknown = given.JWTSupportedAlgs.find((name) => !SIGNATURE_ALGORITHMS.includes(name));
  if (unknown !== undefined) return `Invalid supported algorithm: ${unknown}`;
  const { ClaimMappings: claims, ListClaimMappings: listClaims } = given;
  const problem =
    mappingProblem('ClaimMappings', claims) ?? mappingProblem('ListClaimMappings', listClaims);
  if (problem !== undefined) return problem;
  return {
    type: 'jwt',
    keys,
    algorithms: given.JWTSupportedAlgs,
    audiences: given.BoundAudiences,
    issuer: given.BoundIssuer || (keys.type === 'discovery' ? keys.url : ''),
    expirationLeewayMs: leewayOf(given.ExpirationLeeway, DEFAULT_LEEWAY_MS),
    notBeforeLeewayMs: leewayOf(given.NotBeforeLeeway, DEFAULT_LEEWAY_MS),
    clockSkewLeewayMs: leewayOf(given.ClockSkewLeeway, DEFAULT_SKEW_MS),
    claims,
    listClaims,
  };
}

function keySourceOf(given: JwtFields): KeySource | string {
  const { JWTValidationPubKeys: pems, JWKSURL: jwksUrl, OIDCDiscoveryURL: issuerUrl } = given;
  const { JWKSCACert: jwksCa, OIDCDiscoveryCACert: issuerCa } = given;
  if ([pems.length > 0, jwksUrl !== '', issuerUrl !== ''].filter(Boolean).length !== 1) {
    return "exactly one of 'JWTValidationPubKeys', 'JWKSURL', or 'OIDCDiscoveryURL' must be set for type \"jwt\"";
  }
  if (jwksCa !== '' && jwksUrl === '') {
    return "'JWKSCACert' should not be set unless 'JWKSURL' is set";
  }
  if (issuerCa !== '' && issuerUrl === '') {
    return "'OIDCDiscoveryCACert' should not be set unless 'OIDCDiscoveryURL' is set";
  }
  if (pems.length > 0) {
    const wrong = pems.findIndex((pem) => !isPublicKey(pem));
    return wrong === -1
      ? { type: 'keys', pems }
      : `error parsing public key JWTValidationPubKeys[${wrong}]: it is no public key or certificate in PEM`;
  }
  const source =
    jwksUrl === ''
      ? ({ type: 'discovery', url: issuerUrl, caCert: issuerCa } as const)
      : ({ type: 'jwks', url: jwksUrl, caCert: jwksCa } as const);
  const name = source.type === 'jwks' ? 'JWKS' : 'OIDCDiscovery';
  return (
    urlProblem(`${name}URL`, source.url) ?? caProblem(`${name}CACert`, source.caCert) ?? source
  );
}

/**
 * Whether a text is a public key. A private key is refused, although Node could derive the public
 * key from it, because private keys do not belong in a configuration.
 */
function isPublicKey(pem: string): boolean {
  if (/PRIVATE KEY/.test(pem)) return false;
  try {
    return ['rsa', 'ec', 'ed25519'].includes(createPublicKey(pem).asymmetricKeyType ?? '');
  } catch {
    return false;
  }
}

function mappingProblem(
  field: string,
  mappings: Readonly<Record<string, string>>,
): string | undefined {
  const names = Object.values(mappings);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) {
    return `${field} contains multiple mappings for key ${JSON.stringify(twice)}`;
  }
  return names.includes('') ? `${field} has a claim without a name` : undefined;
}

/** In the configuration, 0 selects the default leeway, and a negative number means no leeway. */
function leewayOf(givenMs: number, defaultMs: number): number {
  return givenMs === 0 ? defaultMs : Math.max(0, givenMs);
}
