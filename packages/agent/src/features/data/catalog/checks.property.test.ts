import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { treeOf } from '../../../store/state.js';
import { checksBearingOn, ownChecks } from './checks.js';
import { serviceTable } from './table.js';

const id = fc.constantFrom('a', 'A', 'b', 'c', 'é');
const registration = fc.record({
  node: fc.constantFrom('n', 'N', 'm'),
  service: fc.record({ id, service: fc.constantFrom('web', 'Web', 'db') }),
  check: fc.record({ checkId: fc.nat(12).map(String), serviceId: fc.oneof(id, fc.constant('')) }),
});

test.prop([fc.array(registration, { maxLength: 40, size: 'max' })], { numRuns: 40 })(
  'the checks that bear on an instance are those of its node and its own, however they are spelled',
  (registrations) => {
    const log = new StateLog();
    for (const { node, service, check } of registrations) {
      log.apply({
        type: 'register',
        node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
        skipNodeUpdate: false,
        service: serviceWith(service),
        checks: [checkWith({ node, ...check })],
      });
    }
    const { state } = log;
    for (const { value } of treeOf(state, serviceTable).entries()) {
      const expected = [...ownChecks(state, value.node), ...ownChecks(state, value.node, value.id)];
      expect(checksBearingOn(state, value)).toEqual(expected);
    }
  },
);
