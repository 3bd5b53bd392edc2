// One seeded generator for all choices of a bench's load.

import { randomRatio } from '@konsul/runtime/core';
import { randomBelow, seededRng } from '@konsul/runtime/internal';

const rng = seededRng(1);

/** A number from 0 to below 1. */
export const random = () => randomRatio(rng);

export const anyOf = (items) => items[randomBelow(rng, items.length)];
