import { keyKindProblem } from '../../../certificates/key-kind.js';
import type { Indexed } from '../../../store/indexed.js';
import { type State, treeOf } from '../../../store/state.js';
import { type AuthoritySettings, settingsTable } from './table.js';

const HOUR_MS = 3_600_000;
const LEAF_TTL_MS_MIN = HOUR_MS;
const LEAF_TTL_MS_MAX = 365 * 24 * HOUR_MS;
const INTERMEDIATE_TTL_MS_MIN = 3 * HOUR_MS;
/**
 * The shortest lifetime of a certificate that tests may set. It cannot be shorter, because a
 * renewal takes half a minute.
 */
const TEST_TTL_MS_MIN = 60_000;
const TTL_MS_MAX = 100 * LEAF_TTL_MS_MAX;

/** The settings until an operator changes them. Source: Consul's defaults. */
export const defaultAuthority: AuthoritySettings = {
  leafTtlMs: 72 * HOUR_MS,
  intermediateTtlMs: 8760 * HOUR_MS,
  rootTtlMs: 87_600 * HOUR_MS,
  keyType: 'ec',
  keyBits: 256,
  signingsPerSecondMax: 50,
  signingsAtOnceMax: 0,
};

/** The settings in force. */
export function authoritySettings(state: State): AuthoritySettings & Indexed {
  const stored = treeOf(state, settingsTable).get('');
  return stored ?? { ...defaultAuthority, createIndex: 0, modifyIndex: 0 };
}

/**
 * Returns the reason why certificates cannot be issued with these settings, or undefined if they
 * can.
 */
export function settingsProblem(settings: AuthoritySettings): string | undefined {
  const { leafTtlMs, intermediateTtlMs } = settings;
  if (leafTtlMs < LEAF_TTL_MS_MIN) return 'leaf cert TTL must be greater or equal than 1h0m0s';
  if (intermediateTtlMs < INTERMEDIATE_TTL_MS_MIN) {
    return 'Intermediate Cert TTL must be greater or equal than 3h0m0s';
  }
  return testSettingsProblem(settings);
}

/** Like {@link settingsProblem}, for tests, which need lifetimes of minutes. */
export function testSettingsProblem(settings: AuthoritySettings): string | undefined {
  const { leafTtlMs, intermediateTtlMs, rootTtlMs, keyType, keyBits } = settings;
  if (leafTtlMs < TEST_TTL_MS_MIN) return 'leaf cert TTL must be greater or equal than 1m0s';
  if (leafTtlMs > LEAF_TTL_MS_MAX) return 'leaf cert TTL must be less than 8760h0m0s';
  if (intermediateTtlMs < 3 * leafTtlMs) {
    return 'Intermediate Cert TTL must be greater or equal than 3 * LeafCertTTL';
  }
  if (rootTtlMs < intermediateTtlMs) {
    return 'Root Cert TTL must be greater or equal than IntermediateCertTTL';
  }
  if (rootTtlMs > TTL_MS_MAX) return 'Root Cert TTL must be at most 876000h0m0s';
  if (keyType !== 'ec' && keyType !== 'rsa') {
    return `private key type must be either 'ec' or 'rsa', got ${JSON.stringify(keyType)}`;
  }
  return keyKindProblem({ type: keyType, bits: keyBits });
}
