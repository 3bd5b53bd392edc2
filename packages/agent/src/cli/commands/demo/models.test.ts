import { expect, test } from 'vitest';
import { chooseModel, models } from './models.js';

test('a model is chosen by its name in any case, and an unknown one is refused with the known ones', () => {
  expect(chooseModel('WAN')).toBe(models.get('wan'));
  expect(chooseModel(undefined)).toBe(models.get('tour'));
  expect(() => chooseModel('mesh')).toThrow(/-model must be one of tour, lan, .*, not "mesh"/);
});
