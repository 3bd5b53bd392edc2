import { ReplicatorError } from '@konsul/replicator';
import { expect, test } from 'vitest';
import { RequestError } from '../../../../request/request-error.js';
import { joinRefusal } from './join-refusal.js';

const denied = new RequestError('DENIED', 'ACL not found');

test.each([
  [
    'a datacenter without a federation, with the command that founds one',
    new ReplicatorError('REFUSED', 'none', { refusal: 'not-federated' }),
    '"dc1" belongs to no federation yet: run "konsul datacenter federate -primary=dc1" there to bootstrap one',
  ],
  [
    'the right that the servers lack',
    new ReplicatorError('UNREACHABLE', 'no answer', { cause: denied }),
    'the other datacenter refuses: ACL not found; the token acl.tokens.replication of the servers here needs acl:write there: run "konsul acl set-agent-token replication TOKEN" at each server here, with such a token. With security files, also write it to their management_token',
  ],
  ['whatever else is wrong', new Error('no path'), 'no path'],
])('the reason for a failed join names %s', (_case, error, reason) => {
  expect(joinRefusal(error, 'dc1')).toBe(reason);
});
