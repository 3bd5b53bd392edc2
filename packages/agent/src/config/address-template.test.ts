import { expect, test } from 'vitest';
import { fillAddressTemplate } from './address-template.js';
import { type ConfigHost, defaultInterfaceOf } from './config-host.js';

const loopback = { interfaceName: 'lo', address: '127.0.0.1', isIpv6: false, prefixLength: 8 };
const outside = [
  { interfaceName: 'docker0', address: '172.17.0.1', isIpv6: false, prefixLength: 16 },
  { interfaceName: 'eth0', address: '10.1.2.3', isIpv6: false, prefixLength: 24 },
  { interfaceName: 'eth0', address: 'fd00::3', isIpv6: true, prefixLength: 48 },
  { interfaceName: 'eth0', address: 'fe80::1', isIpv6: true, prefixLength: 64 },
  { interfaceName: 'eth1', address: '8.8.4.4', isIpv6: false, prefixLength: 20 },
];

const host = {
  addresses: (options?: { hasLoopback: boolean }) =>
    options?.hasLoopback === true ? [loopback, ...outside] : outside,
  defaultInterface: () => 'eth0',
} as Partial<ConfigHost> as ConfigHost;

test.each([
  ['10.0.0.1', '10.0.0.1'],
  ['{{ GetPrivateIP }}', '10.1.2.3'],
  ['{{GetPrivateIPs}}', '10.1.2.3 172.17.0.1'],
  ['{{- GetPublicIP -}}', '8.8.4.4'],
  ['127.0.0.1 {{ GetInterfaceIP "docker0" }}', '127.0.0.1 172.17.0.1'],
  ['{{ GetInterfaceIP `lo` }}', '127.0.0.1'],
  ['{{ GetPrivateInterfaces | include "network" "172.16.0.0/12" | attr "address" }}', '172.17.0.1'],
  [
    '{{ GetAllInterfaces | include "name" "^eth" | include "type" "ipv6" | limit 1 | attr "address" }}',
    'fd00::3',
  ],
  [
    '{{ GetAllInterfaces | exclude "name" `lo|docker\\d+` | exclude "type" "IPv6" | join "address" " " }}',
    '10.1.2.3 8.8.4.4',
  ],
  [
    '{{ GetAllInterfaces | include "rfc" "1918|6598" | sort "-address" | attr "address" }}',
    '172.17.0.1',
  ],
  ['{{ GetDefaultInterfaces | exclude "type" "IPv6" | attr "name" }}', 'eth0'],
  [
    '{{ GetAllInterfaces | include "flags" "forwardable|up" | offset 1 | attr "address" }}',
    '10.1.2.3',
  ],
  ['{{ GetAllInterfaces | unique "name" | join "name" "," }}', 'lo,docker0,eth0,eth1'],
])('%s is %s', (template, text) => {
  expect(fillAddressTemplate(template, host)).toEqual({ text });
});

test.each([
  [
    '{{ GetInterfaceIP "ens5" }}',
    'is a template that cannot be filled in: there is no interface "ens5"; there are lo, docker0, eth0, eth1',
  ],
  [
    '{{ GetAllInterfaces | include "network" "192.168.0.0/16" | attr "address" }}',
    'is a template that fits no address here: this machine has 127.0.0.1, 172.17.0.1, 10.1.2.3, fd00::3, fe80::1, 8.8.4.4; write the address itself',
  ],
  [
    '{{ GetPrivateIP | math "address" "+1" }}',
    'is a template that cannot be filled in: "math" is not known here; include, exclude, sort, unique, limit, offset, attr, join are',
  ],
  ['{{ GetPrivateIP', 'is a template that is not closed'],
  [
    '{{ with $x := GetPrivateIP }}',
    'is a template that cannot be filled in: "$x := GetPrivateIP" is not understood',
  ],
])('%s %s', (template, problem) => {
  expect(fillAddressTemplate(template, host)).toEqual({ problem });
});

test.each([
  ['default', '10.1.2.3 fd00::3 fe80::1 127.0.0.1 172.17.0.1 8.8.4.4'],
  ['-default', '127.0.0.1 172.17.0.1 8.8.4.4 10.1.2.3 fd00::3 fe80::1'],
  ['size', '127.0.0.1 172.17.0.1 8.8.4.4 10.1.2.3 fd00::3 fe80::1'],
  ['-size', '10.1.2.3 8.8.4.4 172.17.0.1 127.0.0.1 fe80::1 fd00::3'],
  ['port,-size', '10.1.2.3 8.8.4.4 172.17.0.1 127.0.0.1 fe80::1 fd00::3'],
  ['+private', '127.0.0.1 172.17.0.1 10.1.2.3 fd00::3 fe80::1 8.8.4.4'],
  ['-private', '8.8.4.4 127.0.0.1 172.17.0.1 10.1.2.3 fd00::3 fe80::1'],
  ['Default, -type, -SIZE', 'fe80::1 fd00::3 10.1.2.3 8.8.4.4 172.17.0.1 127.0.0.1'],
])('addresses sorted by "%s" are %s', (order, text) => {
  expect(fillAddressTemplate(`{{ GetAllInterfaces | sort "${order}" }}`, host)).toEqual({ text });
});

test('an unknown sort order is refused even if there is only one address', () => {
  expect(fillAddressTemplate('{{ GetAllInterfaces | limit 1 | sort "speed" }}', host)).toEqual({
    problem: expect.stringContaining(
      '"speed" is not a known sort order; use address, default, name, port, private, size or type',
    ),
  });
});

test("the interface of the default route is read from Linux's routing table", () => {
  const routes =
    'Iface\tDestination\tGateway\neth1\t0000A8C0\t00000000\neth0\t00000000\t0100A8C0\n';
  expect(defaultInterfaceOf(routes)).toBe('eth0');
  expect(defaultInterfaceOf('Iface\tDestination\n')).toBeUndefined();
});

test.each([
  ['{{ GetInterfaceIP "eth2" }}', '10.2.0.1'],
  ['{{ GetPrivateInterfaces | include "name" "eth2" | attr "address" }}', '10.2.0.1'],
  ['{{ GetPrivateInterfaces | include "name" "^eth" | join "name" "," }}', 'eth0,eth0'],
  ['{{ GetPrivateIPs }}', '10.1.2.3 172.17.0.1'],
  ['{{ GetAllInterfaces | include "network" "10.2.0.0/16" | attr "address" }}', undefined],
  ['{{ GetInterfaceIP "" }}', undefined],
])('an interface without a carrier counts only by its name: %s', (template, text) => {
  const idle = [
    { interfaceName: 'eth2', address: '10.2.0.1', isIpv6: false },
    { interfaceName: '', address: '10.3.0.1', isIpv6: false },
  ];
  const addresses: ConfigHost['addresses'] = (options) => [
    ...host.addresses(options),
    ...(options?.includesIdle ? idle : []),
  ];
  expect(fillAddressTemplate(template, { ...host, addresses })).toEqual(
    text === undefined ? { problem: expect.any(String) } : { text },
  );
});
