import * as fc from 'fast-check';

const { PROPERTY_SEED: given = '1' } = process.env;

/**
 * Property tests use the same values every time, unless PROPERTY_SEED is `random` or another
 * number.
 */
if (given !== 'random') fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(given) });
