import { expect, test } from 'vitest';
import { readRules } from './read-rules.js';
import { repeatedKeyOf } from './repeated-key.js';

test.each([
  ['acl = "deny"\nkey "a" { policy = "read" }\nacl = "write"', 'acl'],
  ['key "a" { policy = "deny"\npolicy = "write" }', 'policy'],
  ['key "a" { policy = "deny"\n"Policy" = "write" }', 'Policy'],
  ['service "a" { policy = "read" intentions = "deny" intentions = "write" }', 'intentions'],
  ['key = { a = { policy = "deny", policy = "write" } }', 'policy'],
  ['{"key": {"a": {"policy": "deny", "POLICY": "write"}}}', 'POLICY'],
  ['{"acl": "deny", "\\u0061cl": "write"}', 'acl'],
  ['{"key": {"a": {"policy": "deny"}, "\\u0061": {"policy": "write"}}}', 'a'],
  ['key "a" { policy = "deny" }\nkey "a" { policy = "write" }', undefined],
  ['key "a" { policy = "deny" }\nkey "A" { policy = "write" }', undefined],
  ['{"key": {"a": {"policy": "deny"}, "A": {"policy": "write"}}}', undefined],
  ['', undefined],
])('%j can be read, and repeats %s', (text, key) => {
  expect(readRules(text).type).toBe('rules');
  expect(repeatedKeyOf(text)).toBe(key);
});
