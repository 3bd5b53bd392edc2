import { describe, expect, test } from 'vitest';
import type { Member } from '../cluster/member.js';
import { planUnion, type UnionRequest } from './union-plan.js';

/**
 * Builds the state that a datacenter reports. If `primary` is omitted, the datacenter belongs to no
 * federation.
 */
function member(name: string, primary = '', listed: readonly string[] = []): Member {
  return { name, primary, listed, federation: primary && `of ${listed.join()}` } as Member;
}

function plan(
  request: Partial<UnionRequest> & Pick<UnionRequest, 'primary' | 'secondary'>,
): string {
  const answering = new Set([request.primary.name, request.secondary.name]);
  const steps = planUnion({ answering, mustLead: true, ...request });
  if (typeof steps === 'string') return steps;
  return steps.map((step) => [step.type, ...Object.values(step).slice(1)].join(' ')).join(', ');
}

describe('joining two datacenters in one federation', () => {
  const rebuilt = member('new');
  const west = member('west', 'west', ['east', 'west']);

  test.each<[string, Parameters<typeof plan>[0], string]>([
    [
      'neither belongs to one: the primary founds it',
      { primary: rebuilt, secondary: member('west') },
      'found new, join west new',
    ],
    [
      'one is rebuilt: the federation stays, and hands over',
      { primary: rebuilt, secondary: west },
      'join new west, switch west new',
    ],
    [
      'its primary is lost: the one that is left takes the place first',
      { primary: rebuilt, secondary: member('west', 'east', ['east', 'west']) },
      'promote west, join new west, switch west new',
    ],
    ['a newcomer joins the primary', { primary: west, secondary: rebuilt }, 'join new west'],
    [
      'a newcomer joins, and the primary hands over to another member',
      {
        primary: member('west', 'east', ['east', 'west']),
        secondary: rebuilt,
        answering: new Set(['west', 'new', 'east']),
      },
      'join new east, switch east west',
    ],
    [
      'it need not hand over where nobody names both',
      {
        primary: member('west', 'east', ['east', 'west']),
        secondary: rebuilt,
        answering: new Set(['west', 'new', 'east']),
        mustLead: false,
      },
      'join new east',
    ],
    [
      'both are members: the primary hands over',
      {
        primary: member('west', 'east', ['east', 'west']),
        secondary: member('east', 'east', ['east', 'west']),
      },
      'switch east west',
    ],
    [
      'one founded a federation of its own: it gives way',
      { primary: member('new', 'new', ['new']), secondary: west },
      'join new west, switch west new',
    ],
  ])('%s', (_case, request, steps) => {
    expect(plan(request)).toBe(steps);
  });

  test('is refused if both belong to federations with several members', () => {
    const other = member('north', 'north', ['north', 'south']);
    expect(plan({ primary: other, secondary: west })).toMatch(/"konsul datacenter remove"/);
  });
});
