import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Findings } from './findings.js';
import type { TlsListenerSettings, TlsSettings } from './network-settings.js';

type Algorithms = Pick<TlsListenerSettings, 'cipherSuites' | 'curves'>;

/** `tls_cipher_suites` does not restrict TLS 1.3, as in Consul. */
const TLS_1_3_SUITES = 'TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256';

/** Maps the IANA names that Consul accepts, or that its older releases did, to those of OpenSSL. */
const CIPHER_SUITES: ReadonlyMap<string, string> = new Map(
  ['ECDSA', 'RSA'].flatMap((signature) =>
    Object.entries({
      AES_128_CBC_SHA: 'AES128-SHA',
      AES_128_CBC_SHA256: 'AES128-SHA256',
      AES_256_CBC_SHA: 'AES256-SHA',
      AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
      AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
      CHACHA20_POLY1305: 'CHACHA20-POLY1305',
      CHACHA20_POLY1305_SHA256: 'CHACHA20-POLY1305',
    }).map(([iana, openSsl]) => [
      `TLS_ECDHE_${signature}_WITH_${iana}`,
      `ECDHE-${signature}-${openSsl}`,
    ]),
  ),
);

/**
 * The options that restrict a listener to its cipher suites and curves. Unavailable names are left
 * out, and a list of only such names restricts nothing.
 */
export function algorithmOptions({
  cipherSuites,
  curves,
}: Algorithms): Pick<SecureContextOptions, 'ciphers' | 'ecdhCurve'> {
  const listed = namesIn(cipherSuites).flatMap((name) => CIPHER_SUITES.get(name) ?? []);
  const suites = forBothKeyKinds(listed);
  const groups = namesIn(curves).filter(isCurve);
  return {
    ...(suites.length === 0 ? {} : { ciphers: [TLS_1_3_SUITES, ...suites].join(':') }),
    ...(groups.length === 0 ? {} : { ecdhCurve: groups.join(':') }),
  };
}

/**
 * Extends a list for only RSA or only ECDSA keys to the same ciphers with the other kind. Otherwise a
 * certificate of that kind, such as the ECDSA one of a security file, would shut out all of TLS 1.2.
 */
function forBothKeyKinds(suites: readonly string[]): readonly string[] {
  const missing = ['-ECDSA-', '-RSA-'].find((kind) => !suites.some((one) => one.includes(kind)));
  if (missing === undefined) return suites;
  return [...suites, ...suites.map((one) => one.replace(/-(ECDSA|RSA)-/, missing))];
}

/** Warns about the algorithms that stay allowed although the settings do not list them. */
export function checkAlgorithms(tls: TlsSettings, findings: Findings): void {
  const sections = [
    ['defaults', tls.defaults],
    ['internal_rpc', tls.internalRpc],
    ['https', tls.https],
    ['grpc', tls.grpc ?? {}],
  ] as const;
  for (const [section, { cipherSuites, curves }] of sections) {
    const lists = [
      ['tls_cipher_suites', cipherSuites, (name: string) => CIPHER_SUITES.has(name)],
      ['tls_ecdh_curves', curves, isCurve],
    ] as const;
    for (const [key, list, isAvailable] of lists) {
      for (const text of warningsOf(section, namesIn(list), isAvailable)) {
        findings.warning('tls', `tls.${section}.${key}`, text);
      }
    }
  }
}

function warningsOf(
  section: string,
  names: readonly string[],
  isAvailable: (name: string) => boolean,
): readonly string[] {
  if (names.length === 0) return [];
  // Agents with different lists, or on different versions of Node.js, could not talk to each other.
  const open = 'the server port accepts all that Node.js does, so that agents always agree on one';
  if (section === 'internal_rpc') return [`has no effect here, because ${open}`];
  const missing = names.filter((name) => !isAvailable(name));
  if (missing.length === names.length) {
    return ['names none that is available here, so all those of Node.js stay allowed'];
  }
  return [
    ...(section === 'defaults' ? [`applies only to HTTPS and xDS: ${open}`] : []),
    ...(missing.length > 0 ? [`leaves out ${missing.join(', ')}: not available here`] : []),
  ];
}

function namesIn(list = ''): readonly string[] {
  return [...new Set(list.split(',').map((name) => name.trim()))].filter(Boolean);
}

/** The curves depend on the OpenSSL of this Node.js. */
function isCurve(name: string): boolean {
  if (!['X25519MLKEM768', 'X25519', 'P-256', 'P-384', 'P-521'].includes(name)) return false;
  try {
    createSecureContext({ ecdhCurve: name, ca: [] });
    return true;
  } catch {
    return false;
  }
}
