import { expect, test } from 'vitest';
import { LinePacker } from './line-packer.js';

function takeAll(packer: LinePacker): string[] {
  const packets: string[] = [];
  for (let packet = packer.take(); packet !== undefined; packet = packer.take()) {
    packets.push(packet);
  }
  return packets;
}

test('packets contain whole lines in order, and have less than 1,400 bytes', () => {
  const packer = new LinePacker();
  // Use `é`, which takes two bytes, so that a line has more bytes than characters.
  const lines = Array.from(
    { length: 500 },
    (_, index) => `${'é'.repeat(index % 60)}${index}:1|c\n`,
  );
  for (const line of lines) packer.add(line);
  const packets = takeAll(packer);
  expect(packets.join('')).toBe(lines.join(''));
  const sizes = packets.map((packet) => Buffer.byteLength(packet));
  expect(Math.max(...sizes)).toBeLessThan(1400);
  // No line is longer than 130 bytes, so each packet except the last must be filled to within 130
  // bytes of the limit.
  expect(Math.min(...sizes.slice(0, -1))).toBeGreaterThan(1400 - 130);
  expect(packets.every((packet) => packet.endsWith('\n'))).toBe(true);
});

test('a line of 1,399 bytes fits, and a longer one is sent alone', () => {
  const packer = new LinePacker();
  const lines = ['a\n', `${'b'.repeat(1398)}\n`, `${'c'.repeat(3000)}\n`, 'd\n'];
  for (const line of lines) packer.add(line);
  expect(takeAll(packer)).toEqual(lines);
});

test('if too many lines wait, the oldest are dropped', () => {
  const packer = new LinePacker();
  for (let index = 0; index < 100_000; index += 1) packer.add(`metric.${index}:1|c\n`);
  const kept = takeAll(packer);
  expect(kept).toHaveLength(128);
  expect(kept.at(-1)).toMatch(/metric\.99999:1\|c\n$/);
  expect(takeAll(packer)).toEqual([]);
});
