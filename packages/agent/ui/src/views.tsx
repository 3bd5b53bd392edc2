import type { JSX } from 'preact';
import { Intentions } from './access/intentions';
import { Policies, Policy } from './access/policies';
import { Role, Roles } from './access/roles';
import { Token } from './access/token';
import { Tokens } from './access/tokens';
import { AllServices } from './catalog/all-services';
import { Instance } from './catalog/instance';
import { Node } from './catalog/node';
import { Nodes } from './catalog/nodes';
import { Service } from './catalog/service';
import { Services } from './catalog/services';
import { Changes } from './cluster/changes';
import { FederationMap } from './cluster/map';
import { Now } from './cluster/now';
import { Servers } from './cluster/servers';
import type { Place } from './data/place';
import { History, OneChange } from './history/history';
import { KeyEditor } from './keys/key-editor';
import { Keys } from './keys/keys';
import { Sessions } from './keys/sessions';
import { OneRollout } from './rollouts/rollout';
import { Rollouts } from './rollouts/rollouts';

/** An entry of the menu. */
export interface View {
  /** The first segment of the view's URL. */
  readonly name: string;
  readonly title: string;
  /** The key that opens it after `g`. */
  readonly letter: string;
  /** The page that is shown if the URL names no item. */
  readonly List: (props: { readonly name: string }) => JSX.Element;
  /** The page for a single named item. By default, `List` is shown and receives the name. */
  readonly One?: (props: { readonly name: string }) => JSX.Element;
}

/** The menu. The views for an outage come first, then those for daily work. */
export const menu: Readonly<Record<string, readonly View[]>> = {
  Health: [
    { name: 'now', title: 'Now', letter: 'n', List: Now },
    { name: 'changes', title: 'What changed', letter: 'c', List: Changes },
    { name: 'services', title: 'Services', letter: 's', List: Services, One: Service },
    { name: 'servers', title: 'Servers', letter: 'v', List: Servers },
    { name: 'map', title: 'Federation', letter: 'f', List: FederationMap },
    { name: 'all-services', title: 'All services', letter: 'd', List: AllServices },
  ],
  Data: [
    { name: 'nodes', title: 'Nodes', letter: 'o', List: Nodes, One: Node },
    { name: 'keys', title: 'Keys', letter: 'k', List: Keys, One: KeyEditor },
    { name: 'rollouts', title: 'Rollouts', letter: 'r', List: Rollouts, One: OneRollout },
    { name: 'sessions', title: 'Sessions', letter: 'e', List: Sessions },
  ],
  Access: [
    { name: 'intentions', title: 'Intentions', letter: 'i', List: Intentions },
    { name: 'tokens', title: 'Tokens', letter: 't', List: Tokens, One: Token },
    { name: 'policies', title: 'Policies', letter: 'p', List: Policies, One: Policy },
    { name: 'roles', title: 'Roles', letter: 'l', List: Roles, One: Role },
  ],
};

export const views: readonly View[] = Object.values(menu).flat();

/** Pages that belong to an entry of the menu, by the first segments of their URLs. */
const subviews = new Map<string, { readonly of: string; readonly Page: View['List'] }>([
  ['instances', { of: 'services', Page: Instance }],
  ['history', { of: 'changes', Page: History }],
  ['revision', { of: 'changes', Page: OneChange }],
  ['folder', { of: 'keys', Page: Keys }],
  ['new-key', { of: 'keys', Page: ({ name }) => <KeyEditor name={name} isNew /> }],
]);

/** The entry of the menu that a place belongs to. */
export function viewAt({ view }: Place): View | undefined {
  return views.find(({ name }) => name === (subviews.get(view)?.of ?? view));
}

/** The page that shows a place. */
export function pageAt(place: Place): View['List'] | undefined {
  const view = viewAt(place);
  if (place.name === '') return view?.List;
  return subviews.get(place.view)?.Page ?? view?.One ?? view?.List;
}
