import type * as api from '@konsul/client/api';
import { grantsOf, type Holder } from './grants';

/** A policy, role or token. */
export type Item = Holder &
  Pick<api.AclPolicy, 'Description' | 'ModifyIndex'> &
  Partial<Pick<api.AclPolicy, 'Name' | 'Datacenters' | 'Rules'>>;

/** All that a save replaces, as lines that can be compared. A token's secret is not among them. */
export function itemText(item: Item): string {
  const { Name, Description, Datacenters, Rules } = item;
  return [
    ...(Name === undefined ? [] : [`Name: ${Name}`]),
    `Description: ${Description}`,
    ...(Rules === undefined ? [] : [`Datacenters: ${Datacenters?.join(', ') || 'all'}`, Rules]),
    ...grantsOf(item).map(({ text }) => text),
  ].join('\n');
}
