import { expect, it } from 'vitest';
import type { NamedPort } from './model.js';
import { portsOf, portsProblem } from './named-ports.js';

const http: NamedPort = { name: 'http', port: 8080, isDefault: true };
const metrics: NamedPort = { name: 'metrics', port: 9090, isDefault: false };

it('of several ports, the default one is also shown as `port`', () => {
  expect(portsOf(0, [metrics, http])).toEqual({ port: 8080, ports: [metrics, http] });
  expect(portsOf(80, [])).toEqual({ port: 80 });
});

it.each<[string | undefined, number, NamedPort[]]>([
  [undefined, 80, []],
  [undefined, 8080, [http, metrics]],
  [undefined, 8080, [http, { ...metrics, port: 8080 }]],
  ['Ports.Name cannot be empty', 8080, [http, { ...metrics, name: ' ' }]],
  ['Ports.Port must be non-zero', 8080, [{ ...metrics, port: 0 }, http]],
  ['Ports.Name "http" has to be unique', 8080, [http, http]],
  ['only one port can be marked as default', 8080, [http, { ...metrics, isDefault: true }]],
  ['one of the Ports must be marked as Default', 0, [metrics]],
  ['Port cannot be given beside Ports: it is 80, and the default of these 8080', 80, [http]],
])('%s', (problem, port, ports) => {
  expect(portsProblem({ port, ports })).toBe(problem);
});
