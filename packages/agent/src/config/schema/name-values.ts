import { Buffer } from 'node:buffer';
import { DATACENTER_NAME, DATACENTER_NAME_WORDS } from '../datacenter-name.js';
import type { TlsVersionName } from '../network-settings.js';
import type { ValueRuleName } from '../setting-fields.js';
import type { LogLevel } from '../settings.js';
import { port, rate, secret, textLike, type ValueKind, value } from './values.js';

export function datacenterName(): ValueKind<string> {
  return textLike(DATACENTER_NAME, DATACENTER_NAME_WORDS);
}

export function nodeName(): ValueKind<string> {
  return textLike(/^[^\s/\p{Cc}]{1,255}$/u, '1 to 255 characters without spaces and /');
}

export function domainName(): ValueKind<string> {
  return textLike(/^([A-Za-z0-9_-]{1,63}\.)*[A-Za-z0-9_-]{1,63}\.?$/, 'a domain name');
}

export function uuid(): ValueKind<string> {
  return textLike(/^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$/, 'a UUID');
}

export function gossipKey(): ValueKind<string> {
  return value({
    expected: 'base64 of 16, 24 or 32 bytes (make one with "konsul keygen")',
    isSecret: true,
    read: (input) => {
      // Trim the key: one that was read from a file ends with a line break.
      const key = typeof input === 'string' ? input.trim() : '';
      const isBase64 = /^[A-Za-z0-9+/]+={0,2}$/.test(key);
      return isBase64 && [16, 24, 32].includes(Buffer.from(key, 'base64').length) ? key : undefined;
    },
  });
}

export function logLevel(): ValueKind<LogLevel> {
  return value({
    expected: 'one of trace, debug, info, warn, error',
    read: (input) => {
      if (typeof input !== 'string') return undefined;
      const word = input.toLowerCase();
      if (word === 'err') return 'error';
      if (word === 'warning') return 'warn';
      return (['trace', 'debug', 'info', 'warn', 'error'] as const).find((level) => level === word);
    },
  });
}

const TLS_VERSIONS: ReadonlyMap<string, TlsVersionName> = new Map([
  ['10', 'TLSv1_0'],
  ['11', 'TLSv1_1'],
  ['12', 'TLSv1_2'],
  ['13', 'TLSv1_3'],
]);

/** A TLS version such as `TLSv1_2`, or `tls12` as in older files. */
export function tlsVersion(): ValueKind<TlsVersionName> {
  return value({
    expected: 'one of TLSv1_2, TLSv1_3',
    read: (input) => {
      const digits = /^tlsv?(1)[._]?([0-3])$/i.exec(String(input));
      return TLS_VERSIONS.get(`${digits?.[1]}${digits?.[2]}`);
    },
  });
}

/** The validation rules, by the names that setting tables use for them. */
export const valueRules: Readonly<Record<ValueRuleName, () => ValueKind<unknown>>> = {
  datacenterName,
  domainName,
  gossipKey,
  logLevel,
  nodeName,
  port,
  rate,
  secret,
  tlsVersion,
  uuid,
};
