import { describe, expect, test } from 'vitest';
import { defaultSettings } from './defaults.js';
import { Findings } from './findings.js';
import type { TlsListenerSettings } from './network-settings.js';
import type { AgentSettings } from './settings.js';
import { resolveGateways } from './wan-gateway.js';

const CHECKED = { verifyIncoming: true, verifyOutgoing: true };

function resolve(given: Partial<AgentSettings>, checks: object = CHECKED) {
  const findings = new Findings(new Map());
  const listener = checks as TlsListenerSettings;
  const settings = { ...defaultSettings, isServer: true, wanGateway: ['gw'], ...given };
  const gateways = resolveGateways(settings, { internalRpc: listener, https: listener }, findings);
  return { gateways, reported: [...findings.problems, ...findings.warnings].join('\n') };
}

describe('wan_gateway', () => {
  test('takes names and addresses, in a list or in one text, with or without a port', () => {
    expect(resolve({ wanGateway: [' GW.example.com, 203.0.113.7:443', '[2001:db8::1]'] })).toEqual({
      gateways: [
        { host: 'gw.example.com', port: 8443 },
        { host: '203.0.113.7', port: 443 },
        { host: '2001:db8::1', port: 8443 },
      ],
      reported: '',
    });
  });

  test.each(['https://gw:8443', 'gw:0', 'gw:70000', '8443', ':8443', '0.0.0.0:8443'])(
    'refuses %s',
    (text) => expect(resolve({ wanGateway: [text] }).reported).toContain(`got "${text}"`),
  );

  test.each([
    [{ isServer: false }, 'needs server = true'],
    [{ isDialOnly: true }, 'cannot be used with dial_only'],
    [{ retryJoinWan: ['10.0.0.1'] }, 'use a network area'],
    [{ wanGateway: ['g'.repeat(200)] }, 'at most 200 characters in all, got 205'],
  ])('says why it cannot work with %j', (given, text) => {
    expect(resolve(given).reported).toContain(text);
  });

  test('requires that both ends show certificates', () => {
    expect(resolve({}, { ...CHECKED, verifyIncoming: false }).reported).toContain('needs TLS');
    expect(resolve({}, { ...CHECKED, verifyOutgoing: false }).reported).toContain('needs TLS');
  });
});
