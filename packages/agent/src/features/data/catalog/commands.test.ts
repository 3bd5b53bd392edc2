import { expect, it } from 'vitest';
import { checkWith } from '../../../../test/support/definitions.js';
import { entryOf, formatOfEntry } from '../../../store/command-set.js';
import { emptyCheckProbe } from './check-probe.js';
import { catalogCommandCodec, registerCommand } from './commands.js';
import type { CheckProbe } from './model.js';

function entryWith(probe: CheckProbe): Uint8Array {
  const node = { node: 'n', id: '', address: '', datacenter: '', taggedAddresses: {}, meta: {} };
  const checks = [checkWith({ checkId: 'c' }), checkWith({ checkId: 'd', probe })];
  return entryOf(registerCommand, { node, skipNodeUpdate: false, checks });
}

it('a registration needs a newer log format only if it contains data that older servers would lose', () => {
  const plain = { ...emptyCheckProbe, http: 'http://db', tlsServerName: 'db' };
  expect(formatOfEntry(entryWith(plain))).toBe(1);
  expect(formatOfEntry(entryWith({ ...plain, settings: '{"H2PING":"db:443"}' }))).toBe(2);
});

it('a registration from a peer is refused if it could not be shown in an answer', () => {
  const entry = entryWith({ ...emptyCheckProbe, settings: '{' });
  expect(catalogCommandCodec.decode(entry)).toMatchObject({ type: 'malformed' });
});
