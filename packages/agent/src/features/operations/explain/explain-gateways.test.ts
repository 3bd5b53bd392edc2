import { describe, expect, test } from 'vitest';
import type { CauseName } from './causes.js';
import { explainDatacenter } from './explain-datacenter.js';
import type { DatacenterFindings, LinkFailure, ServerFinding } from './findings.js';

const failure = (cause: CauseName): LinkFailure => ({ cause, detail: cause });
const [down, wrong] = [failure('gateway-down'), failure('gateway-wrong')];
const lost = (name: string, reason: LinkFailure): ServerFinding => ({
  name,
  address: '',
  failure: reason,
});

function causesOf(findings: Partial<DatacenterFindings>): readonly string[] {
  const { causes } = explainDatacenter({ datacenter: 'dc2', servers: [], joins: [], ...findings });
  return causes.map(({ cause, subject }) => `${cause}: ${subject}`);
}

describe('a failure on the way through gateways', () => {
  test('names the gateways, and no server, if none of them passes a connection on', () => {
    const gateways = [
      { address: 'a:8443', outcomes: [down, down] },
      { address: 'b:8443', outcomes: [wrong, wrong] },
    ];
    expect(causesOf({ gateways, servers: [lost('s1', down), lost('s2', wrong)] })).toEqual([
      'gateway-down: the gateway a:8443 of dc2',
      'gateway-wrong: the gateway b:8443 of dc2',
    ]);
  });

  test('names the server if the gateway leads to another one', () => {
    const gateways = [{ address: 'a:8443', outcomes: [down, undefined] }];
    expect(causesOf({ gateways, servers: [lost('s1', down)] })).toEqual(['behind-gateway: s1']);
  });

  test('names a server that lacks the setting of the others', () => {
    const gateways = [{ address: 'a:8443', outcomes: [undefined] }];
    const servers = [lost('s3', failure('no-answer'))];
    expect(causesOf({ gateways, servers })).toEqual(['gateway-unset: s3']);
  });

  test('takes an address to join with port 8443 for a gateway', () => {
    const joins = ['a:8443', 'b:8300'].map((address) => ({ address, ...failure('refused') }));
    expect(causesOf({ joins })).toEqual(['gateway-down: a:8443', 'refused: b:8300']);
  });
});
